/**
 * Stores many small files with one flush. Their bytes are first written together to one file, the pack, and this is
 * flushed. Then each file is written to its place. The volume needs much less time for this than for flushing each
 * file. The pack is removed a while later, when all of its files are flushed too. After a crash, the next start completes the
 * files from the packs that are left.
 */
import { randomUUID } from "node:crypto";
import { mkdirSync, readFileSync, renameSync, statSync, writeFileSync } from "node:fs";
import { open, readdir, readFile, rm, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { setImmediate as nextTurn } from "node:timers/promises";
import { syncFolder } from "../../platform/files/folder-sync.ts";
import { background } from "../../platform/scheduling/background.ts";
import { frameHead, readFrames } from "../../protocol/blob-batch.ts";
import { storageErrorOf } from "./errors.ts";

export interface SmallFile {
  readonly hash: string;
  readonly bytes: Uint8Array;
}

export interface PackPaths {
  /** The folder of the packs. */
  readonly incoming: string;
  readonly pathOf: (hash: string) => string;
}

/** Matches the names of packs. */
export const PACK = /^[0-9a-f-]{36}\.pack$/;
/** By then the system has usually written the files on its own, and flushing them costs little. */
const REST_MS = 60_000;
/** Files are written to their final paths in groups of this size, so that nothing else has to wait for long. */
const AT_ONCE = 32;

export class Packs {
  readonly #places: PackPaths;
  readonly #ending = new AbortController();
  #flushing: Promise<void> = Promise.resolve();

  constructor(places: PackPaths) {
    this.#places = places;
  }

  /**
   * Writes the files to their final paths. They are durable when it returns.
   *
   * @throws {StorageError} `DISK_FULL`, `DISK_READ_ONLY`; some files may be written already
   */
  async keep(files: readonly SmallFile[]): Promise<void> {
    const { incoming, pathOf } = this.#places;
    const pack = join(incoming, `${randomUUID()}.pack`);
    try {
      await writeFlushed(pack, files);
      for (let at = 0; at < files.length; at += AT_ONCE) {
        for (const { hash, bytes } of files.slice(at, at + AT_ONCE)) place(pathOf(hash), bytes);
        await nextTurn();
      }
    } catch (error) {
      await rm(pack, { force: true });
      throw storageErrorOf(error, pack) ?? error;
    }
    const paths = files.map(({ hash }) => pathOf(hash));
    this.#flushing = Promise.all([this.#flushing, this.#flushLater(pack, paths)]).then(() => undefined);
  }

  /**
   * Completes the files of packs that a crash left, and removes the packs.
   *
   * @param markUnsettled - durably marks files for a later decision on whether they are kept
   * @throws {StorageError} as `keep`; the packs stay
   */
  async complete(markUnsettled: (hashes: readonly string[]) => Promise<void>): Promise<void> {
    const { incoming, pathOf } = this.#places;
    try {
      for (const name of (await readdir(incoming)).filter((one) => PACK.test(one))) {
        const pack = join(incoming, name);
        const files = await filesIn(pack);
        const hashes = files.map(({ hash }) => hash);
        for (const { hash, bytes } of files) place(pathOf(hash), bytes);
        await flush(hashes.map(pathOf), { atOnce: AT_ONCE });
        await markUnsettled(hashes);
        await rm(pack);
      }
    } catch (error) {
      throw storageErrorOf(error, incoming) ?? error;
    }
  }

  /** Packs that are still there are completed by the next start. */
  async stop(): Promise<void> {
    this.#ending.abort();
    await this.#flushing;
  }

  async #flushLater(pack: string, paths: readonly string[]): Promise<void> {
    const { signal } = this.#ending;
    try {
      await background.pause(REST_MS, { signal, ref: false });
      await flush(paths, { atOnce: 1, signal });
      await rm(pack, { force: true });
    } catch {
      // The pack stays, so that the next start completes its files.
    }
  }
}

async function writeFlushed(pack: string, files: readonly SmallFile[]): Promise<void> {
  const frames = files.flatMap(({ hash, bytes }) => [frameHead({ hash, filename: undefined, bytes }), bytes]);
  await writeFile(pack, Buffer.concat(frames), { flag: "wx", flush: true });
  await syncFolder(dirname(pack));
}

/** Synchronous, because event loop round trips would cost more than the calls. */
function place(path: string, bytes: Uint8Array): void {
  // A file that another collection holds is flushed already. Replaced, it could be lost if the pack cannot be kept.
  if (isStored(path, bytes)) return;
  mkdirSync(dirname(path), { recursive: true });
  // The existing file is damaged, but it may have open readers.
  writeFileSync(`${path}.part`, bytes);
  renameSync(`${path}.part`, path);
}

function isStored(path: string, bytes: Uint8Array): boolean {
  try {
    // The file almost never exists, and an exception would cost more than writing it.
    return statSync(path, { throwIfNoEntry: false })?.size === bytes.length && readFileSync(path).equals(bytes);
  } catch {
    return false;
  }
}

/**
 * Flushes files, and then the folders that contain them, each once. A file that was withdrawn meanwhile is not an
 * error.
 *
 * @param atOnce - concurrent flushes share the writes of the file system's journal, but occupy all threads for file access
 */
async function flush(
  paths: readonly string[],
  { atOnce, signal }: { readonly atOnce: number; readonly signal?: AbortSignal },
): Promise<void> {
  const folders = new Set<string>();
  for (const path of paths) {
    for (let folder = dirname(path), levels = 0; levels < 3; folder = dirname(folder), levels += 1) folders.add(folder);
  }
  const flushAll = async (all: readonly string[], flushOne: (path: string) => Promise<void>): Promise<void> => {
    for (let at = 0; at < all.length; at += atOnce) {
      signal?.throwIfAborted();
      await Promise.all(all.slice(at, at + atOnce).map((path) => flushOne(path)));
    }
  };
  await flushAll(paths, flushFile);
  await flushAll([...folders], syncFolder);
}

async function flushFile(path: string): Promise<void> {
  try {
    await using file = await open(path, "r");
    await file.sync();
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "ENOENT") throw error;
  }
}

/** A pack left incomplete by a crash holds no acknowledged file, so its remainder is skipped. */
async function filesIn(pack: string): Promise<readonly SmallFile[]> {
  const files: SmallFile[] = [];
  const content = await readFile(pack);
  const chunks = (async function* () {
    yield content;
  })();
  try {
    for await (const { hash, bytes } of readFrames(chunks)) if (bytes !== undefined) files.push({ hash, bytes });
  } catch {
    return files;
  }
  return files;
}
