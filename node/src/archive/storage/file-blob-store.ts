/**
 * Keeps blobs as files: `blobs/sha256/aa/bb/<hash>`. Files that are being received are in `incoming/`.
 *
 * A file that was received is first renamed to its hash within `incoming/`. To keep it, an empty file with that name
 * and `.kept` is created beside it, and then the file is moved to its place. The empty file is deleted when the
 * database has the file's row. So after a crash the next start only has to look at a few names in `incoming/`, and
 * never has to conclude anything from a file that is missing in an index.
 *
 * This needs only renames, because exFAT, SMB and some volume drivers have no hard links. The lock on the data folder
 * and the caller's lock on the hash make sure that nothing else renames a file to the same path meanwhile.
 */

import { createHash, randomUUID } from "node:crypto";
import { type FileHandle, mkdir, open, readdir, rename, rm, statfs, unlink, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { blobPath, blobTree, dataFiles } from "../../platform/config/data-files.ts";
import { syncFolder } from "../../platform/files/folder-sync.ts";
import { withReserve } from "../../platform/files/space-reserve.ts";
import { FileLocations } from "../locations/file-locations.ts";
import { type OffloadMark, readMark, replaceByMark } from "../locations/offload-mark.ts";
import type { FileSource } from "../warc/index.ts";
import { listBlobs, listLocalBlobs, sizeOf } from "./blob-listing.ts";
import type { BlobStore, ReceivedBlob } from "./blob-store.ts";
import { StorageError, storageErrorOf } from "./errors.ts";
import { PACK, Packs } from "./packs.ts";

/** While a file is received, free space is checked again after this many bytes. */
const ROOM_CHECK_BYTES = 64 * 1024 ** 2;
/** Matches the names of a received file and of the `.kept` file beside it, which is called the note below. */
const PENDING = /^(([0-9a-f]{64})\.[0-9a-f-]+)(?:\.kept)?$/;
const KEPT = ".kept";

export interface FileBlobStoreOptions {
  readonly dataDir: string;
  /** Kept free on the volume, bytes. */
  readonly reserveBytes: number;
  /** Absent: only what is on the volume can be read. */
  readonly locations?: FileLocations;
}

export function createFileBlobStore(options: FileBlobStoreOptions): BlobStore {
  const { incoming, blobs } = dataFiles(options.dataDir);
  const pathOf = (hash: string): string => blobPath(blobs, hash);
  const { locations = new FileLocations({ blobs }) } = options;
  const places: StorePaths = { incoming, pathOf, locations, listed: new Set() };
  const packs = new Packs({ incoming, pathOf });
  return {
    locations,
    prepare: () =>
      withReserve(incoming, async () => {
        await prepare(options.dataDir);
        await packs.complete(async (hashes) => {
          for (const hash of hashes) await writeNote(pendingPath(incoming, hash));
          await syncFolder(incoming);
        });
      }),
    keepAll: (files) => packs.keep(files),
    stop: async () => {
      await packs.stop();
      await locations[Symbol.asyncDispose]();
    },
    checkWrites: () => probeWrite(incoming),
    list: () => listBlobs(blobTree(blobs)),
    listLocal: () => listLocalBlobs(blobTree(blobs)),
    receive: (body, signal) => receive(body, { ...places, checkRoom: () => checkRoom(options, 0) }, signal),
    claim: (file) => claimed(file, places),
    repair: async ({ path, hash }) => {
      try {
        const folder = dirname(pathOf(hash));
        const made = await mkdir(folder, { recursive: true });
        await rename(path, pathOf(hash));
        await syncFolder(folder);
        if (made === undefined) return;
        for (const parent of [dirname(folder), blobTree(blobs), blobs, options.dataDir]) await syncFolder(parent);
      } catch (error) {
        throw storageErrorOf(error, path) ?? error;
      }
    },
    unsettled: () => unsettled(places),
    markUnsettled: (hash) => markUnsettled(hash, places),
    open: (hash) => openBlob(hash, places),
    markOf: async (hash) => ((await sizeOf(pathOf(hash))) === undefined ? readMark(pathOf(hash)) : undefined),
    offload: async (hash, mark) => {
      try {
        await replaceByMark(pathOf(hash), mark);
      } catch (error) {
        throw storageErrorOf(error, pathOf(hash)) ?? error;
      }
    },
    link: (hash, mark) => link(hash, mark, places),
    pathOf,
    checkRoom: (bytes) => checkRoom(options, bytes),
  };
}

interface StorePaths {
  readonly incoming: string;
  readonly pathOf: (hash: string) => string;
  readonly locations: FileLocations;
  /** Blob folders whose directory entries were flushed since this process started. */
  readonly listed: Set<string>;
}

/** Creates the folders, removes what a crash left unfinished, and checks that the volume is writable. */
async function prepare(dataDir: string): Promise<void> {
  const { incoming, blobs } = dataFiles(dataDir);
  try {
    await mkdir(incoming, { recursive: true });
    await mkdir(blobTree(blobs), { recursive: true });
    await syncFolder(blobs);
    await syncFolder(dataDir);
    const isKept = (name: string) => PENDING.test(name) || PACK.test(name);
    for (const name of await readdir(incoming)) if (!isKept(name)) await unlink(join(incoming, name));
  } catch (error) {
    throw storageErrorOf(error, incoming) ?? error;
  }
  await probeWrite(incoming);
}

/**
 * Finds the files that a crash left undecided. A note without a file belongs to one that was removed already; its size
 * is 0.
 */
async function unsettled(places: StorePaths): Promise<readonly ReceivedBlob[]> {
  const { incoming, pathOf } = places;
  const found = new Map<string, ReceivedBlob>();
  for (const name of await readdir(incoming)) {
    const [, base = "", hash = ""] = PENDING.exec(name) ?? [];
    if (base === "" || found.has(base)) continue;
    const path = join(incoming, base);
    const size = (await sizeOf(path)) ?? (await sizeOf(pathOf(hash))) ?? 0;
    found.set(base, receivedBlob({ hash, size, path }, places));
  }
  return [...found.values()];
}

async function probeWrite(folder: string): Promise<void> {
  const probe = join(folder, `${randomUUID()}.part`);
  try {
    try {
      await writeFile(probe, "probe");
    } finally {
      // A full volume may create the file but fail to write its content.
      await rm(probe, { force: true });
    }
  } catch (error) {
    throw storageErrorOf(error, folder) ?? error;
  }
}

async function checkRoom({ dataDir, reserveBytes }: FileBlobStoreOptions, bytes: number): Promise<void> {
  const { bavail, bsize } = await statfs(dataDir);
  const free = bavail * bsize;
  if (free - bytes >= reserveBytes) return;
  throw new StorageError("DISK_FULL", {
    reason: `${free} bytes free, ${bytes} needed, ${reserveBytes} reserved`,
  });
}

interface Receiving extends StorePaths {
  readonly checkRoom: () => Promise<void>;
}

async function receive(
  body: AsyncIterable<Uint8Array>,
  { checkRoom: room, ...places }: Receiving,
  signal: AbortSignal,
): Promise<ReceivedBlob> {
  const { incoming } = places;
  const id = randomUUID();
  const part = join(incoming, `${id}.part`);
  try {
    const written = await writeHashed(part, body, room, signal);
    const path = join(incoming, `${written.hash}.${id}`);
    await rename(part, path);
    return receivedBlob({ ...written, path }, places);
  } catch (error) {
    await rm(part, { force: true });
    throw storageErrorOf(error, part) ?? error;
  }
}

async function writeHashed(
  path: string,
  body: AsyncIterable<Uint8Array>,
  checkRoomNow: () => Promise<void>,
  signal: AbortSignal,
): Promise<{ readonly hash: string; readonly size: number }> {
  const hash = createHash("sha256");
  let size = 0;
  let checkAt = ROOM_CHECK_BYTES;
  await using file = await open(path, "wx");
  for await (const chunk of body) {
    signal.throwIfAborted();
    hash.update(chunk);
    await writeAll(file, chunk);
    size += chunk.length;
    if (size < checkAt) continue;
    checkAt += ROOM_CHECK_BYTES;
    await checkRoomNow();
  }
  signal.throwIfAborted();
  await file.sync();
  return { hash: hash.digest("hex"), size };
}

async function writeAll(file: FileHandle, bytes: Uint8Array): Promise<void> {
  for (let at = 0; at < bytes.length;) at += (await file.write(bytes, at)).bytesWritten;
}

interface ReceivedFile {
  readonly hash: string;
  readonly size: number;
  readonly path: string;
}

function receivedBlob(file: ReceivedFile, { pathOf, locations, listed }: StorePaths): ReceivedBlob {
  const { hash, path } = file;
  const place = pathOf(hash);
  return {
    ...file,
    keep: () => keep(file, place, listed),
    settle: () => forget(path),
    discard: async ({ named }) => {
      if (named) await remove(hash, place, locations);
      await forget(path);
    },
  };
}

const pendingPath = (incoming: string, hash: string): string => join(incoming, `${hash}.${randomUUID()}`);

const writeNote = (path: string): Promise<void> => withReserve(path, () => writeFile(`${path}${KEPT}`, ""));

/** Creates the same note that a kept file gets. A start that finds it checks whether a row refers to the file. */
async function markUnsettled(hash: string, places: StorePaths): Promise<ReceivedBlob> {
  const path = pendingPath(places.incoming, hash);
  try {
    await writeNote(path);
    await syncFolder(places.incoming);
    return receivedBlob({ hash, size: 0, path }, places);
  } catch (error) {
    throw storageErrorOf(error, path) ?? error;
  }
}

async function link(hash: string, mark: OffloadMark, places: StorePaths): Promise<void> {
  const place = places.pathOf(hash);
  await markUnsettled(hash, places);
  try {
    const folder = dirname(place);
    await mkdir(folder, { recursive: true });
    await syncFolder(dirname(folder));
    await syncFolder(dirname(dirname(folder)));
    await replaceByMark(place, mark);
  } catch (error) {
    throw storageErrorOf(error, place) ?? error;
  }
}

/** A file from elsewhere on the volume. `keep` moves it into `incoming/`, and from then on it is like a received one. */
function claimed(file: ReceivedFile, places: StorePaths): ReceivedBlob {
  const received = receivedBlob({ ...file, path: pendingPath(places.incoming, file.hash) }, places);
  const leave = () => rm(file.path, { force: true });
  return {
    ...file,
    keep: async () => {
      await moved(file.path, received.path);
      await received.keep();
    },
    settle: async () => {
      await leave();
      await received.settle();
    },
    discard: async (options) => {
      await leave();
      await received.discard(options);
    },
  };
}

/** Renames a file. A missing file was already moved, which is not an error. */
async function moved(from: string, to: string): Promise<void> {
  try {
    await rename(from, to);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "ENOENT") throw storageErrorOf(error, from) ?? error;
  }
}

