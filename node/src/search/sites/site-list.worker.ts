/** The thread of `site-list.ts`, the only one that opens `sites.db`. */
import { FileLocations } from "../../archive/locations/file-locations.ts";
import { openForReading } from "../../archive/storage/database.ts";
import { storageErrorOf } from "../../archive/storage/errors.ts";
import { threadMain } from "../../platform/threads/this-thread.ts";
import { handleCalls } from "../../platform/threads/worker-calls.ts";
import { CatalogReads } from "./catalog-reads.ts";
import { openForCatalog } from "./other-catalog.ts";
import { siteCalls } from "./site-calls.ts";
import type { SiteListCalls, SiteListFiles } from "./site-list.ts";

export const main = await threadMain((paths: SiteListFiles) => {
  let calls: SiteListCalls | undefined;

  function open(): SiteListCalls {
    const catalog = new CatalogReads(openForReading(paths.catalog));
    return siteCalls(openForCatalog(paths.sites, catalog), catalog, new FileLocations(paths.locations));
  }

  handleCalls(
    () => {
      calls ??= open();
      return calls;
    },
    { name: "site list", errorOf: (error) => storageErrorOf(error, paths.sites) },
  );
});
