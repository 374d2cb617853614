/** Restoring from a backup or from holders, reopening collections afterwards, and files that the journal does not know. */
import { defineFeature } from "../../feature.ts";
import { NEEDS } from "./needs.ts";

export const RESTORE = defineFeature({
  needs: NEEDS,
  operations: {
    restore: async () => (await import("./operations.ts")).RESTORE_OPERATIONS,
    "unknown-file": async () => (await import("./unknown-files/operations.ts")).UNKNOWN_FILE_OPERATIONS,
  },
  pages: async () => [
    (await import("./routes.ts")).restorePageRoutes,
    (await import("./unknown-files/routes.ts")).unknownFileRoutes,
  ],
  decisions: {
    restores: async () => (await import("./decisions.ts")).reopeningDecisions,
    "unknown-rules": async () => (await import("./decisions.ts")).newRuleDecisions,
    "unknown-files": async () => (await import("./unknown-files/decisions.ts")).unknownFileDecisions,
  },
});
