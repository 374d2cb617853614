/** Reads capture times from the index alone: of many URLs in one call, or all of one URL. Uses SQL on an open database. */
import type { DatabaseSync } from "node:sqlite";
import { prepared } from "../storage/database.ts";

export interface CaptureTimesInput {
  readonly collection: string;
  /** Each key with the time after which its list begins; -1 for all. */
  readonly keys: readonly (readonly [urlkey: string, after: number])[];
  /** Times for each key. */
  readonly limit: number;
}

/** With a bare parameter as its limit, SQLite compiles the statement again for each key. */
const TIMES = `SELECT DISTINCT timestamp FROM captures INDEXED BY captures_by_key
  WHERE collection = ? AND urlkey = ? AND timestamp > ? ORDER BY timestamp LIMIT ? + 0`;

/** For each key, oldest first, 14 digits as numbers. */
export function captureTimes(database: DatabaseSync, { collection, keys, limit }: CaptureTimesInput): number[][] {
  const id = Number(prepared(database, "SELECT id FROM collections WHERE name = ?").get(collection)?.["id"] ?? -1);
  const times = prepared(database, TIMES);
  return keys.map(([urlkey, after]) => times.all(id, urlkey, after, limit).map((row) => Number(row["timestamp"])));
}

export interface AllTimesInput {
  readonly collection: string;
  readonly urlkey: string;
  /** The list begins after this time. */
  readonly after: number;
  /** It is exceeded only to complete the last second. */
  readonly limit: number;
}

const OF_KEY = `FROM captures INDEXED BY captures_by_key
  WHERE collection = (SELECT id FROM collections WHERE name = :collection) AND urlkey = :urlkey AND timestamp > :after`;
/** One row, because creating a row for each capture takes five times as long as finding it. */
const ALL_TIMES = `SELECT json_group_array(timestamp) AS times ${OF_KEY} AND timestamp <=
  coalesce((SELECT timestamp ${OF_KEY} ORDER BY timestamp LIMIT 1 OFFSET :limit - 1), 99999999999999)`;

/** One time for each capture, oldest first. */
export function allTimes(database: DatabaseSync, input: AllTimesInput): Float64Array {
  const times = String(prepared(database, ALL_TIMES).get({ ...input })?.["times"]);
  return Float64Array.from(JSON.parse(times) as number[]).sort();
}
