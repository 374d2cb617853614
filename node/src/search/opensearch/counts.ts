/** Counts the matching pages and their facets, with aggregations. Pure. */
import type { Facet } from "../../archive/services/search-services.ts";
import { YEAR_UNIT, yearOf } from "../index/year-unit.ts";
import { commonest, commonestHosts, SHOWN_YEARS } from "../query/facets.ts";
import type { MatchCounts } from "../query/index-query.ts";
import { siteOfHost } from "../query/site-overlap.ts";
import { gapAt } from "../syntax/year-gaps.ts";
import { CAPTURE_FIELDS, type CaptureFields, shownCaptures } from "./captures.ts";
import { type Bounds, dependsOnTime, LAST_TIME, partlyHidden, type Span } from "./filters.ts";
import { all, type Buckets, type Hit, MAX_LISTED, oneOf, type SearchResponse } from "./requests.ts";

/** Up to this number of pages, OpenSearch counts distinct values almost exactly; above, within one percent. */
const PRECISE_PAGES = 40_000;
const PRECISE_FACET_PAGES = 3_000;
const BELOW_ESTIMATE = 0.99;
/** With fewer, the counts of an index with several shards would miss pages. */
const VALUES_PER_SHARD = 1_000;
/** OpenSearch chooses values by their documents, and tells spellings of hosts apart. Those with most pages are among these. */
const CANDIDATE_VALUES = 200;
const EVERY_MATCH = { match_all: {} };
const FIELDS = { host: "host", type: "mime", language: "language", collection: "collection" } as const;

type FacetBuckets = Buckets<{ readonly pages?: { readonly value: number } }>;
type TimeFields = CaptureFields & { readonly page: readonly [number] };

export interface CountAggregations extends Readonly<Record<keyof typeof FIELDS, FacetBuckets>> {
  readonly matching: { readonly doc_count: number };
  readonly repeats: { readonly doc_count: number };
  readonly pages?: { readonly value: number };
  /** One member for each of `periodsOf`. */
  readonly years: Readonly<Record<number, { readonly whole: FacetBuckets; readonly ends?: FacetBuckets }>>;
  /** Documents with hidden captures between visible ones, whose years are found from their times. */
  readonly partly?: { readonly listed: { readonly hits: { readonly hits: readonly Hit<never, TimeFields>[] } } };
}

export interface Counting {
  readonly bounds: Bounds;
  /** Number of values per facet. */
  readonly values: number;
  /** Whether pages must be counted separately from documents, which is slower. */
  readonly hasRepeats: boolean;
}

export function countAggregations({ bounds, values, hasRepeats }: Counting): object {
  const pages = (threshold: number) =>
    hasRepeats && { pages: { cardinality: { field: "page", precision_threshold: threshold } } };
  // One more, because the empty value is not shown.
  const sizeOf = (field: string) => Math.max(values + 1, hasRepeats || field === "host" ? CANDIDATE_VALUES : 0);
  const facet = (field: string) => ({
    terms: { field, size: sizeOf(field), shard_size: VALUES_PER_SHARD, collect_mode: "breadth_first" },
    aggs: { ...pages(PRECISE_FACET_PAGES) },
  });
  const partly = partlyHidden(bounds.scopes);
  const years = periodsOf(bounds).map(({ collections, period }) => ({
    filter: collections.length === bounds.scopes.length ? EVERY_MATCH : oneOf("collection", collections),
    aggs: {
      whole: {
        histogram: { field: "times", interval: YEAR_UNIT, min_doc_count: 1 },
        aggs: { ...pages(PRECISE_FACET_PAGES) },
      },
      ...(endYears(period).length > 0 && {
        ends: { range: { field: "times", ranges: endsOf(period) }, aggs: { ...pages(PRECISE_FACET_PAGES) } },
      }),
    },
  }));
  const listed = {
    top_hits: { size: MAX_LISTED, _source: false, docvalue_fields: ["page", ...CAPTURE_FIELDS] },
  };
  return {
    ...Object.fromEntries(Object.entries(FIELDS).map(([name, field]) => [name, facet(field)])),
    ...pages(PRECISE_PAGES),
    matching: { filter: EVERY_MATCH },
    repeats: { filter: { term: { is_repeat: true } } },
    years: { filter: all([], [partly]), aggs: Object.fromEntries(years.entries()) },
    ...(dependsOnTime(bounds) && { partly: { filter: partly, aggs: { listed } } }),
  };
}

