/** Continues a download of search results beyond the best hits, with the other hits of this archive. */
import type { FederatedHit, FederatedResponse } from "../../archive/archive.ts";
import { surt } from "../../archive/captures/surt.ts";
import type { HitBatch } from "../../archive/services/export-service.ts";

export interface BestHits {
  readonly hits: readonly FederatedHit[];
  /** For the totals, and the archives that responded. */
  readonly response: FederatedResponse;
  /** Whether peers have matches. `response` then counts theirs too. */
  readonly isMerged?: boolean;
}

/**
 * Yields the best hits, and then the hits of `own` that are not among them. Only the best hits are kept in memory.
 *
 * @returns whether the hits are all matches
 */
export async function* allResults(
  best: BestHits,
  own: AsyncIterable<HitBatch>,
  self: string,
): AsyncGenerator<readonly FederatedHit[], boolean> {
  // Identifies a page in both lists. The first capture tells apart the responses to a form, which share an address. With
  // hits of peers, only the address counts, because archives differ in their collections and captures.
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
