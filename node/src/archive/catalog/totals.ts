/** SQL queries for the totals of each collection. */
import type { DatabaseSync, SQLOutputValue } from "node:sqlite";
import { timestampText } from "../../contract/timestamp.ts";
import { prepared } from "../storage/database.ts";
import type { CatalogTotals, FileCount } from "./calls.ts";

/** Answered from the index `blobs_by_collection`. */
export function fileCountsOf(database: DatabaseSync): readonly FileCount[] {
  const rows = prepared(
    database,
    `SELECT c.name AS collection, count(*) AS files
     FROM blobs b JOIN collections c ON c.id = b.collection GROUP BY b.collection`,
  );
  return rows.all().map((row) => ({ collection: String(row["collection"]), files: Number(row["files"]) }));
}

export function totalsOf(database: DatabaseSync): readonly CatalogTotals[] {
  const rows = prepared(
    database,
    `SELECT c.name, count(*) AS files, sum(b.captures) AS captures, sum(b.size) AS bytes,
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
