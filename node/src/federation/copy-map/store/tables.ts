/** Tables of the copy map (`copies.db`), and the row operations that all its queries share. */

import type { DatabaseSync, SQLInputValue, SQLOutputValue } from "node:sqlite";
import { inTransaction, type Migration, prepared } from "../../../archive/storage/database.ts";
import { MARKS, type Mark, markAt, type PatternGroup, withMark } from "../counting.ts";
import type { PatternFile } from "./calls.ts";

/**
 * `files` is in the order of arrival, which the lists of all holders roughly share, so that applying a page writes few
 * disk pages. `own` repeats the first mark of the pattern for an index, and `seq` is the position in the own list.
 * `patterns` has the totals of `files`. An audit's `claim` is the mark that a failed audit replaced. An audit that
 * has not passed has failed, unless `unanswered` still counts the attempts without a usable answer. A failure is
 * `conclusive` if the holder sent a wrong digest.
 */
export const MIGRATIONS: readonly Migration[] = [
  `CREATE TABLE collections (
     id INTEGER PRIMARY KEY AUTOINCREMENT, name TEXT NOT NULL UNIQUE, cursor TEXT, seq INTEGER NOT NULL DEFAULT 0,
     runs TEXT NOT NULL DEFAULT '[]');
   CREATE TABLE holders (
     collection INTEGER NOT NULL, peer TEXT NOT NULL, slot INTEGER NOT NULL, cursor TEXT, report TEXT,
     added INTEGER NOT NULL DEFAULT 0, PRIMARY KEY (collection, peer)) WITHOUT ROWID;
   CREATE TABLE files (
     id INTEGER PRIMARY KEY, collection INTEGER NOT NULL, hash BLOB NOT NULL, size INTEGER NOT NULL,
     pattern TEXT NOT NULL, own TEXT, verified_ms INTEGER NOT NULL DEFAULT 0, seq INTEGER);
   CREATE UNIQUE INDEX files_by_hash ON files (collection, hash);
   CREATE INDEX files_by_pattern ON files (collection, pattern);
   CREATE INDEX files_by_seq ON files (collection, seq) WHERE seq IS NOT NULL;
   CREATE INDEX files_by_verification ON files (collection, own, verified_ms) WHERE own IS NOT NULL;
   CREATE TABLE patterns (
     collection INTEGER NOT NULL, pattern TEXT NOT NULL, files INTEGER NOT NULL, bytes REAL NOT NULL,
     PRIMARY KEY (collection, pattern)) WITHOUT ROWID;
   CREATE TABLE audits (
     collection INTEGER NOT NULL, slot INTEGER NOT NULL, file INTEGER NOT NULL, passed INTEGER NOT NULL,
     at_ms INTEGER NOT NULL, claim TEXT NOT NULL, PRIMARY KEY (collection, slot, file)) WITHOUT ROWID`,
  `ALTER TABLE holders ADD COLUMN audit_failures INTEGER NOT NULL DEFAULT 0;
   ALTER TABLE holders ADD COLUMN inconclusive_rounds INTEGER NOT NULL DEFAULT 0`,
  `ALTER TABLE holders DROP COLUMN audit_failures;
   ALTER TABLE holders DROP COLUMN inconclusive_rounds;
   ALTER TABLE audits ADD COLUMN unanswered INTEGER NOT NULL DEFAULT 0;
   ALTER TABLE audits ADD COLUMN conclusive INTEGER NOT NULL DEFAULT 1`,
];

/** Rows that one call rewrites, so that other calls wait only briefly. */
export const BATCH_ROWS = 5_000;

export interface FileRow {
  readonly id: number;
  readonly size: number;
  readonly pattern: string;
  readonly verifiedMs: number;
}
export const FILE_COLUMNS = "id, size, pattern, verified_ms AS verifiedMs";

type Parameters = Readonly<Record<string, SQLInputValue>>;
type Row = Record<string, SQLOutputValue>;

export class Tables {
  readonly #database: DatabaseSync;
  /** Changes of `patterns` in the running transaction. */
  readonly #totals = new Map<string, { collection: number; pattern: string; files: number; bytes: number }>();

