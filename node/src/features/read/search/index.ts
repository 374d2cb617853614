/** Full-text search, downloads of its results, and what the index has left out. */
import { defineFeature } from "../../feature.ts";
import { NEEDS } from "./needs.ts";

export const SEARCH = defineFeature({
  needs: NEEDS,
  operations: {
    omission: async () => (await import("./omissions/operations.ts")).OMISSION_OPERATIONS,
    search: async () => (await import("./operations.ts")).SEARCH_OPERATIONS,
  },
  apis: { search: async () => (await import("./api.ts")).searchRoutes },
  pages: async () => [
    (await import("./routes.ts")).searchPageRoutes,
    (await import("./download-routes.ts")).searchDownloadRoutes,
  ],
});
