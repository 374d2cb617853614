/** How many hits of a search its downloads have, and how a download says that it lacks some. Pure. */
import type { FederatedResponse } from "../../archive/archive.ts";
import { SEARCH_LIMITS } from "../../protocol/search-messages.ts";

/** Hits that can be paged to in this archive. */
export const MAX_LOCAL_HITS = 1_000;

/** Peers send only their best hits, so a list that includes theirs is shorter. */
export function maxHitsOf({ peers }: FederatedResponse): number {
  return peers.some(({ returned }) => returned > 0) ? SEARCH_LIMITS.size : MAX_LOCAL_HITS;
}

const COMPLETE_STATUSES: ReadonlySet<string> = new Set(["ok", "not_needed", "covered"]);

/**
 * A note within the file would be taken for a result. So people are told by the file's name, and programs by a header.
 *
 * @param hits - number of hits in the file
 */
export function downloadHeaders(response: FederatedResponse, hits: number, suffix: string): Record<string, string> {
  const { total, totalIsLowerBound, totalEstimate, coverage, peers } = response;
  const expected = totalEstimate === undefined ? `${total}` : `about-${totalEstimate}`;
  const failed = [coverage.local, ...peers].filter(({ status }) => !COMPLETE_STATUSES.has(status)).length;
  const lacks = [
    ...(hits < (totalEstimate ?? total) ? [`first-${hits}-of-${expected}`] : []),
    ...(failed > 0 ? ["not-all-archives"] : []),
  ];
  // For example, peers were not asked, or very common words were ignored.
  if (lacks.length === 0 && totalIsLowerBound) lacks.push("incomplete");
  return {
    "content-disposition": `attachment; filename="${["search", ...lacks].join("-")}.${suffix}"`,
    ...(lacks.length === 0 ? {} : { "results-incomplete": lacks.join(", ") }),
  };
}
