/** The files that a takedown has moved into the trash, where they stay until a user decides. */

import type { Decision, DecisionSource } from "../../operate/decisions/decision.ts";
import type { FeatureNeeds } from "./needs.ts";
import { TEXTS, TRASH_PATH } from "./pages.ts";

export const trashDecisions: DecisionSource<FeatureNeeds> = async ({ trash }, { nameOf, language, signal }) => {
  const t = TEXTS[language];
  return (await trash.toReview(signal)).map(({ collection, hash, filename: subject = hash, isAbsent }): Decision => {
    const input = { collection, hash };
    const erase = { name: "erase", label: t.erase, question: "remove", isDestructive: true } as const;
    return {
      kind: "trashed-file",
      subject,
      path: TRASH_PATH,
      happened: t.decision.happened(subject, nameOf(collection)),
      follows: isAbsent ? t.decision.absent : t.decision.follows,
      choices: isAbsent
        ? [{ ...erase, operation: "withdraw", input: { ...input, erase: true } }]
        : [
            { ...erase, operation: "trash-erase-file", input },
            { name: "restore", label: t.restore, operation: "trash-restore-file", input, question: "restore" },
          ],
      replaces: ({ code }) => code === "trash-unreviewed",
    };
  });
};
