/** The component that adds later restrictions to the plain lists. It is separate, so that those for restores never wait for it. */
import type { BackupLocation } from "../../../contract/config/bucket-fields.ts";
import type { Component } from "../../../platform/lifecycle/component.ts";
import { Scheduler } from "../../../platform/scheduling/scheduler.ts";
import type { Backups, BackupsParts } from "../backups.ts";
import { reportedMessage } from "../requests.ts";
import type { ListServices } from "./survey.ts";

interface Parts extends Pick<BackupsParts, "survey" | "nodeId" | "state"> {
  readonly services: ListServices;
  readonly destination: BackupLocation;
  readonly backups: Pick<Backups, "status">;
}

const POLL_MS = 5_000;
/** During a long series of withdrawals, the lists take at most a tenth of the time. */
const PAUSE = { factor: 10, maxMs: 5 * 60_000 } as const;

export function createLaterLists({ services, backups, nodeId, state, ...parts }: Parts): Component {
  const { collectionList, withdrawnPages, withdrawals } = services;
  let failure: string | undefined;
  state.check("backup-lacks-restrictions", () => (backups.status()?.problem === undefined ? failure : undefined));
  let sent: { readonly mark?: string; readonly key?: string | undefined } = {};
  const run = async (signal: AbortSignal): Promise<number> => {
    const { check, available = [] } = backups.status() ?? {};
    const withdrawn = collectionList.all().reduce((sum, { name }) => sum + withdrawals.countsIn(name).files, 0);
    const mark = [collectionList.digest, withdrawnPages.digest, withdrawn, available[0]].join();
    const beganMs = performance.now();
    // The check of the bucket reports why it cannot be used.
    if (mark !== sent.mark && check === undefined) {
      const { sendLaterRestrictions } = await import("./bucket-lists.ts");
      sent = {
        mark,
        key: await sendLaterRestrictions(
          { ...parts, fence: state.fence, archive: nodeId(), previous: sent.key },
          signal,
        ),
      };
    }
    failure = undefined;
    return POLL_MS + Math.min(PAUSE.maxMs, PAUSE.factor * (performance.now() - beganMs));
  };
  const onError = (error: unknown): number => {
    failure = `recent restrictions may be missing from the plain lists of the backups: ${reportedMessage(error)}`;
    return POLL_MS;
  };
  const scheduler = new Scheduler({ schedule: {}, run, onError });
  return {
    name: "plain lists",
    start: async () => {
      scheduler.runBy(Date.now() + POLL_MS);
      scheduler.start();
    },
    stop: () => scheduler.stop(),
  };
}
