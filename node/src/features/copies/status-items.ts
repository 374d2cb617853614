/** The copies of the collections that this archive owns, for the status page. Pure. */
import type { CopySummary } from "../../contract/copy-map.ts";
import type { Language } from "../../web/ui/language.ts";
import { copiesPath } from "../../web/ui/paths.ts";
import type { StateItem } from "../status/archive-state.ts";
import { COPY_TEXTS, findingOf, levelOf } from "./map-items.ts";

export function ownCopyItems(summaries: readonly CopySummary[], language: Language): readonly StateItem[] {
  const { title, states, advice } = COPY_TEXTS[language];
  return summaries
    .filter(({ isMirror, minCopies }) => !isMirror && minCopies !== undefined)
    .map((summary) => {
      const { collection, state } = summary;
      return {
        name: title(collection),
        path: copiesPath(collection),
        state: states[state],
        level: levelOf(summary),
        reason: findingOf(summary, language),
        nextStep: state === "TooFew" || state === "Unattainable" || state === "Unverified" ? advice[state] : undefined,
      };
    });
}
