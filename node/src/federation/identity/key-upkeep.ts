/** Checks and renews the keys of a running node that has no operator. The file watcher then loads the new files. */
import type { Component } from "../../platform/lifecycle/component.ts";
import type { NodeState } from "../../platform/lifecycle/node-state.ts";
import type { Logger } from "../../platform/observability/logging.ts";
import { Scheduler } from "../../platform/scheduling/scheduler.ts";
import { findKeyDamage } from "./key-damage.ts";
import { ensureLocalIdentity, localNodeId } from "./local-identity.ts";

const CHECK_EVERY_MS = 3_600_000;

export interface KeyUpkeep extends Component {
  /** Reads the keys now, and updates the problem. @returns what is wrong with each damaged file */
  readonly verify: () => Promise<readonly string[]>;
}

export function createKeyUpkeep(
  folders: { readonly keys: string; readonly accessTokenFile: string },
  { state, logger, now }: { readonly state: NodeState; readonly logger: Logger; readonly now: () => Date },
): KeyUpkeep {
  const report = state.reporter("key-damaged");
  // Keys are not renewed in a folder that was emptied. It looks like that of a new archive, so a renewal would create
  // another identity in it.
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
