/** Gives each file of a restored archive a verified object in the archive's own bucket folder, and only a mark on the volume. */
import { rm } from "node:fs/promises";
import { dirname } from "node:path";
import type { Bucket, StoredObject } from "../../../archive/bucket/bucket.ts";
import { copyConcurrently } from "../../../archive/bucket/copy-concurrently.ts";
import { BucketError } from "../../../archive/bucket/errors.ts";
import { sendFile } from "../../../archive/bucket/send-file.ts";
import { createMark, type OffloadMark, readMark, removeMark } from "../../../archive/locations/offload-mark.ts";
import { sizeOf } from "../../../archive/storage/blob-listing.ts";
import { blobPath, dataFiles } from "../../../platform/config/data-files.ts";
import { syncFolder } from "../../../platform/files/folder-sync.ts";
import { BackupError } from "../../backup/errors.ts";
import { type ArchiveFile, verifiedMark } from "../verified-objects.ts";

/** The objects of one folder, by hash. */
export interface Listing {
  readonly bucket: Pick<Bucket, "read">;
  readonly objects: ReadonlyMap<string, StoredObject>;
}

interface Linking {
  readonly dataDir: string;
  readonly own: Listing & { readonly bucket: Bucket; readonly folder: string };
  readonly backup: Listing;
  /** The folders of former identities. */
  readonly former: readonly Listing[];
  /** The `ETag` with which an object was verified, by key. */
  readonly etags: ReadonlyMap<string, string> | undefined;
}

/**
 * An interrupted call resumes with the files that have no mark.
 *
 * @param held - sizes by hash
 * @returns the hashes of the files that are nowhere
 * @throws {BackupError} `NOT_AS_STORED`; what the buckets and the volume throw
 */
export async function linkFiles(
  linking: Linking,
  held: ReadonlyMap<string, number>,
  signal: AbortSignal,
): Promise<readonly string[]> {
  const { blobs } = dataFiles(linking.dataDir);
  const missing: string[] = [];
  const folders = new Set<string>();
  await copyConcurrently(held, async ([hash, size]) => {
    signal.throwIfAborted();
    const [file, place] = [{ hash, size }, blobPath(blobs, hash)];
    if ((await sizeOf(place)) === size) return;
    const mark = (await existingMark(linking, file, place, signal)) ?? (await copyFile(linking, file, signal));
    if (mark === undefined) {
      missing.push(hash);
      return removeMark(place);
    }
    await createMark(place, mark);
    await rm(place, { force: true });
    for (let folder = dirname(place); folder !== blobs; folder = dirname(folder)) folders.add(folder);
  });
  await copyConcurrently(folders, (folder) => syncFolder(folder));
  return missing;
}

/** Two objects with the same MD5 as their `ETag` have the same content. Other forms prove nothing. */
const md5Of = (object: StoredObject | undefined): string | undefined =>
  /^"([0-9a-f]{32}(?:-\d+)?)"$/.exec(object?.etag ?? "")?.[1];

async function existingMark(
  { own, backup, etags }: Linking,
  file: ArchiveFile,
  place: string,
  signal: AbortSignal,
): Promise<OffloadMark | undefined> {
  const object = own.objects.get(file.hash);
  if (object?.sizeBytes !== file.size) return undefined;
  const { key, etag } = object;
  if (etags?.get(key) === etag) return { key, size: file.size, etag };
  // A power cut may have left half a mark.
  const earlier = await readMark(place).catch(() => undefined);
  if (earlier?.key === key && earlier.etag === etag) return earlier;
  const localEtag = md5Of(backup.objects.get(file.hash));
  return verifiedMark(own.bucket, { file, object, localEtag }, signal).catch(unlessWrongObject);
}

async function copyFile(
  { own, backup, former }: Linking,
  file: ArchiveFile,
  signal: AbortSignal,
): Promise<OffloadMark | undefined> {
  const key = `${own.folder}${file.hash}`;
  for (const { bucket, objects } of [backup, ...former]) {
    const source = objects.get(file.hash);
    if (source === undefined) continue;
    const sending = sendFile(own.bucket, { key, ...file }, contentOf(bucket, source, signal), signal);
    if ((await sending.then(() => true, unlessWrongObject)) === undefined) continue;
    const object = await own.bucket.find(key, signal);
    const mark = object && (await verifiedMark(own.bucket, { file, object, localEtag: md5Of(source) }, signal));
    if (mark === undefined) throw new BucketError("CHANGED", { key });
    return mark;
  }
  const damaged = backup.objects.get(file.hash);
  if (damaged !== undefined) throw new BackupError("NOT_AS_STORED", { key: damaged.key });
  return undefined;
}

/** Opens the stream only when it is read: one that fails before that would have no listener for its error. */
export async function* contentOf(
  bucket: Pick<Bucket, "read">,
  object: StoredObject,
  signal: AbortSignal,
): AsyncGenerator<Uint8Array, void> {
  yield* bucket.read(object, signal) as AsyncIterable<Uint8Array>;
}

function unlessWrongObject(error: unknown): undefined {
  if (error instanceof BucketError && (error.code === "NOT_THE_FILE" || error.code === "CHANGED")) return undefined;
  throw error;
}
