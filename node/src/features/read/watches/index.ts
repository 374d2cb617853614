/** Watches: feeds of the changes of a page and of new matches of a search, and notifications about both for staff. */

import { defineFeature } from "../../feature.ts";
import { NEEDS } from "./needs.ts";
import type { Watches } from "./service.ts";

declare module "../../primary-services.ts" {
  interface PrimaryServices {
    readonly staffWatches: Watches;
  }
}

export const WATCHES = defineFeature({
  needs: NEEDS,
  operations: { watch: async () => (await import("./operations.ts")).WATCH_OPERATIONS },
  pages: async () => [(await import("./routes.ts")).watchPageRoutes, (await import("./feed-routes.ts")).feedRoutes],
  problems: { watches: async () => (await import("./problems.ts")).watchProblems },
});
