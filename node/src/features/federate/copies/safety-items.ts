/** Words and colours for the state of a collection. Pure. */

import type { Safety, SafetyState } from "../../../contract/reports/collection-safety.ts";
import { catalog } from "../../../web/ui/catalog.ts";
import { type Html, html } from "../../../web/ui/html.ts";
import type { Language } from "../../../web/ui/language.ts";

const TEXTS = catalog("copies");

export const SAFETY_LEVELS = {
  damaged: "attention",
  orphaned: "attention",
  "at-risk": "attention",
  unknown: "waiting",
  copying: "waiting",
  "single-copy": "waiting",
  safe: "good",
} as const satisfies Record<SafetyState, string>;

export function safetyLabel({ state, cause }: Safety, language: Language): string {
  return TEXTS[language].safety.states[cause === "deleted" ? cause : state];
}

export function safetyMark(safety: Safety, language: Language): Html {
  return html`<span class="mark ${SAFETY_LEVELS[safety.state]}">${safetyLabel(safety, language)}</span>`;
}

/** The cause, and who can do what. */
export function safetyAdvice({ state, cause, actor }: Safety, language: Language): string | undefined {
  const key = cause ?? state;
  if (key === "safe" || key === "unknown" || key === "at-risk") return undefined;
  return TEXTS[language].safety.advice[key](actor?.name ?? "");
}
