/** Counts the distinct pages and the facets of a list of matches. Pure over the columns. */
import type { Facet, FacetName, SearchResult } from "../../archive/services/search-services.ts";
import { YEAR_UNIT } from "../index/year-unit.ts";
import type { Dictionary, DocColumns } from "./doc-columns.ts";
import { withoutWww } from "./doc-filter.ts";
import type { MatchResult } from "./index-query.ts";
import { asNumbers, withScratchBytes } from "./scratch-bytes.ts";
import { siteOfHost } from "./site-overlap.ts";
import type { Visibility } from "./visibility.ts";

/** Facet values shown to the user. */
export const SHOWN_VALUES = 10;
/** One more shows whether there are others. */
export const COUNTED_VALUES = SHOWN_VALUES + 1;
/** Values of each facet that are given to a caller who adds up the facets of several indexes. */
export const MERGED_FACET_VALUES = 50;
/** A chart needs all years. */
export const SHOWN_YEARS = 50;

/** Some documents, newest first. */
interface FoundDocs {
  readonly docs: Uint32Array;
  /** A visible capture in the newest visible year of each, 14 digits as a number; `undefined`: all captures are visible. */
  readonly newest: Float64Array | undefined;
}

const byCount = (a: Facet, b: Facet): number => b.count - a.count || (a.value < b.value ? -1 : 1);

export function commonest<F extends Facet>(counts: readonly F[], max: number): F[] {
  return counts.toSorted(byCount).slice(0, max);
}

/** A host has the same pages with and without `www.`, so both make one value, in the commoner spelling. Commonest first. */
export function bySite(hosts: readonly Facet[]): Facet[] {
  const sites = Map.groupBy(hosts.toSorted(byCount), ({ value }) => siteOfHost(value));
  const added = (a: Facet, b: Facet): Facet => ({ ...b, ...a, count: a.count + b.count });
  return Array.from(sites.values(), (same) => same.reduce(added)).sort(byCount);
}

/** All spellings of the commonest sites. */
export function commonestHosts(hosts: readonly Facet[], max: number): Facet[] {
  const kept = new Set(commonest(bySite(hosts), max).map(({ value }) => siteOfHost(value)));
  return hosts.filter(({ value }) => kept.has(siteOfHost(value))).sort(byCount);
}

/**
 * Shortens facets for the user, and names those that have more values.
 *
 * @param counted - the values to keep come first. Indexes count no more years than are shown, so a full list counts as cut
 */
export function shownFacets(counted: MatchResult["facets"]): Pick<SearchResult, "facets" | "cutFacets"> {
  const cutFacets: FacetName[] = [];
  const shown = (name: FacetName): readonly Facet[] => {
    const [max, cutFrom] = name === "year" ? [SHOWN_YEARS, SHOWN_YEARS] : [SHOWN_VALUES, COUNTED_VALUES];
    const values = name === "host" ? bySite(counted.host) : counted[name];
    if (values.length >= cutFrom) cutFacets.push(name);
    return commonest(values.slice(0, max), max);
  };
  const facets = {
    host: shown("host"),
    type: shown("type"),
    language: shown("language"),
    year: shown("year"),
    collection: shown("collection"),
  };
  return { facets, ...(cutFacets.length > 0 && { cutFacets }) };
}

/**
 * @param counts - how often each number occurred
 * @param max - maximum number of values; the commonest are kept
 */
function top(counts: Uint32Array, name: (key: number) => string, max: number): Facet[] {
  let found: Facet[] = [];
  // An archive may have a million hosts. Most are rejected by one comparison with the last value that was kept.
  let last: Facet = { value: "", count: 0 };
  for (let key = 0; key < counts.length; key += 1) {
    const count = counts[key] ?? 0;
    if (count === 0 || count < last.count) continue;
    const facet = { value: name(key), count };
    if (facet.value === "" || byCount(facet, last) > 0 || found.push(facet) < 2 * max) continue;
    found = commonest(found, max);
    last = found.at(-1) ?? last;
  }
  return commonest(found, max);
}

function topHosts(counts: Uint32Array, hosts: Dictionary, max: number): Facet[] {
  const best = top(counts, (id) => hosts.value(id), 2 * max).map(({ value }) => value);
  const spellings = new Set(best.flatMap((host) => [host, withoutWww(host), `www.${withoutWww(host)}`]));
  const found = Array.from(spellings, (value) => ({ value, count: counts[hosts.find(value) ?? -1] ?? 0 }));
  return commonestHosts(
    found.filter(({ count }) => count > 0),
    max,
  );
}

