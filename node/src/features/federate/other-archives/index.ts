/** Other archives: those that speak only Memento or CDX, and that lookups can include. */
import { defineFeature } from "../../feature.ts";
import { NEEDS } from "./needs.ts";

export const OTHER_ARCHIVES = defineFeature({
  needs: NEEDS,
  operations: { "other-archive": async () => (await import("./operations.ts")).OTHER_ARCHIVE_OPERATIONS },
  pages: async () => [(await import("./routes.ts")).otherArchivePageRoutes],
  problems: { "other-archives": async () => (await import("./problems.ts")).otherArchiveProblems },
});
