/**
 * Decides when a failed primary is replaced, and by which replica. Either the primary is unreachable and has a successor
 * (docs/internals/fencing.md), or its pod is gone and the replacement cannot be scheduled. Pure.
 */
import { durationMs } from "../../../cluster/duration.ts";
import { podName } from "../../../cluster/names.ts";
import { wholeSeconds } from "../../../model/kstatus.ts";
import { type PrimaryRecord, primaryPod, type RecordedFencing } from "../../../model/primary-record.ts";
import {
  candidatesOf,
  isLost,
  isNearlyCurrent,
  type Member,
  memberAt,
  podAt,
  scheduledPrimaryUid,
  silentSinceOf,
  unreadySinceOf,
} from "./promotion-candidates.ts";
import { type PromotionInput, type PromotionStep, release, waitingStep } from "./promotion-step.ts";

const DEFAULT_DELAY = "2m";
/**
 * How long before the failure a replica must have been in sync. This covers the time until a failure is noticed, even if
 * the operator ran on the same machine.
 */
const MAX_LAG_MS = 15 * 60_000;

export function failover(input: PromotionInput): PromotionStep {
  const { node, observed } = input;
  if (node.spec.failover?.mode === "Manual" || node.replicas === 1) return {};
  // A StatefulSet creates a pod only after the one before it is gone. If the new one was never scheduled, no primary runs.
  const isGone = podAt(node, observed, node.primary.ordinal)?.isUnscheduled === true;
  const problem = `pod ${primaryPod(node)} ${isGone ? "cannot be scheduled" : "does not respond"}`;
  const fencing = bindingFencing(input);
  if (!isGone && !isUnreachable(input, fencing)) return {};
  if (fencing === undefined) return toAnyReplica(input, problem);

  const successor = currentSuccessor(input, fencing);
  if (successor !== undefined) return toSuccessor(input, problem, fencing, successor);
  // A new leader may not have polled the successor yet.
  if (!isLost(input, fencing.successor) && memberAt(node, observed, fencing.successor) === undefined) return {};
  if (isGone) return toAnyReplica(input, problem);
  const name = podName(node.name, fencing.successor);
  return needsUser(
    input,
    `${problem}, and its successor ${name} is not ready, or not known to have been nearly current`,
  );
}

/**
 * The successor, if it is current enough to be promoted. One that has restarted since the primary fell silent cannot tell
 * how far it is behind, so `wasCurrentAt` in the record counts instead.
 */
function currentSuccessor(input: PromotionInput, { successor, wasCurrentAt }: RecordedFencing): Member | undefined {
  const member = memberAt(input.node, input.observed, successor);
  const wasCurrent = wasCurrentAt !== undefined && wasCurrentAt === silentSinceOf(input);
  if (wasCurrent && member?.pod.ready && member.status.behind === undefined) return member;
  return currentCandidates(input).find(({ ordinal }) => ordinal === successor);
}

function toSuccessor(
  input: PromotionInput,
  problem: string,
  fencing: RecordedFencing,
  successor: Member,
): PromotionStep {
  const { primary } = input.node;
  const wait = delayed(input, problem, successor);
  // The term is revoked also when the pod is gone, because a pod that was deleted by force may still run.
  if (wait === undefined) return revoke(primary, fencing, "Failover");
  const wasCurrentAt = silentSinceOf(input);
  if (wasCurrentAt === undefined || wasCurrentAt === fencing.wasCurrentAt) return wait;
  return { next: { ...primary, fencing: { ...fencing, wasCurrentAt } } };
}

function toAnyReplica(input: PromotionInput, problem: string): PromotionStep {
  const { node, observed } = input;
  const [best] = currentCandidates(input);
  if (best !== undefined) return delayed(input, problem, best) ?? release(node.primary, best.ordinal, "Failover");
  if (candidatesOf(node, observed).length === 0) return {};
  return needsUser(input, `${problem}, and no replica is known to have been nearly current when it became unavailable`);
}

