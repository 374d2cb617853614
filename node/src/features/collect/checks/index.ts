/** Quality checks: compares replayed pages with their screenshots, fetches what they lack, and keeps reviews. */

import { defineFeature } from "../../feature.ts";
import type { Comparisons } from "./comparisons.ts";
import type { MissingFetches } from "./missing-fetches.ts";
import { NEEDS } from "./needs.ts";
import type { Reviews } from "./reviews.ts";

declare module "../../primary-services.ts" {
  interface PrimaryServices {
    readonly comparisons: Comparisons;
    readonly missingFetches: MissingFetches;
    readonly reviews: Reviews;
  }
}

export const CHECKS = defineFeature({
  needs: NEEDS,
  operations: { check: async () => (await import("./operations.ts")).CHECK_OPERATIONS },
  apis: {
    check: async () => (await import("./api.ts")).checkRoutes,
    "missing-resources": async () => (await import("./missing-api.ts")).missingResourcesRoutes,
  },
  pages: async () => [(await import("./routes.ts")).checkPageRoutes],
});
