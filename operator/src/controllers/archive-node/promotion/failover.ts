/**
 * Decides when a failed primary is replaced, and by which replica. A primary with a successor, a replica that was chosen in
 * advance (docs/internals/fencing.md), is replaced once it has not served for `failover.delay`, whatever the cause. Without a
 * successor, it is replaced only if its pod is gone and Kubernetes cannot schedule the new one. Pure.
 */
import { isDeepStrictEqual } from "node:util";
import { durationMs } from "../../../cluster/duration.ts";
import { podName } from "../../../cluster/names.ts";
import { wholeSeconds } from "../../../model/kstatus.ts";
import { type Outage, type PrimaryRecord, primaryPod, type RecordedFencing } from "../../../model/primary-record.ts";
import { earliest, hasSecondWitness, isInFirstStart, isServing, outageOf } from "./outage.ts";
import {
  candidatesOf,
  contactOf,
  isLost,
  isNearlyCurrent,
  type Member,
  memberAt,
  podAt,
  scheduledPrimaryUid,
  statusOfPrimary,
  unreadySinceOf,
} from "./promotion-candidates.ts";
import { type PromotionInput, type PromotionStep, release, waitingStep } from "./promotion-step.ts";

const DEFAULT_DELAY = "2m";
/**
 * A replica is promoted automatically only if it was in sync with the primary at most this long before the operator noticed
 * the failure. The margin is generous, because an operator that ran on the failed machine must first start elsewhere.
 */
const MAX_LAG_MS = 15 * 60_000;
/** A file that crashes every primary must not send the role round. */
const CRASH_LIMIT = { failovers: 2, withinMs: 3_600_000 } as const;

export function failover(input: PromotionInput): PromotionStep {
  const { node, observed } = input;
  const outage = outageOf(input);
  if (node.spec.failover?.mode === "Manual" || node.replicas === 1 || outage === undefined) return {};
  // A StatefulSet creates a pod only after the previous pod of that name is gone. So if the primary's present pod has never
  // been scheduled, no primary is running.
  const isGone = podAt(node, observed, node.primary.ordinal)?.isUnscheduled === true;
  const problem = `pod ${primaryPod(node)} ${isGone ? "cannot be scheduled" : `has not served since ${outage.since}`}`;
  const { fencing } = node.primary;
  if (fencing?.acknowledgedBy === undefined) return isGone ? toAnyReplica(input, problem, outage) : {};
  if (!hasSecondWitness(input)) return withoutWitness(input, outage);

  const successor = currentSuccessor(input, fencing, outage);
  if (successor === undefined) return withoutCurrentSuccessor(input, problem, outage, fencing);
  return (
    crashLimit(input, problem, outage) ??
    delayed(input, problem, outage, successor) ??
    patience(input, problem, outage, successor) ??
    beginFailover(input, fencing, outage)
  );
}

function withoutCurrentSuccessor(
  input: PromotionInput,
  problem: string,
  outage: Outage,
  fencing: RecordedFencing,
): PromotionStep {
  const { node, observed } = input;
  // The replica that should take over has not reported yet, but does not seem to be down. Wait, because an operator that has
  // just started may not have polled it.
  if (!isLost(input, fencing.successor) && memberAt(node, observed, fencing.successor) === undefined) return {};
  const isGone = podAt(node, observed, node.primary.ordinal)?.isUnscheduled === true;
  if (isGone && candidatesOf(node, observed).length > 0) return toAnyReplica(input, problem, outage);
  const name = podName(node.name, fencing.successor);
  return needsUser(
    input,
    `${problem}, and its successor ${name} is not ready, or not known to have been nearly current`,
  );
}

/**
 * Brings the recorded outage up to date, and notes whether the successor is nearly current in it. An outage is first recorded
 * when it has a second witness, so that a lost packet causes no write to Kubernetes.
 *
 * @returns `undefined` if nothing changes
 */
