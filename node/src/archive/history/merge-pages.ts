/** Merges takedowns of pages that have no common journal: those of a record, or of other collections. Pure. */
import type { Decider } from "./file-state.ts";
import { historyOf, mergeHistory, subjectKey } from "./merge.ts";
import { outcomesOf } from "./merge-outcome.ts";

/** @returns the ids of the takedowns to add. One that the collection has keeps its reason and its date */
export function mergePages(
  collection: string,
  ours: readonly string[],
  theirs: readonly string[],
): ReadonlySet<string> {
  const takedowns = (pages: readonly string[], by: Decider) =>
    historyOf(pages.map((page) => ({ type: "withdrawn", collection, page, at: "", cause: "takedown", by })));
  const outcomes = outcomesOf(mergeHistory(takedowns(ours, "archive"), takedowns(theirs, "owner")));
  return new Set(theirs.filter((page) => outcomes.get(subjectKey({ collection, page }))?.decision.by === "owner"));
}
