/** Creates the services of watches on the primary. */

import { dataFiles } from "../../../platform/config/data-files.ts";
import type { Core } from "../../feature.ts";
import { Watcher, type WatcherParts } from "./watcher.ts";

type Needs = Pick<Core, "config" | "services" | "access" | "logger">;

export function createWatches({ config, services, access, logger }: Needs, channels: WatcherParts["channels"]) {
  const file = dataFiles(config.dataDir).watches;
  const nowMs = () => Date.now();
  const watcher = new Watcher({ file, settings: services.settings, services, access, channels, nowMs, logger });
  return { services: { staffWatches: watcher }, component: watcher };
}
