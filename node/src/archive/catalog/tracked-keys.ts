/**
 * Finds the captures whose URL is that of a hidden page plus tracking parameters, such as `?fbclid=`. These variants must be
 * hidden too. Indexes sort captures by key, which is the normalised URL, and a hidden page is given as ranges of such keys. The
 * keys of the variants lie outside those ranges, so they have to be looked up. Uses SQL on an open database.
 */
import type { DatabaseSync } from "node:sqlite";
import { TRACKING_STARTS, withoutTracking } from "../captures/tracking-parameters.ts";
import { prepared } from "../storage/database.ts";
import { type HiddenCaptures, rangeFinder } from "../withdrawals/hidden-captures.ts";
import { type KeyRange, onlyKey } from "./key-ranges.ts";

/** Returns the first key (normalised URL) in an index that is equal to `from` or sorts after it. */
export type NextKey = (from: string) => string | undefined;

/**
 * Lists the places in the keys (normalised URLs) of hidden pages at which a tracking parameter could be inserted, which would
 * move the key out of its hidden range. Each place is given as the text before it: for the single page `/a?b=1`, these are
 * `/a?` and `/a?b=1&`. A range for everything below a path yields none, because it already covers every query.
 */
export function trackingPositions(ranges: readonly KeyRange[]): ReadonlySet<string> {
  const positions = new Set<string>();
  for (const bound of ranges.flatMap(({ keyFrom, keyTo }) => [keyFrom, keyTo])) {
    const extended = bound.endsWith(" ") ? `${bound.trimEnd()}${bound.includes("?") ? "&" : "?"}` : bound;
    for (let at = extended.indexOf("?"); at >= 0; at = extended.indexOf("&", at + 1))
      positions.add(extended.slice(0, at + 1));
  }
  return positions;
}

/**
 * Yields the keys (normalised URLs) in an index that begin like a hidden page in `ranges` and continue with a tracking
 * parameter, such as `/a?fbclid=1` for `/a`. It jumps directly to the name of each tracking parameter, so it does not read the
 * keys with other queries, such as a forum's million topics.
 */
export function* trackedKeys(ranges: readonly KeyRange[], nextKey: NextKey): Generator<string, void> {
  for (const position of trackingPositions(ranges)) {
    let key = nextKey(position);
    for (const name of TRACKING_STARTS) {
      if (!key?.startsWith(position)) break;
      if (key < position + name) key = nextKey(position + name);
      for (; key?.startsWith(position + name); key = nextKey(`${key} `)) yield key;
    }
  }
}

/**
 * Returns the additional ranges that are needed to hide URLs with tracking parameters. If `ranges` hide `/a` for some period,
 * the key `/a?fbclid=1` gets a range of its own for that period, unless `ranges` already hide it for all that time.
 */
export function variantRanges(ranges: readonly HiddenCaptures[], keys: Iterable<string>): readonly HiddenCaptures[] {
  const distinct = [...new Set(keys)];
  if (distinct.length === 0) return [];
  const containing = rangeFinder(ranges);
  return distinct.flatMap((key) =>
    containing(withoutTracking(key))
      .filter((page) => !containing(key).some((own) => own.timeFrom <= page.timeFrom && own.timeTo >= page.timeTo))
      .map((page) => ({ ...page, ...onlyKey(key) })),
  );
}

/**
 * Makes a function that looks up a collection's next key (normalised URL) with an SQL query.
 *
 * @param query - selects one `urlkey`. Its two parameters are the collection's name and the lowest key that it may return.
 */
export function nextKeyBy(database: DatabaseSync, query: string, collection: string): NextKey {
  return (from) => prepared(database, query).get(collection, from)?.["urlkey"] as string | undefined;
}

export interface VariantsInput {
  readonly collection: string;
  readonly ranges: readonly HiddenCaptures[];
  /** Also search the captures of files that were withdrawn from the collection, because holders may still have these files. */
  readonly withFormer?: boolean;
}

const OF_COLLECTION = "collection = (SELECT id FROM collections WHERE name = ?)";
export const NEXT_KEY = `SELECT urlkey FROM captures INDEXED BY captures_by_key
  WHERE ${OF_COLLECTION} AND urlkey >= ? ORDER BY urlkey LIMIT 1`;
/**
 * Finds a collection's next key (normalised URL) among the captures of withdrawn files. `withdrawn_captures` sorts the keys of
 * all collections together, so without the upper bound, the query could scan many rows of other collections.
 */
const NEXT_FORMER_KEY = `SELECT urlkey FROM withdrawn_captures CROSS JOIN withdrawn ON sequence = withdrawal
  WHERE ${OF_COLLECTION} AND urlkey >= ? AND urlkey < ? ORDER BY urlkey LIMIT 1`;

/**
 * Searches the catalog for captures whose URL is that of a hidden page plus tracking parameters, such as `?fbclid=`. Returns
 * the additional ranges of URLs and times that hide those captures.
 */
export function storedVariants(database: DatabaseSync, input: VariantsInput): readonly HiddenCaptures[] {
  const { collection, ranges, withFormer = false } = input;
  const nextFormer: NextKey = (from) => {
    const afterQueries = from.replace(/\?.*/s, "@");
    return prepared(database, NEXT_FORMER_KEY).get(collection, from, afterQueries)?.["urlkey"] as string | undefined;
  };
  const held = trackedKeys(ranges, nextKeyBy(database, NEXT_KEY, collection));
  return variantRanges(ranges, [...held, ...(withFormer ? trackedKeys(ranges, nextFormer) : [])]);
}
