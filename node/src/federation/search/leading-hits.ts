/**
 * Leaves out the hits that cannot affect the first pages of a merged list. Hundreds of archives send tens of thousands
 * of hits, and merging them all would take a large part of the time limit. Pure.
 */
import type { Level } from "../../search/query/index-query.ts";
import { hitScore } from "../../search/query/ranking.ts";
import type { Leaf, LeafHit } from "./leaf-response.ts";
import { urlkeyIn } from "./page-keys.ts";

export interface LeadingOptions {
  /** Number of first pages that must be the same as with all hits. */
  readonly pages: number;
  /** Of the words, by the joint statistics. */
  readonly weights: Float64Array;
  /** Their hits may be dropped or moved back later, so they displace no others. */
  readonly untrusted: ReadonlySet<string>;
  /** Pages that are kept whatever their scores, by `pageKeyOf`. */
  readonly front: readonly string[];
}

/** With fewer hits for each wanted page, choosing costs more than it saves. */
const MIN_HITS_PER_PAGE = 4;

/** A page is kept with all its hits or not at all. Pages that came with title and snippet are always kept. */
export function leadingHits(leaves: readonly Leaf[], options: LeadingOptions): readonly Leaf[] {
  const { pages, weights, untrusted, front } = options;
  const isTrusted = ({ nodeId, stats }: Leaf): boolean => stats !== undefined && !untrusted.has(nodeId);
  const hits = Array.of<LeafHit>().concat(...leaves.filter(isTrusted).map((leaf) => leaf.hits));
  if (hits.length < MIN_HITS_PER_PAGE * pages) return leaves;
  const scores = new Float64Array(hits.length);
  for (let at = 0; at < hits.length; at += 1) scores[at] = hitScore(hits[at]?.features, weights);
  const cutoff = cutoffOf(hits, scores, pages);
  if (cutoff === undefined) return leaves;

  const kept = new Set(front.map(urlkeyIn));
  hits.forEach((hit, at) => {
    const isLeading = levelOf(hit) < cutoff.level || (scores[at] ?? 0) >= cutoff.score;
    if (isLeading || hit.shown !== undefined) kept.add(hit.urlkey);
  });
  for (const leaf of leaves) if (!isTrusted(leaf)) for (const { urlkey } of leaf.hits) kept.add(urlkey);
  return leaves.map((leaf) => ({ ...leaf, hits: leaf.hits.filter(({ urlkey }) => kept.has(urlkey)) }));
}

const levelOf = ({ features }: LeafHit): number => features?.level ?? Number.POSITIVE_INFINITY;

interface Cutoff {
  /** The strictest level with enough pages. The merged list has this level or a stricter one. */
  readonly level: Level;
  /** A rough score that enough pages of this level reach. */
  readonly score: number;
}

function cutoffOf(hits: readonly LeafHit[], scores: Float64Array, pages: number): Cutoff | undefined {
  for (const level of [0, 1, 2] as const) {
    const best = bestPages(hits, scores, level, pages);
    if (best === undefined) continue;
    // Archives may describe a text differently, and any of the descriptions may be the one that counts.
    let score = Number.POSITIVE_INFINITY;
    hits.forEach(({ urlkey }, at) => {
      if ((scores[at] ?? 0) < score && best.has(urlkey)) score = scores[at] ?? 0;
    });
    return { level, score };
  }
  return undefined;
}

/** The keys of at least `pages` pages with the best hits up to a level; `undefined` if there are fewer. */
function bestPages(
  hits: readonly LeafHit[],
  scores: Float64Array,
  level: Level,
  pages: number,
): ReadonlySet<string> | undefined {
  const matches = hits.map((hit) => levelOf(hit) <= level);
  const ascending = scores.filter((_score, at) => matches[at]).sort();
  // Copies make it unknown how many hits that takes.
  for (let count = pages; count < 2 * ascending.length; count *= 2) {
    const lowest = ascending[Math.max(0, ascending.length - count)] ?? 0;
    const best = new Set<string>();
    hits.forEach(({ urlkey }, at) => {
      if (matches[at] && (scores[at] ?? 0) >= lowest) best.add(urlkey);
    });
    if (best.size >= pages) return best;
  }
  return undefined;
}
