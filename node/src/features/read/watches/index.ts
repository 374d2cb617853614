/** Watches: feeds of the changes of a page and of new matches of a search, and notifications about both for staff. */

import { dataFiles } from "../../../platform/config/data-files.ts";
import { type Core, defineFeature } from "../../feature.ts";
import { NEEDS } from "./needs.ts";
import { watchProblems } from "./problems.ts";
import type { Watches } from "./service.ts";
import { Watcher, type WatcherParts } from "./watcher.ts";

type Needs = Pick<Core, "config" | "services" | "access" | "logger">;

declare module "../../primary-services.ts" {
  interface PrimaryServices {
    readonly staffWatches: Watches;
  }
}

export const WATCHES = defineFeature({
  needs: NEEDS,
  operations: { watch: async () => (await import("./operations.ts")).WATCH_OPERATIONS },
  pages: async () => [(await import("./routes.ts")).watchPageRoutes, (await import("./feed-routes.ts")).feedRoutes],
  problems: { watches: watchProblems },
  create({ config, services, access, logger }: Needs, channels: WatcherParts["channels"]) {
    const file = dataFiles(config.dataDir).watches;
    const nowMs = () => Date.now();
    const watcher = new Watcher({ file, settings: services.settings, services, access, channels, nowMs, logger });
    return { services: { staffWatches: watcher }, component: watcher };
  },
});
