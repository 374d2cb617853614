/** The copies of the collections, for the status of the archive. Pure. */
import type { CopySummary } from "../../contract/copy-map.ts";
import type { Language } from "../../web/ui/language.ts";
import { copiesPath } from "../../web/ui/paths.ts";
import type { StateItem } from "../status/archive-state.ts";
import { COPY_TEXTS, findingOf, levelOf } from "./map-items.ts";

const isOwnWithMinimum = ({ isMirror, minCopies }: CopySummary): boolean => !isMirror && minCopies !== undefined;

export function ownCopyItems(summaries: readonly CopySummary[], language: Language): readonly StateItem[] {
  return summaries.filter(isOwnWithMinimum).map((summary) => itemOf(summary, language));
}

/** The other collections, which the status page leaves to their copy maps. */
export function unlistedCopyItems(summaries: readonly CopySummary[], language: Language): readonly StateItem[] {
  return summaries.filter((summary) => !isOwnWithMinimum(summary)).map((summary) => itemOf(summary, language));
}

function itemOf(summary: CopySummary, language: Language): StateItem {
  const { title, states, advice } = COPY_TEXTS[language];
  const { collection, state } = summary;
  return {
    name: title(collection),
    path: copiesPath(collection),
    state: states[state],
    level: levelOf(summary),
    reason: findingOf(summary, language),
    nextStep: state === "TooFew" || state === "Unattainable" || state === "Unverified" ? advice[state] : undefined,
  };
}
