/** Reads capture times from the index alone: of many URLs in one call, or all of one URL. Uses SQL on an open database. */

import type { DatabaseSync } from "node:sqlite";
import { IS_NOTE } from "../captures/record-class.ts";
import { prepared } from "../storage/database.ts";
import { isUnrepeated } from "./file-copies.ts";

export interface CaptureTimesInput {
  readonly collection: string;
  /** Each key with the time after which its list begins; -1 for all. */
  readonly keys: readonly (readonly [urlkey: string, after: number])[];
  /** Times for each key. */
  readonly limit: number;
}

const IN_COLLECTION = "collection = (SELECT id FROM collections WHERE name = :collection)";
const NOTES = `FROM captures INDEXED BY captures_of_notes WHERE ${IS_NOTE}`;

/** One statement, because each takes and releases a file lock, which costs more than finding a key. */
const TIMES = `SELECT json_group_array(json((SELECT json_group_array(timestamp) FROM (
    SELECT DISTINCT timestamp FROM captures t INDEXED BY captures_by_key WHERE ${IN_COLLECTION} AND urlkey = asked.value ->> 0
      AND NOT EXISTS (SELECT 1 ${NOTES} AND collection = t.collection AND urlkey = t.urlkey AND id = t.id)
      AND timestamp > asked.value ->> 1 ORDER BY timestamp LIMIT :limit + 0))
  ) ORDER BY asked.key) AS times FROM json_each(:keys) asked`;

/** For each key, oldest first, 14 digits as numbers. */
export function captureTimes(database: DatabaseSync, input: CaptureTimesInput): number[][] {
  const found = String(prepared(database, TIMES).get({ ...input, keys: JSON.stringify(input.keys) })?.["times"]);
  return (JSON.parse(found) as number[][]).map((times) => times.sort((a, b) => a - b));
}

export interface AllTimesInput {
  readonly collection: string;
  readonly urlkey: string;
  /** The list begins after this time. */
  readonly after: number;
  /** It is exceeded only to complete the last second. */
  readonly limit: number;
}

const NOTES_OF_KEY = `SELECT id ${NOTES} AND ${IN_COLLECTION} AND urlkey = :urlkey`;
/** Most keys have no notes. SQLite finds that out once, and then skips the test of each capture. */
const OF_KEY = `FROM captures INDEXED BY captures_by_key WHERE ${IN_COLLECTION} AND urlkey = :urlkey
  AND (NOT EXISTS (${NOTES_OF_KEY}) OR id NOT IN (${NOTES_OF_KEY})) AND ${isUnrepeated("blob")}`;
/** One row, because creating a row for each capture takes five times as long as finding it. */
const ALL_TIMES = `SELECT json_group_array(timestamp) AS times
  FROM (SELECT timestamp ${OF_KEY} AND timestamp > :after ORDER BY timestamp LIMIT :limit + 0)`;
const IN_SECOND = `SELECT count(*) AS captures ${OF_KEY} AND timestamp = :time`;

/** One time for each capture, oldest first. */
export function allTimes(database: DatabaseSync, input: AllTimesInput): Float64Array {
  const times = JSON.parse(String(prepared(database, ALL_TIMES).get({ ...input })?.["times"])) as number[];
  const sorted = new Float64Array(times).sort();
  const time = sorted[input.limit - 1];
  if (time === undefined) return sorted;
  const { collection, urlkey } = input;
  const captures = Number(prepared(database, IN_SECOND).get({ collection, urlkey, time })?.["captures"]);
  const completed = new Float64Array(Math.max(sorted.length, sorted.indexOf(time) + captures)).fill(time);
  completed.set(sorted);
  return completed;
}
