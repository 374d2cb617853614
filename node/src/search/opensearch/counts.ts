/** Counts the matching pages and their facets, with aggregations. Pure. */
import { yearOf } from "../query/doc-columns.ts";
import { commonest } from "../query/facets.ts";
import type { FacetCount, MatchCounts } from "../query/index-query.ts";
import { type Bounds, dependsOnTime, visibleDocuments, visibleTimes } from "./filters.ts";
import { all, type Buckets, type Hit, MAX_LISTED, type SearchResponse } from "./requests.ts";

/** Up to this number of pages, OpenSearch counts distinct values almost exactly; above, within one percent. */
const PRECISE_PAGES = 40_000;
const PRECISE_FACET_PAGES = 3_000;
const BELOW_ESTIMATE = 0.99;
/** With fewer, the counts of an index with several shards would miss pages. */
const VALUES_PER_SHARD = 1_000;
const FIELDS = { host: "host", type: "mime", language: "language", collection: "collection" } as const;

type Facet = Buckets<{ readonly pages?: { readonly value: number } }>;
export interface TimeFields {
  readonly page: readonly [number];
  readonly collection: readonly [string];
  readonly keys: readonly string[];
  /** Ascending. */
  readonly times: readonly number[];
}

export interface CountAggregations extends Readonly<Record<keyof typeof FIELDS, Facet>> {
  readonly repeats: { readonly doc_count: number };
  readonly pages?: { readonly value: number };
  readonly current: { readonly year: Facet };
  /** Documents whose newest capture is hidden, so that an earlier one decides their year. */
  readonly earlier?: { readonly listed: { readonly hits: { readonly hits: readonly Hit<never, TimeFields>[] } } };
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
  const facet = (field: string) => ({
    terms: { field, size: values + 1, shard_size: VALUES_PER_SHARD, collect_mode: "breadth_first" },
    aggs: { ...pages(PRECISE_FACET_PAGES) },
  });
  const isTimed = dependsOnTime(bounds);
  const current = isTimed ? visibleDocuments(bounds, "last") : { match_all: {} };
  const listed = {
    top_hits: { size: MAX_LISTED, _source: false, docvalue_fields: ["page", "collection", "keys", "times"] },
  };
  return {
    ...Object.fromEntries(Object.entries(FIELDS).map(([name, field]) => [name, facet(field)])),
    ...pages(PRECISE_PAGES),
    repeats: { filter: { term: { is_repeat: true } } },
    current: { filter: current, aggs: { year: facet("year") } },
    ...(isTimed && { earlier: { filter: all([], [current]), aggs: { listed } } }),
  };
}

export function countsOf(
  { hits, aggregations }: SearchResponse<unknown, CountAggregations>,
  { bounds, values }: Counting,
): MatchCounts {
  const isOneEach = aggregations.repeats.doc_count === 0;
  const pagesIn = (documents: number, pages: { readonly value: number } | undefined): number =>
    isOneEach ? documents : Math.min(documents, pages?.value ?? documents);
  const facetOf = (value: string, count: number, isCut = false): FacetCount =>
    isCut || (!isOneEach && count > PRECISE_FACET_PAGES) ? { value, count, isEstimate: true } : { value, count };
  const counts = ({ buckets }: Facet): FacetCount[] =>
    buckets.flatMap(({ key, doc_count, pages }) => (key === "" ? [] : facetOf(String(key), pagesIn(doc_count, pages))));
  const total = pagesIn(hits.total.value, aggregations.pages);
  const isEstimate = !isOneEach && total > PRECISE_PAGES;
  const years = new Map(counts(aggregations.current.year).map(({ value, count }) => [value, count]));
  for (const year of earlierYears(aggregations, bounds)) years.set(year, (years.get(year) ?? 0) + 1);
  const areYearsCut = (aggregations.earlier?.listed.hits.hits.length ?? 0) >= MAX_LISTED;
  return {
    total: isEstimate ? Math.floor(total * BELOW_ESTIMATE) : total,
    totalIsLowerBound: isEstimate,
    facets: {
      host: commonest(counts(aggregations.host), values),
      type: commonest(counts(aggregations.type), values),
      language: commonest(counts(aggregations.language), values),
      year: commonest(
        Array.from(years, ([value, count]) => facetOf(value, count, areYearsCut)),
        values,
      ),
      collection: commonest(counts(aggregations.collection), values),
    },
  };
}

/** The year of the newest visible capture of each listed page. */
function earlierYears({ earlier }: CountAggregations, bounds: Bounds): readonly string[] {
  const newest = new Map<number, number>();
  for (const { fields } of earlier?.listed.hits.hits ?? []) {
    const time = fields.times.findLast(visibleTimes(bounds, { collection: fields.collection[0], keys: fields.keys }));
    if (time !== undefined) newest.set(fields.page[0], Math.max(time, newest.get(fields.page[0]) ?? 0));
  }
  return Array.from(newest.values(), (time) => String(yearOf(time)));
}
