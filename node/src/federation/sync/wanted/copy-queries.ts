/** SQL queries about copies: the files that policies copied, promises to peers, and freed and spare copies. */
import type { DatabaseSync } from "node:sqlite";
import { inTransaction, type Migration } from "../../../archive/storage/database.ts";
import type { CopyName, WantedCalls } from "./calls.ts";

type DoneItems = Parameters<WantedCalls["done"]>[0];

/**
 * These tables are lost if the database is damaged. All existing copies are then kept, even those beyond `maxCopies`.
 */
export const COPIED_MIGRATION: Migration = `
  CREATE TABLE copied (
    collection TEXT NOT NULL, hash TEXT NOT NULL, listed INTEGER NOT NULL DEFAULT 0, PRIMARY KEY (collection, hash)) WITHOUT ROWID;
  CREATE TABLE allowed (collection TEXT PRIMARY KEY, copies INTEGER NOT NULL) WITHOUT ROWID`;

/** Value of `listed` for a file that the archive owns. Counting never changes it. */
const OWN = -1;

export function copiedQueries(
  database: DatabaseSync,
): Pick<WantedCalls, "own" | "allowance" | "beginCount" | "countListed" | "endCount"> {
  return {
    own: ({ collection, hashes }) =>
      inTransaction(database, () => {
        const named = JSON.stringify(hashes);
        database
          .prepare(
            `INSERT OR REPLACE INTO copied (collection, hash, listed) SELECT :collection, value, ${OWN} FROM json_each(:hashes)`,
          )
          .run({ collection, hashes: named });
        database
          .prepare(
            "DELETE FROM spare WHERE collection = :collection AND hash IN (SELECT value FROM json_each(:hashes))",
          )
          .run({ collection, hashes: named });
      }),
    allowance: (collection) => {
      const row = database.prepare("SELECT copies FROM allowed WHERE collection = ?").get(collection);
      return row === undefined ? undefined : Number(row["copies"]);
    },
    beginCount: (collection) => {
      database.prepare("UPDATE copied SET listed = 0 WHERE collection = ? AND listed > 0").run(collection);
      const copies = database.prepare("SELECT 1 FROM copied WHERE collection = ? AND listed >= 0 LIMIT 1");
      return copies.get(collection) !== undefined;
    },
    countListed: ({ collection, hashes }) =>
      void database
        .prepare(
          "UPDATE copied SET listed = listed + 1 WHERE collection = :collection AND listed >= 0 AND hash IN (SELECT value FROM json_each(:hashes))",
        )
        .run({ collection, hashes: JSON.stringify(hashes) }),
    endCount: ({ collection, maxCopies }) => {
      if (maxCopies === undefined) {
        database.prepare("DELETE FROM allowed WHERE collection = ?").run(collection);
        return;
      }
      database
        .prepare(
          "INSERT OR IGNORE INTO spare (collection, hash) SELECT collection, hash FROM copied WHERE collection = :collection AND listed >= :maxCopies",
        )
        .run({ collection, maxCopies });
      database
        .prepare("INSERT OR REPLACE INTO allowed (collection, copies) VALUES (:collection, :maxCopies)")
        .run({ collection, maxCopies });
    },
  };
}

/** A file that was uploaded while a policy was copying it remains owned by the archive. */
export function recordCopied(
  database: DatabaseSync,
  { collection, copied, spare }: Pick<CopyName, "collection"> & Pick<DoneItems, "copied" | "spare">,
): void {
  database
    .prepare("INSERT OR IGNORE INTO copied (collection, hash) SELECT :collection, value FROM json_each(:copied)")
    .run({ collection, copied: JSON.stringify(copied) });
  database
    .prepare(
      `INSERT OR IGNORE INTO spare (collection, hash) SELECT collection, hash FROM copied
       WHERE collection = :collection AND listed >= 0 AND hash IN (SELECT value FROM json_each(:spare))`,
    )
    .run({ collection, spare: JSON.stringify(spare) });
}

function isOwn(database: DatabaseSync, { collection, hash }: CopyName): boolean {
  const own = database.prepare(
    `SELECT 1 FROM copied WHERE collection = :collection AND hash = :hash AND listed = ${OWN}`,
  );
  return own.get({ collection, hash }) !== undefined;
}

function forgetCopied(database: DatabaseSync, { collection, hash }: CopyName): void {
  database.prepare("DELETE FROM copied WHERE collection = :collection AND hash = :hash").run({ collection, hash });
}

/**
 * These tables are lost if the database is damaged. That is acceptable: a promise matters most in the hour in which a
 * peer relies on it, and this node never frees a copy without promises from others.
 */
