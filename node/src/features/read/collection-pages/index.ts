/** The home page, and the pages that show a collection and its files to readers. */
import { defineFeature } from "../../feature.ts";
import { NEEDS } from "./needs.ts";

export const COLLECTION_PAGES = defineFeature({
  needs: NEEDS,
  pages: async () => [
    (await import("./home-routes.ts")).homeRoutes,
    (await import("./routes.ts")).collectionPageRoutes,
  ],
});
