/** Turns access rules and the filters of a query into queries of OpenSearch, and applies the same rules to capture times. Pure. */
import type { HiddenCaptures } from "../../archive/withdrawals/hidden-captures.ts";
import { domainOf, withoutWww } from "../query/doc-filter.ts";
import type { CollectionScope, FacetFilter, IndexQuery } from "../query/index-query.ts";
import { FORM_MARK, KEY_CHARS, keyOf, keywordOf, PAYLOAD_MARK, payloadAt } from "./documents.ts";
import { all, any, oneOf, type Query } from "./requests.ts";

export type Bounds = Pick<IndexQuery, "scopes" | "from" | "to" | "gaps">;
/** Inclusive, 14 digits as numbers. */
export type Span = readonly [from: number, to: number];
type KeyRange = Pick<HiddenCaptures, "keyFrom" | "keyTo">;

export const LAST_TIME = 99_999_999_999_999;

const spanOf = ({ timeFrom, timeTo }: HiddenCaptures): Span => [Number(timeFrom), Number(timeTo)];
const isAlways = (range: HiddenCaptures): boolean => Number(range.timeFrom) <= 0 && Number(range.timeTo) >= LAST_TIME;
const covers = ({ keyFrom, keyTo }: KeyRange, key: string): boolean => key >= keyFrom && key < keyTo;

export const hidesSomeTimes = ({ hidden = [] }: CollectionScope): boolean => !hidden.every(isAlways);

/** Whether a document can have both visible and hidden captures. */
export function dependsOnTime({ scopes, from, to, gaps }: Bounds): boolean {
  const isTimed = (scope: CollectionScope) => scope.cutoff !== undefined || hidesSomeTimes(scope);
  return (from ?? to ?? gaps) !== undefined || scopes.some(isTimed);
}

/**
 * Documents that have a visible capture.
 *
 * @param field - `last`: documents whose newest capture is visible. `payload_times`: see that field
 */
export function visibleDocuments(bounds: Bounds, field: "times" | "last" | "payload_times" = "times"): Query {
  // Collections with the same rules share their clauses.
  const groups = Map.groupBy(bounds.scopes, ({ name: _name, ...rules }) => JSON.stringify(rules));
  return any([...groups.values()].map((scopes) => visibleIn(scopes, bounds, field)));
}

function visibleIn(scopes: readonly CollectionScope[], bounds: Bounds, field: string): Query {
  const { cutoff, hidden: ranges = [], withdrawnFiles = [] } = scopes[0] ?? {};
  const requested: Span = [bounds.from ?? 0, Math.min(bounds.to ?? LAST_TIME, cutoff ?? LAST_TIME)];
  const { gaps = [] } = bounds;
  const isAnyTime = requested[0] === 0 && requested[1] === LAST_TIME && gaps.length === 0;
  const during = ([gte, lte]: Span): Query => ({ range: { [field]: { gte, lte } } });
  const payloadDuring = ([from, to]: Span): readonly Query[] => [
    { range: { keys: { gte: payloadAt(from), lte: payloadAt(to) } } },
    { range: { payload_times: { gte: from, lte: to } } },
  ];
  const partly = disjoint(ranges.filter((range) => !isAlways(range))).map(({ keys, hidden }) => {
    const lacksPayload = all(
      [{ prefix: { keys: PAYLOAD_MARK } }],
      without([0, LAST_TIME], hidden).flatMap(payloadDuring),
    );
    const isShown = all([any(without(requested, [...hidden, ...gaps]).map(during))], [lacksPayload]);
    return all([any(keyQueries(keys))], [isShown]);
  });
  return all(
    [
      oneOf(
        "collection",
        scopes.map(({ name }) => name),
      ),
      ...(isAnyTime ? [] : [any(without(requested, gaps).map(during))]),
    ],
    [
      ...keyQueries(ranges.filter(isAlways)),
      ...partly,
      ...(withdrawnFiles.length === 0 ? [] : [{ terms: { files: withdrawnFiles } }]),
    ],
  );
}

/** Documents of the pages for which rules hide the captures of some times. */
export function partlyHidden(scopes: readonly CollectionScope[]): Query {
  const groups = Map.groupBy(scopes, ({ hidden = [] }) => JSON.stringify(hidden.filter((range) => !isAlways(range))));
  return any(
    [...groups.values()].flatMap((same) => {
      const ranges = same[0]?.hidden?.filter((range) => !isAlways(range)) ?? [];
      const inCollections = { terms: { collection: same.map(({ name }) => name) } };
      return ranges.length === 0 ? [] : [all([inCollections, any(keyQueries(ranges))])];
    }),
  );
}

/** Documents in which rules may hide the payload of a revisit, while another payload is visible. */
export function mayHaveOrphans(scopes: readonly CollectionScope[]): Query {
  return all([{ exists: { field: "payload_times" } }, partlyHidden(scopes)]);
}

