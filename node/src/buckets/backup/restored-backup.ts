/** Remembers from which backup the volume was filled, for the status. */
import { type RestoredBackup, RestoredBackupSchema } from "../../contract/backup-requests.ts";
import { wholeSeconds } from "../../contract/whole-seconds.ts";
import { dataFiles } from "../../platform/config/data-files.ts";
import { readIfExists, writeDurably } from "../../platform/files/durable-file.ts";
import type { BackupId } from "./bucket-layout.ts";
import { parseReport } from "./requests.ts";
import { type BackupSummary, qualifiedName } from "./summary.ts";

export function recordRestoredBackup(
  dataDir: string,
  { archive, at }: BackupId,
  { files, origin }: BackupSummary,
  leftOut: Pick<RestoredBackup, "leftOut">,
): Promise<void> {
  const name = origin && { name: qualifiedName(origin) };
  const restored: RestoredBackup = { backup: at, archive, ...name, files, ...leftOut, time: wholeSeconds(new Date()) };
  return writeDurably(dataFiles(dataDir).restoredBackup, JSON.stringify(restored));
}

export async function readRestoredBackup(dataDir: string): Promise<RestoredBackup | undefined> {
  return parseReport(RestoredBackupSchema, await readIfExists(dataFiles(dataDir).restoredBackup));
}
