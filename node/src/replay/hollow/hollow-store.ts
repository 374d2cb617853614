/** Stores the hollow revisits of each collection, and what the search for them still has to do. Uses SQL on an open database. */
import type { DatabaseSync, SQLInputValue } from "node:sqlite";
import type { FilePosition } from "../../archive/catalog/file-pieces.ts";
import type { KeyRange } from "../../archive/catalog/key-ranges.ts";
import type { StoredCapture } from "../../archive/catalog/stored-capture.ts";
import type { FileEvent } from "../../archive/catalog/withdrawn-keys.ts";
import type { HollowRevisit } from "../../archive/services/revisit-service.ts";
import { inTransaction, type Migration, prepared } from "../../archive/storage/database.ts";
import { ALL_TIMES, type HiddenCaptures } from "../../archive/withdrawals/hidden-captures.ts";
import { type RevisitCheck, UNREAD } from "./revisit-check.ts";

const count = (row: "new" | "old", sign: "+" | "-"): string =>
  `UPDATE searches SET total = total ${sign} 1, latest = latest ${sign} ${row}.is_latest WHERE collection = ${row}.collection;`;
const COLLECTION = "collection TEXT NOT NULL REFERENCES searches ON DELETE CASCADE";

/**
 * - `dependencies`: see `RevisitCheck`. Most revisits have none. An outdated row stays, and only causes a needless check.
 * - `hidden`: the ranges that were hidden at the last step.
 * - `due_keys`, `due_ranges`: their revisits have to be checked again.
 */
export const MIGRATIONS: readonly Migration[] = [
  `CREATE TABLE searches (collection TEXT PRIMARY KEY, progress TEXT NOT NULL, total INTEGER NOT NULL DEFAULT 0,
     latest INTEGER NOT NULL DEFAULT 0) WITHOUT ROWID;
   CREATE TABLE hollow (${COLLECTION}, urlkey TEXT NOT NULL, timestamp TEXT NOT NULL, file TEXT NOT NULL,
     offset INTEGER NOT NULL, skip INTEGER NOT NULL, url TEXT NOT NULL, is_latest INTEGER NOT NULL,
     PRIMARY KEY (collection, urlkey, timestamp, file, offset, skip)) WITHOUT ROWID;
   CREATE INDEX hollow_latest ON hollow (collection) WHERE is_latest;
   CREATE TRIGGER count_added AFTER INSERT ON hollow BEGIN ${count("new", "+")} END;
   CREATE TRIGGER count_deleted AFTER DELETE ON hollow BEGIN ${count("old", "-")} END;
   CREATE TRIGGER count_changed AFTER UPDATE ON hollow BEGIN ${count("old", "-")} ${count("new", "+")} END;
   CREATE TABLE dependencies (${COLLECTION}, key TEXT NOT NULL, urlkey TEXT NOT NULL,
     PRIMARY KEY (collection, key, urlkey)) WITHOUT ROWID;
   CREATE TABLE hidden (${COLLECTION}, range TEXT NOT NULL, PRIMARY KEY (collection, range)) WITHOUT ROWID;
   CREATE TABLE due_keys (${COLLECTION}, urlkey TEXT NOT NULL, PRIMARY KEY (collection, urlkey)) WITHOUT ROWID;
   CREATE TABLE due_ranges (${COLLECTION}, key_from TEXT NOT NULL, key_to TEXT NOT NULL,
     PRIMARY KEY (collection, key_from, key_to)) WITHOUT ROWID`,
];

export interface Progress {
  /** Of the catalog. With the two events, it tells whether the sequences still mean the same. */
  readonly epoch: string;
  readonly lastFile: FileEvent;
  /** The keys of the withdrawals up to this one have been marked as due. */
  readonly lastWithdrawn: FileEvent | undefined;
  /** The revisits up to here have been checked. */
  readonly checked: FilePosition;
  /** The captures up to here cannot change what is stored about a hollow revisit. */
  readonly compared: FilePosition;
}

const OWN = "collection = :collection";
const ADD_DUE = "INSERT OR IGNORE INTO due_keys";
const DEPENDENT = `${ADD_DUE} SELECT collection, urlkey FROM dependencies d WHERE ${OWN}`;
const ADD_RANGE = "INSERT OR IGNORE INTO due_ranges VALUES (:collection, :keyFrom, :keyTo)";
const HOLLOW_IN_RANGE = `${ADD_DUE} SELECT collection, urlkey FROM hollow
  WHERE ${OWN} AND urlkey >= :keyFrom AND urlkey < :keyTo`;