/** Deletes a file. When this returns, the deletion survives a crash. */
async function remove(hash: string, place: string, locations: FileLocations): Promise<void> {
  await locations.release(hash);
  try {
    await syncFolder(dirname(place));
  } catch (error) {
    // No file was ever kept in it.
    if ((error as NodeJS.ErrnoException).code !== "ENOENT") throw error;
  }
}

/** Deletes the note last, because the next start looks at the file again as long as there is a note. */
async function forget(path: string): Promise<void> {
  await rm(path, { force: true });
  await rm(`${path}${KEPT}`, { force: true });
}

/**
 * Moves a received file to its place. It replaces a file that is already there, because that one may be damaged, while
 * the received one was hashed on arrival.
 */
async function keep({ path, size }: ReceivedFile, place: string, listed: Set<string>): Promise<void> {
  try {
    const folder = dirname(place);
    const made = await mkdir(folder, { recursive: true });
    // Not flushed separately: if a power cut loses only the note, the result is an unreferenced file, which is
    // harmless.
    await writeFile(`${path}${KEPT}`, "");
    const wasKept = (await sizeOf(path)) === undefined && (await sizeOf(place)) === size;
    if (!wasKept) await rename(path, place);
    await syncFolder(folder);
    // A folder is durable only once its parents are flushed. Its creator may not have done that yet, or may have
    // crashed first.
    if (made === undefined && listed.has(folder)) return;
    await syncFolder(dirname(folder));
    await syncFolder(dirname(dirname(folder)));
    listed.add(folder);
  } catch (error) {
    throw storageErrorOf(error, place) ?? error;
  }
}

