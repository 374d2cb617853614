/** Opens the archive of a stopped node for one command. */

import { NodeState } from "../../platform/lifecycle/node-state.ts";
import { createLogger } from "../../platform/observability/logging.ts";
import { createRegistry } from "../../platform/observability/registry.ts";
import { stoppedConfig } from "../../start/archive/last-run.ts";
import { type Archive, openArchive } from "../../start/archive/open-archive.ts";

/** Work that is left from the last run is not interrupted, because that would save no time. */
export const NEVER = new AbortController().signal;

/** The caller must hold the folder's lock. */
export async function openStoppedArchive(
  dataDir: string,
): Promise<AsyncDisposable & Pick<Archive, "services" | "startIndexing">> {
  const config = await stoppedConfig(dataDir);
  const logger = createLogger("warn", config.name);
  const archive = openArchive({ config, entries: {}, logger, registry: createRegistry(), state: new NodeState() });
  await archive.open(NEVER);
  return { ...archive, [Symbol.asyncDispose]: () => archive.stop(NEVER) };
}
