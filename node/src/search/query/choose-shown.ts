/** Chooses the candidates of a response to other archives. Pure. */
import { SEARCH_LIMITS } from "../../protocol/search-messages.ts";
import { diversify } from "./diversify.ts";
import type { Candidate, CandidateRange, CandidateResult } from "./index-query.ts";

/** Whether any query word is in the document's visible text. Other archives reject hits without one. */
export function matchesVisibleText({ impacts }: Pick<Candidate, "impacts">): boolean {
  return impacts.length === 0 || impacts.some((impact) => impact > 0);
}

/**
 * Chooses which candidates are sent with title and snippet. For the others, a peer gets only the ranking features.
 * These are the best documents of each page, spread over hosts; hits of a stricter level are never left out for looser
 * ones.
 */
export function chooseShown(
  { candidates, levels }: Pick<CandidateResult, "candidates" | "levels">,
  { shown, isRankedAgain }: Pick<CandidateRange, "shown" | "isRankedAgain">,
): readonly Candidate[] {
  const pages = new Set<number>();
  const best = candidates.filter(({ page }) => !pages.has(page) && pages.add(page));
  const ordered = diversify(best, shown);
  if (!isRankedAgain) return ordered.slice(0, shown);
  const last = levels.at(-1)?.level ?? 0;
  const strict = ordered.filter(({ level }) => level < last);
  const wanted = new Set([...strict, ...ordered].slice(0, Math.max(shown, strict.length)).slice(0, SEARCH_LIMITS.size));
  return ordered.filter((candidate) => wanted.has(candidate));
}
