/** Remembers from which backup the volume was filled, for the status. */
import { type RestoredBackup, RestoredBackupSchema } from "../../contract/admin/backup-requests.ts";
import type { NodeConfig } from "../../contract/config/config-schema.ts";
import { wholeSeconds } from "../../model/whole-seconds.ts";
import { dataFiles } from "../../platform/config/data-files.ts";
import { readIfExists, writeDurably } from "../../platform/files/durable-file.ts";
import type { BackupId } from "./bucket-layout.ts";
import type { ArchiveIdentity } from "./history.ts";
import { parseReport } from "./requests.ts";
import { type BackupSummary, qualifiedName } from "./summary.ts";

export function recordRestoredBackup(
  dataDir: string,
  { archive, at }: BackupId,
  { files, origin }: BackupSummary,
  leftOut: Pick<RestoredBackup, "leftOut">,
  own: ArchiveIdentity,
): Promise<void> {
  const name = origin && { name: qualifiedName(origin) };
  const key = name?.name === qualifiedName(own) && archive !== own.nodeId && { isKeyMissing: true };
  const restored: RestoredBackup = {
    backup: at,
    archive,
    ...name,
    files,
    ...leftOut,
    ...key,
    time: wholeSeconds(new Date()),
  };
  return writeDurably(dataFiles(dataDir).restoredBackup, JSON.stringify(restored));
}

/** A key stays missing until it is back, `restoreFrom` is removed, or the archive's own backups report it. */
export function asReported(
  { isKeyMissing, ...restored }: RestoredBackup,
  { backup, restoreFrom }: Pick<NodeConfig, "backup" | "restoreFrom">,
  ownIds: readonly string[],
): RestoredBackup {
  const isSettled = backup !== undefined || restoreFrom === undefined || ownIds.includes(restored.archive);
  return isKeyMissing && !isSettled ? { ...restored, isKeyMissing } : restored;
}

export async function readRestoredBackup(dataDir: string): Promise<RestoredBackup | undefined> {
  return parseReport(RestoredBackupSchema, await readIfExists(dataFiles(dataDir).restoredBackup));
}
