/** Which archives keep copies of each collection, and whether those are enough. */
import { defineFeature } from "../../feature.ts";
import { NEEDS } from "./needs.ts";

export const COPIES = defineFeature({
  needs: NEEDS,
  operations: { copy: async () => (await import("./operations.ts")).COPY_OPERATIONS },
  apis: { "copy-report": async () => (await import("./api.ts")).copyReportRoutes },
  pages: async () => [(await import("./routes.ts")).copyPageRoutes],
  problems: { copies: async () => (await import("./status-items.ts")).copyProblems },
});
