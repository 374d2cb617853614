/** Merges the hits of several indexes into one list by date, in which a page appears once. Pure. */
import type { DateOrder } from "../../protocol/search-messages.ts";
import { byDate, type Dated } from "../../search/query/date-order.ts";
import { roughScore, weightsOf } from "../../search/query/ranking.ts";
import { countPages, hasMoreMatches } from "./counts.ts";
import type { Leaf, LeafHit } from "./leaf-response.ts";
import { joinCaptures, joinStatistics, keyOf, type Merged, type MergedPage, parseSimhash, shownHits } from "./merge.ts";

interface DatedHit extends Dated {
  readonly hit: LeafHit;
  readonly nodeId: string;
}

export function mergeByDate(unordered: readonly Leaf[], order: DateOrder, untrusted: ReadonlySet<string>): Merged {
  // Of equal hits the first one counts. So trusted archives come first.
  const isUntrusted = ({ nodeId }: { readonly nodeId: string }): number => (untrusted.has(nodeId) ? 1 : 0);
  const leaves = unordered.toSorted((a, b) => isUntrusted(a) - isUntrusted(b) || (a.nodeId < b.nodeId ? -1 : 1));
  const compare = byDate(order);
  const all = leaves.flatMap(datedHits).sort(compare);
  // Otherwise anyone could place their own text under the URL of another archive's page.
  const trustedKeys = new Set(all.filter((one) => !isUntrusted(one)).map(({ urlkey }) => urlkey));
  const hits = all.filter((one) => !isUntrusted(one) || !trustedKeys.has(one.urlkey));
  const weights = weightsOf(joinStatistics(leaves.flatMap(({ stats }) => stats ?? [])));
  const byPage = [...Map.groupBy(hits, ({ urlkey }) => urlkey).values()];
  const pages = byPage.flatMap((same) => pageOf(same, weights) ?? []);
  // An archive may have further matches right after the last one that it sent.
  const [horizon] = leaves
    .filter((leaf) => leaf.sort === order && hasMoreMatches(leaf, 0))
    .map((leaf) => datedHits(leaf).sort(compare).at(-1))
    .sort((a, b) => (a && b ? compare(a, b) : 0));
  const used = new Set(hits.map(({ hit }) => keyOf(hit)));
  return {
    pages,
    hits: shownHits(pages),
    settled: settledBefore(byPage, horizon, compare),
    ...countPages(leaves, { level: 0, untrusted, isUsed: (hit) => used.has(keyOf(hit)) }),
    isExact: hits.length === all.length,
  };
}

function settledBefore(
  pages: readonly (readonly Dated[])[],
  horizon: Dated | undefined,
  compare: (a: Dated, b: Dated) => number,
): number {
  if (horizon === undefined) return Number.POSITIVE_INFINITY;
  return pages.filter(([first]) => first !== undefined && compare(first, horizon) <= 0).length;
}

function datedHits({ nodeId, hits }: Leaf): DatedHit[] {
  return hits.flatMap((hit) => {
    const { urlkey, digest, timestamp } = hit;
    return timestamp === undefined ? [] : { urlkey, digest, timestamp: Number(timestamp), hit, nodeId };
  });
}

/** @param same - the hits of one page, in the order. Only a capture of the first one's time may be shown */
function pageOf(same: readonly DatedHit[], weights: Float64Array): MergedPage | undefined {
  const [first] = same;
  if (first === undefined) return undefined;
  const { urlkey, digest, host, features } = first.hit;
  const shown = same.find(({ timestamp, hit }) => timestamp === first.timestamp && hit.shown)?.hit.shown;
  const captures = same.flatMap(({ hit }) => hit.shown?.captures ?? []);
  return {
    urlkey,
    digest,
    host,
    score: roughScore(features?.impacts ?? [], weights),
    simhash: features === undefined ? [0, 0] : parseSimhash(features.simhash),
    shown: shown && { ...shown, captures: captures.reduce(joinCaptures) },
    sources: [...new Set(same.map(({ nodeId }) => nodeId))].sort(),
  };
}
