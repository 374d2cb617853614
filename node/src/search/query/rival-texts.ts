/**
 * Finds the texts of a page that could be its best one. A page is ranked by its best text, but with several words that
 * depends on their weights, which another archive computes from the statistics of all. Pure.
 */

/** The most rivals that are kept for a page. If more texts are each better in some word, the weakest are left out. */
const MAX_RIVALS = 8;

export interface TextScores {
  /** Rough score of a document. */
  readonly scoreOf: (doc: number) => number;
  /** Whether a document's class, and its impact for every word, are at least as good as another's. */
  readonly dominates: (doc: number, other: number) => boolean;
  /** Orders equally good documents of a page: negative if the first is preferred. */
  readonly compareTexts: (doc: number, other: number) => number;
}

function bestOf(docs: readonly number[], { scoreOf, compareTexts }: TextScores): number | undefined {
  let best: number | undefined;
  let bestScore = 0;
  for (const doc of docs) {
    const score = scoreOf(doc);
    if (best !== undefined && (bestScore - score || compareTexts(doc, best)) >= 0) continue;
    best = doc;
    bestScore = score;
  }
  return best;
}

/**
 * @param docs - of one page
 * @returns those that no other dominates, best first; and the highest score of one that was left out, or 0
 */
export function rivalsAmong(docs: readonly number[], scores: TextScores): { rivals: number[]; rest: number } {
  const rivals: number[] = [];
  for (let left = docs; ; ) {
    const best = bestOf(left, scores);
    if (best === undefined) return { rivals, rest: 0 };
    if (rivals.length === MAX_RIVALS) return { rivals, rest: scores.scoreOf(best) };
    rivals.push(best);
    left = left.filter((doc) => !scores.dominates(best, doc));
  }
}