const EXAMPLES = `SELECT * FROM (SELECT * FROM hollow INDEXED BY hollow_latest WHERE ${OWN} AND is_latest LIMIT :limit)
  UNION ALL SELECT * FROM hollow WHERE ${OWN} AND NOT is_latest LIMIT :limit`;

export const searchedCollections = (database: DatabaseSync): readonly string[] =>
  Array.from(prepared(database, "SELECT collection FROM searches").iterate(), ({ collection }) => String(collection));

/** The part of one collection. Call `begin` before anything else is written. */
export class HollowStore {
  readonly #database: DatabaseSync;
  readonly #collection: string;

  constructor(database: DatabaseSync, collection: string) {
    this.#database = database;
    this.#collection = collection;
  }

  #run(sql: string, values: Readonly<Record<string, SQLInputValue>> = {}) {
    return prepared(this.#database, sql).all({ ...values, collection: this.#collection });
  }

  progress(): Progress | undefined {
    const [row] = this.#run(`SELECT progress FROM searches WHERE ${OWN}`);
    return row && (JSON.parse(String(row["progress"])) as Progress);
  }

  /** Call it after the work is stored. Work that is done twice has the same result. */
  advance(changes: Partial<Progress>): void {
    const progress = JSON.stringify({ ...this.progress(), ...changes });
    this.#run(`UPDATE searches SET progress = :progress WHERE ${OWN} AND progress <> :progress`, { progress });
  }

  forget(): void {
    this.#run(`DELETE FROM searches WHERE ${OWN}`);
  }

