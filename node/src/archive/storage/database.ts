/** Opens SQLite files with the settings that all indexes of the node need, and updates their schema. */

import { accessSync, statSync } from "node:fs";
import { dirname } from "node:path";
import { DatabaseSync, type StatementSync } from "node:sqlite";
import { releaseReserve } from "../../platform/files/space-reserve.ts";
import { StorageError, storageErrorOf } from "./errors.ts";
import { limitPageCache } from "./page-caches.ts";

/** Above this size a full check would delay startup too much; damage then shows when a page is read. */
const CHECKED_BYTES = 256 * 1024 ** 2;
/** Writers wait this long for a lock; only `rebuild` running next to a wrongly started node would. */
const BUSY_MS = 5_000;
/** An I/O error on a memory-mapped page kills the process with a signal; with ordinary reads it is just an error. */
const UNMAPPED = "PRAGMA mmap_size = 0";
/** A WAL is checkpointed at 4 MiB, but would keep the size of the largest transaction. */
const WAL_LIMIT = "PRAGMA journal_size_limit = 16777216";

/** One step of a schema, applied once and in order; `user_version` counts them. */
export type Migration = string;

/**
 * Opens for writing; creates the file when absent.
 *
 * WAL, so that readers never wait for the writer; FULL, so that a commit is on disk when it returns.
 *
 * @throws {StorageError} `INDEX_DAMAGED`, `INDEX_NEWER`, `INDEX_LOCKED`, `DISK_FULL`, `DISK_READ_ONLY`
 */
export function openForWriting(file: string, migrations: readonly Migration[]): DatabaseSync {
  return opened(file, () => {
    const database = new DatabaseSync(file, { timeout: BUSY_MS });
    try {
      database.exec(`PRAGMA journal_mode = WAL; PRAGMA synchronous = FULL; ${WAL_LIMIT}`);
      database.exec(`${UNMAPPED}; PRAGMA temp_store = MEMORY`);
      limitPageCache(database, "writer");
      migrate(database, file, migrations);
      return database;
    } catch (error) {
      database.close();
      throw error;
    }
  });
}

/** Opens a file that a writer has created. @throws {StorageError} */
export function openForReading(file: string): DatabaseSync {
  return opened(file, () => {
    const database = new DatabaseSync(file, { readOnly: true, timeout: BUSY_MS });
    database.exec(`${UNMAPPED}; PRAGMA query_only = ON`);
    limitPageCache(database, "reader");
    return database;
  });
}

/**
 * Keeps a database open while its threads come and go. The last connection to close deletes the WAL and its index, and
 * on a full or read-only volume no reader could create them again.
 *
 * @throws {StorageError} of the volume; {Error} if the file does not exist
 */
export function holdOpen(file: string): Disposable {
  return opened(file, () => {
    // SQLite would create it.
    accessSync(file);
    using held = new DisposableStack();
    held.use(new DatabaseSync(file, { timeout: BUSY_MS })).exec("PRAGMA user_version");
    return held.move();
  });
}

/** Copies a database that is in use, and blocks this thread meanwhile. The copy is not flushed. */
export function copySmallDatabase(from: string, to: string): void {
  using database = new DatabaseSync(from, { readOnly: true });
  database.exec("PRAGMA synchronous = OFF");
  database.prepare("VACUUM INTO ?").run(to);
}

/** Gives a copy the journal mode of its original. */
export function enableWal(file: string): void {
  using database = new DatabaseSync(file);
  database.exec("PRAGMA synchronous = OFF; PRAGMA journal_mode = WAL");
}

/** Reads the whole file when it is small enough. @throws {StorageError} `INDEX_DAMAGED` */
export function checkDatabase(database: DatabaseSync, file: string): void {
  if (statSync(file).size > CHECKED_BYTES) return;
  opened(file, () => {
    const row = database.prepare("PRAGMA quick_check(1)").get();
    const found = String(row?.["quick_check"] ?? "no answer");
    if (found !== "ok") throw new StorageError("INDEX_DAMAGED", { file, reason: found });
  });
}

const statements = new WeakMap<DatabaseSync, Map<string, StatementSync>>();

/**
 * Caches prepared statements, because preparing takes longer than running. Meant for a few dozen distinct statements.
 */
export function prepared(database: DatabaseSync, sql: string): StatementSync {
  const known = statements.get(database) ?? new Map<string, StatementSync>();
  statements.set(database, known);
  const statement = known.get(sql) ?? database.prepare(sql);
  known.set(sql, statement);
  return statement;
}

/** Even a reader needs new files beside the database, so a full volume is relieved from the reserve. */
function opened<T>(file: string, open: () => T): T {
  for (let retries = 0; ; retries += 1) {
    try {
      return open();
    } catch (error) {
      const failure = storageErrorOf(error, file) ?? error;
      if (!releaseReserve(dirname(file), failure, retries)) throw failure;
    }
  }
}

function migrate(database: DatabaseSync, file: string, migrations: readonly Migration[]): void {
  const storedVersion = (): number => Number(database.prepare("PRAGMA user_version").get()?.["user_version"] ?? 0);
  const version = storedVersion();
  if (version > migrations.length) {
    throw new StorageError("INDEX_NEWER", { file, version, known: migrations.length });
  }
  for (const [index, step] of migrations.entries()) {
    if (index < version) continue;
    inTransaction(database, () => {
      // Another thread that opens the file at the same time may have got the lock first.
      if (storedVersion() === index) database.exec(`${step}; PRAGMA user_version = ${index + 1}`);
    });
  }
}

/** Runs `work` atomically. Within another transaction, it is committed with that one. */
export function inTransaction<T>(database: DatabaseSync, work: () => T): T {
  const isNested = database.isTransaction;
  database.exec(isNested ? "SAVEPOINT nested" : "BEGIN IMMEDIATE");
  try {
    const result = work();
    database.exec(isNested ? "RELEASE nested" : "COMMIT");
    return result;
  } catch (error) {
    if (database.isTransaction) database.exec(isNested ? "ROLLBACK TO nested; RELEASE nested" : "ROLLBACK");
    throw error;
  }
}

/** Reads one state of the database, also outside a transaction. */
export function consistently<T>(database: DatabaseSync, read: () => T): T {
  if (database.isTransaction) return read();
  database.exec("BEGIN");
  try {
    return read();
  } finally {
    if (database.isTransaction) database.exec("COMMIT");
  }
}
