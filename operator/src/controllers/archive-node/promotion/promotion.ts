/**
 * Decides the next step of making another pod the primary (docs/internals/decisions/operator.md#promotion). Pure.
 *
 * Active → Released → Starting → Active. A successor starts only when the former primary has reported that it gave up
 * the role, or when every pod that could still hold the role is gone. Each step is recorded before the pods learn of
 * it.
 */
import { ACCEPT_LOSS, type ArchiveNodeReason, type ArchiveNodeStatus } from "@archivestream/crds";
import { durationMs } from "../../../cluster/duration.ts";
import { podName } from "../../../cluster/names.ts";
import { NO_RISK, type PrimaryRecord, primaryPod } from "../../../model/primary-record.ts";
import { type EffectiveNode, replicasOf } from "../effective.ts";
import type { ObservedPod, ObservedState } from "../observed.ts";
import { podResponses, reportOf } from "../observed.ts";
import { MAX_NORMAL_LAG_FILES } from "../status/replicas-condition.ts";
import { candidatesOf, type Member, memberAt, podAt, riskOf, unreadySinceOf } from "./promotion-candidates.ts";

export interface PromotionInput {
  readonly node: EffectiveNode;
  readonly observed: ObservedState;
  /** Value of the annotation by which users request a promotion: `POD@TERM`. */
  readonly request: string | undefined;
  readonly stored: ArchiveNodeStatus["primary"];
  readonly now: Date;
}

export interface PromotionStep {
  /** The record to store. */
  readonly next?: PrimaryRecord;
  /** Pod to delete, so that its replacement starts with the current document. */
  readonly replace?: ObservedPod;
  readonly waiting?: { readonly reason: ArchiveNodeReason<"Promoted">; readonly message: string };
  readonly recheckMs?: number;
}

const DEFAULT_DELAY = "2m";
/** Covers the time until a failure is seen: about six minutes when the operator ran on the same machine. */
const MAX_LAG_MS = 15 * 60_000;

/** The documents for `node.primary` must have been stored before this is called. */
export function planPromotion(input: PromotionInput): PromotionStep {
  const { node, observed } = input;
  const { primary } = node;
  if (node.replicas === 0) return {};
  const older = podResponses(observed).filter(({ report }) => report.status.role === undefined);
  // After a rollback, the first pod is the primary regardless of the document.
  const isRolledBack = older.some(({ pod }) => pod === podName(node.name, 0));
  if (isRolledBack && (primary.ordinal !== 0 || primary.state !== "Active")) {
    return { next: { term: primary.term + 1, state: "Active", ordinal: 0 } };
  }
  if (primary.state === "Released") return whileReleased(input);
  if (primary.state === "Starting" && hasStarted(input)) return { next: { ...primary, state: "Active" } };
  const step = [requested, failover, scaleDown].map((plan) => plan(input)).reduce(preferred);
  if (step.next === undefined || older[0] === undefined) return step;
  return waitingStep("NotSupported", `pod ${older[0].pod} runs a version without promotions; upgrade it`);
}

/** A request that has to wait must not hold up a failover. */
function preferred(one: PromotionStep, other: PromotionStep): PromotionStep {
  if (one.next !== undefined) return one;
  return other.next === undefined ? { ...other, ...one } : other;
}

function waitingStep(reason: ArchiveNodeReason<"Promoted">, message: string): PromotionStep {
  return { waiting: { reason, message } };
}

function release({ term, ordinal }: PrimaryRecord, successor: number, cause: NonNullable<PrimaryRecord["cause"]>) {
  return { next: { term, state: "Released", ordinal, successor, cause } } as const;
}

function planned({ next }: { readonly next: PrimaryRecord }): PromotionStep {
  return { next: { ...next, isPlanned: true } };
}

function hasStarted({ node, observed }: PromotionInput): boolean {
  const { status, role } = memberAt(node, observed, node.primary.ordinal) ?? {};
  const isServing = status?.phase === "Serving" || status?.phase === "Degraded";
  return isServing && status.member === "primary" && role?.term === node.primary.term;
}

/** A request names the term that its author saw, so it takes effect once. @returns the pod that it names */
function requestedPod({ node, request }: PromotionInput): string | undefined {
  const [, pod, term] = /^(.{1,63})@(\d{1,15})$/.exec(request?.replace(ACCEPT_LOSS, "") ?? "") ?? [];
  return Number(term) === node.primary.term ? pod : undefined;
}

