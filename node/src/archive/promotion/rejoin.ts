/**
 * Makes a member a replica of a promoted primary. Its journal may have lines that the new primary lacks, especially if
 * it is the former primary. It then sends their files, withdrawals and settings to the primary before it drops the
 * lines, and serves no requests until that is done.
 */

import { existsSync } from "node:fs";
import type { PrimaryAssignment } from "../../contract/admin/primary-assignment.ts";
import { messageOf } from "../../contract/coded-error.ts";
import { dataFiles } from "../../platform/config/data-files.ts";
import type { Component } from "../../platform/lifecycle/component.ts";
import type { NodeState, Report } from "../../platform/lifecycle/node-state.ts";
import { aborted } from "../../platform/lifecycle/unless-aborted.ts";
import type { Logger } from "../../platform/observability/logging.ts";
import { background } from "../../platform/scheduling/background.ts";
import { backoffMs } from "../../platform/scheduling/backoff.ts";
import type { ArchiveServices } from "../archive.ts";
import { damageError, WHOLE_JOURNAL } from "../journal-fixity/damaged-lines.ts";
import { ReplicaProgress } from "../replica/progress.ts";
import { commonLength, type HandOverParts, handOver } from "./hand-over.ts";
import { isJoined } from "./roles.ts";
import { readTerm, saveDivergedLines, writeTerm } from "./term-file.ts";

export interface RejoinParts extends Pick<HandOverParts, "connection" | "credentials" | "primary"> {
  readonly dataDir: string;
  readonly assignment: PrimaryAssignment;
  /** Whether this member is the former primary, which has stepped down. */
  readonly isReleased: boolean;
  readonly services: Pick<ArchiveServices, "journal" | "journalFixity" | "stored">;
  readonly state: NodeState;
  readonly logger: Pick<Logger, "warn">;
  /** Closes and reopens the archive. Aborts the signal of `start`. */
  readonly restart: () => void;
}

const RETRY = { firstMs: 250, maxMs: 30_000 } as const;

/** Starts after the archive, and before the follower and the public listeners. */
export function createRejoin(parts: RejoinParts): Component {
  return {
    name: "rejoin after a promotion",
    start: async (signal) => {
      if (parts.isReleased) await markComplete(parts, signal);
      else if (!isJoined(parts.assignment, (await readTerm(parts.dataDir)).joined)) await rejoin(parts, signal);
    },
    stop: async () => undefined,
  };
}

/** The former primary has all files, so it may serve reads although there is no primary to compare with. */
async function markComplete({ dataDir, services }: RejoinParts, signal: AbortSignal): Promise<void> {
  const { replica, takingBack } = dataFiles(dataDir);
  const mayHaveLostFiles = (await services.journal.place(signal)).bytes === 0 || existsSync(takingBack);
  if (mayHaveLostFiles) return;
  const progress = new ReplicaProgress(replica);
  await progress.load();
  await progress.caughtUp(new Date());
}

async function rejoin(parts: RejoinParts, signal: AbortSignal): Promise<void> {
  const { assignment, state, logger } = parts;
  const note = state.reporter("replica-not-following");
  if (assignment.state !== "Active") {
    note("this replica missed a promotion, and waits until the new primary is active");
    await aborted(signal);
  }
  for (let failures = 1; ; failures += 1) {
    signal.throwIfAborted();
    try {
      await reconcile(parts, note, signal);
      return;
    } catch (error) {
      signal.throwIfAborted();
      const reason = messageOf(error);
      note(`this replica cannot rejoin the promoted primary ${assignment.name} yet, and keeps its files: ${reason}`);
      logger.warn({ err: error }, "cannot rejoin the promoted primary yet");
    }
    await background.pause(backoffMs(RETRY, failures), { signal });
  }
}

async function reconcile(parts: RejoinParts, note: Report, signal: AbortSignal): Promise<void> {
  const { dataDir, assignment, services, primary, logger } = parts;
  const { journal } = dataFiles(dataDir);
  // A damaged line would look like the beginning of another history, and be handed over.
  const damaged = await services.journalFixity.repairRange(WHOLE_JOURNAL, signal);
  if (damaged.length > 0) throw damageError(damaged);
  const { bytes } = await services.journal.place(signal);
  const common = await commonLength(journal, bytes, primary, signal);
  if (common === bytes) {
    await writeTerm(dataDir, { joined: assignment.term });
    note(undefined);
    return;
  }
  note(`this replica is sending missing changes to the promoted primary ${assignment.name}`);
  const sent = await handOver({ ...parts, journal, stored: services.stored }, common, signal);
  const copy = await saveDivergedLines(dataDir, common, new Date());
  logger.warn({ ...sent, copy }, "changes that the promoted primary lacked were sent to it; rebuilding the indexes");
  await writeTerm(dataDir, { joined: assignment.term, rewindTo: common });
  parts.restart();
}
