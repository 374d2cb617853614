/** Refuses to restore from damaged journals: skipping a line could lose a file, or undo a takedown. */
import { createHash } from "node:crypto";
import type { Readable } from "node:stream";
import { parseLine } from "../../archive/catalog/journal.ts";
import type { BackupReader } from "./backup-reader.ts";
import { type StoredBackup, summaryKey } from "./bucket-layout.ts";
import { BackupError } from "./errors.ts";
import { laterBackups } from "./later-restrictions.ts";
import type { SelectedBackup } from "./select-backup.ts";

/**
 * Checks the selected backup, and the later ones whose restrictions apply to it.
 *
 * @param journal - of the selected backup; further lines may follow
 * @throws {BackupError} {BucketError} {PeerError}
 */
export async function checkIntact(
  reader: BackupReader,
  selected: SelectedBackup,
  journal: () => Readable,
): Promise<void> {
  await checkBackup(reader, selected.backup, journal);
  for (const later of laterBackups(selected)) await checkBackup(reader, later, () => reader.journal(later));
}

async function checkBackup(reader: BackupReader, backup: StoredBackup, journal: () => Readable): Promise<void> {
  const summary = summaryKey(backup.archive, backup.at);
  const copied = await reader.copied(backup);
  // A summary has the declared rules, and decides which backup is the default.
  if (backup.summary !== undefined && !(await reader.hasSummary(backup)))
    throw new BackupError("DAMAGED_RECORD", { key: summary, dispensable: summary });
  if (copied !== undefined && copied.sha256 !== (await digestOf(journal(), copied.bytes)))
    throw new BackupError("DAMAGED_RECORD", { key: backup.journal.key, dispensable: summary });
  for (const [object, other] of [
    [backup.restrictions, "successor"] as const,
    [backup.successor, "restrictions"] as const,
  ]) {
    const lines = await reader.restrictions({ ...backup, [other]: undefined });
    if (object !== undefined && !lines.split("\n").every(isReadable))
      throw new BackupError("DAMAGED_RECORD", { key: object.key, dispensable: "its unreadable lines" });
  }
}

export function isReadable(line: string): boolean {
  const { entry, withdrawal, edit } = parseLine(line);
  return (entry ?? withdrawal ?? edit) !== undefined || line.trim() === "";
}

async function digestOf(content: AsyncIterable<Buffer>, bytes: number): Promise<string> {
  const hash = createHash("sha256");
  let left = bytes;
  for await (const chunk of content) {
    hash.update(chunk.subarray(0, left));
    left = Math.max(0, left - chunk.length);
  }
  return hash.digest("hex");
}
