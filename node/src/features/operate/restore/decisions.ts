/** The collections that stay closed after a restore until their record is found, or a user reopens them or sets their rules. */

import { inEnglish } from "../../../web/ui/language.ts";
import { collectionSettingsPath } from "../../curate/collection-settings/pages.ts";
import type { Decision, DecisionSource } from "../decisions/decision.ts";
import type { FeatureNeeds } from "./needs.ts";
import { RESTORE_PATH, TEXTS } from "./pages.ts";

export const reopeningDecisions: DecisionSource<FeatureNeeds> = async ({ recovery }, { nameOf, language, signal }) => {
  const t = TEXTS[language];
  const closed = (await recovery.status(signal)).filter(({ isClosed }) => isClosed);
  return closed.map(({ collection: name, problem }): Decision => {
    const subject = nameOf(name);
    return {
      kind: "closed-collection",
      subject,
      path: RESTORE_PATH,
      happened: t.closedBecause(subject),
      details: problem === undefined ? [] : [inEnglish(problem)],
      follows: t.closed(collectionSettingsPath(name)),
      choices: [
        {
          name: "reopen",
          label: t.reopen,
          operation: "collection-reopen",
          input: { name },
          question: "reopen",
          isDestructive: true,
        },
      ],
    };
  });
};

/** These decisions offer no choices, because only an administrator knows which rules the collections should have. */
export const newRuleDecisions: DecisionSource<FeatureNeeds> = ({ collectionList }, { nameOf, language }) => {
  const t = TEXTS[language];
  const closed = collectionList.own().filter(({ name }) => collectionList.needsNewRules(name));
  return closed.map(({ name }): Decision => {
    const subject = nameOf(name);
    const texts = { subject, happened: t.rulesUnknown(subject), follows: t.setRules };
    return { kind: "unknown-rules", path: collectionSettingsPath(name), ...texts, choices: [], needsPage: true };
  });
};
