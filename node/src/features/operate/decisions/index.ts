/** The list of everything that waits for an administrator. Each feature declares its own decisions. */
import { defineFeature } from "../../feature.ts";
import { NEEDS } from "./needs.ts";

export const DECISIONS = defineFeature({
  needs: NEEDS,
  operations: { decision: async () => (await import("./operations.ts")).DECISION_OPERATIONS },
  pages: async () => [(await import("./routes.ts")).decisionRoutes],
});
