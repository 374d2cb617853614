/**
 * Space and inodes that the node occupies in advance, in the folder `reserve`. Whoever fills the volume, the node can
 * free a part of them to start, to restrict and to delete. The files are the only state, so any thread can do that.
 */
import { randomBytes } from "node:crypto";
import {
  appendFileSync,
  mkdirSync,
  readdirSync,
  rmSync,
  statfsSync,
  statSync,
  truncateSync,
  writeFileSync,
} from "node:fs";
import { join, resolve, sep } from "node:path";
import { dataFiles } from "../config/data-files.ts";
import { perThread } from "../threads/this-thread.ts";

interface Amount {
  readonly bytes: number;
  readonly inodes: number;
}

const MIB = 1024 ** 2;
/** The reserve grows in steps, because writing it blocks the thread. It grows faster when the volume gets low. */
const USUAL = { bytes: 8 * MIB, stepBytes: MIB };
const LOW = { bytes: 64 * MIB, stepBytes: 8 * MIB };
const SIZE = { lowBelowBytes: 4_096 * MIB, maxShare: 1 / 16, inodes: 64 };
/** What a start needs for small files. Refilling leaves this much free. */
const HEADROOM: Amount = { bytes: MIB / 2, inodes: 8 };
/** The bytes double with each attempt. */
const FIRST_RELEASE: Amount = { bytes: MIB / 8, inodes: 2 };
const MAX_RETRIES = 10;
/** Random, and larger than the blocks of file systems that compress. */
const CHUNK_BYTES = MIB / 4;
const REFILL_MS = 5_000;
const SPACE_FILE = "space";

const SQLITE_FULL = 13;
const FULL: ReadonlySet<unknown> = new Set(["ENOSPC", "EDQUOT", "DISK_FULL"]);

/** The data folders that this thread has locked. */
const dataFolders = perThread(() => new Set<string>());

/** Makes room for a start. Disposing of the result takes it back, before something else can fill it. */
export function openReserve(dataDir: string): Disposable {
  const folder = resolve(dataDir);
  const before = reserved(folder);
  dataFolders().add(folder);
  if (lacksHeadroom(folder)) makeRoom(folder);
  return {
    [Symbol.dispose]: () => {
      dataFolders().delete(folder);
      growTo(folder, before);
    },
  };
}

function makeRoom(dataDir: string): void {
  release(dataDir, HEADROOM);
  // The reserve may be used up, and earlier versions had none. These can be fetched or made again.
  const { transfers, sourceParts, thumbnails } = dataFiles(dataDir);
  for (const folder of [transfers, sourceParts, thumbnails])
    if (!canWrite(dataDir)) unlessFailing(() => rmSync(folder, { recursive: true }));
}

/** Creates the reserve, and refills it as far as the volume has room. */
export function keepReserve(dataDir: string): Disposable {
  refill(dataDir);
  return setInterval(() => refill(dataDir), REFILL_MS).unref();
}

function refill(dataDir: string): void {
  const volume = unlessFailing(() => statfsSync(dataDir));
  if (volume === undefined) return;
  const { bavail, blocks, bsize, files, ffree } = volume;
  const { bytes, inodes } = reserved(dataDir);
  const wanted = bavail * bsize < SIZE.lowBelowBytes ? LOW : USUAL;
  const stepBytes = Math.min(bavail * bsize - HEADROOM.bytes, wanted.stepBytes);
  growTo(dataDir, {
    bytes: Math.min(wanted.bytes, Math.floor(blocks * SIZE.maxShare) * bsize, bytes + stepBytes),
    // Some file systems have no fixed number of inodes.
    inodes: files === 0 ? SIZE.inodes : Math.min(SIZE.inodes, inodes + ffree - HEADROOM.inodes),
  });
}

/**
 * Repeats a write with more and more of the reserve while it fails for lack of space. What it leaves is taken back.
 *
 * @param path - what is written; outside a data folder, there is no reserve
 * @param write - must be safe to repeat
 */
export async function withReserve<T>(path: string, write: () => Promise<T>): Promise<T> {
  using refilling = new DisposableStack();
  for (let retries = 0; ; retries += 1) {
    try {
      return await write();
    } catch (error) {
      const dataDir = [...dataFolders()].find((folder) => (resolve(path) + sep).startsWith(folder + sep));
      if (dataDir === undefined) throw error;
      if (retries === 0) refilling.use(postponeRefill(dataDir));
      if (!releaseReserve(dataDir, error, retries)) throw error;
    }
  }
}