/** Opens a blob for reading. Every error names the blob. */
async function openBlob(hash: string, { locations, pathOf }: StorePaths): Promise<FileSource> {
  try {
    return withErrorContext(await locations.open(hash), hash);
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === "ENOTDIR") throw new StorageError("BLOB_MISSING", { hash }, { cause: error });
    if (code === "EACCES") {
      throw new StorageError(
        "BLOB_CORRUPT",
        { hash, reason: "the node has no permission to read it" },
        { cause: error },
      );
    }
    throw storageErrorOf(error, pathOf(hash)) ?? error;
  }
}

/** Adds the file and offset to read errors. */
function withErrorContext(source: FileSource, hash: string): FileSource {
  const named = async <T>(work: Promise<T>, position: number): Promise<T> => {
    try {
      return await work;
    } catch (error) {
      if (storageErrorOf(error, source.path)?.code !== "DISK_FAILED") throw error;
      const reason = `${(error as Error).message}, ${hash} at byte ${position}`;
      throw new StorageError("DISK_FAILED", { reason }, { cause: error });
    }
  };
  const into = source.readInto?.bind(source);
  return {
    ...source,
    read: (position, length) => named(source.read(position, length), position),
    ...(into && { readInto: (position: number, buffer: Uint8Array) => named(into(position, buffer), position) }),
  };
}
