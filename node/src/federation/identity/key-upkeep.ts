/**
 * Checks the key files of a running node for damage every hour, and renews the keys that are due. This is for nodes whose keys
 * no Kubernetes operator manages. It only writes the files: the node watches them, and loads the new keys by itself.
 */
import type { Component } from "../../platform/lifecycle/component.ts";
import type { NodeState } from "../../platform/lifecycle/node-state.ts";
import type { Logger } from "../../platform/observability/logging.ts";
import { Scheduler } from "../../platform/scheduling/scheduler.ts";
import { findKeyDamage } from "./key-damage.ts";
import { ensureLocalIdentity, localNodeId } from "./local-identity.ts";

const CHECK_EVERY_MS = 3_600_000;

export interface KeyUpkeep extends Component {
  /**
   * Checks the key files now, and raises or clears the problem `key-damaged` in the node's status.
   *
   * @returns a message for each damaged file, which says what is wrong with it
   */
  readonly verify: () => Promise<readonly string[]>;
}

export function createKeyUpkeep(
  folders: { readonly keys: string; readonly accessTokenFile: string },
  { state, logger, now }: { readonly state: NodeState; readonly logger: Logger; readonly now: () => Date },
): KeyUpkeep {
  const report = state.reporter("key-damaged");
  // Keys are not renewed if the key folder was emptied while the node runs. An empty folder looks like that of a new archive,
  // so a renewal would create a new identity key, and with it another node id.
  const isEmptied = async () => (await localNodeId(folders.keys)) === undefined;
  const verify = async () => {
    const causes = Array.from((await findKeyDamage(folders.keys)).values(), ({ message }) => message);
    if (causes.length === 0 && (await isEmptied())) causes.push(`${folders.keys}: the keys are missing`);
    for (const cause of causes) logger.error(cause);
    report(causes);
    return causes;
  };
  const checks = new Scheduler({
    schedule: { intervalMs: CHECK_EVERY_MS },
    run: async () => {
      await verify();
      if (!(await isEmptied()) && (await ensureLocalIdentity(folders, now()))) logger.info("keys renewed");
      return undefined;
    },
    onError: (err) => {
      logger.error({ err }, "keys cannot be renewed");
      return undefined;
    },
  });
  return {
    name: "key upkeep",
    verify,
    start: async () => {
      await verify();
      checks.start();
    },
    stop: () => checks.stop(),
  };
}