export const PROMISES_MIGRATION: Migration = `
  CREATE TABLE promises (hash TEXT PRIMARY KEY, until INTEGER NOT NULL) WITHOUT ROWID;
  CREATE TABLE freed (
    collection TEXT NOT NULL, hash TEXT NOT NULL, size INTEGER NOT NULL, at INTEGER NOT NULL, holders TEXT NOT NULL,
    PRIMARY KEY (collection, hash)) WITHOUT ROWID`;

export const SPARE_MIGRATION: Migration =
  "CREATE TABLE spare (collection TEXT NOT NULL, hash TEXT NOT NULL, PRIMARY KEY (collection, hash)) WITHOUT ROWID";

type PromiseCalls = Pick<
  WantedCalls,
  "promisedUntil" | "freed" | "freedOf" | "forgetFreed" | "listFreed" | "earlyFreed"
>;

/** The empty table marks the end without a migration, which would prevent a rollback. */
function earlyFreed(database: DatabaseSync, after: CopyName = { collection: "", hash: "" }): readonly CopyName[] {
  if (database.prepare("SELECT 1 FROM sqlite_master WHERE name = 'freed_journaled'").get() !== undefined) return [];
  const page = database
    .prepare(
      "SELECT collection, hash FROM freed WHERE (collection, hash) > (:collection, :hash) ORDER BY 1, 2 LIMIT 1000",
    )
    .all({ ...after });
  if (page.length === 0) database.exec("CREATE TABLE freed_journaled (unused INTEGER)");
  return page.map(({ collection, hash }) => ({ collection: String(collection), hash: String(hash) }));
}

export function promiseQueries(database: DatabaseSync): PromiseCalls & Pick<WantedCalls, "listSpare" | "forgetSpare"> {
  return {
    promisedUntil: (hash) => {
      const row = database.prepare("SELECT until FROM promises WHERE hash = ?").get(hash);
      return row === undefined ? undefined : Number(row["until"]);
    },
    freed: ({ collection, hash, size, atMs, holders, onlyCopy }) => {
      if (onlyCopy && isOwn(database, { collection, hash })) return false;
      database
        .prepare(
          `INSERT OR REPLACE INTO freed (collection, hash, size, at, holders)
           VALUES (:collection, :hash, :size, :atMs, :holders)`,
        )
        .run({ collection, hash, size, atMs, holders: JSON.stringify(holders) });
      forgetCopied(database, { collection, hash });
      return true;
    },
    freedOf: ({ collection, hashes }) =>
      database
        .prepare(
          "SELECT hash, holders FROM freed WHERE collection = :collection AND hash IN (SELECT value FROM json_each(:hashes))",
        )
        .all({ collection, hashes: JSON.stringify(hashes) })
        .map(({ hash, holders }) => ({
          hash: String(hash),
          holders: JSON.parse(String(holders)) as readonly string[],
        })),
    earlyFreed: (after) => earlyFreed(database, after),
    forgetFreed: ({ collection, hash }) => {
      database.prepare("DELETE FROM freed WHERE collection = :collection AND hash = :hash").run({ collection, hash });
      forgetCopied(database, { collection, hash });
    },
    listSpare: (limit) =>
      database
        .prepare("SELECT collection, hash FROM spare ORDER BY random() LIMIT ?")
        .all(limit)
        .map(({ collection, hash }) => ({ collection: String(collection), hash: String(hash) })),
    forgetSpare: ({ collection, hash }) =>
      void database
        .prepare("DELETE FROM spare WHERE collection = :collection AND hash = :hash")
        .run({ collection, hash }),
    listFreed: (limit) =>
      database
        .prepare("SELECT collection, hash, size, at, holders FROM freed ORDER BY at DESC, hash LIMIT ?")
        .all(limit)
        .map(({ collection, hash, size, at, holders }) => ({
          collection: String(collection),
          hash: String(hash),
          size: Number(size),
          atMs: Number(at),
          holders: JSON.parse(String(holders)) as readonly string[],
        })),
  };
}

/**
 * Removes the pair's peer from the holders of freed copies: of the given hashes, or of all others.
 *
 * @returns the hashes of the affected files
 */
export function removeHolder(
  database: DatabaseSync,
  pair: number,
  hashes: readonly string[],
  which: "these" | "others" = "these",
): readonly string[] {
  return database
    .prepare(
      `UPDATE freed SET holders = (SELECT json_group_array(value) FROM json_each(freed.holders) WHERE value <> p.peer)
       FROM pairs p WHERE p.id = :pair AND freed.collection = p.collection
         AND p.peer IN (SELECT value FROM json_each(freed.holders))
         AND freed.hash ${which === "these" ? "IN" : "NOT IN"} (SELECT value FROM json_each(:hashes)) RETURNING freed.hash`,
    )
    .all({ pair, hashes: JSON.stringify(hashes) })
    .map(({ hash }) => String(hash));
}
