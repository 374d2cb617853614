/**
 * Keeps a second process out of a data folder, by an open write transaction on a tiny SQLite file. The transaction
 * holds a file lock of the operating system, which is released however the process exits and leaves nothing to clean
 * up.
 */

import { mkdirSync } from "node:fs";
import { DatabaseSync } from "node:sqlite";
import { dataFiles } from "../../platform/config/data-files.ts";
import { StartError } from "../../platform/config/errors.ts";
import { openReserve } from "../../platform/files/space-reserve.ts";

const SQLITE_BUSY = 5;

/** True if another process holds the lock, which it may be about to release. */
export function isLockedByOtherProcess(error: unknown): boolean {
  return error instanceof StartError && (error.cause as { errcode?: unknown } | undefined)?.errcode === SQLITE_BUSY;
}

/**
 * The holder of the lock can use the reserve of the folder.
 *
 * @returns a function that releases the lock
 * @throws {StartError} `DATA_UNUSABLE`: held by another process, read-only, or cannot be created
 */
export function lockDataFolder(dataDir: string): Disposable {
  const unusable = (reason: string, cause: unknown) =>
    new StartError("DATA_UNUSABLE", { path: dataDir, reason }, { cause });
  let database: DatabaseSync | undefined;
  try {
    mkdirSync(dataDir, { recursive: true });
    const held = new DatabaseSync(dataFiles(dataDir).lock, { timeout: 0 });
    database = held;
    // Kept in memory: a journal on disk would only be more to recover.
    held.exec("PRAGMA journal_mode = MEMORY; BEGIN EXCLUSIVE");
    const lock = new DisposableStack();
    lock.use(held);
    lock.use(openReserve(dataDir));
    return lock;
  } catch (error) {
    database?.close();
    if ((error as { errcode?: unknown }).errcode === SQLITE_BUSY) {
      throw unusable("another archive-node is using this folder; stop it first or choose another --data", error);
    }
    throw unusable(error instanceof Error ? error.message : "cannot be used", error);
  }
}
