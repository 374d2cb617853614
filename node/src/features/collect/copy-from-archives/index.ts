/** Copies of captures from archives that speak Memento or CDX. */

import { defineFeature } from "../../feature.ts";
import type { ArchiveCopies } from "./archive-copies.ts";
import { NEEDS } from "./needs.ts";

declare module "../../primary-services.ts" {
  interface PrimaryServices {
    readonly archiveCopies: ArchiveCopies;
  }
}

export const ARCHIVE_COPIES = defineFeature({
  needs: NEEDS,
  operations: { "archive-copy": async () => (await import("./operations.ts")).ARCHIVE_COPY_OPERATIONS },
  apis: { "archive-copy": async () => (await import("./api.ts")).archiveCopyRoutes },
  pages: async () => [(await import("./routes.ts")).archiveCopyPageRoutes],
  problems: { "archive-copies": async () => (await import("./problems.ts")).archiveCopyProblems },
});