export function withOutage(input: PromotionInput): PrimaryRecord | undefined {
  const { primary } = input.node;
  if (primary.fencing?.acknowledgedBy === undefined) return undefined;
  const { outage: recorded, wasCurrentAt: _since, ...choice } = primary.fencing;
  const outage = outageOf(input);
  if (outage === undefined) return recorded && isServing(input) ? { ...primary, fencing: choice } : undefined;
  if (recorded === undefined && !hasSecondWitness(input)) return undefined;
  const isCurrent = currentSuccessor(input, primary.fencing, outage) !== undefined;
  const fencing = {
    ...primary.fencing,
    outage: withStopOfReplicas(input, outage),
    ...(isCurrent && { wasCurrentAt: outage.since }),
  };
  const next = { ...primary, fencing, ...(isAtCrashLimit(primary, outage) && { crashLimitAt: outage.since }) };
  return isDeepStrictEqual(next, primary) ? undefined : next;
}

/** Only a process that has watched the whole outage can tell when the last replica stopped. */
function withStopOfReplicas({ node, observed, now }: PromotionInput, outage: Outage): Outage {
  const hasSeenOne = contactOf(node, observed)?.hasServed && node.primary.fencing?.wasCurrentAt === outage.since;
  const haveStopped = hasSeenOne && candidatesOf(node, observed).length === 0;
  return haveStopped ? { replicasStoppedAt: wholeSeconds(now), ...outage } : outage;
}

/**
 * Returns the successor, if it has enough of the primary's changes to be promoted. One that has restarted in the outage cannot
 * tell how far it is behind. It qualifies if the operator noted in `wasCurrentAt` that it was nearly up to date.
 */
function currentSuccessor(
  input: PromotionInput,
  { successor, wasCurrentAt }: RecordedFencing,
  { since }: Outage,
): Member | undefined {
  const member = memberAt(input.node, input.observed, successor);
  if (wasCurrentAt === since && member?.pod.ready && member.status.behind === undefined) return member;
  return currentCandidates(input).find(({ ordinal }) => ordinal === successor);
}

/** The term is revoked even if the pod is gone, because a pod that was deleted by force may still run. */
function beginFailover(
  { node: { primary }, now }: PromotionInput,
  fencing: RecordedFencing,
  outage: Outage,
): PromotionStep {
  const { next } = revoke(primary, { ...fencing, outage }, "Failover");
  if (!outage.hasCrashed) return { next };
  const crashFailovers = [...(primary.crashFailovers ?? []), wholeSeconds(now)].slice(-CRASH_LIMIT.failovers);
  return { next: { ...next, crashFailovers } };
}

function toAnyReplica(input: PromotionInput, problem: string, outage: Outage): PromotionStep {
  const { node, observed } = input;
  const [best] = currentCandidates(input);
  if (best !== undefined)
    return delayed(input, problem, outage, best) ?? release(node.primary, best.ordinal, "Failover");
  if (candidatesOf(node, observed).length === 0) return {};
  return needsUser(input, `${problem}, and no replica is known to have been nearly current when it became unavailable`);
}

function needsUser({ node }: PromotionInput, reason: string): PromotionStep {
  const message = `${reason}, so no pod is promoted automatically. Bring the primary back, or run kubectl archive promote ${node.name}, which states what could be lost`;
  return waitingStep("WaitingForReplica", message);
}

/** Every failure begins without a second witness, so the status mentions that only after the delay. */
function withoutWitness(input: PromotionInput, { since }: Outage): PromotionStep {
  const recheckMs = Date.parse(since) + delayMs(input) - input.now.getTime();
  if (recheckMs > 0) return { recheckMs };
  const message = `the operator has had no response from pod ${primaryPod(input.node)} since ${since}, but the pod is ready and its successor reports no failure, so it stays the primary. Check the connection from the operator to that pod`;
  return waitingStep("NoSecondWitness", message);
}

/** Neither waiting nor a short time of serving lifts the limit, only an hour without a crash. */
function isAtCrashLimit({ crashFailovers = [], crashLimitAt }: PrimaryRecord, { since, hasCrashed }: Outage): boolean {
  const isRecent = (time: string) => Date.parse(time) > Date.parse(since) - CRASH_LIMIT.withinMs;
  const wasAtLimit = crashLimitAt !== undefined && isRecent(crashLimitAt);
  return hasCrashed === true && (wasAtLimit || crashFailovers.filter(isRecent).length >= CRASH_LIMIT.failovers);
}

function crashLimit({ node }: PromotionInput, problem: string, outage: Outage): PromotionStep | undefined {
  if (!isAtCrashLimit(node.primary, outage)) return undefined;
  const message = `${problem}, because it crashes. Crashes have already caused two failovers within an hour, so no pod is promoted automatically. Find the cause with kubectl logs ${primaryPod(node)} --previous, and remove it or run kubectl archive promote ${node.name}`;
  return waitingStep("RepeatedCrashes", message);
}

