/** Counts the distinct pages and the facets of a list of matches. Pure over the columns. */
import { type Dictionary, type DocColumns, yearOf } from "./doc-columns.ts";
import type { FacetCount, MatchResult } from "./index-query.ts";

/** Facet values shown to the user. */
export const SHOWN_VALUES = 10;
/** Values of each facet that are given to a caller who adds up the facets of several indexes. */
export const MERGED_FACET_VALUES = 50;
const YEARS = 10_000;

/** Some documents, newest first. */
interface FoundDocs {
  readonly docs: Uint32Array;
  /** Newest visible capture of each, 14 digits as a number; `undefined`: all captures are visible. */
  readonly newest: Float64Array | undefined;
}

export function commonest<F extends FacetCount>(counts: readonly F[], max: number): F[] {
  return counts.toSorted((a, b) => b.count - a.count || (a.value < b.value ? -1 : 1)).slice(0, max);
}

/**
 * @param counts - how often each number occurred
 * @param max - maximum number of values; the commonest are kept
 */
function top(counts: Uint32Array, name: (key: number) => string, max: number): FacetCount[] {
  const found: FacetCount[] = [];
  for (let key = 0; key < counts.length; key += 1) {
    const count = counts[key] ?? 0;
    if (count > 0 && name(key) !== "") found.push({ value: name(key), count });
  }
  return commonest(found, max);
}

/** How many documents have each number. One plain loop for each attribute, because this runs for every match. */
function countBy(docs: Uint32Array, ids: Uint32Array, size: number): Uint32Array {
  const counts = new Uint32Array(size);
  for (let at = 0; at < docs.length; at += 1) {
    const id = ids[docs[at] ?? 0] ?? 0;
    counts[id] = (counts[id] ?? 0) + 1;
  }
  return counts;
}

function countYears(newest: Float64Array): Uint32Array {
  const counts = new Uint32Array(YEARS);
  for (let at = 0; at < newest.length; at += 1) {
    const year = yearOf(newest[at] ?? 0);
    counts[year] = (counts[year] ?? 0) + 1;
  }
  return counts;
}

/** The newest document of each page. */
function newestOfPages({ docs, newest }: FoundDocs, { page, maxPage }: DocColumns): FoundDocs {
  const seen = new Uint8Array(maxPage + 1);
  const kept = { docs: new Uint32Array(docs.length), newest: newest && new Float64Array(docs.length) };
  let count = 0;
  for (let at = 0; at < docs.length; at += 1) {
    const doc = docs[at] ?? 0;
    const of = page[doc] ?? 0;
    if (seen[of] === 1) continue;
    seen[of] = 1;
    kept.docs[count] = doc;
    if (kept.newest !== undefined) kept.newest[count] = newest?.[at] ?? 0;
    count += 1;
  }
  return { docs: kept.docs.subarray(0, count), newest: kept.newest?.subarray(0, count) };
}

/**
 * Counts each page once, by its newest matching document.
 *
 * @param values - maximum number of values per facet; the commonest are kept
 */
export function countFacets(
  found: FoundDocs,
  columns: DocColumns,
  values = SHOWN_VALUES,
): { total: number; facets: MatchResult["facets"] } {
  const { docs, newest } = columns.isOneEach ? found : newestOfPages(found, columns);
  const topOf = (ids: Uint32Array, names: Dictionary): FacetCount[] =>
    top(countBy(docs, ids, names.size), (id) => names.value(id), values);
  return {
    total: docs.length,
    facets: {
      host: topOf(columns.host, columns.hosts),
      type: topOf(columns.mime, columns.mimes),
      language: topOf(columns.language, columns.languages),
      year: top(newest === undefined ? countBy(docs, columns.year, YEARS) : countYears(newest), String, values),
      collection: topOf(columns.collection, columns.collections),
    },
  };
}
