/** Lists all matches of a search in this node's index, part by part and without ranking them, or by date. */
import type { ExportedSearch } from "../archive/services/export-service.ts";
import type { ParsedQuery, SearchRequest } from "../archive/services/search-services.ts";
import type { DateOrder } from "../protocol/search-messages.ts";
import { badQuery, toSearchError } from "./errors.ts";
import { indexQueryOf, type LocalSearchDeps } from "./local-search.ts";
import { byDate } from "./query/date-order.ts";
import type { IndexQuery, ListedMatch, ListPosition, MatchList } from "./query/index-query.ts";
import type { FullTextIndex } from "./query/reader-pool.ts";

type ListedSearch = ExportedSearch &
  Pick<SearchRequest, "parsed"> &
  Pick<IndexQuery, "isFirstPerPage" | "isByPage" | "isByFile">;

/** Throws `SearchError`. */
export type MatchListing = (search: ListedSearch, signal: AbortSignal) => AsyncIterable<MatchList>;

interface ListingDeps extends Pick<LocalSearchDeps, "scopeOf" | "taggedKeys"> {
  readonly index: Pick<FullTextIndex, "list">;
  /** Documents are then removed and added again, so a list of several parts can miss one. */
  readonly isRenewing?: () => boolean;
}

/** The query without the pages that lack some of its words, which a search with few matches adds. */
export function withAllWords(query: ParsedQuery): ParsedQuery {
  return { ...query, groups: query.groups.map((group) => group.map((clause) => ({ ...clause, exact: true }))) };
}

export function createMatchListing(deps: ListingDeps): MatchListing {
  return async function* (search, signal) {
    try {
      const { isFirstPerPage = false, isByPage = false, isByFile = false } = search;
      const query = { ...indexQueryOf(deps, search), isFirstPerPage, isByPage, isByFile };
      if (query.scopes.length === 0) return;
      const parts = partsOf(deps, query, signal);
      if (query.order === undefined) yield* parts;
      else yield await sorted(parts, query.order);
    } catch (error) {
      throw toSearchError(error);
    }
  };
}

async function* partsOf(
  { index, isRenewing }: ListingDeps,
  query: IndexQuery,
  signal: AbortSignal,
): AsyncGenerator<MatchList, void> {
  let after: ListPosition | undefined;
  let wasRenewing = false;
  do {
    wasRenewing ||= isRenewing?.() === true;
    const part = await index.list(query, after, signal);
    yield after !== undefined && wasRenewing ? { ...part, isCut: true } : part;
    after = part.next;
  } while (after !== undefined);
}

/** Matches are sorted in memory. */
const MAX_SORTED = 50_000;

async function sorted(parts: AsyncIterable<MatchList>, order: DateOrder): Promise<MatchList> {
  const matches: ListedMatch[] = [];
  let isCut = false;
  let isPrefixCut = false;
  let isInexact = false;
  for await (const part of parts) {
    isCut ||= part.isCut;
    isPrefixCut ||= part.isPrefixCut === true;
    isInexact ||= part.isInexact === true;
    if (matches.length + part.matches.length > MAX_SORTED) {
      throw badQuery(
        `at most ${MAX_SORTED} matches can be exported by date: leave out sort, or export one year at a time`,
      );
    }
    matches.push(...part.matches);
  }
  return { matches: matches.sort(byDate(order)), next: undefined, isCut, isPrefixCut, isInexact };
}
