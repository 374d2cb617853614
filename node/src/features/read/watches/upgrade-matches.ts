/**
 * Keeps the feeds and watches of a search from reporting old pages as new after an upgrade of the search index. Earlier
 * versions indexed only word stems, and this one also indexes words as they are written. So the same query can now match more
 * pages, or fewer, which lets older pages move up into a list of limited length. A page from before the upgrade is therefore
 * reported only if a search by stems, as in the earlier version, lists it too.
 */
import type { ParsedQuery } from "../../../archive/archive.ts";
import type { MatchedPages } from "../../../archive/services/watch-service.ts";
import { matchedByStems } from "../../../search/syntax/query-clauses.ts";

/**
 * Hebrew, Arabic, Indic and South-East Asian scripts. Earlier versions extracted such text from PDFs differently, so the
 * present index cannot show which pages they found. For a query in these scripts, no page from before the upgrade is reported.
 */
const SCRIPTS_WITH_MARKS = /[\u0590-\u109f\u1780-\u17ff]/;

interface GuardedList {
  readonly q: string;
  readonly query: ParsedQuery;
  /** The largest number of matching pages that the feed or watch looks at. */
  readonly limit: number;
  readonly matchesOf: (query: ParsedQuery) => AsyncIterable<MatchedPages>;
}

/**
 * Tells whether a matching page must not be reported as new: it was there before the upgrade of the search index, and only the
 * upgrade has brought it into the results.
 *
 * @param key - identifies the match, as `MatchedPage.key`
 * @param availableAt - when readers could first see the page, RFC 3339
 */
export type IsOldPage = (key: string, availableAt: string) => Promise<boolean>;

export function upgradeGuard(upgradedMs: number, list: GuardedList): IsOldPage {
  let earlier: Promise<ReadonlySet<string>> | undefined;
  return async (key, availableAt) => {
    if (Date.parse(availableAt) >= upgradedMs) return false;
    earlier ??= listedByStems(list);
    return !(await earlier).has(key);
  };
}

async function listedByStems({ q, query, limit, matchesOf }: GuardedList): Promise<ReadonlySet<string>> {
  const keys = new Set<string>();
  if (SCRIPTS_WITH_MARKS.test(q)) return keys;
  for await (const { pages } of matchesOf(matchedByStems(query))) {
    for (const { key } of pages) if (keys.add(key).size >= limit) return keys;
  }
  return keys;
}
