/**
 * Lets the leading operator pod finish running switchovers (planned changes of an archive's primary) before it stops. A drain
 * often evicts the operator together with a primary. That archive's uploads would otherwise pause until another operator pod
 * becomes the leader.
 */
import type { ArchiveNode } from "@archivestream/crds";
import type { Clock } from "@archivestream/kube-runtime/client/clock.ts";
import { primaryRecord } from "../model/primary-record.ts";

interface Leader {
  readonly clock: Pick<Clock, "after" | "monotonicMs">;
  readonly isLeading: () => boolean;
  readonly archives: () => Iterable<{ readonly metadata: Pick<ArchiveNode["metadata"], "annotations"> }>;
}

/**
 * The longest that a stopping operator waits for planned changes of primaries to finish. The rest of its pod's termination
 * grace period is left for the reconciles that are still running.
 */
const LIMIT_MS = 10_000;
const CHECK_MS = 200;

export async function finishSwitchovers({ clock, isLeading, archives }: Leader): Promise<void> {
  const endMs = clock.monotonicMs() + LIMIT_MS;
  const isSwitching = (): boolean =>
    Array.from(archives(), ({ metadata }) => primaryRecord(metadata.annotations)).some(
      ({ isSwitchover, state }) => isSwitchover === true && state !== "Active",
    );
  while (isLeading() && clock.monotonicMs() < endMs && isSwitching())
    await new Promise<void>((resolve) => void clock.after(CHECK_MS, resolve));
}
