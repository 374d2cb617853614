/**
 * Produces the hits for a download of all results of a search: first the best-ranked hits, which may include those of peers,
 * and then all other hits of this archive.
 */
import type { FederatedHit, FederatedResponse } from "../../../archive/archive.ts";
import { surt } from "../../../archive/captures/surt.ts";
import type { HitBatch } from "../../../archive/services/export-service.ts";

export interface BestHits {
  readonly hits: readonly FederatedHit[];
  /** The search response that `hits` came from. It has the total number of matches, and says which archives responded. */
  readonly response: FederatedResponse;
  /** True if peers have matches too. The totals in `response` then include the peers' matches. */
  readonly isMerged?: boolean;
}

/**
 * Yields the best hits, and then the hits of `own` that are not among them. Only the best hits are kept in memory.
 *
 * @param own - all hits of this archive, in batches
 * @param self - this archive's node id
 * @returns true if every match of the search was yielded. That is never so if peers have matches
 */
export async function* allResults(
  best: BestHits,
  own: AsyncIterable<HitBatch>,
  self: string,
): AsyncGenerator<readonly FederatedHit[], boolean> {
  // Builds the key by which a hit of `own` is recognised among the best hits. The key includes the time of the page's first
  // capture, because different responses to a submitted form share one URL. If peers have hits, the key is only the
  // normalised URL, because the same page has other collections and captures at another archive.
  const pageOf = ({ url, collection, captures }: HitBatch["hits"][number]): string =>
    best.isMerged ? surt(url) : `${collection} ${captures.first} ${surt(url)}`;
  const sent = Map.groupBy(best.hits, pageOf);
  let first = best.hits;
  let count = 0;
  let isComplete = best.isMerged !== true;
  for await (const { hits, lacksMatches } of own) {
    const others = hits.filter((hit) => sent.get(pageOf(hit))?.pop() === undefined);
    yield [...first, ...others.map((hit) => ({ ...hit, sources: [self] }))];
    first = [];
    count += hits.length;
    isComplete &&= !lacksMatches;
  }
  if (first.length > 0) yield first;
  return isComplete && count >= best.response.total;
}
