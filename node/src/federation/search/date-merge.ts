/** Merges the hits of several indexes into one list by date, in which a page appears once. Pure. */

import type { DateOrder } from "../../protocol/search-messages.ts";
import { byDate, type Dated } from "../../search/query/date-order.ts";
import { hitScore, weightsOf } from "../../search/query/ranking.ts";
import { type CollectionOf, countPages, hasMoreMatches } from "./counts.ts";
import { keyOf, type Leaf, type LeafHit } from "./leaf-response.ts";
import {
  joinCaptures,
  joinStatistics,
  type Merged,
  type MergedPage,
  parseSimhash,
  shownHits,
  UNTRUSTED_SHARE,
} from "./merge.ts";
import { pageKeyOf, withAgreedSpellings } from "./page-keys.ts";

interface DatedHit extends Dated {
  readonly hit: LeafHit;
  readonly nodeId: string;
}

export function mergeByDate(
  unordered: readonly Leaf[],
  order: DateOrder,
  untrusted: ReadonlySet<string>,
  collectionOf?: CollectionOf,
): Merged {
  // Of equal hits the first one counts. So trusted archives come first.
  const isUntrusted = ({ nodeId }: { readonly nodeId: string }): number => (untrusted.has(nodeId) ? 1 : 0);
  const leaves = withAgreedSpellings(unordered, untrusted).toSorted(
    (a, b) => isUntrusted(a) - isUntrusted(b) || (a.nodeId < b.nodeId ? -1 : 1),
  );
  const compare = byDate(order);
  const all = leaves.flatMap(datedHits).sort(compare);
  // Otherwise anyone could place their own text under the URL of another archive's page.
  const trustedKeys = new Set(all.filter((one) => !isUntrusted(one)).map(({ urlkey }) => urlkey));
  const hits = all.filter((one) => !isUntrusted(one) || !trustedKeys.has(one.urlkey));
  const weights = weightsOf(joinStatistics(leaves.flatMap(({ stats }) => stats ?? [])));
  const byPage = [...Map.groupBy(hits, ({ hit }) => pageKeyOf(hit)).values()];
  const found = byPage.flatMap((same) => (same[0] ? { ...same[0], page: pageOf(same, weights) } : []));
  const queueOf = (kind: number): readonly Place[] => {
    const horizons = leaves
      .filter((leaf) => isUntrusted(leaf) === kind && leaf.sort === order && hasMoreMatches(leaf, 0))
      .flatMap((leaf) => datedHits(leaf).sort(compare).at(-1) ?? []);
    return [...found.filter((one) => isUntrusted(one) === kind), ...horizons.sort(compare).slice(0, 1)].sort(compare);
  };
  const places = interleave(queueOf(0), queueOf(1), compare);
  const pages = places.flatMap(({ page }) => page ?? []);
  const horizon = places.findIndex(({ page }) => page === undefined);
  const used = new Set(hits.map(({ hit }) => keyOf(hit)));
  return {
    pages,
    hits: shownHits(pages),
    settled: horizon < 0 ? Number.POSITIVE_INFINITY : horizon,
    ...countPages(leaves, { level: 0, untrusted, collectionOf, isUsed: (hit) => used.has(keyOf(hit)) }),
    isExact: hits.length === all.length && pages.every((page, at) => page === found[at]?.page),
  };
}

/** Without a page it is a horizon: from here on, an archive may have matches that it did not send. */
interface Place extends Dated {
  readonly page?: MergedPage | undefined;
}

const BLOCK = 10;

/**
 * A time is only a claim, and new identities cost nothing. So all untrusted archives together take only their share of
 * each block of places, as long as trusted ones have hits.
 */
function interleave(
  trusted: readonly Place[],
  untrusted: readonly Place[],
  compare: (a: Dated, b: Dated) => number,
): readonly Place[] {
  const places: Place[] = [];
  let next = 0;
  let inBlock = 0;
  const add = (place: Place, counted: number): void => {
    inBlock = places.push(place) % BLOCK === 0 ? 0 : inBlock + counted;
    next += counted;
  };
  for (const place of trusted) {
    for (let other = untrusted[next]; other !== undefined; other = untrusted[next]) {
      if (inBlock >= UNTRUSTED_SHARE * BLOCK || compare(other, place) >= 0) break;
      add(other, 1);
    }
    add(place, 0);
  }
  return [...places, ...untrusted.slice(next)];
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
  const { urlkey, spelling, digest, host, features } = first.hit;
  const shown = same.find(({ timestamp, hit }) => timestamp === first.timestamp && hit.shown)?.hit.shown;
  const captures = same.flatMap(({ hit }) => hit.shown?.captures ?? []);
  return {
    urlkey,
    spelling,
    digest,
    host,
    score: hitScore(features, weights),
    simhash: features === undefined ? [0, 0] : parseSimhash(features.simhash),
    shown: shown && { ...shown, captures: captures.reduce(joinCaptures) },
    sources: [...new Set(same.map(({ nodeId }) => nodeId))].sort(),
  };
}
