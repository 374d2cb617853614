/** Finds the sites whose public descriptions match a search. They accompany the first page of hits. */
import type { Search } from "../../../archive/reader.ts";
import type { MatchingSite } from "../../../archive/services/site-list.ts";
import { MAX_MATCHING_SITES } from "../../../model/search/search-results.ts";

/**
 * Finds the sites to show above the first page of hits. There are none for a search with a date range. Errors are ignored,
 * because the search for pages, which has the same query, already reports an invalid one.
 */
export async function matchingSites(
  search: Search,
  signal: AbortSignal,
): Promise<{ sites?: MatchingSite[]; sitesIncomplete?: boolean }> {
  if (search.offset > 0 || (search.from ?? search.to) !== undefined) return {};
  try {
    const { sites, isIncomplete } = await search.sites(MAX_MATCHING_SITES, signal);
    return { ...(sites.length > 0 && { sites: [...sites] }), ...(isIncomplete && { sitesIncomplete: true }) };
  } catch {
    return {};
  }
}
