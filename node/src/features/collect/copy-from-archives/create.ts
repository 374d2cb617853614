/** Creates the services of copies from other archives on the primary. */

import { dataFiles } from "../../../platform/config/data-files.ts";
import type { Core } from "../../feature.ts";
import { ArchiveCopies } from "./archive-copies.ts";
import { CopyStore } from "./copy-store.ts";

type Needs = Pick<Core, "config" | "services" | "intake" | "withheld" | "search" | "logger">;

export function createArchiveCopies({ config, services, intake, withheld, search, logger }: Needs) {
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
}
