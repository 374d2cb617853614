/**
 * Rules out the files that have nothing in some ranges of keys and times, without reading their captures. Otherwise one hidden
 * page would make each list of files read all captures. Uses SQL on an open database.
 */
import type { DatabaseSync } from "node:sqlite";
import { prepared } from "../storage/database.ts";
import type { HiddenCaptures } from "../withdrawals/hidden-captures.ts";
import { filesWithPageKeys } from "./page-keys.ts";
import { positionOf } from "./takedown-index.ts";
import { storedVariants, type VariantsInput } from "./tracked-keys.ts";

export interface FileRow {
  readonly sequence: number;
  readonly collection: number;
  readonly first_id: number;
  readonly last_id: number;
  readonly last_time: number | null;
}

/** Looking up a range takes about as long as reading this many captures of a file. */
const RANGE_COST = 8;
/** All ranges together pass at most this many index entries for each capture of the files. */
const ENTRIES_PER_CAPTURE = 8;
/** Reads only the index. */
const ENTRIES = `SELECT count(*) AS entries, json_group_array(id) FILTER (WHERE timestamp BETWEEN :from AND :to) AS ids
  FROM (SELECT id, timestamp FROM captures INDEXED BY captures_by_key
    WHERE collection = :collection AND urlkey >= :keyFrom AND urlkey < :keyTo LIMIT :limit + 0)`;

/**
 * Includes each of the files that has a capture which the ranges hide, by its own key or by that of its page. Attached records
 * are not considered.
 */
export function possibleFiles<File extends FileRow>(
  database: DatabaseSync,
  input: VariantsInput,
  files: readonly File[],
): readonly File[] {
  const { file: firstUnindexed } = positionOf(database);
  const indexed = files.filter(({ sequence }) => sequence < firstUnindexed);
  const captures = indexed.reduce((sum, file) => sum + file.last_id - file.first_id + 1, 0);
  const collection = indexed[0]?.collection;
  if (collection === undefined || captures < RANGE_COST * input.ranges.length) return files;

  const ranges = [...input.ranges, ...storedVariants(database, input)];
  const limit = Math.ceil(captures * Math.min(1, ENTRIES_PER_CAPTURE / ranges.length));
  const [narrow, ids]: [HiddenCaptures[], number[]] = [[], []];
  // Ranges with many keys, such as that of an embargo, rule out only the files that end before them.
  let wideFrom = Number.POSITIVE_INFINITY;
  for (const range of ranges) {
    const { keyFrom, keyTo } = range;
    const [from, to] = [Number(range.timeFrom), Number(range.timeTo)];
    const row = prepared(database, ENTRIES).get({ collection, keyFrom, keyTo, from, to, limit });
    if (Number(row?.["entries"]) < limit) {
      narrow.push(range);
      for (const id of JSON.parse(String(row?.["ids"])) as number[]) ids.push(id);
    } else wideFrom = Math.min(wideFrom, from);
    if (wideFrom === 0) return files;
  }
  const withPageKeys = new Set(filesWithPageKeys(database, narrow));
  const sorted = Float64Array.from(ids).sort();
  return files.filter(
    ({ sequence, first_id: first, last_id: last, last_time: lastTime }) =>
      sequence >= firstUnindexed ||
      (lastTime ?? Number.MAX_VALUE) >= wideFrom ||
      withPageKeys.has(sequence) ||
      firstFrom(sorted, first) <= last,
  );
}

/** The lowest of the values that is at least `from`. */
function firstFrom(sorted: Float64Array, from: number): number {
  let [low, high] = [0, sorted.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((sorted[middle] ?? from) < from) low = middle + 1;
    else high = middle;
  }
  return sorted[low] ?? Number.POSITIVE_INFINITY;
}
