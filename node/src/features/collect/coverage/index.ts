/** Coverage checks: which sites of a list this archive, its peers and other archives have. */

import { defineFeature } from "../../feature.ts";
import type { CoverageChecks } from "./coverage-checks.ts";
import { NEEDS } from "./needs.ts";

declare module "../../primary-services.ts" {
  interface PrimaryServices {
    readonly coverage: CoverageChecks;
  }
}

export const COVERAGE = defineFeature({
  needs: NEEDS,
  operations: { coverage: async () => (await import("./operations.ts")).COVERAGE_OPERATIONS },
  apis: { coverage: async () => (await import("./api.ts")).coverageRoutes },
  pages: async () => [(await import("./routes.ts")).coveragePageRoutes],
});
