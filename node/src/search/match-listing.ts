/** Lists all matches of a search in this node's index, part by part and without ranking them. */
import type { ExportedSearch } from "../archive/services/export-service.ts";
import type { SearchRequest } from "../archive/services/search-services.ts";
import { toSearchError } from "./errors.ts";
import { indexQueryOf, type LocalSearchDeps } from "./local-search.ts";
import type { IndexQuery, ListPosition, MatchList } from "./query/index-query.ts";
import type { FullTextIndex } from "./query/reader-pool.ts";

type ListedSearch = ExportedSearch & Pick<SearchRequest, "parsed"> & Pick<IndexQuery, "isFirstPerPage">;

/** Throws `SearchError`. */
export type MatchListing = (search: ListedSearch, signal: AbortSignal) => AsyncIterable<MatchList>;

interface ListingDeps extends Pick<LocalSearchDeps, "scopeOf" | "taggedKeys"> {
  readonly index: Pick<FullTextIndex, "list">;
}

export function createMatchListing(deps: ListingDeps): MatchListing {
  return async function* (search, signal) {
    try {
      const query = { ...indexQueryOf(deps, search), isFirstPerPage: search.isFirstPerPage === true };
      if (query.scopes.length === 0) return;
      let after: ListPosition | undefined;
      do {
        const part = await deps.index.list(query, after, signal);
        yield part;
        after = part.next;
      } while (after !== undefined);
    } catch (error) {
      throw toSearchError(error);
    }
  };
}
