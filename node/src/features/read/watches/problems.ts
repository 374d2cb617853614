/** Watches whose last check failed, or that notify nobody. */
import type { Settings } from "../../../archive/settings/settings.ts";
import { inEnglish } from "../../../web/ui/language.ts";
import type { ProblemSource } from "../../operate/status/problems.ts";
import { WATCHES_PATH } from "./paths.ts";
import type { Watches } from "./service.ts";
import { TEXTS } from "./watch-items.ts";

interface Needs {
  readonly settings: Pick<Settings, "list">;
  readonly staffWatches: Watches;
}

export const watchProblems: ProblemSource<Needs> = ({ settings, staffWatches }, { language }) =>
  settings.list("watches").flatMap((watch) => {
    const { problems } = staffWatches.statusOf(watch);
    if (problems.length === 0) return [];
    const { card, states } = TEXTS[language];
    const name = `${card.title}: ${watch.name}`;
    return {
      name,
      path: WATCHES_PATH,
      state: states.problem,
      level: "watch-failing",
      reason: inEnglish(problems.join("; ")),
    };
  });