/**
 * Frees a part of the reserve if a lack of space has caused the error.
 *
 * @param retries - how often this was done for the same write
 * @returns whether to try again
 */
export function releaseReserve(dataDir: string, error: unknown, retries: number): boolean {
  const { code, errcode } = (error ?? {}) as { readonly code?: unknown; readonly errcode?: unknown };
  // SQLite reports a file that it cannot create or extend as an I/O error.
  const isFull = FULL.has(code) || errcode === SQLITE_FULL || (code === "DISK_FAILED" && lacksHeadroom(dataDir));
  return (
    isFull && retries < MAX_RETRIES && release(dataDir, { ...FIRST_RELEASE, bytes: FIRST_RELEASE.bytes * 2 ** retries })
  );
}

function lacksHeadroom(dataDir: string): boolean {
  const volume = unlessFailing(() => statfsSync(dataDir));
  if (volume === undefined) return false;
  const { bavail, bsize, files, ffree } = volume;
  return bavail * bsize < HEADROOM.bytes || (files > 0 && ffree < HEADROOM.inodes) || !canWrite(dataDir);
}

/** False if the volume lacks the space or the inodes to open a database. Unlike `statfs`, writing also shows a quota. */
function canWrite(dataDir: string): boolean {
  const probes = [0, 1].map(() => join(dataFiles(dataDir).incoming, `${randomBytes(8).toString("hex")}.part`));
  try {
    for (const probe of probes) writeFileSync(probe, randomBytes(FIRST_RELEASE.bytes / 4));
    return true;
  } catch (error) {
    return !FULL.has((error as NodeJS.ErrnoException).code);
  } finally {
    for (const probe of probes) unlessFailing(() => rmSync(probe));
  }
}

const retriedWrites = perThread(() => new Map<string, { readonly before: Amount; writes: number }>());

/** The last of several writes refills the reserve, so that none loses the space that it is about to use. */
function postponeRefill(dataDir: string): Disposable {
  const current = retriedWrites().get(dataDir) ?? { before: reserved(dataDir), writes: 0 };
  retriedWrites().set(dataDir, current);
  current.writes += 1;
  return {
    [Symbol.dispose]: () => {
      current.writes -= 1;
      if (current.writes > 0) return;
      retriedWrites().delete(dataDir);
      growTo(dataDir, current.before);
    },
  };
}

const spaceFile = (dataDir: string): string => join(dataFiles(dataDir).reserve, SPACE_FILE);

function emptyFiles(dataDir: string): readonly string[] {
  return unlessFailing(() => readdirSync(dataFiles(dataDir).reserve))?.filter((name) => name !== SPACE_FILE) ?? [];
}

function reserved(dataDir: string): Amount {
  return { bytes: unlessFailing(() => statSync(spaceFile(dataDir)).size) ?? 0, inodes: emptyFiles(dataDir).length };
}

/** @returns false if the reserve was empty */
function release(dataDir: string, wanted: Amount): boolean {
  const { bytes, inodes } = reserved(dataDir);
  unlessFailing(() => truncateSync(spaceFile(dataDir), Math.max(0, bytes - wanted.bytes)));
  for (const name of emptyFiles(dataDir).slice(0, wanted.inodes))
    unlessFailing(() => rmSync(join(dataFiles(dataDir).reserve, name)));
  return bytes + inodes > 0;
}

/** Stops where the volume is full. */
function growTo(dataDir: string, target: Amount): void {
  const { bytes, inodes } = reserved(dataDir);
  if ((bytes >= target.bytes && inodes >= target.inodes) || retriedWrites().has(resolve(dataDir))) return;
  const { reserve } = dataFiles(dataDir);
  unlessFailing(() => mkdirSync(reserve));
  unlessFailing(() => {
    for (let left = target.bytes - bytes; left > 0; left -= CHUNK_BYTES)
      appendFileSync(spaceFile(dataDir), randomBytes(Math.min(left, CHUNK_BYTES)));
  });
  unlessFailing(() => {
    for (let left = target.inodes - inodes; left > 0; left -= 1)
      writeFileSync(join(reserve, randomBytes(4).toString("hex")), "");
  });
}

/** The writes that the reserve is for report what is wrong with the volume. */
function unlessFailing<T>(call: () => T): T | undefined {
  try {
    return call();
  } catch {
    return undefined;
  }
}
