/** The thread that reads the URL lists of crawls, so that large lists delay neither the node nor its crawls. */
import { join } from "node:path";
import { storageErrorOf } from "../../../archive/storage/errors.ts";
import { threadMain } from "../../../platform/threads/this-thread.ts";
import { handleCalls } from "../../../platform/threads/worker-calls.ts";
import type { UrlCalls } from "./crawl-urls.ts";
import { FRONTIER_FILE } from "./frontier-schema.ts";
import { listUrls } from "./frontier-urls.ts";
import { listSeeds } from "./seed-results.ts";

export const main = await threadMain(({ folder }: { readonly folder: string }) => {
  const calls: UrlCalls = {
    list: ({ name, query }) => listUrls(join(folder, name, FRONTIER_FILE), query),
    seeds: ({ name, query }) => listSeeds(join(folder, name, FRONTIER_FILE), query),
  };

  handleCalls(() => calls, { name: "crawl URLs", errorOf: (error) => storageErrorOf(error, folder) });
});
