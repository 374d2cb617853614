/**
 * Lets the leading operator pod finish running switchovers (planned changes of an archive's primary) before it stops. A drain
 * or a shutdown often stops the operator together with a primary, which cannot wait until another operator pod becomes the
 * leader.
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
/**
 * How long a stopping operator stays for switchovers that have yet to begin. A primary on a machine that shuts down says so
 * only after its `preStop` hook of 5 s. The operator's next pod starts meanwhile.
 */
const NOTICE_MS = 7_000;
const CHECK_MS = 200;

export async function finishSwitchovers({ clock, isLeading, archives }: Leader): Promise<void> {
  const sinceMs = clock.monotonicMs();
  const isNeeded = (waitedMs: number): boolean =>
    waitedMs < LIMIT_MS &&
    Array.from(archives(), ({ metadata }) => primaryRecord(metadata.annotations)).some(
      ({ isSwitchover, state, fencing }) =>
        (isSwitchover === true && state !== "Active") || (fencing !== undefined && waitedMs < NOTICE_MS),
    );
  while (isLeading() && isNeeded(clock.monotonicMs() - sinceMs))
    await new Promise<void>((resolve) => void clock.after(CHECK_MS, resolve));
}
