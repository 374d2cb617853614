/**
 * Fills the empty data folder of a read replica from the primary's index snapshot. The primary names the objects and their digests, so the
 * bucket need not be trusted. A marker file exists until everything is flushed; a start that finds it begins again.
 */

import { createReadStream } from "node:fs";
import { rm } from "node:fs/promises";
import { dirname } from "node:path";
import { createInterface } from "node:readline";
import { READ_ONLY } from "../../../archive/bucket/access.ts";
import { openBucket } from "../../../archive/bucket/open-bucket.ts";
import { InPlaceFiles } from "../../../archive/locations/in-place/in-place-files.ts";
import { adoptPlaces } from "../../../archive/locations/in-place/shared-places.ts";
import { createMark } from "../../../archive/locations/offload-mark.ts";
import type { SnapshotSource } from "../../../archive/replica/primary.ts";
import { listBlobs, sizeOf } from "../../../archive/storage/blob-listing.ts";
import type { ObjectStoreConfig } from "../../../contract/config/config-schema.ts";
import { isSha256Hex } from "../../../contract/cryptography/sha256-hex.ts";
import type { IndexSnapshot, SnapshotPart } from "../../../model/replicas/member-api.ts";
import { blobPath, blobTree, dataFiles } from "../../../platform/config/data-files.ts";
import { writeDurably } from "../../../platform/files/durable-file.ts";
import { syncFolder } from "../../../platform/files/folder-sync.ts";
import type { Report } from "../../../platform/lifecycle/node-state.ts";
import type { Logger } from "../../../platform/observability/logging.ts";
import { background } from "../../../platform/scheduling/background.ts";
import { backoffMs } from "../../../platform/scheduling/backoff.ts";
import { OffloadError, reasonOf } from "../errors.ts";
import { downloadPart, isDamage } from "../snapshots/download-part.ts";
import type { MarkLine } from "../snapshots/snapshot-marks.ts";

export interface RestoreSnapshotParts {
  readonly dataDir: string;
  readonly objectStore: ObjectStoreConfig;
  readonly primary: SnapshotSource;
  readonly note: Report;
  readonly logger: Logger;
}

const RETRY = { firstMs: 250, maxMs: 10_000 } as const;
/** The file system flushes these together. */
const MARKS_AT_ONCE = 64;

/** Retries until it has succeeded or no snapshot is needed. @throws the signal's reason */
export async function restoreSnapshot(parts: RestoreSnapshotParts, signal: AbortSignal): Promise<void> {
  const { dataDir, primary, note, logger } = parts;
  await discardUnfinished(dataDir);
  if (!(await isEmpty(dataDir))) return;
  let unusable: string | undefined;
  for (let failures = 1; ; failures += 1) {
    let snapshot: IndexSnapshot | undefined;
    try {
      const response = await primary.snapshot(unusable, signal);
      if (response.state === "unneeded") break;
      if (response.state === "available") {
        snapshot = response.snapshot;
        note("this read replica is downloading the index snapshot");
        await install(parts, snapshot, signal);
        logger.info({ snapshot: snapshot.id }, "index snapshot restored");
        break;
      }
      note(`this read replica is waiting for an index snapshot of the primary: ${response.message}`);
    } catch (error) {
      signal.throwIfAborted();
      if (isDamage(error)) unusable = snapshot?.id;
      note(`this read replica could not restore an index snapshot, and will retry: ${reasonOf(error)}`);
      logger.warn({ err: error }, "could not restore an index snapshot");
      await discardUnfinished(dataDir);
    }
    await background.pause(backoffMs(RETRY, failures), { signal });
  }
  note(undefined);
}

/** A folder with files and no journal is not empty: `archive-node rebuild` can still import them. */
async function isEmpty(dataDir: string): Promise<boolean> {
  const { journal, blobs } = dataFiles(dataDir);
  if (((await sizeOf(journal)) ?? 0) > 0) return false;
  const stored = blobTree(blobs);
  return (await sizeOf(stored)) === undefined || (await listBlobs(stored).next()).done === true;
}

const marksFile = (dataDir: string): string => `${dataFiles(dataDir).restoringSnapshot}.marks`;

async function removeIndexes(dataDir: string): Promise<void> {
  const { journal, journalDigests, catalog, fullText, blobs, replica, inPlace } = dataFiles(dataDir);
  const databases = [catalog, fullText, inPlace].flatMap((file) => [file, `${file}-wal`, `${file}-shm`]);
  for (const path of [...databases, journalDigests, journal, blobs, replica, marksFile(dataDir)]) {
    await rm(path, { force: true, recursive: true });
  }
}

async function discardUnfinished(dataDir: string): Promise<void> {
  if ((await sizeOf(dataFiles(dataDir).restoringSnapshot)) === undefined) return;
  await removeIndexes(dataDir);
  await removeMarker(dataDir);
}

async function removeMarker(dataDir: string): Promise<void> {
  await syncFolder(dataDir);
  await rm(dataFiles(dataDir).restoringSnapshot);
  await syncFolder(dataDir);
}

async function install({ dataDir, objectStore }: RestoreSnapshotParts, snapshot: IndexSnapshot, signal: AbortSignal) {
  const files = dataFiles(dataDir);
  await writeDurably(files.restoringSnapshot, `${snapshot.id}\n`);
  await removeIndexes(dataDir);
  await using bucket = await openBucket(objectStore, READ_ONLY);
  const download = (part: SnapshotPart, path: string) => downloadPart(bucket, part, path, signal);
  await download(snapshot.journal, files.journal);
  await download(snapshot.catalog, files.catalog);
  if (snapshot.fullText !== undefined) await download(snapshot.fullText, files.fullText);
  await download(snapshot.marks, marksFile(dataDir));
  await createMarks(marksFile(dataDir), files, signal);
  await rm(marksFile(dataDir));
  await removeMarker(dataDir);
}

async function createMarks(
  list: string,
  { blobs, inPlace }: ReturnType<typeof dataFiles>,
  signal: AbortSignal,
): Promise<void> {
  await using placed = new InPlaceFiles(inPlace);
  const folders = new Set<string>();
  let batch: Exclude<MarkLine, { readonly places: unknown }>[] = [];
  const flush = async (): Promise<void> => {
    const results = await Promise.allSettled(batch.map(({ hash, ...mark }) => createMark(blobPath(blobs, hash), mark)));
    for (const result of results) if (result.status === "rejected") throw result.reason;
    batch = [];
  };
  for await (const text of createInterface({ input: createReadStream(list) })) {
    signal.throwIfAborted();
    const line = JSON.parse(text) as MarkLine;
    if (!isSha256Hex(line.hash)) throw new OffloadError("WRONG_CONTENT", { name: "the offload marks" });
    if ("places" in line) {
      adoptPlaces(placed, line.hash, line.places);
      continue;
    }
    for (let folder = blobPath(blobs, line.hash); folder !== blobs;) {
      folder = dirname(folder);
      folders.add(folder);
    }
    if (batch.push(line) >= MARKS_AT_ONCE) await flush();
  }
  await flush();
  for (const folder of folders) await syncFolder(folder);
}
