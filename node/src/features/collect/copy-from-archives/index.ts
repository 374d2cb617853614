/** Copies of captures from archives that speak Memento or CDX. */

import { dataFiles } from "../../../platform/config/data-files.ts";
import { type Core, defineFeature } from "../../feature.ts";
import { ArchiveCopies } from "./archive-copies.ts";
import { CopyStore } from "./copy-store.ts";
import { NEEDS } from "./needs.ts";
import { archiveCopyProblems } from "./problems.ts";

type Needs = Pick<Core, "config" | "services" | "intake" | "withheld" | "search" | "logger">;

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
  problems: { "archive-copies": archiveCopyProblems },
  create({ config, services, intake, withheld, search, logger }: Needs) {
    const files = dataFiles(config.dataDir);
    const archiveCopies = new ArchiveCopies({
      ...{ intake, withheld, logger },
      collections: services.collectionList.allAsWritten,
      archives: search.otherArchives,
      holdings: services.holdings,
      incoming: files.incoming,
      store: new CopyStore(files.archiveCopies),
    });
    return { services: { archiveCopies }, component: archiveCopies };
  },
});
