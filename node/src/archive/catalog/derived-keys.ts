/**
 * Finds the extra records that the crawler Brozzler writes for a page, such as `screenshot:https://example.org/`, where that
 * page is hidden. This release hides such records together with their page. A holder that runs an earlier release does not, so
 * the owner sends it the address of each record as well. Uses SQL on an open database.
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

/**
 * Selects the Brozzler records that belong to hidden pages. For each one, returns a range that covers only that record's URL
 * key (its normalised address), in the period in which its page is hidden.
 *
 * @param ranges - the hidden captures, as ranges of URL keys and times
 * @param keys - the URL keys of Brozzler's records, such as `screenshot:https://example.org/`
 */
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

/**
 * Reads the URL keys (normalised addresses) of all `screenshot:`, `thumbnail:` and `youtube-dl:` records in the collection. The
 * crawler Brozzler writes such records, so most collections have none.
 */
export function* derivedKeys(database: DatabaseSync, collection: string): Generator<string, void> {
  for (const name of NAMES)
    for (const row of prepared(database, KEYS).iterate({ collection, name })) yield String(row["urlkey"]);
}
