/**
 * Removes deleted text from the files of a database after a withdrawal. The writer's `secure_delete` overwrites deleted
 * rows, but leaves three kinds of copies: earlier pages in the write-ahead log, pages that were freed without that setting,
 * and remains inside pages that are in use, of rows that were deleted without that setting or, rarely, moved to another
 * page. Only rewriting the whole database removes the last kind.
 */
import { statfsSync } from "node:fs";
import { dirname } from "node:path";
import type { DatabaseSync } from "node:sqlite";
import { prepared } from "../../archive/storage/database.ts";
import { isDamage, isDatabaseError, removeSetAside } from "./schema.ts";

/** Only a database up to this size is rewritten, because `VACUUM` holds a copy in memory, and blocks the writer. */
const MAX_REWRITTEN_BYTES = 32 * 1024 ** 2;
const PAGES_PER_STEP = 8_192;
/**
 * After a step, scrubbing rests for a multiple of the step's duration. Otherwise a growing file, which is withdrawn with
 * each new version, could keep it busy.
 */
const REST = { factor: 20, longestMs: 60_000, afterFailureMs: 10_000 };
/**
 * How long a checkpoint waits for readers. That is enough for searches to end, but not for a snapshot, so the step is then
 * repeated later.
 */
const READERS_MS = 200;
/** SQLite keeps this many bytes of a value in its row if the rest fills whole overflow pages. */
const INLINE_BYTES = 1_000;

export class Scrubber {
  readonly #database: DatabaseSync;
  readonly #file: string | null;
  readonly #maxRewrittenBytes: number;
  /** The last withdrawal that is scrubbed; 0 before the first. */
  #done: number;
  /** The withdrawal for which the database file is clean, so that only the write-ahead log is left to empty. */
  #cleaned = 0;
  /** Before the first scrubbing, free pages may come from a program that did not overwrite them. */
  #freePages: "unknown" | "filled" | "clean";
  #restsUntilMs = Number.NEGATIVE_INFINITY;

  /** @param database - its only writer. It needs the table `meta`. */
  constructor(database: DatabaseSync, maxRewrittenBytes = MAX_REWRITTEN_BYTES) {
    this.#database = database;
    this.#file = database.location();
    this.#maxRewrittenBytes = maxRewrittenBytes;
    this.#done = Number(database.prepare("SELECT value FROM meta WHERE key = 'scrubbed'").get()?.["value"] ?? 0);
    this.#freePages = this.#done === 0 ? "unknown" : "clean";
  }

  /** @param withdrawal - the sequence number of the last one whose rows are deleted */
  isDone(withdrawal: number): boolean {
    return this.#file === null || withdrawal === this.#done;
  }

  isDue(withdrawal: number, nowMs: () => number): boolean {
    return !this.isDone(withdrawal) && nowMs() >= this.#restsUntilMs;
  }

  /** Scrubs for a short time. Call this outside of transactions whenever `isDue`. One step is usually enough. */
  step(withdrawal: number, nowMs: () => number): void {
    const beganMs = nowMs();
    let hasAdvanced = false;
    try {
      hasAdvanced = this.#file !== null && this.#advance(this.#file, withdrawal);
    } catch (error) {
      // A full volume must not end the thread that removes withdrawn pages. The node's status reports the volume.
      if (!isDatabaseError(error) || isDamage(error)) throw error;
    }
    const restMs = Math.min(REST.longestMs, REST.factor * (nowMs() - beganMs));
    this.#restsUntilMs = nowMs() + Math.max(restMs, hasAdvanced ? 0 : REST.afterFailureMs);
  }

  /** @returns false if a reader still needs the log */
  #advance(file: string, withdrawal: number): boolean {
    if (this.#cleaned !== withdrawal) {
      if (this.#canRewrite(file)) {
        this.#database.exec("DROP TABLE IF EXISTS filler; VACUUM");
        this.#freePages = "clean";
      } else if (this.#freePages !== "clean") this.#overwriteFreePages();
      if (this.#freePages !== "clean") return true;
      this.#cleaned = withdrawal;
    }
    if (!this.#emptyLog()) return false;
    removeSetAside(file);
    prepared(this.#database, "INSERT OR REPLACE INTO meta VALUES ('scrubbed', ?)").run(String(withdrawal));
    this.#done = withdrawal;
    return true;
  }

  #canRewrite(file: string): boolean {
    const bytes = (this.#pragma("page_count") - this.#pragma("freelist_count")) * this.#pragma("page_size");
    const { bavail, bsize } = statfsSync(dirname(file));
    return bytes <= this.#maxRewrittenBytes && 4 * bytes <= bavail * bsize;
  }

  /**
   * Overwrites free pages, some in each call: first it fills them with rows of zeros, and once none is left, it deletes
   * these rows one at a time.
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
      return this.#pragma("wal_checkpoint(TRUNCATE)") === 0;
    } finally {
      this.#database.exec(`PRAGMA busy_timeout = ${usualMs}`);
    }
  }

  /** @returns the first column */
  #pragma(name: string): number {
    return Number(Object.values(this.#database.prepare(`PRAGMA ${name}`).get() ?? {})[0]);
  }
}
