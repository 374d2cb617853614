/**
 * Finds the captures whose URL is that of a hidden page plus tracking parameters, such as `?fbclid=`. They are hidden too,
 * but their keys lie outside the page's key ranges, so an index that is read by ranges must look them up. Uses SQL on an
 * open database.
 */
import type { DatabaseSync } from "node:sqlite";
import { TRACKING_STARTS, withoutTracking } from "../captures/tracking-parameters.ts";
import { prepared } from "../storage/database.ts";
import { type HiddenCaptures, rangeFinder } from "../withdrawals/hidden-captures.ts";
import { derivedKeys, derivedRanges } from "./derived-keys.ts";
import { type KeyRange, onlyKey } from "./key-ranges.ts";

/** Returns the first key of an index that is not less than `from`. */
export type NextKey = (from: string) => string | undefined;

/**
 * The key prefixes, each ending in `?` or `&`, after which an inserted tracking parameter would move a key out of one of
 * the ranges. A range for a whole path prefix yields none, because it already covers every query.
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
 * Yields the index's keys that have a tracking parameter at one of these positions. It seeks to each parameter's name, so
 * it does not read other queries, such as a forum's million topics.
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
 * Returns the further ranges that hide these keys: one for each period in which `ranges` hide the key without its tracking
 * parameters, but not the key itself.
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

/** @param query - selects one `urlkey`, and takes the collection and the least key */
export function nextKeyBy(database: DatabaseSync, query: string, collection: string): NextKey {
  return (from) => prepared(database, query).get(collection, from)?.["urlkey"] as string | undefined;
}

export interface VariantsInput {
  readonly collection: string;
  readonly ranges: readonly HiddenCaptures[];
  /** Also covers the captures of files that have left the collection, because holders may still have these files. */
  readonly withFormer?: boolean;
  /** Also covers the records that Brozzler has derived from the hidden pages. */
  readonly withDerived?: boolean;
}

const OF_COLLECTION = "collection = (SELECT id FROM collections WHERE name = ?)";
export const NEXT_KEY = `SELECT urlkey FROM captures INDEXED BY captures_by_key
  WHERE ${OF_COLLECTION} AND urlkey >= ? ORDER BY urlkey LIMIT 1`;
/** This table orders the keys of all collections together. Without the upper bound, a seek could scan far beyond the path. */
const NEXT_FORMER_KEY = `SELECT urlkey FROM withdrawn_captures CROSS JOIN withdrawn ON sequence = withdrawal
  WHERE ${OF_COLLECTION} AND urlkey >= ? AND urlkey < ? ORDER BY urlkey LIMIT 1`;

/** Looks up the tracking variants of the hidden pages in the catalog, and returns the ranges that hide them. */
export function storedVariants(database: DatabaseSync, input: VariantsInput): readonly HiddenCaptures[] {
  const { collection, ranges, withFormer = false } = input;
  const nextFormer: NextKey = (from) => {
    const afterQueries = from.replace(/\?.*/s, "@");
    return prepared(database, NEXT_FORMER_KEY).get(collection, from, afterQueries)?.["urlkey"] as string | undefined;
  };
  const held = trackedKeys(ranges, nextKeyBy(database, NEXT_KEY, collection));
  const variants = variantRanges(ranges, [...held, ...(withFormer ? trackedKeys(ranges, nextFormer) : [])]);
  return input.withDerived ? [...variants, ...derivedRanges(ranges, derivedKeys(database, collection))] : variants;
}
