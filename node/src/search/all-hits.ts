/** Lists every hit of a search in this node's index as a search shows it, one for each page, part by part. */
import type { ParsedQuery, SearchHit, SearchService } from "../archive/archive.ts";
import type { ExportedSearch, HitBatch } from "../archive/services/export-service.ts";
import { type MatchListing, withAllWords } from "./match-listing.ts";
import type { ListedMatch } from "./query/index-query.ts";
import { parseQuery } from "./query-parser.ts";
import { mayLoseHitsByStems } from "./syntax/query-clauses.ts";

interface AllHitsDeps {
  readonly matches: MatchListing;
  readonly search: SearchService;
}

type ParsedSearch = ExportedSearch & { readonly parsed: ParsedQuery };

/** The list of matches has no titles, so its pages are searched for again, this many at a time. */
const PAGES_PER_SEARCH = 500;

/** @param needsAllWords - whether pages that lack a word are left out, however few remain. @throws {SearchError} */
export async function* allHits(
  deps: AllHitsDeps,
  search: ExportedSearch,
  needsAllWords: boolean,
  signal: AbortSignal,
): AsyncGenerator<HitBatch, void> {
  const typed = parseQuery(search.q, search);
  const parsed = needsAllWords ? withAllWords(typed) : typed;
  // A list by date comes in a single part, in which an engine may list several texts of one page. Only other lists are
  // asked for by page.
  const isByPage = parsed.order === undefined;
  for await (const part of deps.matches({ ...search, parsed, isFirstPerPage: true, isByPage }, signal)) {
    const lacksForms = part.isInexact === true && mayLoseHitsByStems(parsed);
    if (part.isCut || part.isPrefixCut || lacksForms) yield { hits: [], lacksMatches: true };
    const pages = [...new Map(part.matches.map((match) => [`${match.collection} ${match.urlkey}`, match])).values()];
    for (let at = 0; at < pages.length; at += PAGES_PER_SEARCH) {
      yield await batchOf(deps, { ...search, parsed }, pages.slice(at, at + PAGES_PER_SEARCH), signal);
    }
  }
}

async function batchOf(
  deps: AllHitsDeps,
  search: ParsedSearch,
  pages: readonly ListedMatch[],
  signal: AbortSignal,
): Promise<HitBatch> {
  const hits: SearchHit[] = [];
  for (const [collection, some] of Map.groupBy(pages, (match) => match.collection)) {
    hits.push(...(await hitsOf(deps, { ...search, collections: [collection] }, some, signal)));
  }
  const { order } = search.parsed;
  const direction = order === "oldest" ? 1 : -1;
  if (order !== undefined) hits.sort((a, b) => direction * (Number(a.timestamp) - Number(b.timestamp)));
  return { hits, lacksMatches: hits.length < pages.length };
}

/**
 * Searches for a batch of pages. If the search returns fewer hits than it counts, each half of the batch is searched
 * separately.
 */
async function hitsOf(
  deps: AllHitsDeps,
  search: ParsedSearch,
  pages: readonly ListedMatch[],
  signal: AbortSignal,
): Promise<readonly SearchHit[]> {
  const filters = [
    ...search.parsed.filters.filter(({ field }) => field !== "urlkey"),
    ...pages.map(({ urlkey }) => ({ field: "urlkey", value: urlkey }) as const),
  ];
  const request = { ...search, parsed: { ...search.parsed, filters }, offset: 0, limit: pages.length };
  const { hits, total } = await deps.search.search({ ...request, snapshot: undefined }, signal);
  if (hits.length >= total || pages.length === 1) return hits;
  const half = pages.length >> 1;
  const first = await hitsOf(deps, search, pages.slice(0, half), signal);
  return [...first, ...(await hitsOf(deps, search, pages.slice(half), signal))];
}
