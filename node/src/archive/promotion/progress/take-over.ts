/**
 * Decides which progress files stay when a replica becomes the primary, or its journal is cut. Progress files hold state
 * outside the journal, such as which files of a source were imported. The archive must not be open during these calls.
 */
import { existsSync } from "node:fs";
import { rm } from "node:fs/promises";
import { dataFiles } from "../../../platform/config/data-files.ts";
import { syncFolder } from "../../../platform/files/folder-sync.ts";
import { PROGRESS, removeProgress } from "./progress-files.ts";

/**
 * Makes the progress files that a replica has copied from its primary usable for its own work as the primary. Most stay. Files
 * that are true only of the former primary's volume, such as when each file was verified, stay only if no change was lost. The
 * call is also needed without a promotion, if somebody starts a primary on a copy of a replica's folder.
 *
 * @param isLossless - the former primary has stepped down, and this replica has its whole journal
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

/**
 * Removes the progress files that say which archive files need not be fetched again, such as a source's list of imported files.
 * Call this before lines are cut from the journal, or the files that those lines added would never be fetched again.
 */
export async function discardProgressOnFiles(dataDir: string): Promise<void> {
  for (const { file, impliesFiles } of PROGRESS) if (impliesFiles) await removeProgress(dataDir, file);
}
