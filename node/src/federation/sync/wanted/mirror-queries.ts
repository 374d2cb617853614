/** SQL queries for mirrors: their files over all sources, and the originals of their revisit records. */
import type { DatabaseSync } from "node:sqlite";
import { inTransaction, type Migration } from "../../../archive/storage/database.ts";
import { NEVER_MS, type WantedCalls } from "./calls.ts";

/** These tables are filled again from the stored files if the database is damaged. */
export const ORIGINALS_MIGRATION: Migration = `
  CREATE TABLE originals (collection TEXT NOT NULL, hash TEXT NOT NULL, PRIMARY KEY (collection, hash)) WITHOUT ROWID;
  CREATE TABLE unresolved (collection TEXT NOT NULL, hash TEXT NOT NULL, PRIMARY KEY (collection, hash)) WITHOUT ROWID;
  CREATE TABLE searched (collection TEXT PRIMARY KEY, epoch TEXT NOT NULL, sequence INTEGER NOT NULL) WITHOUT ROWID`;

const NAMED = "hash IN (SELECT value FROM json_each(:hashes))";
const BACKLOG = `WITH files AS (
    SELECT max(w.size) AS size, min(w.due) = ${NEVER_MS} AS abandoned,
      max(w.reason IN ('placed-elsewhere', 'standing-by')) AS elsewhere
    FROM pairs p JOIN wanted w ON w.pair = p.id
    WHERE p.collection = :collection AND p.peer IN (SELECT value FROM json_each(:peers))
      AND w.reason NOT IN ('unsigned', 'not-selected')
    GROUP BY w.hash)
  SELECT total(NOT elsewhere) AS files, total(NOT elsewhere AND abandoned) AS abandoned, total(elsewhere) AS elsewhere,
    total(size) FILTER (WHERE NOT elsewhere AND NOT abandoned) AS bytes,
    total(size IS NULL AND NOT elsewhere AND NOT abandoned) AS unsized FROM files`;

export function backlogQueries(database: DatabaseSync): Pick<WantedCalls, "backlog" | "recheck"> {
  return {
    backlog: ({ collection, peers }) => {
      const row = database.prepare(BACKLOG).get({ collection, peers: JSON.stringify(peers) });
      const total = (name: string) => Number(row?.[name] ?? 0);
      return {
        files: total("files"),
        abandoned: total("abandoned"),
        bytes: total("bytes"),
        unsized: total("unsized"),
        elsewhere: total("elsewhere"),
      };
    },
    recheck: ({ pair, reason }) =>
      void database.prepare("UPDATE wanted SET due = 0 WHERE pair = :pair AND reason = :reason").run({ pair, reason }),
  };
}

export function originalQueries(
  database: DatabaseSync,
): Pick<
  WantedCalls,
  "addOriginals" | "originalsAmong" | "searchedUpTo" | "noteSearched" | "noteUnresolved" | "unresolved"
> {
  return {
    addOriginals: ({ collection, hashes }) =>
      inTransaction(database, () => {
        const values = { collection, hashes: JSON.stringify(hashes) };
        database
          .prepare("INSERT OR IGNORE INTO originals SELECT :collection, value FROM json_each(:hashes)")
          .run(values);
        const { changes } = database
          .prepare(
            `UPDATE wanted INDEXED BY wanted_by_hash SET due = 0
             WHERE ${NAMED} AND reason IN ('placed-elsewhere', 'standing-by', 'not-selected')
               AND pair IN (SELECT id FROM pairs WHERE collection = :collection)`,
          )
          .run(values);
        return Number(changes);
      }),
    originalsAmong: ({ collection, hashes }) =>
      database
        .prepare(`SELECT hash FROM originals WHERE collection = :collection AND ${NAMED}`)
        .all({ collection, hashes: JSON.stringify(hashes) })
        .map(({ hash }) => String(hash)),
    searchedUpTo: (collection) => {
      const row = database.prepare("SELECT epoch, sequence FROM searched WHERE collection = ?").get(collection);
      return row && { epoch: String(row["epoch"]), sequence: Number(row["sequence"]) };
    },
    noteSearched: ({ collection, epoch, sequence }) =>
      void database
        .prepare("INSERT OR REPLACE INTO searched VALUES (:collection, :epoch, :sequence)")
        .run({ collection, epoch, sequence }),
    noteUnresolved: ({ collection, hash, isUnresolved }) =>
      void database
        .prepare(
          isUnresolved
            ? "INSERT OR IGNORE INTO unresolved VALUES (:collection, :hash)"
            : "DELETE FROM unresolved WHERE collection = :collection AND hash = :hash",
        )
        .run({ collection, hash }),
    unresolved: (input) =>
      database
        .prepare("SELECT hash FROM unresolved WHERE collection = :collection ORDER BY random() LIMIT :limit")
        .all(input)
        .map(({ hash }) => String(hash)),
  };
}
