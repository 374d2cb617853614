/** Opens a second archive beside the running one, for a restore drill. */

import type { OpenScratch } from "../../buckets/backup/drill/replay-sample.ts";
import type { NodeConfig } from "../../contract/config/config-schema.ts";
import { embeddedConfig } from "../../platform/config/config.ts";
import { NodeState } from "../../platform/lifecycle/node-state.ts";
import type { Logger } from "../../platform/observability/logging.ts";
import { createRegistry } from "../../platform/observability/registry.ts";
import { openArchive } from "./open-archive.ts";

export function scratchArchives({ limits }: NodeConfig, logger: Logger): OpenScratch {
  return async (dataDir, signal) => {
    const archive = openArchive({
      config: { ...embeddedConfig(dataDir), limits },
      entries: {},
      logger: logger.child({ task: "restore drill" }, { level: "warn" }),
      registry: createRegistry(),
      state: new NodeState(),
    });
    await archive.open(signal);
    const { captures, fileCaptures } = archive.services;
    return { captures, fileCaptures, [Symbol.asyncDispose]: () => archive.stop(signal) };
  };
}
