/** Creates the fixity pass of a primary or a read replica, with its metrics and its problem. */
import { existsSync } from "node:fs";
import type { Registry } from "prom-client";
import type { ArchiveServices } from "../../archive/archive.ts";
import { FixityPass } from "../../archive/integrity/fixity-pass.ts";
import { createFixityMetrics } from "../../archive/integrity/metrics.ts";
import type { NodeConfig } from "../../contract/config/config-schema.ts";
import { dataFiles } from "../../platform/config/data-files.ts";
import type { NodeState } from "../../platform/lifecycle/node-state.ts";
import type { Logger } from "../../platform/observability/logging.ts";

interface Parts {
  readonly config: NodeConfig;
  readonly services: Pick<ArchiveServices, "stored">;
  readonly registry: Registry;
  readonly state: NodeState;
  readonly logger: Logger;
}

/** With a bucket, only the primary runs the pass. */
export function fixityOfReplica(parts: Parts): readonly FixityPass[] {
  return parts.config.objectStore === undefined ? [createFixityPass(parts, "replica")] : [];
}

/** Call it before the copy map starts. */
export function createFixityPass(
  { config, services, registry, state, logger }: Parts,
  member: "primary" | "replica",
): FixityPass {
  const files = dataFiles(config.dataDir);
  const ofPrimary = existsSync(files.copyMap) ? "kept" : "lost";
  const copyMap = member === "primary" ? ofPrimary : "none";
  // With a bucket, the pass is the archive's and not the volume's, so a promoted replica continues it.
  const file = config.objectStore === undefined ? files.fixity : files.bucketFixity;
  const pass = new FixityPass({ file, stored: services.stored, copyMap, logger });
  createFixityMetrics(registry, pass);
  state.check("fixity-overdue", () => pass.overdue);
  return pass;
}
