/**
 * Virtual times and inode numbers of the files in the simulation's folder. The real modification time of each file that
 * was looked at is set to a mark, so any later write shows, also one by SQLite. The write is dated when it is noticed.
 */
import fs, { type BigIntStats, type Stats } from "node:fs";
import { EPOCH_MS, perSimulation, simulation } from "../core/simulation.ts";

const { existsSync, realpathSync, utimesSync, futimesSync } = fs;
const MARK_SECONDS = 1;

/** Times in whole epoch milliseconds. */
interface VirtualFile {
  readonly ino: number;
  readonly birthtime: number;
  mtime: number;
  ctime: number;
}

export interface FileReference {
  readonly path: string;
  readonly fd?: number;
}

/** By the real identity. */
const knownFiles = perSimulation(() => new Map<string, VirtualFile>());

const isInFolder = (path: string): boolean => path.startsWith(simulation().folder);

/** @returns `undefined` for a file outside the folder */
export function noticeChange({ path, fd }: FileReference, real: Stats | BigIntStats): VirtualFile | undefined {
  if (!isInFolder(path) || real.isSymbolicLink()) return undefined;
  const nowMs = EPOCH_MS + Math.floor(simulation().loop.nowMs);
  const known = knownFiles();
  const identity = `${real.ino} ${Math.floor(Number(real.birthtimeMs))}`;
  if (!known.has(identity) && existsSync(path) && !isInFolder(realpathSync.native(path))) return undefined;
  const file = known.get(identity) ?? { ino: known.size + 1, birthtime: nowMs, mtime: nowMs, ctime: nowMs };
  known.set(identity, file);
  if (Number(real.mtimeMs) === MARK_SECONDS * 1_000) return file;
  if (fd === undefined) utimesSync(path, MARK_SECONDS, MARK_SECONDS);
  else futimesSync(fd, MARK_SECONDS, MARK_SECONDS);
  return Object.assign(file, { mtime: nowMs, ctime: nowMs });
}

export function withVirtualTimes(reference: FileReference, stats: Stats | BigIntStats | undefined): typeof stats {
  const file = stats && noticeChange(reference, stats);
  if (stats === undefined || file === undefined) return stats;
  const { ino, birthtime, mtime, ctime } = file;
  if (!("mtimeNs" in stats))
    return Object.assign(stats, { ino, birthtimeMs: birthtime, mtimeMs: mtime, ctimeMs: ctime });
  stats.ino = BigInt(ino);
  for (const name of ["birthtime", "mtime", "ctime"] as const) {
    stats[`${name}Ms`] = BigInt(file[name]);
    stats[`${name}Ns`] = BigInt(file[name]) * 1_000_000n;
  }
  return stats;
}
