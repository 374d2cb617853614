/**
 * Lists and removes the primary's progress files. They record background work outside the journal, such as which files of a
 * source were imported. `FILE_STATES` declares them with `keep: "progress"`.
 */
import { existsSync, statSync } from "node:fs";
import { readdir, rm } from "node:fs/promises";
import { join } from "node:path";
import { setImmediate as nextTurn } from "node:timers/promises";
import type { ProgressFile } from "../../../model/replicas/member-api.ts";
import { FILE_STATES } from "../../../platform/config/data-files.ts";
import type { FileState } from "../../../platform/state/define-state.ts";

export const PROGRESS: readonly FileState[] = Object.values(FILE_STATES).filter(({ keep }) => keep === "progress");

const PLAIN_NAME = /^[^./\0][^/\0]*$/;
const TEMPORARY = /\.db-(wal|shm|journal)$|\.\d+\.new$/;
const STATS_PER_TURN = 100;

/**
 * Whether a path in the data folder is that of an SQLite database. In a subfolder, the ending `.db` does not prove that: a
 * source's list of imported files can be named `sources/SOURCE.COLLECTION`, and a collection may be called `db`.
 */
export const isDatabase = (path: string): boolean => path.endsWith(path.includes("/") ? "+contents.db" : ".db");

/**
 * Whether a path is the file that a `FileState` declares, or lies directly in the folder that it declares. In a folder, hidden
 * files, temporary files and the contents of subfolders do not count.
 *
 * @param path - relative to the data folder
 */
export function isPartOf({ file }: FileState, path: string): boolean {
  if (!file.endsWith("/")) return path === file;
  return path.startsWith(file) && PLAIN_NAME.test(path.slice(file.length)) && !TEMPORARY.test(path);
}

export async function progressFiles(dataDir: string, entry: FileState): Promise<readonly ProgressFile[]> {
  const { file } = entry;
  if (!existsSync(join(dataDir, file))) return [];
  const paths = file.endsWith("/") ? (await readdir(join(dataDir, file))).map((name) => file + name) : [file];
  const statsOf = (path: string) => statSync(join(dataDir, path), { throwIfNoEntry: false });
  const files: ProgressFile[] = [];
  for (const path of paths.filter((one) => isPartOf(entry, one))) {
    const stats = statsOf(path);
    if (stats?.isFile() !== true) continue;
    const log = isDatabase(path) ? statsOf(`${path}-wal`) : undefined;
    // An empty write-ahead log does not count as a change, because merely reading a database creates one.
    const modifiedMs = Math.round(Math.max(stats.mtimeMs, log?.size ? log.mtimeMs : 0));
    if (files.push({ path, sizeBytes: stats.size, modifiedMs }) % STATS_PER_TURN === 0) await nextTurn();
  }
  return files;
}

/**
 * Removes a file or a folder. A database is removed before its write-ahead log, because a database without its log may be
 * damaged.
 */
export async function removeProgress(dataDir: string, path: string): Promise<void> {
  for (const suffix of isDatabase(path) ? ["", "-wal", "-shm"] : [""])
    await rm(join(dataDir, path + suffix), { recursive: true, force: true });
}
