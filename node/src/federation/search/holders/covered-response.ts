/** Adds to a response what inventories say: which collections it covers, and who else has its hits. Pure. */
import type { CoveredCollection, FederatedResponse } from "../../../archive/archive.ts";
import { isUnindexedAt, type Leaf } from "../leaf-response.ts";
import type { Cover } from "./choose-holders.ts";

export function withCover<R extends Pick<FederatedResponse, "hits" | "coverage" | "peers">>(
  response: R,
  cover: Cover,
  leaves: readonly Leaf[],
): R {
  const { hits, coverage, peers } = response;
  const complete = new Set(
    [coverage.local, ...peers].flatMap(({ node_id, status }) => (status === "ok" ? node_id : [])),
  );
  const responses = new Map(leaves.map((leaf) => [leaf.nodeId, leaf]));
  const collections = [...cover.answeredBy].flatMap(([{ nodeId, collection }, nodeIds]): CoveredCollection[] =>
    [...nodeIds].every((id) => complete.has(id) && !(id === nodeId && isUnindexedAt(responses.get(id), collection)))
      ? [{ node_id: nodeId, name: collection, answered_by: [...nodeIds].sort() }]
      : [],
  );
  const holders = holdersByUrl(cover, leaves, new Set(hits.map(({ url }) => url)));
  return {
    ...response,
    hits: hits.map((hit) => ({
      ...hit,
      sources: [...new Set([...hit.sources, ...(holders.get(hit.url) ?? [])])].sort(),
    })),
    coverage: { ...coverage, collections },
  };
}

/** The archives that would have sent a hit too, if they had searched all their collections. */
function holdersByUrl(
  { searched, answeredBy }: Cover,
  leaves: readonly Leaf[],
  urls: ReadonlySet<string>,
): ReadonlyMap<string, readonly string[]> {
  const shares = new Map([...searched].map((share) => [`${share.nodeId} ${share.collection}`, share]));
  const holders = new Map<string, readonly string[]>();
  for (const { nodeId, hits } of leaves) {
    for (const { shown, file } of hits) {
      if (shown === undefined || file === undefined || !urls.has(shown.url)) continue;
      const copies = shares.get(`${nodeId} ${shown.collection}`)?.copiesOf(file) ?? [];
      const skipped = copies.filter((copy) => answeredBy.has(copy) && !searched.has(copy));
      holders.set(shown.url, [...(holders.get(shown.url) ?? []), ...skipped.map((copy) => copy.nodeId)]);
    }
  }
  return holders;
}