  constructor(database: DatabaseSync) {
    this.#database = database;
  }

  all<T = Row>(sql: string, parameters: Parameters = {}): readonly T[] {
    return prepared(this.#database, sql).all(parameters) as T[];
  }

  run(sql: string, parameters: Parameters): void {
    prepared(this.#database, sql).run(parameters);
  }

  transaction<T>(work: () => T): T {
    this.#totals.clear();
    return inTransaction(this.#database, () => {
      const result = work();
      for (const total of this.#totals.values()) this.#writeTotal(total);
      return result;
    });
  }

  /** @throws if the collection was deleted meanwhile */
  idOf(name: string): number {
    const [row] = this.all<{ id: number }>("SELECT id FROM collections WHERE name = :name", { name });
    if (row === undefined) throw new Error(`the copy map has no collection "${name}"`);
    return row.id;
  }

  groups(collection: number): readonly PatternGroup[] {
    return this.all("SELECT pattern, files, bytes FROM patterns WHERE collection = :collection", { collection });
  }

  file(collection: number, hash: string): FileRow | undefined {
    const sql = `SELECT ${FILE_COLUMNS} FROM files WHERE collection = ? AND hash = unhex(?)`;
    return prepared(this.#database, sql).get(collection, hash) as FileRow | undefined;
  }

  find(collection: number, hashes: readonly string[]): readonly PatternFile[] {
    return hashes.flatMap((hash) => {
      const row = this.file(collection, hash);
      return row === undefined ? [] : { hash, size: row.size, pattern: row.pattern };
    });
  }

  insert(collection: number, hash: string, size: number, pattern: string): FileRow {
    const sql = "INSERT INTO files (collection, hash, size, pattern) VALUES (?, unhex(?), ?, ?)";
    const { lastInsertRowid } = prepared(this.#database, sql).run(collection, hash, size, pattern);
    this.#count(collection, pattern, 1, size);
    return { id: Number(lastInsertRowid), size, pattern, verifiedMs: 0 };
  }

  /** A file that no list mentions any more is deleted. */
  setMark(collection: number, row: FileRow, slot: number, mark: Mark, size = row.size): void {
    if (markAt(row.pattern, slot) === mark && size === row.size) return;
    const pattern = withMark(row.pattern, slot, mark);
    this.#count(collection, row.pattern, -1, -row.size);
    if (pattern === "") return void prepared(this.#database, "DELETE FROM files WHERE id = ?").run(row.id);
    prepared(this.#database, "UPDATE files SET pattern = ?, size = ? WHERE id = ?").run(pattern, size, row.id);
    this.#count(collection, pattern, 1, size);
  }

  /** Up to a batch of the files whose mark at a slot is neither `none` nor `except`. */
  marked(collection: number, slot: number, except: readonly Mark[]): readonly FileRow[] {
    const sql = `SELECT ${FILE_COLUMNS} FROM files WHERE collection = :collection AND pattern = :pattern LIMIT :limit`;
    const rows: FileRow[] = [];
    for (const { pattern } of this.groups(collection)) {
      if ([MARKS.none, ...except].includes(markAt(pattern, slot))) continue;
      rows.push(...this.all<FileRow>(sql, { collection, pattern, limit: BATCH_ROWS - rows.length }));
      if (rows.length === BATCH_ROWS) break;
    }
    return rows;
  }

  #count(collection: number, pattern: string, files: number, bytes: number): void {
    const key = `${collection} ${pattern}`;
    const total = this.#totals.get(key) ?? { collection, pattern, files: 0, bytes: 0 };
    total.files += files;
    total.bytes += bytes;
    this.#totals.set(key, total);
  }

  #writeTotal(total: Parameters & { collection: number; pattern: string }): void {
    const { collection, pattern } = total;
    this.run(
      `INSERT INTO patterns VALUES (:collection, :pattern, :files, :bytes)
       ON CONFLICT DO UPDATE SET files = files + excluded.files, bytes = bytes + excluded.bytes`,
      total,
    );
    const empty = "DELETE FROM patterns WHERE collection = :collection AND pattern = :pattern AND files = 0";
    this.run(empty, { collection, pattern });
  }
}
