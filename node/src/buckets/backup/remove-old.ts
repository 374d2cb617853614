/**
 * Deletes expired backups, and files that no remaining backup needs. A node whose volume was lost or rolled back keeps
 * its id. Its new backups must not displace those of the lost data, so backups that it does not continue are kept until
 * a user deletes them.
 */

import type { Bucket } from "../../archive/bucket/bucket.ts";
import type { BackupConfig } from "../../contract/config/config-schema.ts";
import { type BackupReader, readBackups } from "./backup-reader.ts";
import { collectionsKey, fileKey, journalKey, type StoredBackup } from "./bucket-layout.ts";
import { continues, finalFacts, type KnownFacts, knownFacts } from "./continuity.ts";
import type { ExpiryStep } from "./expiry-guard.ts";
import { heldFiles } from "./journal-lines.ts";
import { removeOldLists } from "./lists/bucket-lists.ts";
import type { OwnJournal } from "./own-journal.ts";

export type Retention = Pick<BackupConfig, "copies" | "ageSeconds">;

/** @param backups - of one archive, oldest first. The newest is always kept */
export function oldBackups<B extends Pick<StoredBackup, "at">>(
  backups: readonly B[],
  { copies = Number.POSITIVE_INFINITY, ageSeconds = Number.POSITIVE_INFINITY }: Retention,
  nowMs: number,
): readonly B[] {
  return backups.filter(({ at }, index) => {
    const newer = backups.length - 1 - index;
    return newer > 0 && (newer >= copies || nowMs - Date.parse(at) > ageSeconds * 1_000);
  });
}

interface Removal {
  readonly bucket: Pick<Bucket, "list" | "read" | "delete">;
  /** Node id. */
  readonly archive: string;
  readonly keep: Retention;
  /** Name of the backup that was just made. It may be dated in the future: see `nameOf`. */
  readonly at: string;
  /** Epoch milliseconds. */
  readonly nowMs: number;
  readonly ownJournal: OwnJournal;
  /** Hashes of files in the bucket. None of them was held when that backup began, and no others are deleted. */
  readonly unheld: readonly string[];
  /** The next expiry deletes what an interrupted one has left. */
  readonly expire: ExpiryStep;
}

export async function removeOldBackups(
  { bucket, archive, keep, at, nowMs, ownJournal, unheld, expire }: Removal,
  signal: AbortSignal,
): Promise<void> {
  const reader = await readBackups(bucket, signal);
  const backups = reader.backups.filter((one) => one.archive === archive);
  const newest = backups.at(-1);
  // Without the new backup in the list, the files that only it needs would be unknown.
  if (newest?.at !== at) return;
  const old = new Set(await continued(oldBackups(backups, keep, nowMs), newest, reader, ownJournal));
  if (old.size === 0) return;
  const remove = (keys: readonly string[]) =>
    expire(async () => {
      for (const key of keys) await bucket.delete(key, signal);
    });
  for (const backup of old) if (!(await remove(keysOf(backup)))) return;
  const kept = backups.filter((one) => !old.has(one));
  for (const hash of await unneeded(unheld, kept, reader, ownJournal))
    if (!(await remove([fileKey(archive, hash)]))) return;
  await removeOldLists(bucket, reader, kept, signal);
}

/** Those of these files that none of the backups needs. */
async function unneeded(
  unheld: readonly string[],
  backups: readonly StoredBackup[],
  reader: BackupReader,
  ownJournal: OwnJournal,
): Promise<ReadonlySet<string>> {
  const hashes = new Set(unheld);
  let earliest = Number.POSITIVE_INFINITY;
  for (const backup of backups) {
    if (hashes.size === 0) return hashes;
    if (await ownJournal.beginsWith(reader, backup)) earliest = Math.min(earliest, backup.journal.sizeBytes);
    else for (const hash of (await heldFiles(reader.journal(backup))).keys()) hashes.delete(hash);
  }
  // A file that the archive held at the end of one of these journals, and no longer holds, was withdrawn after it.
  for (const hash of await ownJournal.withdrawnAfter(earliest)) hashes.delete(hash);
  return hashes;
}

/** The first key is the one that marks the backup as complete. */
function keysOf({
  archive,
  at,
  readme,
  journal,
  restrictions,
  successor,
  secrets,
  summary,
}: StoredBackup): readonly string[] {
  const keys = [journal, restrictions, successor, secrets, summary].flatMap((object) => object?.key ?? []);
  const plain = readme ? [readme.key, collectionsKey(archive, at)] : [];
  return [...new Set([journalKey(archive, at), ...keys, ...plain])];
}

/** The backups that the newest one continues. */
async function continued(
  backups: readonly StoredBackup[],
  newest: StoredBackup,
  reader: BackupReader,
  ownJournal: OwnJournal,
): Promise<readonly StoredBackup[]> {
  if (backups.length === 0) return [];
  const end = (await ownJournal.beginsWith(reader, newest)) ? newest.journal.sizeBytes : -1;
  let known: KnownFacts | undefined;
  const found: StoredBackup[] = [];
  for (const one of backups) {
    if (!(await ownJournal.contains(reader, one, end))) {
      known ??= await knownFacts(reader.journal(newest));
      if (!continues(known, await finalFacts(reader, one))) continue;
    }
    found.push(one);
  }
  return found;
}
