/**
 * Scrubs the files of an SQLite database after a withdrawal: overwrites the bytes of deleted text that are still on disk.
 * SQLite's setting `secure_delete` overwrites deleted rows, but leaves three kinds of copies:
 *
 * - earlier versions of database pages in the write-ahead log
 * - database pages that were freed without that setting
 * - remains, inside pages that are in use, of rows that were deleted without that setting or, rarely, moved to another page
 *
 * Only rewriting the whole database removes the last kind.
 */
import { statfsSync } from "node:fs";
import { dirname } from "node:path";
import type { DatabaseSync } from "node:sqlite";
import { prepared } from "../../archive/storage/database.ts";
import { isDamage, isDatabaseError, removeSetAside } from "./schema.ts";

/** Only a database up to this size is rewritten after each withdrawal, because `VACUUM` blocks the writer. */
const MAX_REWRITTEN_BYTES = 32 * 1024 ** 2;
/** A rewrite needs a temporary copy, and another in the write-ahead log. */
const ROOM_FACTOR = 2.5;
const PAGES_PER_STEP = 8_192;
/**
 * After each step of overwriting deleted text, the next one waits `factor` times as long as the step took, but at most
 * `longestMs`. Otherwise a growing archive file, whose previous version is withdrawn each time, could keep the indexer busy.
 * After a failed step, the wait is at least `afterFailureMs`.
 */
const REST = { factor: 20, longestMs: 60_000, afterFailureMs: 10_000 };
/**
 * How long emptying SQLite's write-ahead log waits for readers that still use it. That is enough for searches to end.
 * Copying the database for a snapshot takes longer, and the attempt is then repeated later.
 */
const READERS_MS = 200;
/**
 * SQLite keeps the start of a large value in its row, and the rest in separate overflow pages. A value of this many bytes
 * plus the capacity of N overflow pages takes exactly N such pages, which lets one row of zeros fill a chosen number of free
 * pages.
 */
const INLINE_BYTES = 1_000;

export class Scrubber {
  readonly #database: DatabaseSync;
  readonly #file: string | null;
  readonly #maxRewrittenBytes: number;
  /**
   * The sequence number of the last withdrawal whose deleted text was overwritten in the database's files; 0 before the
   * first.
   */
  #done: number;
  /**
   * The sequence number of the last withdrawal whose text is gone from the main database file. The write-ahead log may still
   * have it.
   */
  #cleaned = 0;
  /**
   * What the unused pages of the database file contain. `unknown`: perhaps deleted text, because an earlier version did not
   * overwrite it. `filled`: all were taken for temporary rows of zeros, which still have to be deleted. `clean`: no deleted
   * text.
   */
  #freePages: "unknown" | "filled" | "clean";
  #restsUntilMs = Number.NEGATIVE_INFINITY;
  /** The sequence number of the last withdrawal before the database was last rewritten. The log may still have its text. */
  #vacuumed = 0;
  #rewritten: number;

  /**
   * @param database - the only connection that writes to the database. Progress is stored in its table `meta`, which must
   *   exist
   */
  constructor(database: DatabaseSync, maxRewrittenBytes = MAX_REWRITTEN_BYTES) {
    this.#database = database;
    this.#file = database.location();
    this.#maxRewrittenBytes = maxRewrittenBytes;
    const stored = (key: string): number =>
      Number(database.prepare("SELECT value FROM meta WHERE key = ?").get(key)?.["value"] ?? 0);
    this.#done = stored("scrubbed");
    this.#rewritten = stored("rewritten");
    this.#freePages = this.#done === 0 ? "unknown" : "clean";
  }

  /**
   * Whether overwriting the deleted text in the database's files is finished, up to this withdrawal.
   *
   * @param withdrawal - the sequence number of the last withdrawal whose rows are deleted
   */
  isDone(withdrawal: number): boolean {
    return this.#file === null || withdrawal === this.#done;
  }

  isDue(withdrawal: number, nowMs: () => number): boolean {
    return !this.isDone(withdrawal) && nowMs() >= this.#restsUntilMs;
  }

