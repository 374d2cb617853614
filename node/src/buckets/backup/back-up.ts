/**
 * Copies the archive into a bucket: first the files that are not there yet, then the journal. Files are stored by their
 * hash and never change, so each is sent once. Keys and the access token are excluded.
 */
import { stat } from "node:fs/promises";
import type { StoredFiles } from "../../archive/archive.ts";
import { Bucket } from "../../archive/s3/bucket.ts";
import { copyConcurrently } from "../../archive/s3/copy-concurrently.ts";
import { BucketError } from "../../archive/s3/errors.ts";
import { inParts, PART_BYTES, sendFile } from "../../archive/s3/send-file.ts";
import { bucketSettings } from "../../archive/s3/settings.ts";
import { StorageError } from "../../archive/storage/errors.ts";
import type { BackupConfig } from "../../contract/config-schema.ts";
import { wholeSeconds } from "../../contract/whole-seconds.ts";
import { fileKey, filesFolder, journalKey, storedBackups } from "./bucket-layout.ts";
import { heldFiles, journalOfBackup, journalUpTo, namesFiles } from "./journal-lines.ts";
import { removeOldBackups } from "./remove-old.ts";

interface BackupParts {
  readonly place: BackupConfig;
  /** Node id. */
  readonly archive: string;
  /** Path of the journal. */
  readonly journal: string;
  readonly stored: Pick<StoredFiles, "read" | "sizeOf">;
  /** RFC 3339, whole seconds. */
  readonly at: string;
  readonly sent: (bytes: number) => void;
  /** Called when the backup is complete. */
  readonly mayDeleteOld: () => boolean;
}

interface MadeBackup {
  readonly name: string;
  /** Hashes of stored files that are not in the backup because they are damaged. */
  readonly damaged: readonly string[];
  /** Names of the archive's backups, newest first. */
  readonly available: readonly string[];
}

interface Sending extends BackupParts {
  readonly bucket: Bucket;
}

/** @throws {BucketError} {PeerError} no backup was created */
export async function backUp(parts: BackupParts, signal: AbortSignal): Promise<MadeBackup> {
  const { place, archive } = parts;
  await using bucket = new Bucket(await bucketSettings(place.destination));
  const names = async () =>
    (await storedBackups(bucket, signal)).flatMap((one) => (one.archive === archive ? one.at : [])).toReversed();
  const at = nameOf(parts.at, (await names())[0]);
  const damaged = await sendArchive({ ...parts, at, bucket }, signal);
  if (parts.mayDeleteOld()) {
    await removeOldBackups({ bucket, archive, keep: place, at, nowMs: Date.parse(parts.at) }, signal);
  }
  return { name: at, damaged, available: await names() };
}

/**
 * Backups are ordered by name. If the newest is dated in the future, later ones are named one second after it until the
 * clock catches up; otherwise it would keep counting as the newest.
 */
export function nameOf(at: string, newest: string | undefined): string {
  if (newest === undefined || Date.parse(newest) < Date.parse(at)) return at;
  return wholeSeconds(new Date(Date.parse(newest) + 1_000));
}

async function sendArchive(parts: Sending, signal: AbortSignal): Promise<readonly string[]> {
  const { bucket, archive, journal, at } = parts;
  // Read first, because every file that the journal lists at this point is on the volume.
  const end = (await stat(journal)).size;
  const missing = await heldFiles(journalUpTo(journal, end));
  const folder = filesFolder(archive);
  for await (const { key, sizeBytes } of bucket.list(folder, signal)) {
    const hash = key.slice(folder.length);
    if (missing.get(hash) === sizeBytes) missing.delete(hash);
  }
  const damaged: string[] = [];
  await copyConcurrently(missing, async ([hash, size]) => {
    if (!(await send(parts, { hash, size }, signal))) damaged.push(hash);
  });
  // A node that lost its volume has no files. If its backup included the settings made since, it would be restored
  // instead of an earlier backup.
  const lines = (await namesFiles(journalUpTo(journal, end))) ? journalOfBackup(journal, end) : journalUpTo(journal, 0);
  await bucket.write(journalKey(archive, at), inParts(lines, PART_BYTES), signal);
  return damaged;
}

/** @returns false if the archive holds the file but it is damaged */
async function send(
  { bucket, archive, stored, sent }: Sending,
  { hash, size }: { readonly hash: string; readonly size: number },
  signal: AbortSignal,
): Promise<boolean> {
  try {
    await sendFile(bucket, { key: fileKey(archive, hash), hash, size }, await stored.read(hash), signal);
    sent(size);
    return true;
  } catch (error) {
    const isOfTheFile = error instanceof BucketError && error.code === "NOT_THE_FILE";
    if (!(isOfTheFile || (error instanceof StorageError && error.code !== "BUCKET_FAILED"))) throw error;
    // Withdrawn in the meantime, or a journal line whose file was lost in a crash.
    return (await stored.sizeOf(hash, signal)) === undefined;
  }
}
