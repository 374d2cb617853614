/**
 * Remembers what each watch has found, and how far each channel was told. Checks are numbered in rounds. An item keeps
 * the round that first found it, and a channel has heard of all items up to its own round. Only hashes of items are
 * stored, so nothing stays here of a page that is withdrawn.
 */
import { hash } from "node:crypto";
import type { DatabaseSync } from "node:sqlite";
import { inTransaction, openForWriting, prepared } from "../../../archive/storage/database.ts";

const MIGRATIONS = [
  `CREATE TABLE watches (id INTEGER PRIMARY KEY AUTOINCREMENT, name TEXT NOT NULL UNIQUE, subject TEXT NOT NULL,
     round INTEGER NOT NULL DEFAULT 0, is_started INTEGER NOT NULL DEFAULT 0);
   CREATE TABLE items (watch INTEGER NOT NULL REFERENCES watches ON DELETE CASCADE, hash BLOB NOT NULL,
     round INTEGER NOT NULL, PRIMARY KEY (watch, hash)) WITHOUT ROWID;
   CREATE TABLE channels (watch INTEGER NOT NULL REFERENCES watches ON DELETE CASCADE, name TEXT NOT NULL,
     round INTEGER NOT NULL, sent_ms INTEGER, PRIMARY KEY (watch, name)) WITHOUT ROWID`,
];
const HASH_BYTES = 12;

export interface ChannelPosition {
  readonly round: number;
  /** Epoch milliseconds of the last notification. */
  readonly sentMs: number | undefined;
}

/** One check of one watch. */
export interface Round {
  /** False until a check has seen everything that was there before the watch. */
  readonly isStarted: boolean;
  readonly channels: ReadonlyMap<string, ChannelPosition>;
  /** Remembers items. @returns the round that first found each */
  readonly note: (keys: readonly string[]) => readonly number[];
  readonly has: (key: string) => boolean;
  /** Remembers items of which no channel is to hear. */
  readonly noteAsOld: (keys: readonly string[]) => void;
  /** Ends the first check: no channel hears of what it found. */
  readonly start: () => void;
  /** @param sentMs - absent: there was nothing to send */
  readonly told: (channel: string, sentMs?: number) => void;
}

const itemOf = (key: string): Buffer => hash("sha256", key, "buffer").subarray(0, HASH_BYTES);

export class WatchStore implements Disposable {
  readonly #database: DatabaseSync;

  /** @throws {StorageError} */
  constructor(file: string) {
    this.#database = openForWriting(file, MIGRATIONS);
    this.#database.exec("PRAGMA foreign_keys = ON; PRAGMA cache_size = -2048");
  }

  /**
   * @param subject - if it differs from that of the last round, the watch begins anew
   * @param channels - new ones hear only of what is found from now on; all others are forgotten
   */
  beginRound(name: string, subject: string, channels: readonly string[]): Round {
    const sql = (text: string) => prepared(this.#database, text);
    const write = <T>(work: () => T): T => inTransaction(this.#database, work);
    const { watch, round, isStarted } = write(() => this.#prepare(name, subject, JSON.stringify(channels)));
    const rows = sql("SELECT name, round, sent_ms FROM channels WHERE watch = ?").all(watch);
    const positionOf = (row: (typeof rows)[number]): ChannelPosition => ({
      round: Number(row["round"]),
      sentMs: row["sent_ms"] === null ? undefined : Number(row["sent_ms"]),
    });
    const find = sql("SELECT round FROM items WHERE watch = ? AND hash = ?");
    const add = sql("INSERT INTO items VALUES (?, ?, ?)");
    const noteOne = (key: string, foundIn: number): number => {
      const item = itemOf(key);
      const known = find.get(watch, item)?.["round"];
      if (known === undefined) add.run(watch, item, foundIn);
      return Number(known ?? foundIn);
    };
    return {
      isStarted,
      channels: new Map(rows.map((row) => [String(row["name"]), positionOf(row)])),
      note: (keys) => write(() => keys.map((key) => noteOne(key, round))),
      has: (key) => find.get(watch, itemOf(key)) !== undefined,
      noteAsOld: (keys) => void write(() => keys.map((key) => noteOne(key, 0))),
      start: () =>
        write(() => {
          sql("UPDATE watches SET is_started = 1 WHERE id = ?").run(watch);
          sql("UPDATE channels SET round = :round WHERE watch = :watch").run({ round, watch });
        }),
      told: (channel, sentMs) =>
        void sql(
          "UPDATE channels SET round = :round, sent_ms = coalesce(:sentMs, sent_ms) WHERE watch = :watch AND name = :channel",
        ).run({ round, watch, channel, sentMs: sentMs ?? null }),
    };
  }

  /** Forgets all other watches. */
  keepOnly(names: readonly string[]): void {
    prepared(this.#database, "DELETE FROM watches WHERE name NOT IN (SELECT value FROM json_each(?))").run(
      JSON.stringify(names),
    );
  }

  [Symbol.dispose](): void {
    this.#database.close();
  }

  #prepare(name: string, subject: string, channels: string) {
    const sql = (text: string) => prepared(this.#database, text);
    sql("DELETE FROM watches WHERE name = :name AND subject <> :subject").run({ name, subject });
    const row = sql(`INSERT INTO watches (name, subject, round) VALUES (:name, :subject, 1)
      ON CONFLICT (name) DO UPDATE SET round = round + 1 RETURNING id, round, is_started`).get({ name, subject });
    const [watch, round] = [Number(row?.["id"]), Number(row?.["round"])];
    sql("DELETE FROM channels WHERE watch = :watch AND name NOT IN (SELECT value FROM json_each(:channels))").run({
      watch,
      channels,
    });
    sql(`INSERT OR IGNORE INTO channels (watch, name, round)
      SELECT :watch, value, :round - 1 FROM json_each(:channels)`).run({ watch, round, channels });
    return { watch, round, isStarted: row?.["is_started"] === 1 };
  }
}
