/** Copies of captures from archives that speak Memento or CDX. */
import { dataFiles } from "../../platform/config/data-files.ts";
import type { Core, Feature } from "../feature.ts";
import { archiveCopyRoutes } from "./api.ts";
import { ArchiveCopies } from "./archive-copies.ts";
import { CopyStore } from "./copy-store.ts";
import { archiveCopyProblems } from "./problems.ts";
import { archiveCopyPageRoutes } from "./routes.ts";

type Needs = Pick<Core, "config" | "services" | "intake" | "withheld" | "search" | "logger">;

export const ARCHIVE_COPIES = {
  pages: [archiveCopyPageRoutes],
  apis: [archiveCopyRoutes],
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
} satisfies Feature;