/** How many documents have each value of each attribute, by its number. */
function countAttributes(docs: Uint32Array, columns: DocColumns) {
  const { hosts, mimes, languages, collections, yearSets, kinds } = columns;
  const counts = {
    host: new Uint32Array(hosts.size),
    mime: new Uint32Array(mimes.size),
    language: new Uint32Array(languages.size),
    collection: new Uint32Array(collections.size),
    yearSet: new Uint32Array(yearSets.years.length),
  };
  const byKind = new Uint32Array(kinds.length);
  countHostsAndKinds(docs, columns, counts.host, byKind);
  byKind.forEach((count, id) => {
    const kind = kinds[id];
    if (count === 0 || kind === undefined) return;
    for (const name of ["mime", "language", "collection", "yearSet"] as const) {
      counts[name][kind[name]] = (counts[name][kind[name]] ?? 0) + count;
    }
  });
  return counts;
}

/** A plain loop, because it runs for every match. */
function countHostsAndKinds(
  docs: Uint32Array,
  { host, kind }: DocColumns,
  byHost: Uint32Array,
  byKind: Uint32Array,
): void {
  for (let at = 0; at < docs.length; at += 1) {
    const doc = docs[at] ?? 0;
    const hostId = host[doc] ?? 0;
    const kindId = kind[doc] ?? 0;
    byHost[hostId] = (byHost[hostId] ?? 0) + 1;
    byKind[kindId] = (byKind[kindId] ?? 0) + 1;
  }
}

type YearSource = Pick<Visibility, "visitYears" | "seesAllEarlier">;

/** Counts each page once in every year in which one of its matching texts has a visible capture. */
class YearCounts {
  readonly #columns: DocColumns;
  readonly #visibility: YearSource;
  readonly #found: FoundDocs;
  readonly #byYear: Uint32Array;
  /** The page that was last counted in each year. */
  readonly #lastCounted: Uint32Array;
  #page = 0;

  constructor(found: FoundDocs, columns: DocColumns, visibility: YearSource) {
    this.#found = found;
    this.#columns = columns;
    this.#visibility = visibility;
    this.#byYear = new Uint32Array(columns.yearSets.lastYear + 1);
    this.#lastCounted = new Uint32Array(this.#byYear.length);
  }

  readonly #count = (year: number): void => {
    if (this.#lastCounted[year] === this.#page) return;
    this.#lastCounted[year] = this.#page;
    this.#byYear[year] = (this.#byYear[year] ?? 0) + 1;
  };

