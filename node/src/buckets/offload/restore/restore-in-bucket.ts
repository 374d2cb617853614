/** The files and indexes of a restored archive that has a bucket for its files. No file is written to the volume. */
import { FULL_ACCESS } from "../../../archive/bucket/access.ts";
import type { Bucket, StoredObject } from "../../../archive/bucket/bucket.ts";
import { openBucket } from "../../../archive/bucket/open-bucket.ts";
import type { NodeConfig, ObjectStoreConfig } from "../../../contract/config/config-schema.ts";
import { isSha256Hex } from "../../../contract/cryptography/sha256-hex.ts";
import { dataFiles } from "../../../platform/config/data-files.ts";
import { writeDurably } from "../../../platform/files/durable-file.ts";
import type { Logger } from "../../../platform/observability/logging.ts";
import type { DraftRestore } from "../../backup/draft-restore.ts";
import type { SelectedBackup } from "../../backup/select-backup.ts";
import { folderOf, type Identity, inOwnFolder, lastUsed, possibleFolders } from "../own-folder.ts";
import { readSnapshotRecord } from "../snapshots/snapshot-record.ts";
import { linkFiles } from "./link-files.ts";
import { prepareCatalog, verifiedEtags } from "./restore-indexes.ts";
import { unaccountedIn, unknownAmong, writeUnknownList } from "./unknown-list.ts";

export interface FileRestore {
  readonly config: NodeConfig;
  readonly identity: () => Identity;
  readonly backups: Bucket;
  readonly selected: SelectedBackup;
  /** Path of the journal. */
  readonly draft: string;
  readonly drafted: DraftRestore;
  readonly logger: Logger;
}

export interface RestoredFiles {
  /** Hashes of the files that are nowhere. */
  readonly missing: readonly string[];
  /** Call it once the journal is in place. */
  readonly installIndexes?: (() => Promise<void>) | undefined;
}

/** @throws {BackupError} {BucketError} {PeerError} {StorageError} */
export async function restoreInBucket(
  { config, identity, backups, selected, draft, drafted, logger }: FileRestore,
  objectStore: ObjectStoreConfig,
  signal: AbortSignal,
): Promise<RestoredFiles> {
  const { dataDir } = config;
  // Nobody can confirm a primary before it has opened the archive. A restore deletes nothing, and only adds files of the backup.
  await using bucket = await openBucket(objectStore, FULL_ACCESS);
  const archives = new Set(selected.history.backups.map(({ archive }) => archive).reverse());
  const record = await readSnapshotRecord(backups, new Set([identity().nodeId, ...archives]), signal);
  const list = async (folder: string) => ({ bucket, folder, objects: await filesIn(bucket, folder, signal) });
  // After a change of the key, the files are still in the folder of an earlier one.
  const possible = possibleFolders(identity());
  const listings = await Promise.all(possible.map(list));
  const own = lastUsed(listings, record?.folder);
  const named = [...archives].map(folderOf).concat(record?.folder ?? []);
  for (const folder of new Set(named.filter((one) => !possible.includes(one)))) {
    // The access key may be limited to the archive's own folder.
    await list(folder).then(
      (listing) => listings.push(listing),
      (err: unknown) => logger.warn({ err, folder }, "cannot list the files of a former identity"),
    );
  }
  const snapshot = record && { config, logger, bucket, record };
  const etags = snapshot && (await verifiedEtags(snapshot, signal));
  const former = listings.filter((one) => one !== own);
  const backup = { bucket: backups, objects: drafted.objects };
  const missing = await linkFiles({ dataDir, own, backup, former, etags }, drafted.held, signal);
  const state = { ...inOwnFolder(undefined, identity()), folder: own.folder };
  await writeDurably(dataFiles(dataDir).objectStore, JSON.stringify(state));
  const catalog = snapshot && (await prepareCatalog(snapshot, { journal: draft, missing }, signal));
  const known = new Set(drafted.later.restored.hashes());
  for (const hash of unaccountedIn(drafted.later.restored)) known.delete(hash);
  const withdrawn = catalog?.withdrawn.filter((hash) => !known.has(hash)) ?? [];
  const found = new Map([...former, own].flatMap(({ objects }) => [...objects]));
  await writeUnknownList(dataDir, { files: unknownAmong(found, new Set([...known, ...withdrawn])), withdrawn });
  return { missing, installIndexes: catalog?.install };
}

/** By hash. */
export async function filesIn(
  bucket: Pick<Bucket, "list">,
  folder: string,
  signal: AbortSignal,
): Promise<ReadonlyMap<string, StoredObject>> {
  const objects = new Map<string, StoredObject>();
  for await (const object of bucket.list(folder, signal)) {
    const hash = object.key.slice(folder.length);
    if (isSha256Hex(hash)) objects.set(hash, object);
  }
  return objects;
}
