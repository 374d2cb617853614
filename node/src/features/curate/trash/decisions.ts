/** The files that a takedown has moved into the trash, where they stay until a user decides. */

import type { Decision, DecisionSource } from "../../operate/decisions/decision.ts";
import type { FeatureNeeds } from "./needs.ts";
import { TEXTS, TRASH_PATH } from "./pages.ts";

export const trashDecisions: DecisionSource<FeatureNeeds> = async ({ trash }, { nameOf, language, signal }) => {
  const t = TEXTS[language];
  return (await trash.toReview(signal)).map(({ collection, hash, filename: subject = hash }): Decision => {
    const input = { collection, hash };
    return {
      kind: "trashed-file",
      subject,
      path: TRASH_PATH,
      happened: t.decision.happened(subject, nameOf(collection)),
      follows: t.decision.follows,
      choices: [
        {
          name: "erase",
          label: t.erase,
          operation: "trash-erase-file",
          input,
          question: "remove",
          isDestructive: true,
        },
        { name: "restore", label: t.restore, operation: "trash-restore-file", input, question: "restore" },
      ],
      replaces: ({ code }) => code === "trash-unreviewed",
    };
  });
};