function needsUser({ node }: PromotionInput, reason: string): PromotionStep {
  const message = `${reason}, so no pod is promoted automatically. Bring the primary back, or run kubectl archive promote ${node.name}, which states what could be lost`;
  return waitingStep("WaitingForReplica", message);
}

/** @returns undefined when `failover.delay` is over */
function delayed(input: PromotionInput, problem: string, { pod }: Member): PromotionStep | undefined {
  const dueMs = failedSinceMs(input) + durationMs(input.node.spec.failover?.delay ?? DEFAULT_DELAY);
  const recheckMs = dueMs - input.now.getTime();
  const message = `${problem}; unless it returns, a failover to pod ${pod.name} begins at ${wholeSeconds(new Date(dueMs))}`;
  return recheckMs > 0 ? { ...waitingStep("FailoverPending", message), recheckMs } : undefined;
}

/**
 * The choice of a successor, if the primary is known to obey it. A new pod of the primary may run another version, so it
 * has to acknowledge the choice again, unless it was created after the primary was released.
 *
 * @returns the choice of a successor if the primary is known to obey it. A later pod of the primary may run another
 *   version, so it has to acknowledge the choice again, unless it was created after the release.
 */
export function bindingFencing(input: PromotionInput): RecordedFencing | undefined {
  const { fencing, uninformedPod } = input.node.primary;
  if (fencing?.acknowledgedBy === undefined) return undefined;
  const uid = scheduledPrimaryUid(input);
  const isInformed = uninformedPod !== undefined && uid !== uninformedPod;
  return uid === undefined || uid === fencing.acknowledgedBy || isInformed ? fencing : undefined;
}

/**
 * Whether the primary counts as unreachable. Kubernetes or the successor must agree with the operator, whose own connection
 * may be at fault.
 */
function isUnreachable(input: PromotionInput, fencing: RecordedFencing | undefined): boolean {
  const { node, observed } = input;
  if (fencing === undefined || silentSinceOf(input) === undefined) return false;
  const isReady = podAt(node, observed, node.primary.ordinal)?.ready === true;
  return !isReady || memberAt(node, observed, fencing.successor)?.role.fencing?.isPrimarySilent === true;
}

export function revoke(
  { term, ordinal, uninformedPod }: PrimaryRecord,
  fencing: RecordedFencing,
  cause: "Failover" | "Requested",
): PromotionStep {
  const released = { term, state: "Released", ordinal, successor: fencing.successor, cause } as const;
  return {
    next: {
      ...released,
      ...(uninformedPod !== undefined && { uninformedPod }),
      fencing: { ...fencing, isRevoked: true },
    },
  };
}

/**
 * The replicas that were nearly current when the primary failed, the most complete first. Any other may be months behind,
 * so only a user may promote it.
 */
export function currentCandidates(input: PromotionInput): readonly Member[] {
  const { node, observed, stored } = input;
  // The failure is dated by the earlier of two times, because the pod of a failed machine may be replaced days later.
  const sinceMs = Math.min(failedSinceMs(input), timeOrNever(unreadySinceOf(node, stored))) - MAX_LAG_MS;
  // `completeUntil` is preferred, because `behind` is from the last contact, however long ago that was. A replica that has
  // not noticed the failure yet reports no position.
  const wasFollowing = ({ status, role: { completeUntil, journalBytes } }: Member) =>
    completeUntil === undefined
      ? status.behind === 0 || journalBytes === undefined
      : Date.parse(completeUntil) >= sinceMs;
  return candidatesOf(node, observed).filter((one) => isNearlyCurrent(one) && wasFollowing(one));
}

function failedSinceMs(input: PromotionInput): number {
  const { node, observed, now } = input;
  const pod = podAt(node, observed, node.primary.ordinal);
  return Math.min(now.getTime(), timeOrNever(silentSinceOf(input)), timeOrNever(pod?.isUnscheduled && pod.createdAt));
}

function timeOrNever(time: string | undefined): number {
  return time === undefined ? Number.POSITIVE_INFINITY : Date.parse(time);
}
