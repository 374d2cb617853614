/** SQL queries for the totals of each collection. None reads the rows of files: see `additions.ts`. */
import type { DatabaseSync, SQLOutputValue } from "node:sqlite";
import { timestampText } from "../../model/captures/timestamp.ts";
import { prepared } from "../storage/database.ts";
import type { CatalogReads } from "./calls.ts";

const WITH_FILES = "FROM collection_totals t CROSS JOIN collections c ON c.id = t.collection WHERE t.files > 0";
/** The share of the copies that repeat their originals: see `file-copies.ts`. */
const repeated = (amount: string): string =>
  `(SELECT total(${amount}) FROM blobs NOT INDEXED WHERE sequence IN (SELECT copy FROM repeated_files) AND collection = c.id)`;
const TOTALS = `SELECT c.name, t.files - ${repeated("1")} AS files, t.bytes - ${repeated("size")} AS bytes,
  t.captures - t.notes - ${repeated("captures - coalesce(notes, 0)")} AS captures,
  (SELECT min(first_time) FROM blobs INDEXED BY blobs_by_first_time WHERE collection = c.id AND first_time IS NOT NULL) AS first,
  (SELECT max(last_time) FROM blobs INDEXED BY blobs_by_last_time WHERE collection = c.id AND last_time IS NOT NULL) AS last
  ${WITH_FILES}`;
const COUNT = "SELECT total(files) AS blobs, total(captures) AS captures FROM collection_totals";
const STORED = "SELECT total(files) AS files, total(bytes) AS bytes FROM collection_totals";
const OF_COLLECTION = "collection = (SELECT id FROM collections WHERE name = :collection)";
const BYTES = `SELECT bytes FROM collection_totals WHERE ${OF_COLLECTION}`;
const BYTES_AMONG = `SELECT total(t.bytes) AS bytes FROM json_each(?) n CROSS JOIN collections c ON c.name = n.value
  CROSS JOIN collection_totals t ON t.collection = c.id`;
const HAS_SIZE = `SELECT 1 FROM blobs INDEXED BY blobs_by_size WHERE size = :sizeBytes AND ${OF_COLLECTION} LIMIT 1`;

export function totalQueries(
  database: DatabaseSync,
): Pick<CatalogReads, "totals" | "namesWithFiles" | "count" | "storedTotal" | "bytes" | "bytesAmong" | "hasSize"> {
  return {
    totals: () =>
      prepared(database, TOTALS)
        .all()
        .map((row) => ({
          collection: String(row["name"]),
          files: Number(row["files"]),
          captures: Number(row["captures"]),
          bytes: Number(row["bytes"]),
          firstTime: timestampOf(row["first"]),
          lastTime: timestampOf(row["last"]),
        })),
    namesWithFiles: () =>
      prepared(database, `SELECT c.name ${WITH_FILES} ORDER BY c.name`)
        .all()
        .map(({ name }) => String(name)),
    count: () => {
      const row = prepared(database, COUNT).get();
      return { blobs: Number(row?.["blobs"]), captures: Number(row?.["captures"]) };
    },
    storedTotal: () => {
      const row = prepared(database, STORED).get();
      return { files: Number(row?.["files"]), bytes: Number(row?.["bytes"]) };
    },
    bytes: (collection) => Number(prepared(database, BYTES).get({ collection })?.["bytes"] ?? 0),
    bytesAmong: (names) => Number(prepared(database, BYTES_AMONG).get(JSON.stringify(names))?.["bytes"]),
    hasSize: (input) => prepared(database, HAS_SIZE).get(input) !== undefined,
  };
}

function timestampOf(value: SQLOutputValue | undefined): string | undefined {
  return value === null || value === undefined ? undefined : timestampText(Number(value));
}