  begin(progress: Progress, hidden: readonly HiddenCaptures[]): void {
    inTransaction(this.#database, () => {
      this.forget();
      const add = "INSERT INTO searches (collection, progress) VALUES (:collection, :progress)";
      this.#run(add, { progress: JSON.stringify(progress) });
      this.setHidden(hidden);
      this.#run(`DELETE FROM due_ranges WHERE ${OWN}`);
    });
  }

  counts(): { readonly total: number; readonly latest: number } {
    const [row] = this.#run(`SELECT total, latest FROM searches WHERE ${OWN}`);
    return { total: Number(row?.["total"] ?? 0), latest: Number(row?.["latest"] ?? 0) };
  }

  /** The latest captures of their URLs come first. */
  examples(limit: number): readonly (HollowRevisit & { readonly urlkey: string })[] {
    return this.#run(EXAMPLES, { limit }).map((row) => ({
      urlkey: String(row["urlkey"]),
      url: String(row["url"]),
      timestamp: String(row["timestamp"]),
      file: String(row["file"]),
      isLatest: row["is_latest"] === 1,
    }));
  }

  /** Each range that is new or gone becomes due. Where everything is hidden now, no further revisit can become hollow. */
  setHidden(ranges: readonly HiddenCaptures[]): void {
    const now = new Set(ranges.map((one) => JSON.stringify([one.keyFrom, one.keyTo, one.timeFrom, one.timeTo])));
    const before = new Set(this.#run(`SELECT range FROM hidden WHERE ${OWN}`).map(({ range }) => String(range)));
    inTransaction(this.#database, () => {
      for (const range of [...now, ...before].filter((one) => now.has(one) !== before.has(one))) {
        const [keyFrom, keyTo, timeFrom, timeTo] = JSON.parse(range) as readonly [string, string, string, string];
        if (now.has(range)) this.#run("INSERT INTO hidden VALUES (:collection, :range)", { range });
        else this.#run(`DELETE FROM hidden WHERE ${OWN} AND range = :range`, { range });
        const hidesAll = now.has(range) && timeFrom === ALL_TIMES.timeFrom && timeTo === ALL_TIMES.timeTo;
        this.#run(hidesAll ? HOLLOW_IN_RANGE : ADD_RANGE, { keyFrom, keyTo });
        this.#run(`${DEPENDENT} AND key >= :keyFrom AND key < :keyTo`, { keyFrom, keyTo });
      }
    });
  }

  /** These keys become due, and those that depend on them. */
  markChanged(keys: Iterable<string>): void {
    inTransaction(this.#database, () => {
      for (const key of keys) {
        this.#run(`${ADD_DUE} VALUES (:collection, :key)`, { key });
        this.#run(`${DEPENDENT} AND key = :key`, { key });
      }
    });
  }

  get hasUnread(): boolean {
    return this.#run(`SELECT 1 FROM dependencies WHERE ${OWN} AND key = :key LIMIT 1`, { key: UNREAD }).length > 0;
  }

  /** The revisits whose records could not be read become due, because their files may have been repaired. */
  retryUnread(): void {
    inTransaction(this.#database, () => {
      this.#run(`${DEPENDENT} AND key = :key`, { key: UNREAD });
      this.#run(`DELETE FROM dependencies WHERE ${OWN} AND key = :key`, { key: UNREAD });
    });
  }

  /**
   * A new capture can supply an original, but never takes one away. So only keys with hollow revisits become due.
   *
   * @returns the keys for which only the latest capture may have changed
   */
  markAdded(captures: readonly StoredCapture[]): ReadonlySet<string> {
    const withHollow = `FROM hollow WHERE ${OWN} AND urlkey = :key`;
    const revisited = new Set<string>();
    inTransaction(this.#database, () => {
      for (const { type, urlkey: key, timestamp, hash } of captures) {
        if (type === "revisit") {
          if (this.#run(`SELECT 1 ${withHollow} LIMIT 1`, { key }).length > 0) revisited.add(key);
          // The other file may be a copy of this one, and no longer count.
          const repeated = `${ADD_DUE} SELECT collection, urlkey ${withHollow} AND timestamp = :timestamp AND file <> :hash`;
          this.#run(repeated, { key, timestamp, hash });
          continue;
        }
        this.#run(`${ADD_DUE} SELECT collection, urlkey ${withHollow} LIMIT 1`, { key });
        const isHollow = "EXISTS (SELECT 1 FROM hollow WHERE collection = d.collection AND urlkey = d.urlkey)";
        this.#run(`${DEPENDENT} AND key = :key AND ${isHollow}`, { key });
      }
    });
    return revisited;
  }

  dueRange(): KeyRange | undefined {
    const [row] = this.#run(`SELECT * FROM due_ranges WHERE ${OWN} LIMIT 1`);
    return row && { keyFrom: String(row["key_from"]), keyTo: String(row["key_to"]) };
  }

  /** Replaces a due range by some of its keys and, from the key `rest` on, a smaller range. */
  divide({ keyFrom, keyTo }: KeyRange, keys: Iterable<string>, rest: string | undefined): void {
    inTransaction(this.#database, () => {
      this.#run(`DELETE FROM due_ranges WHERE ${OWN} AND key_from = :keyFrom AND key_to = :keyTo`, { keyFrom, keyTo });
      for (const key of keys) this.#run(`${ADD_DUE} VALUES (:collection, :key)`, { key });
      if (rest !== undefined) this.#run(ADD_RANGE, { keyFrom: rest, keyTo });
    });
  }

  dueKeys(limit: number): readonly string[] {
    const rows = this.#run(`SELECT urlkey FROM due_keys WHERE ${OWN} LIMIT :limit`, { limit });
    return rows.map(({ urlkey }) => String(urlkey));
  }

  /**
   * Replaces the findings of due keys in one transaction. Nothing else may use the connection meanwhile.
   *
   * @param checks - of all their revisits, which may be too many for the memory
   */
  async replace(keys: readonly string[], checks: AsyncIterable<RevisitCheck>): Promise<void> {
    this.#database.exec("BEGIN IMMEDIATE");
    try {
      for (const key of keys) {
        this.#run(`DELETE FROM hollow WHERE ${OWN} AND urlkey = :key`, { key });
        this.#run(`DELETE FROM due_keys WHERE ${OWN} AND urlkey = :key`, { key });
      }
      for await (const check of checks) this.save(check);
      this.#database.exec("COMMIT");
    } finally {
      if (this.#database.isTransaction) this.#database.exec("ROLLBACK");
    }
  }

  save({ hollow, latest, dependencies }: RevisitCheck): void {
    inTransaction(this.#database, () => {
      const add =
        "INSERT OR IGNORE INTO hollow VALUES (:collection, :urlkey, :timestamp, :hash, :offset, :skip, :url, 0)";
      for (const { urlkey, timestamp, hash, place, url } of hollow)
        this.#run(add, { urlkey, timestamp, hash, offset: place.offset, skip: place.skip, url });
      const mark = `UPDATE hollow SET is_latest = NOT is_latest
        WHERE ${OWN} AND urlkey = :urlkey AND is_latest <> (timestamp = :time)`;
      for (const [urlkey, time = ""] of latest) this.#run(mark, { urlkey, time });
      for (const [urlkey, keys] of dependencies)
        for (const key of keys)
          this.#run("INSERT OR IGNORE INTO dependencies VALUES (:collection, :key, :urlkey)", { key, urlkey });
    });
  }
}
