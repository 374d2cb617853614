/**
 * Finds the versions of a page's text that could turn out to be its best one, called rivals. A page is ranked by its best
 * version. With several query words, which one that is depends on the weights of the words. An archive that merges the hits
 * of several archives computes these weights from the statistics of all, so they are not known here. Pure.
 */

/**
 * The most versions of one page's text that are kept as candidates for its best one. If more versions each score better than
 * the others for some query word, those with the lowest total scores are left out.
 */
const MAX_RIVALS = 8;

export interface TextScores {
  /** The score of a document for the query, with this archive's word weights and regardless of word positions. */
  readonly scoreOf: (doc: number) => number;
  /**
   * Whether `doc` scores at least as well as `other` whatever the weights of the words: it is at least as relevant for every
   * query word, and its class (page, other resource or error page) is not ranked lower.
   */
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
 * Selects the versions of a page's text that could be its best one. A version is dropped if a selected one is at least as
 * good for every query word.
 *
 * @param docs - the documents of one page, one for each version
 * @returns `rivals`: the selected documents, best first. `rest`: the highest score among those that `MAX_RIVALS` cut off, or
 *   0
 */
export function rivalsAmong(docs: readonly number[], scores: TextScores): { rivals: number[]; rest: number } {
  const rivals: number[] = [];
  for (let left = docs; ;) {
    const best = bestOf(left, scores);
    if (best === undefined) return { rivals, rest: 0 };
    if (rivals.length === MAX_RIVALS) return { rivals, rest: scores.scoreOf(best) };
    rivals.push(best);
    left = left.filter((doc) => !scores.dominates(best, doc));
  }
}
