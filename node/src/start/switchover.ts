/**
 * The node's side of a switchover: the promotion that the operator begins when the primary's pod terminates. A process that
 * is told to stop keeps running until the new primary is active, because the successor needs its last changes, and
 * readers still reach it. With OpenSearch, it also waits while the successor fetches its ledger.
 */
import { addAbortListener } from "node:events";
import { setTimeout as delay } from "node:timers/promises";
import type { PrimaryAssignment } from "../contract/primary-assignment.ts";
import type { NodeIdentity } from "../federation/identity/node-identity.ts";
import { anySignal } from "../platform/lifecycle/any-signal.ts";
import type { NodeState } from "../platform/lifecycle/node-state.ts";
import type { RunningWork } from "../platform/lifecycle/running-work.ts";
import { aborted } from "../platform/lifecycle/unless-aborted.ts";
import type { Logger } from "../platform/observability/logging.ts";
import type { PrimaryForwarding } from "../web/requests/primary-forwarding.ts";
import type { Role } from "./role.ts";
import type { Node } from "./running-node.ts";

/**
 * How long a stopping primary waits for an operator. One that is evicted together with it is replaced within this time,
 * even if it kept its Lease.
 */
const LATE_OPERATOR_MS = 20_000;
/** An operator that runs, and has begun no switchover within this time, has decided against one. */
const DECISION_MS = 5_000;
/** Time for the Service to follow, and for clients with a kept connection to be told that it ends. */
const LINGER_MS = 2_000;
const CHECK_MS = 50;
/** Long transfers must end this long before the stop's time limit, which leaves that time to the successor. */
const HANDOVER_MS = 20_000;
const SHORT_TRANSFER_MS = 1_000;
/** Replicas begin to copy an upload within this time. */
const COPY_BEGINS_MS = 250;
/** A switchover that takes longer is stuck, and reads that need the primary fail without waiting. */
const HELD_READS_MS = 30_000;

const isUnderWay = ({ isSwitchover, state }: PrimaryAssignment): boolean => isSwitchover === true && state !== "Active";

/** The node that served last in this process. */
interface Served {
  readonly isPrimary: boolean;
  readonly roleChanged: AbortSignal;
  /** Monotonic time at which it began to serve, if a switchover had given it its role. */
  readonly switchedAtMs: number;
}

/** Delays the stop of the process while a switchover needs it. */
export class DelayedStop implements Disposable {
  readonly #stop = new AbortController();
  readonly #limitMs: number;
  readonly #listening: Disposable;
  #assignment: () => PrimaryAssignment | undefined = () => undefined;
  #mayWrite = (): boolean => false;
  #ledger: Node["ledger"];
  #served: Served | undefined;
  #requestedAtMs: number | undefined;
  /** How long after the request a switchover may still begin. */
  #patienceMs = LATE_OPERATOR_MS;

  constructor(requested: AbortSignal, limitMs: number, logger: Pick<Logger, "info" | "warn">) {
    this.#limitMs = limitMs;
    this.#listening = addAbortListener(requested, () => void this.#stopWhenDone(logger));
    if (requested.aborted) this.#stop.abort();
  }

  get signal(): AbortSignal {
    return this.#stop.signal;
  }

  /** The part of the limit that has not passed since the stop was requested. */
  get leftMs(): number {
    return Math.max(0, Math.round(this.#limitMs - this.#waitedMs));
  }

  /** Whether a switchover has ended the role of the last node, and no other serves yet. */
  get isSwitching(): boolean {
    return this.#served?.roleChanged.aborted === true && this.#assignment()?.isSwitchover === true;
  }

  /** Called for each node of the process, before it starts. */
  created({ assigned }: Role, { identity, state, confirmations, ledger }: Node): void {
    this.#assignment = () => assigned?.current(identity);
    this.#mayWrite = () => state.fence.mayWrite();
    this.#ledger = ledger;
    if (confirmations === undefined) return;
    confirmations.onOperator = () => {
      if (this.#requestedAtMs !== undefined)
        this.#patienceMs = Math.min(this.#patienceMs, this.#waitedMs + DECISION_MS);
    };
  }

  serves({ member }: Role, roleChanged: AbortSignal): void {
    const switchedAtMs = this.isSwitching ? performance.now() : Number.NEGATIVE_INFINITY;
    this.#served = { isPrimary: member === "primary", roleChanged, switchedAtMs };
  }

  [Symbol.dispose](): void {
    this.#listening[Symbol.dispose]();
    this.#stop.abort();
  }

  get #waitedMs(): number {
    return this.#requestedAtMs === undefined ? 0 : performance.now() - this.#requestedAtMs;
  }

  async #stopWhenDone(logger: Pick<Logger, "info" | "warn">): Promise<void> {
    this.#requestedAtMs = performance.now();
    if (this.#isNeeded()) logger.info("waiting for a switchover before stopping");
    while (this.#isNeeded() && this.leftMs > 0) await delay(CHECK_MS);
    if (this.#isNeeded()) logger.warn({ afterMs: this.#limitMs }, "stopping although the switchover is not complete");
    this.#stop.abort();
  }

  #isNeeded(): boolean {
    const [served, assignment] = [this.#served, this.#assignment()];
    if (served === undefined || assignment === undefined || this.signal.aborted) return false;
    if (this.#ledger?.isWanted === true) return true;
    // A new primary lingers longer, because if it was evicted while it started, it may have to hand the role on.
    const lingerMs = served.isPrimary ? DECISION_MS : LINGER_MS;
    if (isUnderWay(assignment) || this.isSwitching || performance.now() < served.switchedAtMs + lingerMs) return true;
    // The primary waits for a switchover only if one is possible. A named successor shows that the mode is automatic, and
    // that a replica runs on another machine. An unconfirmed primary reaches neither that replica nor the operator.
    const hasSuccessor = assignment.fencing !== undefined && this.#mayWrite();
    return served.isPrimary && hasSuccessor && this.#waitedMs < this.#patienceMs;
  }
}

/**
 * Waits for long transfers before a released primary gives up its role. Meanwhile it accepts further uploads. The transfers
 * include the replicas' copies of a long upload, for which all uploads would otherwise wait after the switch.
 */
export async function awaitLongTransfers(work: RunningWork, leftMs: number, signal: AbortSignal): Promise<void> {
  const limit = anySignal([signal, AbortSignal.timeout(Math.max(0, leftMs - HANDOVER_MS))]);
  while (!limit.aborted) {
    const sinceMs = performance.now();
    await work.transfersFinished(limit);
    if (performance.now() - sinceMs < SHORT_TRANSFER_MS) return;
    await delay(COPY_BEGINS_MS);
  }
}

/**
 * Holds a replica's read that needs the primary until the switchover ends. Every switchover ends by recreating each
 * replica's node, and the next node reaches a primary or is one.
 */
export function switchoverWait(
  { assigned }: Role,
  identity: NodeIdentity,
  state: NodeState,
): NonNullable<PrimaryForwarding["awaitSwitchover"]> {
  let limit: AbortSignal | undefined;
  return async (signal) => {
    const assignment = assigned?.current(identity);
    if (assignment?.isSwitchover !== true) return false;
    if (isUnderWay(assignment)) {
      limit ??= AbortSignal.timeout(HELD_READS_MS);
      await aborted(anySignal([signal, state.draining, limit]));
    }
    return state.draining.aborted;
  };
}
