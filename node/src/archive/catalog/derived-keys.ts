/**
 * Finds the records that Brozzler derives from hidden pages, such as `screenshot:https://example.org/`. This release hides them
 * with their page, but holders of earlier releases must be told each address. Uses SQL on an open database.
 */
import type { DatabaseSync } from "node:sqlite";
import { withoutTracking } from "../captures/tracking-parameters.ts";
import { prepared } from "../storage/database.ts";
import { type HiddenCaptures, rangeFinder } from "../withdrawals/hidden-captures.ts";
import { keysOf } from "./access.ts";
import { onlyKey } from "./key-ranges.ts";

const NAMES = ["screenshot", "thumbnail", "youtube-dl"];
const KEYS = `SELECT DISTINCT urlkey FROM captures INDEXED BY captures_by_key
  WHERE collection = (SELECT id FROM collections WHERE name = :collection) AND urlkey >= :name || ':http' AND urlkey < :name || ':httq'`;

export const isDerivedKey = (key: string): boolean => NAMES.some((name) => key.startsWith(`${name}:http`));

/** For each of these keys whose page the ranges hide, returns a range with only that key and the same period. */
export function derivedRanges(ranges: readonly HiddenCaptures[], keys: Iterable<string>): readonly HiddenCaptures[] {
  const containing = rangeFinder(ranges);
  const found: HiddenCaptures[] = [];
  for (const urlkey of keys) {
    const [page = ""] = keysOf({ urlkey });
    const hiding = new Set([...containing(page), ...containing(withoutTracking(page))]);
    for (const range of hiding) found.push({ ...range, ...onlyKey(urlkey) });
  }
  return found;
}

/** Reads the keys of all such records in the collection. Most collections have none. */
export function* derivedKeys(database: DatabaseSync, collection: string): Generator<string, void> {
  for (const name of NAMES)
    for (const row of prepared(database, KEYS).iterate({ collection, name })) yield String(row["urlkey"]);
}
