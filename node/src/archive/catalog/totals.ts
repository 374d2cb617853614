/** SQL queries for the totals of each collection. */
import type { DatabaseSync, SQLOutputValue } from "node:sqlite";
import { timestampText } from "../../contract/timestamp.ts";
import { prepared } from "../storage/database.ts";
import type { CatalogReads, CatalogTotals, FileCount } from "./calls.ts";

/** Answered from the index `blobs_by_collection`. */
export function fileCountsOf(database: DatabaseSync): readonly FileCount[] {
  const rows = prepared(
    database,
    `SELECT c.name AS collection, count(*) AS files
     FROM blobs b JOIN collections c ON c.id = b.collection GROUP BY b.collection`,
  );
  return rows.all().map((row) => ({ collection: String(row["collection"]), files: Number(row["files"]) }));
}

export function namesWithFiles(database: DatabaseSync): readonly string[] {
  return prepared(database, "SELECT name FROM collections c WHERE EXISTS (SELECT 1 FROM blobs WHERE collection = c.id)")
    .all()
    .map(({ name }) => String(name));
}

export function totalsOf(database: DatabaseSync): readonly CatalogTotals[] {
  const rows = prepared(
    database,
    `SELECT c.name, count(*) AS files, sum(b.captures - b.notes) AS captures, sum(b.size) AS bytes,
     min(b.first_time) AS first, max(b.last_time) AS last
     FROM blobs b JOIN collections c ON c.id = b.collection GROUP BY b.collection`,
  );
  return rows.all().map((row) => ({
    collection: String(row["name"]),
    files: Number(row["files"]),
    captures: Number(row["captures"]),
    bytes: Number(row["bytes"]),
    firstTime: timestampOf(row["first"]),
    lastTime: timestampOf(row["last"]),
  }));
}

function timestampOf(value: SQLOutputValue | undefined): string | undefined {
  return value === null || value === undefined ? undefined : timestampText(Number(value));
}

const OF_COLLECTIONS = "collection IN (SELECT id FROM collections WHERE name IN (SELECT value FROM json_each(:names)))";
/** One statement, so that it sees one state. Only a withdrawal makes it read the files that were counted before. */
const BYTES = `WITH since AS (SELECT iif(EXISTS (
    SELECT 1 FROM withdrawn WHERE ${OF_COLLECTIONS} AND sequence > :after), 0, :after) AS start)
  SELECT start, (SELECT seq FROM sqlite_sequence WHERE name = 'blobs') AS last,
    (SELECT total(size) FROM blobs INDEXED BY blobs_by_collection WHERE ${OF_COLLECTIONS} AND sequence > start) AS bytes
  FROM since`;

export function sizeQueries(database: DatabaseSync): Pick<CatalogReads, "bytes" | "hasSize"> {
  return {
    bytes: ({ collections, before }) => {
      const row = prepared(database, BYTES).get({ names: JSON.stringify(collections), after: before?.sequence ?? 0 });
      const earlier = Number(row?.["start"]) === 0 ? 0 : (before?.bytes ?? 0);
      return { bytes: earlier + Number(row?.["bytes"]), sequence: Number(row?.["last"] ?? 0) };
    },
    hasSize: ({ collection, sizeBytes }) =>
      prepared(database, `SELECT 1 FROM blobs WHERE ${OF_COLLECTIONS} AND size = :sizeBytes LIMIT 1`).get({
        names: JSON.stringify([collection]),
        sizeBytes,
      }) !== undefined,
  };
}
