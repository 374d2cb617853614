/** Decides what stays of the progress in a data folder when its role or its journal changes. The archive must be closed. */
import { existsSync } from "node:fs";
import { rm } from "node:fs/promises";
import { dataFiles } from "../../../platform/config/data-files.ts";
import { syncFolder } from "../../../platform/files/folder-sync.ts";
import { PROGRESS, removeProgress } from "./progress-files.ts";

/**
 * Turns the progress that a replica has copied into that of a primary. This is also needed without a promotion, if somebody
 * starts a primary on a copy of a replica's folder.
 *
 * @param isLossless - the former primary has stepped down, and this member has its whole journal
 */
export async function takeOverProgress(dataDir: string, isLossless: boolean): Promise<void> {
  const { progressCopied } = dataFiles(dataDir);
  if (!existsSync(progressCopied)) return;
  if (!isLossless) {
    for (const { file, endsWithFailover } of PROGRESS) if (endsWithFailover) await removeProgress(dataDir, file);
    await syncFolder(dataDir);
  }
  await rm(progressCopied);
}

/** Removes the progress that assumes certain files to be stored. Call this before lines are cut from the journal. */
export async function discardProgressOnFiles(dataDir: string): Promise<void> {
  for (const { file, impliesFiles } of PROGRESS) if (impliesFiles) await removeProgress(dataDir, file);
}
