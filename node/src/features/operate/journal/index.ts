/** Checking and repairing the journal. */
import { defineFeature } from "../../feature.ts";
import { NEEDS } from "./needs.ts";

export const JOURNAL = defineFeature({
  needs: NEEDS,
  operations: { journal: async () => (await import("./operations.ts")).JOURNAL_OPERATIONS },
  decisions: { journal: async () => (await import("./decisions.ts")).journalDecisions },
});
