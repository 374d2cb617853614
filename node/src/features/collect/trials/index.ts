/** Trials: runs of sites and crawls that only the staff sees, until somebody keeps or discards them. */
import { defineFeature } from "../../feature.ts";
import { NEEDS } from "./needs.ts";

export const TRIALS = defineFeature({
  needs: NEEDS,
  operations: { trial: async () => (await import("./operations.ts")).TRIAL_OPERATIONS },
  pages: async () => [(await import("./routes.ts")).trialPageRoutes],
  decisions: { trials: async () => (await import("./decisions.ts")).trialDecisions },
});
