/** The collections that keep stricter rules than their settings have, until a user lifts them. */

import { inEnglish } from "../../../web/ui/language.ts";
import type { Decision, DecisionSource } from "../../operate/decisions/decision.ts";
import type { FeatureNeeds } from "./needs.ts";
import { collectionSettingsPath, TEXTS } from "./pages.ts";

export const inheritedRuleDecisions: DecisionSource<FeatureNeeds> = ({ services }, { nameOf, language }) => {
  const t = TEXTS[language].inherited;
  return services.collectionList.own().flatMap(({ name }): Decision | [] => {
    const summary = services.inheritedRules.of(name)?.summary;
    if (summary === undefined) return [];
    const subject = nameOf(name);
    return {
      kind: "inherited-rules",
      subject,
      path: collectionSettingsPath(name),
      version: summary,
      happened: t.happened(subject),
      follows: t.follows(inEnglish(summary)),
      needsPage: true,
      choices: [{ name: "lift", label: t.lift, operation: "collection-lift", input: { name } }],
      replaces: ({ code, collection, isInherited }) =>
        code === "collection-rules" && collection === name && isInherited === true,
    };
  });
};
