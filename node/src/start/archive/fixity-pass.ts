/** Creates the fixity pass of a primary or a read replica, with its metrics and its problem. */
import { existsSync } from "node:fs";
import type { Registry } from "prom-client";
import type { ArchiveServices } from "../../archive/archive.ts";
import { FixityPass, noteRelief } from "../../archive/integrity/fixity-pass.ts";
import { createFixityMetrics } from "../../archive/integrity/metrics.ts";
import type { NodeConfig } from "../../contract/config/config-schema.ts";
import { dataFiles } from "../../platform/config/data-files.ts";
import type { Component } from "../../platform/lifecycle/component.ts";
import type { NodeState } from "../../platform/lifecycle/node-state.ts";
import type { Logger } from "../../platform/observability/logging.ts";

interface Parts {
  readonly config: NodeConfig;
  readonly services: Pick<ArchiveServices, "stored">;
  readonly registry: Registry;
  readonly state: NodeState;
  readonly logger: Logger;
}

/** A replica of an archive with a bucket runs no pass, and only notes that. */
export function fixityOfReplica(parts: Parts): Component {
  const { config, logger } = parts;
  if (config.objectStore === undefined) return createFixityPass(parts, "replica");
  return {
    name: "fixity pass",
    start: () =>
      noteRelief(dataFiles(config.dataDir).fixity).catch((err: unknown) => {
        logger.warn({ err }, "cannot save the progress of the fixity pass");
      }),
    stop: () => Promise.resolve(),
  };
}

/** Call it before the copy map starts. */
export function createFixityPass(
  { config, services, registry, state, logger }: Parts,
  member: "primary" | "replica",
): Component {
  const files = dataFiles(config.dataDir);
  const ofPrimary = existsSync(files.copyMap) ? "kept" : "lost";
  const copyMap = member === "primary" ? ofPrimary : "none";
  const pass = new FixityPass({ file: files.fixity, stored: services.stored, copyMap, logger });
  createFixityMetrics(registry, pass);
  state.check("fixity-overdue", () => pass.overdue);
  return pass;
}
