/** Sync policies, which select the files that this archive copies from its peers. */
import { defineFeature } from "../../feature.ts";
import { NEEDS } from "./needs.ts";

export const SYNC_POLICIES = defineFeature({
  needs: NEEDS,
  operations: {
    policy: async () => (await import("./operations.ts")).POLICY_OPERATIONS,
    "copy-source": async () => (await import("./source-operations.ts")).COPY_SOURCE_OPERATIONS,
  },
  pages: async () => [(await import("./routes.ts")).policyRoutes],
  problems: { "copy-sources": async () => (await import("./attention.ts")).sourceProblems },
  decisions: { "copy-sources": async () => (await import("./attention.ts")).sourceDecisions },
});
