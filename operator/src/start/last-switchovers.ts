/**
 * Lets a leader finish its switchovers before it stops. A drain often evicts it together with a primary, whose uploads would
 * otherwise pause until another operator pod leads.
 */
import type { ArchiveNode } from "@archivestream/crds";
import type { Clock } from "@archivestream/kube-runtime/client/clock.ts";
import { primaryRecord } from "../model/primary-record.ts";

interface Leader {
  readonly clock: Pick<Clock, "after" | "monotonicMs">;
  readonly isLeading: () => boolean;
  readonly archives: () => Iterable<{ readonly metadata: Pick<ArchiveNode["metadata"], "annotations"> }>;
}

/** The longest wait for switchovers. The rest of the pod's grace period is for running reconciles. */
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
