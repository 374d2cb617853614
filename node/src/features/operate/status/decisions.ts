/**
 * Puts the warnings that stay until they are dismissed, such as `identity-replaced`, on the list of decisions that wait for an
 * administrator. Each has one button, which dismisses the warning.
 */

import { LASTING_CODES } from "../../../platform/lifecycle/lasting-warnings.ts";
import { inEnglish } from "../../../web/ui/language.ts";
import type { Decision, DecisionSource } from "../decisions/decision.ts";
import { DECISION_TEXTS } from "../decisions/pages.ts";
import type { FeatureNeeds } from "./needs.ts";

export const warningDecisions: DecisionSource<FeatureNeeds> = ({ lastingWarnings }, { language }) => {
  const t = DECISION_TEXTS[language].warnings;
  return LASTING_CODES.flatMap((code): Decision | [] => {
    const cause = lastingWarnings.causeOf(code);
    if (cause === undefined) return [];
    return {
      ...t[code],
      kind: code,
      path: "/state",
      version: cause,
      details: [inEnglish(cause)],
      choices: [{ name: "dismiss", label: t.dismiss, operation: "warning-dismiss", input: { code } }],
      replaces: (problem) => problem.code === code,
      isAboutDamage: true,
    };
  });
};
