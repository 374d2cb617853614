/**
 * Restores a backup into a running archive: adds the files and settings that the archive lacks, through the upload
 * path. It removes and overwrites nothing, so it can be repeated after an interruption.
 */
import { createReadStream } from "node:fs";
import { Readable } from "node:stream";
import type { ArchiveServices } from "../../archive/archive.ts";
import type { JournalEntry } from "../../archive/catalog/journal.ts";
import { editKey, finalState, type JournalState, parsedLines } from "../../archive/catalog/journal-state.ts";
import { keyOf } from "../../archive/catalog/superseded-lines.ts";
import { IngestError } from "../../archive/ingest/errors.ts";
import { Bucket, type StoredObject } from "../../archive/s3/bucket.ts";
import { copyConcurrently } from "../../archive/s3/copy-concurrently.ts";
import { optionalSetting } from "../../archive/s3/credentials.ts";
import { bucketSettings } from "../../archive/s3/settings.ts";
import type { RestoreReport, RestoreRequest } from "../../contract/backup-requests.ts";
import { filesFolder, type StoredBackup, storedBackups } from "./bucket-layout.ts";
import { laterWithdrawals, selectBackup } from "./select-backup.ts";

export type RestoreProgress = Omit<RestoreReport, "request" | "state">;

export interface RestoreMissingParts extends Omit<RestoreRequest, "request"> {
  /** Folder with the settings of the bucket. */
  readonly from: string;
  readonly nodeId: string;
  /** Path of the archive's journal. */
  readonly journal: string;
  readonly services: Pick<ArchiveServices, "uploads" | "holdings" | "edits" | "collectionList">;
  readonly onProgress: (progress: RestoreProgress) => void;
}

/** Settings that describe or restrict content. Tokens, logins and logs belong to the archive that made the backup. */
const RESTORED_KINDS: ReadonlySet<string> = new Set([
  "collection",
  "collection-description",
  "withdrawn-page",
  "tags",
  "capture-review",
]);
const PER_CALL = 1_000;

/** @throws {BackupError} {BucketError} {PeerError} {StorageError} the files added so far stay */
export async function restoreMissing(parts: RestoreMissingParts, signal: AbortSignal): Promise<RestoreProgress> {
  const settings = await bucketSettings(parts.from);
  await using bucket = new Bucket(settings);
  const named = parts.archive ?? (await optionalSetting(parts.from, "archive"));
  const backups = await storedBackups(bucket, signal);
  const backup = selectBackup(backups, { named, own: parts.nodeId, at: parts.backup }, settings.bucket);
  const read = ({ journal }: StoredBackup) => bucket.read(journal, signal);
  const state = await finalState(read(backup));
  const later = await finalState(Readable.from(await laterWithdrawals(backup, backups, read), { objectMode: false }));
  // First, so that withdrawn pages are never visible.
  await restoreSettings(parts, new Map([...state.edits, ...later.edits]));
  const { missing, withdrawn } = await missingFiles(parts, state.files, later.withdrawals, signal);
  const objects = await objectsOf(bucket, backup, missing, signal);
  let progress: RestoreProgress = { backup: backup.at, missing: missing.length, added: 0, withdrawn, failed: 0 };
  parts.onProgress(progress);
  await copyConcurrently(missing, async (entry) => {
    const object = objects.get(entry.hash);
    const outcome = await restoreFile(parts, entry, object && (() => bucket.read(object, signal)), signal);
    progress =
      typeof outcome === "string"
        ? { ...progress, [outcome]: progress[outcome] + 1 }
        : { ...progress, failed: progress.failed + 1, message: progress.message ?? outcome.problem };
    parts.onProgress(progress);
  });
  return progress;
}

/** A value that was ever set or deleted in this archive stays as it is. */
async function restoreSettings({ journal, services }: RestoreMissingParts, edits: JournalState["edits"]) {
  const lacking = new Map([...edits].filter(([, { kind, value }]) => RESTORED_KINDS.has(kind) && value !== null));
  for await (const { edit } of parsedLines(createReadStream(journal))) if (edit) lacking.delete(editKey(edit));
  for (const batch of batches([...lacking.values()])) await services.edits.write(...batch);
}

async function missingFiles(
  { services: { holdings } }: RestoreMissingParts,
  files: JournalState["files"],
  withdrawnLater: JournalState["withdrawals"],
  signal: AbortSignal,
): Promise<{ readonly missing: readonly JournalEntry[]; readonly withdrawn: number }> {
  const missing: JournalEntry[] = [];
  let withdrawn = 0;
  for (const [collection, entries] of Map.groupBy(files.values(), (entry) => entry.collection)) {
    for (const batch of batches(entries)) {
      const hashes = batch.map(({ hash }) => hash);
      const held = await holdings.heldOf(collection, hashes, signal);
      const withdrawnHere = await holdings.withdrawnOf(collection, hashes, signal);
      for (const entry of batch.filter(({ hash }) => !held.has(hash))) {
        if (withdrawnHere.has(entry.hash) || withdrawnLater.has(keyOf(entry))) withdrawn += 1;
        else missing.push(entry);
      }
    }
  }
  return { missing, withdrawn };
}

async function objectsOf(
  bucket: Bucket,
  { archive }: StoredBackup,
  entries: readonly JournalEntry[],
  signal: AbortSignal,
): Promise<ReadonlyMap<string, StoredObject>> {
  const wanted = new Set(entries.map(({ hash }) => hash));
  const objects = new Map<string, StoredObject>();
  const folder = filesFolder(archive);
  for await (const object of bucket.list(folder, signal)) {
    const hash = object.key.slice(folder.length);
    if (wanted.has(hash)) objects.set(hash, object);
  }
  return objects;
}

/** @param open - `undefined` when the bucket lacks the file */
async function restoreFile(
  { services }: RestoreMissingParts,
  { collection, hash, filename, size }: JournalEntry,
  open: (() => Readable) | undefined,
  signal: AbortSignal,
): Promise<"added" | "withdrawn" | { readonly problem: string }> {
  if (!services.collectionList.all().some(({ name }) => name === collection)) {
    return { problem: `the archive has no collection "${collection}": add it and restore again` };
  }
  const remedy = "upload it again, or restore it from a peer";
  if (open === undefined) return { problem: `file ${hash} is not in the bucket: ${remedy}` };
  const body = open();
  try {
    await services.uploads.upload(body, { collection, filename, sizeBytes: size, sha256: hash, again: false }, signal);
    return "added";
  } catch (error) {
    if (!(error instanceof IngestError)) throw error;
    return error.code === "WITHDRAWN" ? "withdrawn" : { problem: `file ${hash} is damaged in the bucket: ${remedy}` };
  } finally {
    body.destroy();
  }
}

function* batches<T>(items: readonly T[]): Generator<readonly T[], void> {
  for (let at = 0; at < items.length; at += PER_CALL) yield items.slice(at, at + PER_CALL);
}