  /**
   * Works for a short time on overwriting the withdrawn text that is left in the database's files after its rows were
   * deleted. Call this outside of transactions whenever `isDue`. One step is usually enough.
   *
   * @param withdrawal - the sequence number of the last withdrawal whose rows are deleted
   */
  step(withdrawal: number, nowMs: () => number): void {
    const beganMs = nowMs();
    const hasAdvanced = attempt(() => this.#file !== null && this.#advance(this.#file, withdrawal));
    const restMs = Math.min(REST.longestMs, REST.factor * (nowMs() - beganMs));
    this.#restsUntilMs = nowMs() + Math.max(restMs, hasAdvanced ? 0 : REST.afterFailureMs);
  }

  /** No fragment is left of the text that was withdrawn up to this sequence number. */
  get rewrittenUpTo(): number {
    return this.#file === null ? Number.POSITIVE_INFINITY : this.#rewritten;
  }

  /**
   * Rewrites the database at any size, unless that was done after the withdrawal `wanted`. Call it outside of transactions.
   *
   * @param withdrawal - the sequence number of the last withdrawal whose rows are deleted
   * @returns false if room is lacking, or a reader is in the way
   */
  rewrite(withdrawal: number, wanted = withdrawal): boolean {
    const file = this.#file;
    if (file === null || this.#rewritten >= wanted) return true;
    return attempt(() => {
      if (this.#vacuumed < wanted && this.#canRewrite(file, Number.POSITIVE_INFINITY)) this.#vacuum(file, withdrawal);
      return this.#vacuumed >= wanted && this.#emptyLog();
    });
  }

  #vacuum(file: string, withdrawal: number): void {
    // The temporary copy goes beside the database, because neither the memory nor `/tmp` may have room for it. The folder is
    // a setting of the whole process, and stays, because another thread may be about to use it.
    const folder = dirname(file).replaceAll("'", "''");
    this.#database.exec(`PRAGMA temp_store = FILE; PRAGMA temp_store_directory = '${folder}'`);
    try {
      this.#database.exec("DROP TABLE IF EXISTS filler; VACUUM");
    } finally {
      this.#database.exec("PRAGMA temp_store = MEMORY");
    }
    this.#freePages = "clean";
    this.#vacuumed = withdrawal;
  }

  /**
   * Does the next part of overwriting deleted text: first in the main database file, then in the write-ahead log.
   *
   * @returns false if the log could not be emptied, because a reader still uses it
   */
  #advance(file: string, withdrawal: number): boolean {
    if (this.#cleaned !== withdrawal) {
      if (this.#canRewrite(file, this.#maxRewrittenBytes)) this.#vacuum(file, withdrawal);
      else if (this.#freePages !== "clean") this.#overwriteFreePages();
      if (this.#freePages !== "clean") return true;
      this.#cleaned = withdrawal;
    }
    if (!this.#emptyLog()) return false;
    removeSetAside(file);
    this.#store("scrubbed", withdrawal);
    this.#done = withdrawal;
    return true;
  }

  #store(key: string, withdrawal: number): void {
    prepared(this.#database, "INSERT OR REPLACE INTO meta VALUES (?, ?)").run(key, String(withdrawal));
  }

  #canRewrite(file: string, maxBytes: number): boolean {
    const bytes = (this.#pragma("page_count") - this.#pragma("freelist_count")) * this.#pragma("page_size");
    const { bavail, bsize } = statfsSync(dirname(file));
    return bytes <= maxBytes && ROOM_FACTOR * bytes <= bavail * bsize;
  }

  /**
   * Overwrites the unused pages of the database file, which may contain deleted text, some in each call. It first inserts
   * rows of zeros until no unused page is left, and then deletes these rows one at a time.
   */
  #overwriteFreePages(): void {
    const database = this.#database;
    if (this.#freePages === "unknown") {
      database.exec("CREATE TABLE IF NOT EXISTS filler(zeros BLOB)");
      const pages = Math.min(PAGES_PER_STEP, this.#pragma("freelist_count"));
      // An overflow page holds 4 bytes less than its size, because it begins with the number of the next one.
      database.exec(`INSERT INTO filler VALUES (zeroblob(${INLINE_BYTES + pages * (this.#pragma("page_size") - 4)}))`);
      if (pages === PAGES_PER_STEP) return;
      this.#freePages = "filled";
    }
    database.exec("DELETE FROM filler WHERE rowid = (SELECT max(rowid) FROM filler)");
    if (database.prepare("SELECT 1 FROM filler LIMIT 1").get() !== undefined) return;
    database.exec("DROP TABLE filler");
    this.#freePages = "clean";
  }

  #emptyLog(): boolean {
    const usualMs = this.#pragma("busy_timeout");
    this.#database.exec(`PRAGMA busy_timeout = ${READERS_MS}`);
    try {
      if (this.#pragma("wal_checkpoint(TRUNCATE)") !== 0) return false;
    } finally {
      this.#database.exec(`PRAGMA busy_timeout = ${usualMs}`);
    }
    if (this.#vacuumed > this.#rewritten) {
      this.#store("rewritten", this.#vacuumed);
      this.#rewritten = this.#vacuumed;
    }
    return true;
  }

  /** Runs a PRAGMA, and returns the first column of its result as a number. */
  #pragma(name: string): number {
    return Number(Object.values(this.#database.prepare(`PRAGMA ${name}`).get() ?? {})[0]);
  }
}

/**
 * Errors of SQLite other than damage, such as a full volume, are ignored, and the work is repeated later. They must not end
 * this thread, which also removes withdrawn pages. The node's status already reports a full volume.
 */
function attempt(work: () => boolean): boolean {
  try {
    return work();
  } catch (error) {
    if (!isDatabaseError(error) || isDamage(error)) throw error;
    return false;
  }
}
