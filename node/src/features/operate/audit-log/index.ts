/** The audit log: who has changed what. */
import { defineFeature } from "../../feature.ts";
import { NEEDS } from "./needs.ts";

export const AUDIT_LOG = defineFeature({
  needs: NEEDS,
  operations: { "audit-log": async () => (await import("./operations.ts")).AUDIT_LOG_OPERATIONS },
  pages: async () => [(await import("./routes.ts")).changePageRoutes],
});
