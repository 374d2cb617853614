/**
 * Searches this node's own index: parses the query and fetches a page of hits. The query contains the access rules of
 * each collection. A collection without rules is not searched.
 */
import type { SearchHit, SearchRequest, SearchService } from "../archive/archive.ts";
import { timestampText } from "../model/captures/timestamp.ts";
import { SEARCH_LIMITS } from "../protocol/search-messages.ts";
import { badQuery, isTimeout, SearchError, toSearchError } from "./errors.ts";
import type { SearchMetrics, SearchOutcome } from "./metrics.ts";
import { shownFacets } from "./query/facets.ts";
import {
  type CollectionScope,
  type Condition,
  type FacetFilter,
  type IndexQuery,
  type MatchResult,
  type PageRange,
  SCORING_SHARE,
} from "./query/index-query.ts";
import { parseQuery } from "./query-parser.ts";
import { SnapshotSeal } from "./snapshot.ts";
import { fold, joined } from "./syntax/expression.ts";

export interface LocalSearchDeps {
  readonly index: {
    readonly match: (
      query: IndexQuery,
      range: PageRange & { readonly softMs?: number },
      signal: AbortSignal,
    ) => Promise<MatchResult>;
  };
  /** The current visibility rules of a collection; `undefined` if it does not exist. */
  readonly scopeOf: (collection: string) => CollectionScope | undefined;
  /** Keys of the pages in these collections that have a tag; absent: none has. */
  readonly taggedKeys?: (collections: readonly string[], tag: string) => readonly string[];
  /** Whether documents of an earlier version are being replaced. */
  readonly isRenewing?: () => boolean;
  readonly metrics: SearchMetrics;
  readonly nowMs: () => number;
}

function toHit(document: MatchResult["hits"][number]): SearchHit {
  const { url, collection, title, snippet, host, mime, language, score, simhash, omission } = document;
  const { count, first, last } = document.captures;
  return {
    url,
    collection,
    title,
    snippet,
    host,
    mime,
    language,
    score,
    simhash,
    ...(omission && { omission }),
    timestamp: timestampText(document.timestamp),
    captures: { count, first: timestampText(first), last: timestampText(last) },
  };
}

const OUTCOME_OF: Readonly<Record<SearchError["code"], SearchOutcome>> = {
  BAD_QUERY: "bad_query",
  DEADLINE_EXCEEDED: "deadline_exceeded",
  OVERLOADED: "overloaded",
};

function outcomeOf(error: unknown): SearchOutcome {
  if (isTimeout(error)) return "deadline_exceeded";
  return error instanceof SearchError ? OUTCOME_OF[error.code] : "failed";
}

type LocalResult = Awaited<ReturnType<SearchService["search"]>>;

async function search(
  deps: LocalSearchDeps & { readonly seal: SnapshotSeal },
  request: SearchRequest,
  signal: AbortSignal,
): Promise<LocalResult> {
  const startedMs = deps.nowMs();
  const earlier = request.snapshot === undefined ? undefined : deps.seal.open(request.snapshot);
  const isRenewing = earlier?.isRenewing === true || deps.isRenewing?.() === true;
  const query = { ...indexQueryOf(deps, request), ...(earlier && { upTo: earlier.position }) };
  refuseDeeperPage(request);
  if (query.scopes.length === 0) return emptyResult(deps.nowMs() - startedMs);
  const { offset, limit, budgetMs } = request;
  const time = budgetMs === undefined ? {} : { softMs: budgetMs * SCORING_SHARE };
  const matched = await deps.index.match(query, { offset, limit, ...time }, signal);
  return {
    total: matched.total,
    totalIsLowerBound: matched.totalIsLowerBound,
    hits: matched.hits.map(toHit),
    ...shownFacets(matched.facets),
    ...(matched.level !== 0 && { level: matched.level }),
    documents: matched.documents,
    snapshot: deps.seal.seal({ position: matched.lastDocument, isRenewing }),
    ...(isRenewing && request.offset > 0 && { mayHaveShifted: true }),
    ...suggestionOf(request.q, matched.corrections),
    ...(matched.leftOut.length === 0 ? {} : { leftOut: matched.leftOut }),
    ...(matched.isCut ? { isCut: true } : {}),
    ...(matched.isPrefixCut ? { isPrefixCut: true } : {}),
    ...(matched.isInexact ? { isInexact: true } : {}),
    tookMs: Math.round(deps.nowMs() - startedMs),
  };
}

/** Deeper hits need a narrower query. @throws {SearchError} `BAD_QUERY` */
export function refuseDeeperPage({ offset, limit }: PageRange): void {
  if (offset + limit > SEARCH_LIMITS.depth) throw badQuery(`only the first ${SEARCH_LIMITS.depth} hits are available`);
}

/** The parsed query with the access rules of its collections. @throws {SearchError} `BAD_QUERY` */
export function indexQueryOf(
  deps: Pick<LocalSearchDeps, "scopeOf" | "taggedKeys">,
  request: Pick<SearchRequest, "q" | "collections" | "from" | "to" | "sort" | "parsed">,
): IndexQuery {
  const parsed = request.parsed ?? parseQuery(request.q, request);
  const keysOf = (filter: FacetFilter): readonly FacetFilter[] =>
    filter.field === "tag" ? taggedPages(deps.taggedKeys?.(request.collections, filter.value) ?? []) : [filter];
  const withKeys = (condition: Condition): Condition =>
    fold(
      condition,
      (leaf): Condition => ("filters" in leaf ? { ...leaf, filters: leaf.filters.flatMap(keysOf) } : leaf),
      joined,
    );
  return {
    ...parsed,
    ...(parsed.condition && { condition: withKeys(parsed.condition) }),
    scopes: request.collections.flatMap((name) => deps.scopeOf(name) ?? []),
    filters: parsed.filters.flatMap(keysOf),
    excludedFilters: parsed.excludedFilters.flatMap(keysOf),
  };
}

/** Without tagged pages, uses a key that matches no page. */
function taggedPages(keys: readonly string[]): readonly FacetFilter[] {
  return (keys.length === 0 ? [""] : keys).map((value) => ({ field: "tag", value }));
}

function suggestionOf(q: string, corrections: MatchResult["corrections"]): Pick<LocalResult, "suggestion"> {
  if (corrections.length === 0) return {};
  const replacements = new Map(corrections.map(({ word, replacement }) => [word, replacement]));
  return {
    suggestion: [...replacements].reduce((text, [word, replacement]) => text.replace(word, () => replacement), q),
  };
}

function emptyResult(tookMs: number): LocalResult {
  const facets = { host: [], type: [], language: [], year: [] };
  return { total: 0, totalIsLowerBound: false, hits: [], facets, documents: 0, tookMs: Math.round(tookMs) };
}

/** The search service over one full-text index. */
export function createLocalSearch(deps: LocalSearchDeps): SearchService {
  const seal = new SnapshotSeal();
  return {
    search: async (request, signal) => {
      const startedMs = deps.nowMs();
      const observe = (outcome: SearchOutcome): void =>
        deps.metrics.observe(outcome, (deps.nowMs() - startedMs) / 1_000);
      try {
        const found = await search({ ...deps, seal }, request, signal);
        observe("ok");
        return found;
      } catch (error) {
        const failure = toSearchError(error);
        observe(outcomeOf(failure));
        throw failure;
      }
    },
  };
}