/** The collections by the period in which their captures are visible. */
function periodsOf({ scopes, from = 0, to = LAST_TIME }: Bounds): readonly { collections: string[]; period: Span }[] {
  return [...Map.groupBy(scopes, ({ cutoff = LAST_TIME }) => Math.min(to, cutoff))]
    .filter(([until]) => from <= until)
    .map(([until, same]) => ({ collections: same.map(({ name }) => name), period: [from, until] }));
}

/** The years in which a period begins or ends. An open end has none. */
function endYears([from, to]: Span): readonly number[] {
  return [...new Set([...(from > 0 ? [yearOf(from)] : []), ...(to < LAST_TIME ? [yearOf(to)] : [])])];
}

/** The visible parts of those years. A bucket of the whole year would count hidden captures. */
function endsOf([from, to]: Span): readonly object[] {
  return endYears([from, to]).map((year) => ({
    key: String(year),
    from: Math.max(from, year * YEAR_UNIT),
    to: Math.min(to + 1, (year + 1) * YEAR_UNIT),
  }));
}

/** Buckets by year. Those of different periods are of different collections, so they can be added. */
function yearBuckets({ years }: CountAggregations, bounds: Bounds): FacetBuckets["buckets"] {
  return periodsOf(bounds).flatMap(({ period: [from, to] }, at) => {
    const whole = (years[at]?.whole.buckets ?? []).map((bucket) => ({ ...bucket, key: yearOf(Number(bucket.key)) }));
    const ends = (years[at]?.ends?.buckets ?? []).filter(({ doc_count }) => doc_count > 0);
    const cut = endYears([from, to]);
    const inPeriod = [
      ...whole.filter(({ key }) => key >= yearOf(from) && key <= yearOf(to) && !cut.includes(key)),
      ...ends,
    ];
    return inPeriod.filter(({ key }) => gapAt(bounds.gaps, Number(key) * YEAR_UNIT) === undefined);
  });
}

export function countsOf(
  { aggregations }: SearchResponse<unknown, CountAggregations>,
  { bounds, values }: Counting,
): MatchCounts {
  const isOneEach = aggregations.repeats.doc_count === 0;
  const pagesIn = (documents: number, pages: { readonly value: number } | undefined): number =>
    isOneEach ? documents : Math.min(documents, pages?.value ?? documents);
  const facetOf = (value: string, count: number, isCut = false): Facet =>
    isCut || (!isOneEach && count > PRECISE_FACET_PAGES) ? { value, count, isEstimate: true } : { value, count };
  const counts = ({ buckets }: FacetBuckets): Facet[] =>
    buckets.flatMap(({ key, doc_count, pages }) => (key === "" ? [] : facetOf(String(key), pagesIn(doc_count, pages))));
  const total = pagesIn(aggregations.matching.doc_count, aggregations.pages);
  const isEstimate = !isOneEach && total > PRECISE_PAGES;
  const years = new Map<string, number>();
  for (const { value, count } of [
    ...counts({ buckets: yearBuckets(aggregations, bounds) }),
    ...listedYears(aggregations, bounds),
  ]) {
    years.set(value, (years.get(value) ?? 0) + count);
  }
  // The texts of one page can be counted for both spellings of its host.
  const hosts = [...Map.groupBy(counts(aggregations.host), ({ value }) => siteOfHost(value)).values()].flatMap((same) =>
    same.map(({ value, count }) => facetOf(value, count, !isOneEach && same.length > 1)),
  );
  const areYearsCut = (aggregations.partly?.listed.hits.hits.length ?? 0) >= MAX_LISTED;
  return {
    total: isEstimate ? Math.floor(total * BELOW_ESTIMATE) : total,
    totalIsLowerBound: isEstimate,
    facets: {
      host: commonestHosts(hosts, values),
      type: commonest(counts(aggregations.type), values),
      language: commonest(counts(aggregations.language), values),
      year: commonest(
        Array.from(years, ([value, count]) => facetOf(value, count, areYearsCut)),
        SHOWN_YEARS,
      ),
      collection: commonest(counts(aggregations.collection), values),
    },
  };
}

/** Each listed page once for each year in which it has a visible capture. */
function listedYears({ partly }: CountAggregations, bounds: Bounds): readonly Facet[] {
  const pages = Map.groupBy(partly?.listed.hits.hits ?? [], ({ fields }) => fields.page[0]);
  return [...pages.values()].flatMap((texts) => {
    const times = texts.flatMap(({ fields }) => shownCaptures(fields, bounds)).map(({ timestamp }) => timestamp);
    return Array.from(new Set(times.map(yearOf)), (year) => ({ value: String(year), count: 1 }));
  });
}