function ordinalOf(node: EffectiveNode, pod: string | undefined): number | undefined {
  const ordinals = Array.from({ length: Math.max(replicasOf(node.spec), node.primary.ordinal + 1) }, (_none, at) => at);
  return ordinals.find((ordinal) => podName(node.name, ordinal) === pod);
}

function requested(input: PromotionInput): PromotionStep {
  const { node, observed } = input;
  const pod = requestedPod(input);
  if (pod === undefined || pod === primaryPod(node)) return {};
  const ordinal = ordinalOf(node, pod);
  if (ordinal === undefined) return waitingStep("Refused", `${pod} is not among the pods that spec.replicas asks for`);
  const target = memberAt(node, observed, ordinal);
  // When no pod is ready, any that responds is better than none.
  if (target === undefined || (!target.pod.ready && observed.pods.some(({ ready }) => ready))) {
    return waitingStep("WaitingForReplica", `pod ${pod} is promoted when it is ready and its version supports that`);
  }
  if (podAt(node, observed, node.primary.ordinal)?.ready !== true) return release(node.primary, ordinal, "Requested");
  if (!isNearlyCurrent(target)) {
    return waitingStep(
      "WaitingForReplica",
      `pod ${pod} is promoted when it has caught up; the primary keeps accepting writes`,
    );
  }
  return planned(release(node.primary, ordinal, "Requested"));
}

function isNearlyCurrent({ status: { behind } }: Member): boolean {
  return behind !== undefined && behind <= MAX_NORMAL_LAG_FILES;
}

/** A replica that was not nearly current may be months behind, so only a user may choose it. */
function bestCandidate(input: PromotionInput): Member | undefined {
  const sinceMs = unavailableSinceMs(input) - MAX_LAG_MS;
  // `behind` is from the last contact, however long ago. A replica that still follows reports no time.
  const wasFollowing = ({ status, role: { completeUntil } }: Member) =>
    completeUntil === undefined ? status.behind === 0 : Date.parse(completeUntil) >= sinceMs;
  return candidatesOf(input.node, input.observed).find((one) => isNearlyCurrent(one) && wasFollowing(one));
}

/** The pod of a machine that failed may be replaced days later, so the age of its replacement is only a bound. */
function unavailableSinceMs({ node, observed, stored, now }: PromotionInput): number {
  const pod = podAt(node, observed, node.primary.ordinal);
  const times = [unreadySinceOf(node, stored), pod?.isUnscheduled && pod.createdAt];
  return Math.min(now.getTime(), ...times.flatMap((time) => (time === undefined ? [] : Date.parse(time))));
}

/**
 * A StatefulSet creates a pod only after the one before it is gone. If the new one was never scheduled, no primary
 * runs.
 */
function failover(input: PromotionInput): PromotionStep {
  const { node, observed, now } = input;
  const { mode = "Automatic", delay = DEFAULT_DELAY } = node.spec.failover ?? {};
  const pod = podAt(node, observed, node.primary.ordinal);
  if (mode === "Manual" || pod?.isUnscheduled !== true || node.replicas === 1) return {};
  const recheckMs = Date.parse(pod.createdAt) + durationMs(delay) - now.getTime();
  if (recheckMs > 0) return { recheckMs };
  const best = bestCandidate(input);
  if (best !== undefined) return release(node.primary, best.ordinal, "Failover");
  if (candidatesOf(node, observed).length === 0) return {};
  const message = `pod ${pod.name} cannot be scheduled, and no replica is known to have been nearly current when it became unavailable, so none is promoted automatically. Bring it back, or run kubectl archive promote ${node.name}, which states what could be lost`;
  return waitingStep("WaitingForReplica", message);
}

function scaleDown({ node, observed }: PromotionInput): PromotionStep {
  const wanted = replicasOf(node.spec);
  if (node.primary.ordinal < wanted || node.primary.state !== "Active") return {};
  const staying = candidatesOf(node, observed).find((one) => one.ordinal < wanted && isNearlyCurrent(one));
  if (staying !== undefined && podAt(node, observed, node.primary.ordinal)?.ready === true) {
    return planned(release(node.primary, staying.ordinal, "ScaleDown"));
  }
  const message = `pod ${primaryPod(node)} is the primary, so it stays beyond spec.replicas until it and a pod with a lower number are ready and have the same files`;
  return waitingStep("WaitingForReplica", message);
}

