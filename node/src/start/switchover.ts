/**
 * The node's side of a switchover: the planned promotion of a replica that the operator begins when the primary's pod
 * terminates, or when the primary says that it was told to stop. Such a process keeps running until the new primary is active,
 * because that one needs its last changes, and readers are still routed to it. With OpenSearch, it also waits while the new
 * primary fetches the ledger, the database of what OpenSearch holds.
 */
import { addAbortListener } from "node:events";
import { setTimeout as delay } from "node:timers/promises";
import type { PrimaryAssignment } from "../contract/admin/primary-assignment.ts";
import { STOP_QUESTION_MS, type StopQuestion, type StopResponse } from "../contract/admin/stop-notice.ts";
import type { NodeIdentity } from "../federation/identity/node-identity.ts";
import { anySignal } from "../platform/lifecycle/any-signal.ts";
import type { NodeState } from "../platform/lifecycle/node-state.ts";
import type { RunningWork } from "../platform/lifecycle/running-work.ts";
import { aborted } from "../platform/lifecycle/unless-aborted.ts";
import type { Logger } from "../platform/observability/logging.ts";
import type { PrimaryForwarding } from "../web/requests/primary-forwarding.ts";
import type { Role } from "./role.ts";
import type { Node } from "./running-node.ts";

/** How long a primary that was told to stop waits for the operator to begin a switchover. */
const DECISION_MS = 5_000;
/**
 * The time limit of a primary with a successor that is told to stop while its pod is not being deleted. Its machine may be
 * shutting down, which leaves a pod as little as 15 s. The `preStop` hook has used 5 s, and the databases have yet to be closed.
 */
const SHUTDOWN_MS = 8_000;
/**
 * How long a stopping process keeps serving after a switchover. Meanwhile the Kubernetes Service is switched to the new
 * primary, and clients with keep-alive connections are told to close them.
 */
const LINGER_MS = 2_000;
const CHECK_MS = 50;
/**
 * A primary that is stopping waits for running transfers only until this long before its time limit for the stop. The
 * remaining time is needed to hand its role to the new primary.
 */
const HANDOVER_MS = 20_000;
const SHORT_TRANSFER_MS = 1_000;
/**
 * After a long transfer, the primary pauses this long before it checks for transfers again, so that the replicas can begin to
 * copy the uploaded file.
 */
const COPY_BEGINS_MS = 250;
/** A switchover that takes longer is stuck, and reads that need the primary fail without waiting. */
const HELD_READS_MS = 30_000;

const isUnderWay = ({ isSwitchover, state }: PrimaryAssignment): boolean => isSwitchover === true && state !== "Active";

/**
 * Describes the node that served last in this process. When its role changes between primary and replica, the process keeps
 * running, but replaces its `Node` object with a new one.
 */
interface Served {
  readonly isPrimary: boolean;
  readonly roleChanged: AbortSignal;
  /** When the node began to serve, by `performance.now()`, if a switchover gave it its role. Otherwise negative infinity. */
  readonly switchedAtMs: number;
}

/** Delays the stop of the process while a switchover needs it. */
export class DelayedStop implements Disposable {
  readonly #stop = new AbortController();
  readonly #requested: AbortSignal;
  readonly #fullLimitMs: number;
  readonly #listening: Disposable;
  #assignment: () => PrimaryAssignment | undefined = () => undefined;
  #mayWrite = (): boolean => false;
  #ledger: Node["ledger"];
  #served: Served | undefined;
  #requestedAtMs: number | undefined;
  /** The request to stop found a primary with a successor, and no switchover. */
  #isUnannounced = false;
  #isPodDeleted = false;

  constructor(requested: AbortSignal, limitMs: number, logger: Pick<Logger, "info" | "warn">) {
    this.#requested = requested;
    this.#fullLimitMs = limitMs;
    this.#listening = addAbortListener(requested, () => void this.#stopWhenDone(logger));
    if (requested.aborted) this.#stop.abort();
  }

  get signal(): AbortSignal {
    return this.#stop.signal;
  }

  /** Whether the process was told to stop. It may still serve. */
  get isRequested(): boolean {
    return this.#requested.aborted;
  }

