/** Translated texts that cannot be used, and chosen languages that do not exist. */
import type { ArchiveServices } from "../../../archive/archive.ts";
import { unknownLanguages } from "../../../archive/settings/appearance-fields.ts";
import { inEnglish } from "../../../web/ui/language.ts";
import { translationOf } from "../../../web/ui/texts/translation.ts";
import { STATE_TEXTS, stepAt } from "../../operate/status/archive-state.ts";
import type { ProblemSource } from "../../operate/status/problems.ts";
import { firstOf, PATHS, TEXTS } from "./pages.ts";

export const translationProblems: ProblemSource<Pick<ArchiveServices, "settings">> = ({ settings }, { language }) => {
  const chosen = settings.get("appearance", "languages")?.value.languages ?? [];
  const missing = unknownLanguages(settings, chosen).map((tag) => ({ tag, reason: TEXTS[language].missing }));
  const mistaken = settings.list("translations").flatMap((entry) => {
    const { problems } = translationOf(entry);
    return problems.length === 0
      ? []
      : { tag: entry.language, reason: TEXTS[language].mistakes(inEnglish(firstOf(problems))) };
  });
  return [...missing, ...mistaken].map(({ tag, reason }) => ({
    level: "setting-invalid",
    name: TEXTS[language].named(tag),
    state: STATE_TEXTS[language].invalid.state,
    reason,
    nextStep: stepAt(PATHS.list, TEXTS[language].step),
  }));
};
