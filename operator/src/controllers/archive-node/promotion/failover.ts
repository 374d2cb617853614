/**
 * Decides when a failed primary is replaced, and by which replica. There are two cases. Either the primary is unreachable and
 * has a successor, a replica that was chosen in advance to replace it (docs/internals/fencing.md). Or its pod is gone, and
 * Kubernetes cannot schedule the new one. Pure.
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
 * A replica is promoted automatically only if it was in sync with the primary at most this long before the operator noticed
 * the failure. The margin is generous, because an operator that ran on the failed machine must first start elsewhere.
 */
const MAX_LAG_MS = 15 * 60_000;

export function failover(input: PromotionInput): PromotionStep {
  const { node, observed } = input;
  if (node.spec.failover?.mode === "Manual" || node.replicas === 1) return {};
  // A StatefulSet creates a pod only after the previous pod of that name is gone. So if the primary's present pod has never
  // been scheduled, no primary is running.
  const isGone = podAt(node, observed, node.primary.ordinal)?.isUnscheduled === true;
  const problem = `pod ${primaryPod(node)} ${isGone ? "cannot be scheduled" : "does not respond"}`;
  const fencing = bindingFencing(input);
  if (!isGone && !isUnreachable(input, fencing)) return {};
  if (fencing === undefined) return toAnyReplica(input, problem);

  const successor = currentSuccessor(input, fencing);
  if (successor !== undefined) return toSuccessor(input, problem, fencing, successor);
  // The replica that should take over has not reported yet, but does not seem to be down. Wait, because an operator that has
  // just started may not have polled it.
  if (!isLost(input, fencing.successor) && memberAt(node, observed, fencing.successor) === undefined) return {};
  if (isGone) return toAnyReplica(input, problem);
  const name = podName(node.name, fencing.successor);
  return needsUser(
    input,
    `${problem}, and its successor ${name} is not ready, or not known to have been nearly current`,
  );
}

/**
 * Returns the successor (the replica that was chosen in advance to replace the primary), if it has enough of the primary's
 * changes to be promoted. One that has restarted since the primary stopped responding cannot tell how far it is behind. It
 * qualifies if the operator noted in `wasCurrentAt`, during this same outage, that it was nearly up to date.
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
  // The delay is over, so the primary's right to write is revoked, and the promotion waits until that has taken effect. This
  // is needed even if the pod is gone, because a pod that was deleted by force may still run.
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

/** Returns a step that announces the failover and waits for it, or `undefined` once `spec.failover.delay` has passed. */
function delayed(input: PromotionInput, problem: string, { pod }: Member): PromotionStep | undefined {
  const dueMs = failedSinceMs(input) + durationMs(input.node.spec.failover?.delay ?? DEFAULT_DELAY);
  const recheckMs = dueMs - input.now.getTime();
  const message = `${problem}; unless it returns, a failover to pod ${pod.name} begins at ${wholeSeconds(new Date(dueMs))}`;
  return recheckMs > 0 ? { ...waitingStep("FailoverPending", message), recheckMs } : undefined;
}

/**
 * Returns the recorded choice of a successor (the replica that would replace the primary), if the primary is known to obey
 * it, that is, to stop writing when neither that replica nor the operator confirms it. Otherwise returns `undefined`.
 *
 * The primary's pod must have acknowledged the choice. A new pod of the primary has to do so again, because it may run
 * another version. The exception is a pod that was created after the primary was told to give up its role.
 */
export function bindingFencing(input: PromotionInput): RecordedFencing | undefined {
  const { fencing, uninformedPod } = input.node.primary;
  if (fencing?.acknowledgedBy === undefined) return undefined;
  const uid = scheduledPrimaryUid(input);
  const isInformed = uninformedPod !== undefined && uid !== uninformedPod;
  return uid === undefined || uid === fencing.acknowledgedBy || isInformed ? fencing : undefined;
}

/**
 * Whether the primary counts as unreachable. It is not enough that the operator gets no response, because its own connection
 * may be at fault. Kubernetes must also find the pod not ready, or the replica that would replace it must get no response
 * either.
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
 * The replicas that were nearly up to date when the primary failed, the most complete first. Only these are promoted
 * automatically. Any other may be months behind, so only a user may promote it.
 */
export function currentCandidates(input: PromotionInput): readonly Member[] {
  const { node, observed, stored } = input;
  // The time of the failure is the earlier of two: when the primary stopped responding or got a pod that cannot be scheduled,
  // and when it became unready. The first alone can be far too late, because the pod of a failed machine may be replaced only
  // days later.
  const sinceMs = Math.min(failedSinceMs(input), timeOrNever(unreadySinceOf(node, stored))) - MAX_LAG_MS;
  // Whether a replica was still in sync shortly before the failure. The best evidence is `completeUntil`, the time up to
  // which it has all changes. Without that, the replica passes if it lacked no files at its last contact (`behind`), however
  // long ago, or if it has not noticed the failure yet, in which case it reports no `journalBytes`.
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