  /** Whether the process has only {@link SHUTDOWN_MS} to stop, because its machine may be shutting down. */
  get isHurried(): boolean {
    return this.#isUnannounced && !this.#isPodDeleted;
  }

  /** Answers the operator as soon as the process is told to stop, and at the latest when the node drains. */
  async answer({ isPodDeleted }: StopQuestion, draining: AbortSignal): Promise<StopResponse> {
    this.#isPodDeleted ||= isPodDeleted;
    await aborted(anySignal([this.#requested, draining, AbortSignal.timeout(STOP_QUESTION_MS)]));
    return { isStopping: this.isRequested };
  }

  /** How much of the time limit for stopping is left. The limit counts from the request to stop. */
  get leftMs(): number {
    return Math.max(0, Math.round(this.#limitMs - this.#waitedMs));
  }

  /**
   * Whether this process is between two roles: a switchover has ended its role as primary or replica, and it does not serve
   * in the next one yet.
   */
  get isSwitching(): boolean {
    return this.#served?.roleChanged.aborted === true && this.#assignment()?.isSwitchover === true;
  }

  /**
   * Call this with each new `Node` object, before it starts. The process creates one at its start, and again when its role
   * changes.
   */
  created({ assigned }: Role, { identity, state, ledger }: Node): void {
    this.#assignment = () => assigned?.current(identity);
    this.#mayWrite = () => state.fence.mayWrite();
    this.#ledger = ledger;
  }

  serves({ member }: Role, roleChanged: AbortSignal): void {
    const switchedAtMs = this.isSwitching ? performance.now() : Number.NEGATIVE_INFINITY;
    this.#served = { isPrimary: member === "primary", roleChanged, switchedAtMs };
  }

  [Symbol.dispose](): void {
    this.#listening[Symbol.dispose]();
    this.#stop.abort();
  }

  get #limitMs(): number {
    return this.isHurried ? Math.min(SHUTDOWN_MS, this.#fullLimitMs) : this.#fullLimitMs;
  }

  get #waitedMs(): number {
    return this.#requestedAtMs === undefined ? 0 : performance.now() - this.#requestedAtMs;
  }

  async #stopWhenDone(logger: Pick<Logger, "info" | "warn">): Promise<void> {
    this.#requestedAtMs = performance.now();
    const assignment = this.#assignment();
    this.#isUnannounced =
      this.#served?.isPrimary === true && assignment?.fencing !== undefined && !isUnderWay(assignment);
    if (this.#isNeeded()) logger.info("waiting for a switchover before stopping");
    while (this.#isNeeded() && this.leftMs > 0) await delay(CHECK_MS);
    if (this.#isNeeded()) logger.warn({ afterMs: this.#limitMs }, "stopping although the switchover is not complete");
    this.#stop.abort();
  }

  #isNeeded(): boolean {
    const [served, assignment] = [this.#served, this.#assignment()];
    if (served === undefined || assignment === undefined || this.signal.aborted) return false;
    if (this.#ledger?.isWanted === true) return true;
    // A process keeps serving for a moment after a switchover. A new primary stays longer than a replica: its own pod may
    // have been evicted while it took over, and the operator then needs time to begin another switchover.
    const lingerMs = served.isPrimary ? DECISION_MS : LINGER_MS;
    if (isUnderWay(assignment) || this.isSwitching || performance.now() < served.switchedAtMs + lingerMs) return true;
    // A stopping primary waits for a switchover only if one is possible. `fencing` names the replica that would replace it,
    // and is set only if failover is automatic and that replica runs on another machine. A primary that may not write has
    // lost contact with both that replica and the operator, so waiting would be useless.
    const hasSuccessor = assignment.fencing !== undefined && this.#mayWrite();
    return served.isPrimary && hasSuccessor && this.#waitedMs < DECISION_MS;
  }
}

/**
 * Lets running transfers finish before the primary gives up its role in a switchover. Meanwhile it accepts further uploads.
 * After a long transfer it waits again, for the replicas to copy the uploaded file. Otherwise all uploads would have to wait
 * for that copy after the switch.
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
 * Returns a function with which a replica holds back a read that it could not forward to the primary, until the switchover
 * ends. At that point every replica replaces its `Node` object, and the new one either reaches a primary or is the primary.
 * The function returns true if the read should be passed to that new node.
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
