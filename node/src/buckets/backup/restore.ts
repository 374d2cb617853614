/**
 * Fills the folder of a new archive from a backup in a bucket, before the archive is opened. The journal comes last: a
 * folder whose journal lists a file is never touched, and an interrupted restore resumes with the missing files.
 */
import { createReadStream, createWriteStream } from "node:fs";
import { appendFile, rename, rm } from "node:fs/promises";
import { pipeline } from "node:stream/promises";
import { Bucket, type StoredObject } from "../../archive/s3/bucket.ts";
import { copyConcurrently } from "../../archive/s3/copy-concurrently.ts";
import { optionalSetting } from "../../archive/s3/credentials.ts";
import { bucketSettings } from "../../archive/s3/settings.ts";
import type { BlobStore } from "../../archive/storage/blob-store.ts";
import { createFileBlobStore } from "../../archive/storage/file-blob-store.ts";
import type { NodeConfig } from "../../contract/config-schema.ts";
import { dataFiles } from "../../platform/config/data-files.ts";
import { readIfExists } from "../../platform/files/durable-file.ts";
import { syncFolder } from "../../platform/files/folder-sync.ts";
import type { Logger } from "../../platform/observability/logging.ts";
import { filesFolder, storedBackups } from "./bucket-layout.ts";
import { BackupError } from "./errors.ts";
import { heldFiles } from "./journal-lines.ts";
import { recordMissingFiles } from "./missing-files.ts";
import { laterWithdrawals, selectBackup } from "./select-backup.ts";

interface RestoreParts {
  readonly config: NodeConfig;
  /** Folder with the settings of the bucket. */
  readonly from: string;
  readonly nodeId: () => string;
  readonly logger: Logger;
}

/** @throws {BackupError} {BucketError} {PeerError} {StorageError} the archive must not start empty then */
export async function restore({ config, from, nodeId, logger }: RestoreParts, signal: AbortSignal): Promise<void> {
  const { dataDir, limits } = config;
  const { journal } = dataFiles(dataDir);
  const settings = await bucketSettings(from);
  await using bucket = new Bucket(settings);
  const named = await optionalSetting(from, "archive");
  const backups = await storedBackups(bucket, signal);
  const backup = selectBackup(backups, { named, own: nodeId(), at: config.restoreBackup }, settings.bucket);
  logger.info({ archive: backup.archive, backupOf: backup.at }, "restoring a backup");
  const draft = `${journal}.restored`;
  await pipeline(bucket.read(backup.journal, signal), createWriteStream(draft, { flush: true }), { signal });
  const withdrawals = await laterWithdrawals(backup, backups, (later) => bucket.read(later.journal, signal));
  await appendFile(draft, withdrawals, { flush: true });
  const blobs = createFileBlobStore({ dataDir, reserveBytes: limits.reserveBytes });
  await blobs.prepare();
  const missing = await heldFiles(createReadStream(draft));
  for await (const { hash, size } of blobs.list()) if (missing.get(hash) === size) missing.delete(hash);
  await blobs.checkRoom([...missing.values()].reduce((sum, size) => sum + size, 0));
  const folder = filesFolder(backup.archive);
  const objects = new Map<string, StoredObject>();
  for await (const object of bucket.list(folder, signal)) {
    const hash = object.key.slice(folder.length);
    if (missing.delete(hash)) objects.set(hash, object);
  }
  await copyConcurrently(objects, ([hash, object]) => fetchFile({ bucket, blobs, hash, object }, signal));
  await blobs.stop();
  await recordMissingFiles(dataDir, [...missing.keys()]);
  await keepOwnValues(dataDir, draft);
  await rename(draft, journal);
  await syncFolder(dataDir);
  logger.info({ files: objects.size, missing: missing.size }, "restored the backup; indexing its files");
}

/** Settings made before the restore take precedence over those in the backup. */
async function keepOwnValues(dataDir: string, draft: string): Promise<void> {
  const { journal, catalog } = dataFiles(dataDir);
  await appendFile(draft, (await readIfExists(journal)) ?? "", { flush: true });
  // Its values came from a different journal.
  for (const suffix of ["", "-wal", "-shm"]) await rm(`${catalog}${suffix}`, { force: true });
}

interface Fetching {
  readonly bucket: Bucket;
  readonly blobs: BlobStore;
  readonly hash: string;
  readonly object: StoredObject;
}

async function fetchFile({ bucket, blobs, hash, object }: Fetching, signal: AbortSignal): Promise<void> {
  const received = await blobs.receive(bucket.read(object, signal), signal);
  if (received.hash !== hash) {
    await received.discard({ named: false });
    throw new BackupError("NOT_AS_STORED", { key: object.key });
  }
  await received.keep();
  await received.settle();
}
