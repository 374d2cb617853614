/** Sources: folders, buckets and servers from which archive files are imported, or served in place. */

import { defineFeature } from "../../feature.ts";
import { NEEDS } from "./needs.ts";
import type { SourceService } from "./source-service.ts";

declare module "../../primary-services.ts" {
  interface PrimaryServices {
    readonly sources: SourceService;
  }
}

export const SOURCES = defineFeature({
  needs: NEEDS,
  operations: { source: async () => (await import("./operations.ts")).SOURCE_OPERATIONS },
  pages: async () => [(await import("./routes.ts")).sourcePageRoutes],
});
