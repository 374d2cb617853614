/** Reads the state and the counts of a collection. Pure. */
import type { Safety, SafetyState } from "../../contract/reports/collection-safety.ts";
import type { CopySummary } from "../../contract/reports/copy-map.ts";

interface Judged {
  readonly safety?: Safety | undefined;
}

const PROBLEMS: readonly SafetyState[] = ["damaged", "orphaned", "at-risk"];
const WORST_FIRST: readonly SafetyState[] = [...PROBLEMS, "unknown", "copying", "single-copy", "safe"];

/** Older nodes report none. */
export const safetyIn = ({ safety }: Judged): Safety => safety ?? { state: "unknown" };

export const needsHelp = (one: Judged): boolean => PROBLEMS.includes(safetyIn(one).state);

export function worstFirst<T extends Judged>(all: readonly T[]): readonly T[] {
  const rankOf = (one: T) => WORST_FIRST.indexOf(safetyIn(one).state);
  return all.toSorted((one, other) => rankOf(one) - rankOf(other));
}

/** By the count alone. Every file needs one verified copy, even if no minimum is set. */
export function lacksCopies({ state, filesAtRisk = 0 }: CopySummary): boolean {
  return state === "TooFew" || state === "Unattainable" || (state === "NoMinimum" && filesAtRisk > 0);
}

/** It has its minimum, but its group cannot make the further copies that its owner wants. */
export function missesTarget(summary: CopySummary): boolean {
  const { safety, targetCopies = 0, fewestCopies = targetCopies } = summary;
  const isAtRisk = safety?.state === "at-risk" && safety.cause !== "takedown-unconfirmed";
  return isAtRisk && !lacksCopies(summary) && fewestCopies < targetCopies;
}
