/**
 * Lists all hits of a search in this node's own index, in batches. Each page gives one hit, with the same details, such as
 * the title, that an ordinary search shows.
 */

import type { ParsedQuery, SearchHit, SearchService } from "../archive/archive.ts";
import { surt } from "../archive/captures/surt.ts";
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

/**
 * The index can list all matching pages, but without their titles. To get complete hits, the search is repeated with a
 * filter for this many of the listed pages at a time.
 */
const PAGES_PER_SEARCH = 500;

/**
 * @param needsAllWords - if true, only pages with all words of the query are listed. Otherwise a search with few matches
 *   also lists pages that lack some of the words
 * @throws {SearchError}
 */
export async function* allHits(
  deps: AllHitsDeps,
  search: ExportedSearch,
  needsAllWords: boolean,
  signal: AbortSignal,
): AsyncGenerator<HitBatch, void> {
  const typed = parseQuery(search.q, search);
  const parsed = needsAllWords ? withAllWords(typed) : typed;
  // `isByPage` makes sure that no page appears in two parts of the list, so that removing duplicates within each part is
  // enough. A list that is sorted by date does not need that, because it comes in a single part.
  const isByPage = parsed.order === undefined;
  const unsentOf = onceEach();
  for await (const part of deps.matches({ ...search, parsed, isFirstPerPage: true, isByPage }, signal)) {
    const lacksForms = part.isInexact === true && mayLoseHitsByStems(parsed);
    if (part.isCut || part.isPrefixCut || lacksForms) yield { hits: [], lacksMatches: true };
    const pages = [...new Map(part.matches.map((match) => [`${match.collection} ${match.urlkey}`, match])).values()];
    for (let at = 0; at < pages.length; at += PAGES_PER_SEARCH) {
      const batch = await batchOf(deps, { ...search, parsed }, pages.slice(at, at + PAGES_PER_SEARCH), signal);
      yield { ...batch, hits: unsentOf(batch.hits) };
    }
  }
}

/**
 * A key with several spellings may be in several parts of the list, and its search returns all its hits each time. Only
 * such hits are remembered.
 */
function onceEach(): (hits: readonly SearchHit[]) => readonly SearchHit[] {
  const sent = new Set<string>();
  return (hits) => {
    const keyOf = ({ collection, url }: SearchHit) => `${collection} ${surt(url)}`;
    const byKey = Map.groupBy(hits, keyOf);
    const spelled = new Set([...byKey.values()].filter((same) => same.some(({ url }) => url !== same[0]?.url)).flat());
    const nameOf = ({ collection, url, timestamp }: SearchHit) => `${collection} ${timestamp} ${url}`;
    const unsent = hits.filter((hit) => !spelled.has(hit) || !sent.has(nameOf(hit)));
    for (const hit of spelled) sent.add(nameOf(hit));
    return unsent;
  };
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
 * Repeats the search for just these pages, to get their hits. If the answer has fewer hits than the total that it reports,
 * it is incomplete, and each half of the pages is searched separately.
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
  // A key has a hit for each of its spellings.
  const limit = pages.length === 1 ? PAGES_PER_SEARCH : pages.length;
  const request = { ...search, parsed: { ...search.parsed, filters }, offset: 0, limit };
  const { hits, total } = await deps.search.search({ ...request, snapshot: undefined }, signal);
  if (hits.length >= total || pages.length === 1) return hits;
  const half = pages.length >> 1;
  const first = await hitsOf(deps, search, pages.slice(0, half), signal);
  return [...first, ...(await hitsOf(deps, search, pages.slice(half), signal))];
}
