/**
 * A capture whose URL has tracking parameters is hidden with the page without them. Its key lies outside the ranges of that
 * page, so an index that is read by ranges must look such keys up. Uses SQL on an open database.
 */
import type { DatabaseSync } from "node:sqlite";
import { TRACKING_STARTS, withoutTracking } from "../captures/tracking-parameters.ts";
import { prepared } from "../storage/database.ts";
import { type HiddenCaptures, rangeFinder } from "../withdrawals/hidden-captures.ts";
import { type KeyRange, onlyKey } from "./key-ranges.ts";

/** Returns the first key of an index that is not less than `from`. */
export type NextKey = (from: string) => string | undefined;

/**
 * The beginnings of keys after which a tracking parameter can move a key out of one of the ranges. A prefix that ends before
 * the query has none, because it covers every query.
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

/** A page without queries takes one seek. Other queries, such as a forum's million topics, are skipped. */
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

/** One range for each of the keys and each period in which the ranges hide its page, but not the key itself. */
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

/** @param query - selects one `urlkey`, and takes the collection and the least key */
export function nextKeyBy(database: DatabaseSync, query: string, collection: string): NextKey {
  return (from) => prepared(database, query).get(collection, from)?.["urlkey"] as string | undefined;
}

export interface VariantsInput {
  readonly collection: string;
  readonly ranges: readonly HiddenCaptures[];
  /** Includes the captures of files that have left the collection. Holders may have these. */
  readonly withFormer?: boolean;
}

const OF_COLLECTION = "collection = (SELECT id FROM collections WHERE name = ?)";
export const NEXT_KEY = `SELECT urlkey FROM captures INDEXED BY captures_by_key
  WHERE ${OF_COLLECTION} AND urlkey >= ? ORDER BY urlkey LIMIT 1`;
/** The keys of all collections are in one order, so the upper bound keeps a seek within one path. */
const NEXT_FORMER_KEY = `SELECT urlkey FROM withdrawn_captures CROSS JOIN withdrawn ON sequence = withdrawal
  WHERE ${OF_COLLECTION} AND urlkey >= ? AND urlkey < ? ORDER BY urlkey LIMIT 1`;

/** The `variantRanges` of the keys in the catalog. */
export function storedVariants(database: DatabaseSync, input: VariantsInput): readonly HiddenCaptures[] {
  const { collection, ranges, withFormer = false } = input;
  const nextFormer: NextKey = (from) => {
    const afterQueries = from.replace(/\?.*/s, "@");
    return prepared(database, NEXT_FORMER_KEY).get(collection, from, afterQueries)?.["urlkey"] as string | undefined;
  };
  const held = trackedKeys(ranges, nextKeyBy(database, NEXT_KEY, collection));
  return variantRanges(ranges, [...held, ...(withFormer ? trackedKeys(ranges, nextFormer) : [])]);
}