function whileReleased(input: PromotionInput): PromotionStep {
  const { node, observed } = input;
  const { primary } = node;
  const { ordinal, successor = ordinal } = primary;
  const requestedOrdinal = ordinalOf(node, requestedPod(input));
  if (
    requestedOrdinal !== undefined &&
    requestedOrdinal !== successor &&
    (requestedOrdinal === ordinal || !isLost(input, requestedOrdinal))
  ) {
    return { next: { ...primary, successor: requestedOrdinal, cause: "Requested" } };
  }
  // The same pod cannot be a second primary.
  if (successor === ordinal) return start(primary, ordinal, NO_RISK);
  const former = memberAt(node, observed, ordinal);
  if (former?.status.member === "replica" && former.role.term === primary.term && former.role.state === "Released") {
    return afterStepDown(input, former, successor);
  }
  return fence(input, successor, former !== undefined);
}

function fence(input: PromotionInput, successor: number, isResponding: boolean): PromotionStep {
  const { node, observed } = input;
  const { primary } = node;
  const { ordinal, uninformedPod } = primary;
  const pod = podAt(node, observed, ordinal);
  const leaving = observed.leavingPods.find(({ name }) => name === primaryPod(node));
  const uid = pod?.isUnscheduled === true ? undefined : (pod ?? leaving)?.uid;
  if (uninformedPod === undefined) return { next: { ...primary, uninformedPod: uid ?? "" } };
  if (uid !== uninformedPod) return (primary.isPlanned ? awaitReplacement : withoutFormer)(input, successor);
  const name = primaryPod(node);
  const message = `uploads wait until pod ${name} has given up its role or terminated. If its machine does not respond, make sure that it is off, then taint it node.kubernetes.io/out-of-service or run kubectl delete pod ${name} --force`;
  const isStuck = pod !== undefined && !pod.ready && !isResponding;
  return { ...waitingStep("WaitingForPrimary", message), ...(isStuck ? { replace: pod } : {}) };
}

/** The volume of the former primary may have changes that the successor lacks, and only its next pod can tell. */
function awaitReplacement(input: PromotionInput, successor: number): PromotionStep {
  const { node, request } = input;
  const pod = podName(node.name, successor);
  if (requestedPod(input) === pod && request?.endsWith(ACCEPT_LOSS)) return withoutFormer(input, successor);
  const message = `uploads wait until pod ${primaryPod(node)} has started again and pod ${pod} has its last changes. To continue without them, run kubectl archive promote ${node.name} ${pod}`;
  return preferred(waitingStep("WaitingForPrimary", message), failover(input));
}

function start({ term, cause }: PrimaryRecord, ordinal: number, risk: string): PromotionStep {
  return { next: { term: term + 1, state: "Starting", ordinal, risk, ...(cause && { cause }) } };
}

/** A ready pod without a report is not lost: the operator may just have restarted. */
function isLost({ node, observed }: PromotionInput, ordinal: number): boolean {
  const pod = podAt(node, observed, ordinal);
  const state = pod && reportOf(observed, pod)?.state;
  return pod === undefined || state === "unreachable" || (state === undefined && !pod.ready);
}

function afterStepDown(input: PromotionInput, former: Member, successor: number): PromotionStep {
  const { node, observed } = input;
  if (isLost(input, successor)) return start(node.primary, former.ordinal, NO_RISK);
  const has = memberAt(node, observed, successor)?.role.journalBytes;
  const needs = former.role.journalBytes;
  if (has !== undefined && needs !== undefined && has >= needs) return start(node.primary, successor, NO_RISK);
  const message = `uploads wait until pod ${podName(node.name, successor)} has copied the last files of pod ${former.pod.name}`;
  return waitingStep("WaitingForReplica", message);
}

function withoutFormer(input: PromotionInput, successor: number): PromotionStep {
  const { node, observed } = input;
  const isOpen = node.primary.cause === "Failover" || isLost(input, successor);
  const chosen = (isOpen ? bestCandidate(input) : undefined) ?? memberAt(node, observed, successor);
  if (chosen !== undefined) return start(node.primary, chosen.ordinal, riskOf(chosen));
  const message = `uploads wait until pod ${podName(node.name, successor)} responds; or promote another pod`;
  return waitingStep("WaitingForReplica", message);
}
