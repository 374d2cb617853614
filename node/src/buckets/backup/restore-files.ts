/** Makes the files of a backup readable for a new archive: in its bucket if it has one, otherwise on its volume. */
import type { Bucket, StoredObject } from "../../archive/bucket/bucket.ts";
import { copyConcurrently } from "../../archive/bucket/copy-concurrently.ts";
import type { BlobStore } from "../../archive/storage/blob-store.ts";
import { createFileBlobStore } from "../../archive/storage/file-blob-store.ts";
import { type FileRestore, type RestoredFiles, restoreInBucket } from "../offload/restore/restore-in-bucket.ts";
import { BackupError } from "./errors.ts";

/** @throws {BackupError} {BucketError} {PeerError} {StorageError} */
export async function restoreFiles(parts: FileRestore, signal: AbortSignal): Promise<RestoredFiles> {
  const { dataDir, limits, objectStore } = parts.config;
  const blobs = createFileBlobStore({ dataDir, reserveBytes: limits.reserveBytes });
  try {
    await blobs.prepare();
    return await (objectStore ? restoreInBucket(parts, objectStore, signal) : download(parts, blobs, signal));
  } finally {
    await blobs.stop();
  }
}

async function download(
  { backups, drafted }: FileRestore,
  blobs: BlobStore,
  signal: AbortSignal,
): Promise<RestoredFiles> {
  const missing = new Map(drafted.held);
  for await (const { hash, size } of blobs.list()) if (missing.get(hash) === size) missing.delete(hash);
  const objects = [...drafted.objects].filter(([hash]) => missing.delete(hash));
  await blobs.checkRoom(objects.reduce((sum, [, { sizeBytes }]) => sum + sizeBytes, 0));
  await copyConcurrently(objects, ([hash, object]) => fetchFile({ bucket: backups, blobs, hash, object }, signal));
  return { missing: [...missing.keys()] };
}

interface Fetching {
  readonly bucket: Pick<Bucket, "reusedChunks">;
  readonly blobs: BlobStore;
  readonly hash: string;
  readonly object: StoredObject;
}

export async function fetchFile({ bucket, blobs, hash, object }: Fetching, signal: AbortSignal): Promise<void> {
  const received = await blobs.receive(bucket.reusedChunks(object, signal), signal);
  if (received.hash !== hash) {
    await received.discard({ named: false });
    throw new BackupError("NOT_AS_STORED", { key: object.key });
  }
  await received.keep();
  await received.settle();
}
