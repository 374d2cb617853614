/**
 * Keeps feeds and watches from reporting old pages as new after the upgrade to written forms. Since that upgrade, a query
 * can match more pages, or fewer, which makes room for older ones in a limited list. So a page from before the upgrade is
 * reported only if the earlier version would list it too.
 */
import type { ParsedQuery } from "../../archive/archive.ts";
import type { MatchedPages } from "../../archive/services/watch-service.ts";
import { matchedByStems } from "../../search/syntax/query-clauses.ts";

/**
 * Hebrew, Arabic, Indic and South-East Asian scripts. PDFs in these are read differently now, so the index cannot tell what
 * the earlier version found.
 */
const SCRIPTS_WITH_MARKS = /[\u0590-\u109f\u1780-\u17ff]/;

interface GuardedList {
  readonly q: string;
  readonly query: ParsedQuery;
  /** The number of pages that the feed or watch covers. */
  readonly limit: number;
  readonly matchesOf: (query: ParsedQuery) => AsyncIterable<MatchedPages>;
}

/** @param availableAt - when readers could first see the page, RFC 3339 */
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
