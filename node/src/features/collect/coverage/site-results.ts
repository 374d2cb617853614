/** Combines the answers of the archives into the result for each site. Pure. */

import { timestampText } from "../../../model/captures/timestamp.ts";
import type { Answers } from "./answers.ts";
import type { CheckResults, SiteQuery } from "./coverage-service.ts";
import { SITE_STATES, type SiteFilter, type SiteState } from "./limits.ts";
import type { CheckStatus, SiteResult } from "./schemas.ts";
import type { ListedSite } from "./site-list.ts";

const BATCH = 500;
const GROUPS: Partial<Record<SiteFilter, readonly SiteState[]>> = {
  all: SITE_STATES,
  gaps: ["old", "missing"],
  "not-held": ["old", "missing", "unknown"],
};

export function siteResults(
  sites: readonly ListedSite[],
  answers: readonly Answers[],
): Pick<CheckResults, "page" | "all"> & { readonly totals: (since?: string) => CheckStatus["totals"] } {
  const matches = ({ since, show = "all", text = "" }: SiteQuery): readonly number[] => {
    const states: readonly string[] = GROUPS[show] ?? [show];
    const part = text.trim().toLowerCase();
    const isMatch = (at: number) =>
      (part === "" || sites[at]?.site.toLowerCase().includes(part) === true) &&
      states.includes(stateOf(answers, at, since));
    return [...sites.keys()].filter(isMatch);
  };
  const resultsAt = (places: readonly number[], { since }: SiteQuery) =>
    places.map((at) => ({ site: sites[at]?.site ?? "", ...resultOf(answers, at, since) }));
  return {
    totals: (since) => {
      const totals = { held: 0, old: 0, missing: 0, unknown: 0 };
      for (const at of sites.keys()) totals[stateOf(answers, at, since)] += 1;
      return totals;
    },
    page: (query, offset, limit) => {
      const found = matches(query);
      return { sites: resultsAt(found.slice(offset, offset + limit), query), matching: found.length };
    },
    *all(query) {
      const found = matches(query);
      for (let at = 0; at < found.length; at += BATCH) yield resultsAt(found.slice(at, at + BATCH), query);
    },
  };
}

function stateOf(answers: readonly Answers[], at: number, since = "0"): SiteState {
  let [isOld, isCertain] = [false, true];
  for (const one of answers) {
    const isHeld = one.pages(at) > 0;
    if (isHeld && one.newest(at) >= Number(since)) return "held";
    isOld ||= isHeld;
    isCertain &&= one.isComplete(at);
  }
  if (!isCertain) return "unknown";
  return isOld ? "old" : "missing";
}

function resultOf(answers: readonly Answers[], at: number, since: string | undefined): Omit<SiteResult, "site"> {
  const holdings = answers
    .filter((one) => one.pages(at) > 0)
    .sort((a, b) => b.newest(at) - a.newest(at))
    .map((one) => ({
      nodeId: one.archive.nodeId,
      name: one.archive.name,
      pages: one.pages(at),
      newest: timestampText(one.newest(at)),
      isAtLeast: !one.isComplete(at),
    }));
  const incomplete = answers.filter((one) => !one.isComplete(at)).length;
  return { state: stateOf(answers, at, since), holdings, incomplete };
}
