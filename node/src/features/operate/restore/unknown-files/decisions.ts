/** Whether to import the files that a restore has found in the bucket. */

import type { Decision, DecisionSource } from "../../decisions/decision.ts";
import type { FeatureNeeds } from "../needs.ts";
import { TEXTS, UNKNOWN_FILES_PATH } from "./pages.ts";

export const unknownFileDecisions: DecisionSource<FeatureNeeds> = async ({ unknownFiles }, { language, signal }) => {
  const t = TEXTS[language];
  const { length } = await unknownFiles.list(signal);
  const decision: Decision = {
    kind: "unknown-files",
    subject: t.title,
    path: UNKNOWN_FILES_PATH,
    happened: t.decision.happened(length),
    follows: `${t.decision.follows} ${t.dismissHint}`,
    needsPage: true,
    choices: [
      { name: "import", label: t.submit, operation: "unknown-files-import", input: {} },
      { name: "dismiss", label: t.dismiss, operation: "unknown-files-dismiss", input: {} },
    ],
    replaces: ({ code }) => code === "files-unknown",
  };
  return length === 0 ? [] : [decision];
};
