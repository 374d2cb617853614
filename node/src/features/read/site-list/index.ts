/** The sites of a collection, as readers browse and download them. */
import { defineFeature } from "../../feature.ts";
import { NEEDS } from "./needs.ts";

export const SITE_LIST = defineFeature({
  needs: NEEDS,
  operations: { site: async () => (await import("./operations.ts")).SITE_OPERATIONS },
  apis: { "site-list": async () => (await import("./api.ts")).siteListRoutes },
  pages: async () => [(await import("./routes.ts")).siteListPageRoutes],
});