/** Single pages are listed in one clause, because OpenSearch limits the number of clauses. */
function keyQueries(ranges: readonly KeyRange[]): readonly Query[] {
  const isSingle = ({ keyFrom, keyTo }: KeyRange): boolean =>
    keyTo === `${keyFrom} ` ||
    (keyFrom.endsWith(FORM_MARK) && keyTo.slice(0, -1) === keyFrom) ||
    keyFrom.length >= KEY_CHARS;
  const single = ranges.filter(isSingle).map(({ keyFrom }) => keyOf(keyFrom));
  const others = ranges.filter((range) => !isSingle(range));
  return [
    ...(single.length === 0 ? [] : [{ terms: { keys: single } }]),
    ...others.map(({ keyFrom, keyTo }) => ({ range: { keys: { gte: keyFrom, lt: keyOf(keyTo) } } })),
  ];
}

/** Splits rules that overlap, so that each key is in one group, with all times that are hidden for it. */
function disjoint(
  ranges: readonly HiddenCaptures[],
): readonly { keys: readonly KeyRange[]; hidden: readonly Span[] }[] {
  const points = [...new Set(ranges.flatMap(({ keyFrom, keyTo }) => [keyFrom, keyTo]))].sort();
  const parts = points.slice(1).flatMap((keyTo, at) => {
    const keyFrom = points[at] ?? "";
    const hidden = ranges.filter((range) => covers(range, keyFrom)).map(spanOf);
    return hidden.length === 0 ? [] : { keyFrom, keyTo, hidden };
  });
  const groups = Map.groupBy(parts, ({ hidden }) => hidden.join(" "));
  return [...groups.values()].map((keys) => ({ keys, hidden: keys[0]?.hidden ?? [] }));
}

function without(span: Span, hidden: readonly Span[]): readonly Span[] {
  return hidden.reduce<readonly Span[]>(
    (left, [hiddenFrom, hiddenTo]) =>
      left
        .flatMap(([from, to]): Span[] => [
          [from, Math.min(to, hiddenFrom - 1)],
          [Math.max(from, hiddenTo + 1), to],
        ])
        .filter(([from, to]) => from <= to),
    [span],
  );
}

interface Page {
  readonly collection: string;
  readonly keys: readonly string[];
}

/** The test for the capture times of one page that rules hide, regardless of an embargo. */
export function hiddenTimes({ scopes }: Pick<Bounds, "scopes">, page: Page): (time: number) => boolean {
  const applies = (range: HiddenCaptures) =>
    page.keys.some((key) => covers(range, key) || key === keyOf(range.keyFrom));
  return isInAny((scopes.find(({ name }) => name === page.collection)?.hidden ?? []).filter(applies).map(spanOf));
}

/** The test for the capture times of one page. */
export function visibleTimes(bounds: Bounds, page: Page): (time: number) => boolean {
  const { scopes, from = 0, to = LAST_TIME, gaps = [] } = bounds;
  const scope = scopes.find(({ name }) => name === page.collection);
  if (scope === undefined) return () => false;
  const isInPeriod = isInAny(without([from, Math.min(to, scope.cutoff ?? LAST_TIME)], gaps));
  const isHidden = hiddenTimes(bounds, page);
  return (time) => isInPeriod(time) && !isHidden(time);
}

const isInAny = (spans: readonly Span[]) => (time: number) =>
  spans.some(([first, last]) => time >= first && time <= last);

/** A host with `www.` is also found without it, by the start of its keys. */
function ofHosts(hosts: readonly string[]): Query {
  const below = { terms: { domains: hosts.map((host) => keywordOf(host)) } };
  const bare = hosts
    .filter((host) => withoutWww(host) !== host)
    .map((host) => withoutWww(host).split(".").reverse().join(","))
    .flatMap((key) => [`${key})`, `${key}:`].map((start) => ({ prefix: { urlkey: start } })));
  return bare.length === 0 ? below : { bool: { should: [below, ...bare], minimum_should_match: 1 } };
}

const FILTERS: Readonly<Record<FacetFilter["field"], (values: readonly string[]) => Query>> = {
  host: (values) => ofHosts(values.map((value) => domainOf(value.toLowerCase()))),
  type: (values) => ({ terms: { types: values.map((value) => keywordOf(value.toLowerCase())) } }),
  language: (values) => ({ terms: { language: values.map((value) => keywordOf(value.toLowerCase())) } }),
  urlkey: (values) => ({ terms: { urlkey: values.map(keyOf) } }),
  tag: (values) => ({ terms: { urlkey: values.map(keyOf) } }),
};

/** Documents that match any of some filters of one field. */
export function anyFilter(filters: readonly FacetFilter[]): Query {
  const byValue = FILTERS[filters[0]?.field ?? "urlkey"](filters.flatMap(({ value, below }) => (below ? [] : value)));
  const paths = filters
    .flatMap(({ below }) => below ?? [])
    .flatMap(({ key, prefixes }) => [
      { term: { urlkey: keyOf(key) } },
      ...prefixes.map((prefix) => ({ prefix: { urlkey: keyOf(prefix) } })),
    ]);
  return paths.length === 0 ? byValue : { bool: { should: [byValue, ...paths], minimum_should_match: 1 } };
}

/** Documents that a query may find, regardless of its words. */
export function permittedDocuments(query: IndexQuery): Query {
  const byField = (filters: readonly FacetFilter[]): Query[] =>
    [...Map.groupBy(filters, ({ field }) => field).values()].map(anyFilter);
  const upTo = query.upTo === undefined ? [] : [{ range: { doc: { lte: query.upTo } } }];
  return all([visibleDocuments(query), ...byField(query.filters), ...upTo], byField(query.excludedFilters));
}