/** Returns a step that announces the failover and waits for it, or `undefined` once `spec.failover.delay` has passed. */
function delayed(
  input: PromotionInput,
  problem: string,
  { since, replicasStoppedAt = since }: Outage,
  { pod }: Member,
): PromotionStep | undefined {
  // If every replica has started during the outage, all pods may have been stopped until then, as in a power cut. That time
  // does not count, so that the primary can start too.
  const starts = candidatesOf(input.node, input.observed).map((one) => one.pod.container?.startedAt ?? since);
  const runningSince = earliest(...starts) ?? since;
  const stoppedMs = Math.max(0, Date.parse(runningSince) - Date.parse(replicasStoppedAt));
  const dueMs = Date.parse(since) + stoppedMs + delayMs(input);
  const recheckMs = dueMs - input.now.getTime();
  const stop =
    stoppedMs > 0 ? `, and the delay was interrupted until ${runningSince}, when the first replica ran again` : "";
  const message = `${problem}${stop}; unless it returns, a failover to pod ${pod.name} begins at ${wholeSeconds(new Date(dueMs))}`;
  return recheckMs > 0 ? { ...waitingStep("FailoverPending", message), recheckMs } : undefined;
}

function delayMs({ node }: PromotionInput): number {
  return durationMs(node.spec.failover?.delay ?? DEFAULT_DELAY);
}

/** A failover has a cost, such as a new index in OpenSearch, and opening the data after a crash can take long. */
function patience(input: PromotionInput, problem: string, outage: Outage, { pod }: Member): PromotionStep | undefined {
  if (!isInFirstStart(input, outage)) return undefined;
  const message = `${problem}, but its first start since then still runs. A failover to pod ${pod.name} begins if that start fails. To stop waiting, run kubectl archive promote ${input.node.name} ${pod.name}`;
  return waitingStep("PrimaryStarting", message);
}

/**
 * Returns the recorded choice of a successor, if the primary's present pod is known to obey it, that is, to stop writing when
 * neither that replica nor the operator confirms it. Otherwise returns `undefined`.
 *
 * The pod must have acknowledged the choice, because it may run a version without fencing, or read an outdated document. The
 * exceptions are a pod that reports the revocation, and one that was created after the primary was told to give up its role.
 */
export function bindingFencing(input: PromotionInput): RecordedFencing | undefined {
  const { term, fencing, uninformedPod } = input.node.primary;
  if (fencing?.acknowledgedBy === undefined) return undefined;
  const uid = scheduledPrimaryUid(input);
  const role = statusOfPrimary(input.node, input.observed)?.role;
  const isInformed =
    (uninformedPod !== undefined && uid !== uninformedPod) || (role?.term === term && role.fencing?.isRevoked);
  return uid === undefined || uid === fencing.acknowledgedBy || isInformed ? fencing : undefined;
}

export function revoke(
  { term, ordinal, uninformedPod }: PrimaryRecord,
  fencing: RecordedFencing,
  cause: "Failover" | "Requested",
): { readonly next: PrimaryRecord } {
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
  // The time of the failure is the earlier of two: the start of the outage, and when the primary became unready. Without a
  // successor, the first alone can be far too late, because the pod of a failed machine may be replaced only days later.
  const failedAt = earliest(input.now.toISOString(), outageOf(input)?.since, unreadySinceOf(node, stored)) ?? "";
  const sinceMs = Date.parse(failedAt) - MAX_LAG_MS;
  // Whether a replica was still in sync shortly before the failure. The best evidence is `completeUntil`, the time up to
  // which it has all changes. Without that, the replica passes if it lacked no files at its last contact (`behind`), however
  // long ago, or if it has not noticed the failure yet, in which case it reports no `journalBytes`.
  const wasFollowing = ({ status, role: { completeUntil, journalBytes } }: Member) =>
    completeUntil === undefined
      ? status.behind === 0 || journalBytes === undefined
      : Date.parse(completeUntil) >= sinceMs;
  return candidatesOf(node, observed).filter((one) => isNearlyCurrent(one) && wasFollowing(one));
}