  /** Whether the years of a match are those of its set, because all its captures are visible. */
  isWhole(at: number): boolean {
    const { docs, newest } = this.#found;
    const doc = docs[at] ?? 0;
    return newest === undefined || (newest[at] === this.#columns.lastOf(doc) && this.#visibility.seesAllEarlier(doc));
  }

  /** Counts the match at an index. Those of one page must follow each other. */
  addText(at: number): void {
    const { hitPages, yearSets } = this.#columns;
    const { docs, newest } = this.#found;
    const doc = docs[at] ?? 0;
    const time = newest === undefined ? Number.POSITIVE_INFINITY : (newest[at] ?? 0);
    this.#page = hitPages.ids[doc] ?? 0;
    if (newest !== undefined && !this.#visibility.seesAllEarlier(doc)) {
      this.#visibility.visitYears(doc, time, this.#count);
      return;
    }
    for (const year of yearSets.years[this.#columns.kindOf(doc).yearSet] ?? [])
      if (year * YEAR_UNIT <= time) this.#count(year);
  }

  /** @param bySet - the number of further pages for each set of years */
  total(bySet: Uint32Array): Uint32Array {
    const counts = this.#byYear;
    for (const [set, years] of this.#columns.yearSets.years.entries()) {
      for (const year of years) counts[year] = (counts[year] ?? 0) + (bySet[set] ?? 0);
    }
    return counts;
  }
}

/** The matches by page. */
interface FoundPages {
  /** The newest matching document of each page. */
  readonly docs: Uint32Array;
  /** Its index among the matches; `undefined` if each page has one. */
  readonly starts: Uint32Array | undefined;
  /** By the index of a match: that of another one of its page, so that all are linked; 0 = no more. */
  readonly next: Uint32Array | undefined;
}

function byPage(docs: Uint32Array, columns: DocColumns): FoundPages {
  if (columns.isOneEach) return { docs, starts: undefined, next: undefined };
  return withScratchBytes((columns.hitPages.maxId + 1) * Int32Array.BYTES_PER_ELEMENT, (lend) => {
    const { length } = docs;
    const pages = { docs: new Uint32Array(length), starts: new Uint32Array(length), next: new Uint32Array(length) };
    const count = linkTexts(docs, columns, asNumbers(lend()), pages);
    return { ...pages, docs: pages.docs.subarray(0, count) };
  });
}

/**
 * @param latest - by page: the index of its match that was met last, counted from 1
 * @returns the number of pages
 */
function linkTexts(
  matches: Uint32Array,
  { hitPages: { ids: page } }: DocColumns,
  latest: Int32Array,
  { docs, starts, next }: Readonly<Record<keyof FoundPages, Uint32Array>>,
): number {
  let count = 0;
  for (let at = 0; at < matches.length; at += 1) {
    const doc = matches[at] ?? 0;
    const of = page[doc] ?? 0;
    const before = latest[of] ?? 0;
    latest[of] = at + 1;
    if (before > 0) {
      next[before - 1] = at;
      continue;
    }
    docs[count] = doc;
    starts[count] = at;
    count += 1;
  }
  return count;
}

/** Moves the pages with several matches or with hidden captures from the counts of sets to those of single years. */
function countSingly(
  { docs, starts, next }: FoundPages,
  columns: DocColumns,
  bySet: Uint32Array,
  years: YearCounts,
): void {
  for (let index = 0; index < docs.length; index += 1) {
    const start = starts?.[index] ?? index;
    const second = next?.[start] ?? 0;
    if (second === 0 && years.isWhole(start)) continue;
    const set = columns.kindOf(docs[index] ?? 0).yearSet;
    bySet[set] = (bySet[set] ?? 0) - 1;
    years.addText(start);
    for (let at = second; at !== 0; at = next?.[at] ?? 0) years.addText(at);
  }
}

/** A filter finds a page by any of its texts, so a page also counts in the types and languages of its older ones. */
function countOlderTexts(
  matches: Uint32Array,
  { docs, starts, next }: FoundPages,
  idOf: (doc: number) => number,
  counts: Uint32Array,
): void {
  /** By value: the page that was last counted for it, from 1. */
  const lastCounted = new Uint32Array(counts.length);
  for (let index = 0; index < docs.length; index += 1) {
    lastCounted[idOf(docs[index] ?? 0)] = index + 1;
    for (let at = next?.[starts?.[index] ?? 0]; at; at = next?.[at]) {
      const value = idOf(matches[at] ?? 0);
      if (lastCounted[value] !== index + 1) counts[value] = (counts[value] ?? 0) + 1;
      lastCounted[value] = index + 1;
    }
  }
}

/** The years in which each page is counted, by its id. */
export function yearsOfPages({ docs, newest }: FoundDocs, columns: DocColumns, visibility: YearSource) {
  const page = columns.hitPages.ids;
  const pages = new Map<number, Set<number>>();
  for (const [at, doc] of docs.entries()) {
    const years = pages.get(page[doc] ?? 0) ?? new Set();
    pages.set(page[doc] ?? 0, years);
    visibility.visitYears(doc, newest?.[at] ?? columns.lastOf(doc), (year) => void years.add(year));
  }
  return pages;
}

/**
 * Counts each page once, by its newest matching document, and in all its years, types and languages.
 *
 * @param values - maximum number of values per facet other than the year; the commonest are kept
 */
export function countFacets(
  found: FoundDocs,
  columns: DocColumns,
  visibility: YearSource,
  values = COUNTED_VALUES,
): { total: number; facets: MatchResult["facets"] } {
  const { hosts, mimes, languages, collections } = columns;
  const pages = byPage(found.docs, columns);
  const counts = countAttributes(pages.docs, columns);
  const years = new YearCounts(found, columns, visibility);
  const isPlain = pages.docs.length === found.docs.length && found.newest === undefined;
  if (!isPlain) countSingly(pages, columns, counts.yearSet, years);
  for (const name of pages.docs.length < found.docs.length ? (["mime", "language"] as const) : [])
    countOlderTexts(found.docs, pages, (doc) => columns.kindOf(doc)[name], counts[name]);
  const topOf = (byId: Uint32Array, names: Dictionary): Facet[] => top(byId, (id) => names.value(id), values);
  return {
    total: pages.docs.length,
    facets: {
      host: topHosts(counts.host, hosts, values),
      type: topOf(counts.mime, mimes),
      language: topOf(counts.language, languages),
      year: top(years.total(counts.yearSet), String, SHOWN_YEARS),
      collection: topOf(counts.collection, collections),
    },
  };
}
