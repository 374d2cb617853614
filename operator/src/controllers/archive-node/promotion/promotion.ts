/**
 * Decides the next step of making another pod the primary (docs/internals/decisions/operator.md#promotion). Pure.
 *
 * Active → Released → Starting → Active. A successor starts only when the former primary has reported that it gave up
 * the role, when every pod that could still hold the role is gone, or when the confirmations of a revoked term have
 * expired. Each step is recorded before the pods learn of it.
 */
import { ACCEPT_LOSS, hasFileStore, hasPromotableReplica, isCacheReplica, promotablePods } from "@archivestream/crds";
import { podName } from "../../../cluster/names.ts";
import { NO_RISK, type PrimaryRecord, primaryPod, type RecordedFencing } from "../../../model/primary-record.ts";
import type { EffectiveNode } from "../effective.ts";
import { reportOf } from "../observed.ts";
import { bucketFailoverObstacle } from "./bucket-failover.ts";
import { bindingFencing, currentCandidates, failover, revoke, withOutage } from "./failover.ts";
import { withoutMerged } from "./former-primaries.ts";
import { hasReturned } from "./outage.ts";
import {
  candidatesOf,
  contactOf,
  isLost,
  isNearlyCurrent,
  memberAt,
  podAt,
  riskOf,
  scheduledPrimaryUid,
  silentSinceOf,
  statusOfPrimary,
} from "./promotion-candidates.ts";
import { type PromotionInput, type PromotionStep, release, waitingStep } from "./promotion-step.ts";
import { chooseSuccessor, correctFencing } from "./successor.ts";
import { standIns, switchover, terminatingPrimary } from "./switchover.ts";

/** The documents for `node.primary` must have been stored before this is called. */
export function planPromotion(input: PromotionInput): PromotionStep {
  const corrected = correctFencing(input) ?? withoutMerged(input);
  if (corrected !== undefined) return { next: corrected };
  const step = moveRole(input);
  if (step.next !== undefined) return { ...step, next: carriedOver(input.node.primary, step.next) };
  const noted = withOutage(input);
  return noted === undefined ? preferred(step, chooseSuccessor(input)) : { ...step, next: noted };
}

/** A successor is chosen for one term. A promotion that may have lost changes leaves a volume to be merged. */
function carriedOver(before: PrimaryRecord, next: PrimaryRecord): PrimaryRecord {
  const { fencing, lastChoice, crashFailovers, crashLimitAt, unmerged: earlier = [] } = before;
  const isSameTerm = next.term === before.term;
  const mayHaveLost = !isSameTerm && next.state === "Starting" && next.risk !== NO_RISK;
  const unmerged = mayHaveLost ? [...new Set([...earlier, before.ordinal])] : earlier;
  return {
    ...(isSameTerm && fencing && { fencing }),
    ...(isSameTerm && crashLimitAt && { crashLimitAt }),
    ...(crashFailovers && (isSameTerm || next.cause !== "Requested") && { crashFailovers }),
    ...next,
    ...(lastChoice !== undefined && { lastChoice }),
    ...(unmerged.length > 0 && { unmerged }),
  };
}

function moveRole(input: PromotionInput): PromotionStep {
  const { node } = input;
  const { primary } = node;
  if (node.replicas === 0) return {};
  if (primary.state === "Released") return whileReleased(input);
  if (primary.state === "Starting" && hasStarted(input)) return { next: { ...primary, state: "Active" } };
  const step = [switchover, requested, failover, scaleDown].map((plan): PromotionStep => plan(input)).reduce(preferred);
  const obstacle = bucketFailoverObstacle(input);
  return step.next === undefined || obstacle === undefined ? step : waitingStep("NotSupported", obstacle);
}

/** A request that has to wait must not hold up a failover. */
function preferred(one: PromotionStep, other: PromotionStep): PromotionStep {
  if (one.next !== undefined) return one;
  return other.next === undefined ? { ...other, ...one } : other;
}

function planned({ next }: { readonly next: PrimaryRecord }): PromotionStep {
  return { next: { ...next, isPlanned: true } };
}

function hasStarted({ node, observed }: PromotionInput): boolean {
  const status = statusOfPrimary(node, observed);
  const isOpen = status?.phase === "Serving" || status?.phase === "Degraded";
  return isOpen && status.member === "primary" && status.role?.term === node.primary.term;
}

/** A request names the term that its author saw, so it takes effect once. @returns the pod that it names */
function requestedPod({ node, request }: PromotionInput): string | undefined {
  const [, pod, term] = /^(.{1,63})@(\d{1,15})$/.exec(request?.replace(ACCEPT_LOSS, "") ?? "") ?? [];
  return Number(term) === node.primary.term ? pod : undefined;
}

function acceptsLoss(input: PromotionInput, ordinal: number): boolean {
  return requestedPod(input) === podName(input.node.name, ordinal) && input.request?.endsWith(ACCEPT_LOSS) === true;
}

function ordinalOf(node: EffectiveNode, pod: string | undefined): number | undefined {
  const ordinals = Array.from(
    { length: Math.max(promotablePods(node.spec), node.primary.ordinal + 1) },
    (_none, at) => at,
  );
  return ordinals.find((ordinal) => podName(node.name, ordinal) === pod);
}

function refusalOf({ name, spec }: EffectiveNode, pod: string): string {
  if (isCacheReplica(name, pod)) return `${pod} is a cache replica, which cannot be promoted`;
  if (hasFileStore(spec) && !hasPromotableReplica(spec))
    return `${pod} cannot be promoted without spec.failover.promotableReplica`;
  return `${pod} is not among the pods that spec.replicas asks for`;
}

function requested(input: PromotionInput): PromotionStep {
  const { node, observed } = input;
  const pod = requestedPod(input);
  if (pod === undefined || pod === primaryPod(node)) return {};
  const ordinal = ordinalOf(node, pod);
  if (ordinal === undefined) return waitingStep("Refused", refusalOf(node, pod));
  const target = memberAt(node, observed, ordinal);
  // When no pod is ready, any that responds is better than none.
  if (target === undefined || (!target.pod.ready && observed.pods.some(({ ready }) => ready))) {
    return waitingStep("WaitingForReplica", `pod ${pod} is promoted when it is ready and its version supports that`);
  }
  // The pod of a dead machine counts as ready for almost a minute.
  const isGivenUp = silentSinceOf(input) !== undefined && acceptsLoss(input, ordinal);
  if (isGivenUp || podAt(node, observed, node.primary.ordinal)?.ready !== true)
    return release(node.primary, ordinal, "Requested");
  if (!isNearlyCurrent(target)) {
    return waitingStep(
      "WaitingForReplica",
      `pod ${pod} is promoted when it has caught up; the primary keeps accepting writes`,
    );
  }
  return planned(release(node.primary, ordinal, "Requested"));
}

function scaleDown({ node, observed }: PromotionInput): PromotionStep {
  const wanted = promotablePods(node.spec);
  if (node.primary.ordinal < wanted || node.primary.state !== "Active") return {};
  const staying = candidatesOf(node, observed).find((one) => one.ordinal < wanted && isNearlyCurrent(one));
  if (staying !== undefined && podAt(node, observed, node.primary.ordinal)?.ready === true) {
    return planned(release(node.primary, staying.ordinal, "ScaleDown"));
  }
  const beyond =
    node.primary.ordinal < (node.spec.replicas ?? 1) ? "although it would be a cache replica," : "beyond spec.replicas";
  const message = `pod ${primaryPod(node)} is the primary, so it stays ${beyond} until it and a pod with a lower number are ready and have the same files`;
  return waitingStep("WaitingForReplica", message);
}

function whileReleased(input: PromotionInput): PromotionStep {
  const { node, observed } = input;
  const { primary } = node;
  const { ordinal, successor = ordinal } = primary;
  const requestedOrdinal = ordinalOf(node, requestedPod(input));
  if (
    requestedOrdinal !== undefined &&
    (requestedOrdinal !== successor || primary.cause === undefined) &&
    (requestedOrdinal === ordinal || !isLost(input, requestedOrdinal))
  ) {
    return { next: { ...primary, successor: requestedOrdinal, cause: "Requested" } };
  }
  // The same pod cannot be a second primary.
  if (successor === ordinal) return start(primary, ordinal, NO_RISK);
  // A pod that is evicted during a planned promotion has to wait for that one.
  if (primary.isPlanned && !primary.isSwitchover && terminatingPrimary(input) !== undefined) {
    return { next: { ...primary, isSwitchover: true } };
  }
  const former = statusOfPrimary(node, observed);
  if (former?.member === "replica" && former.role?.term === primary.term && former.role.state === "Released") {
    return afterStepDown(input, former.role.journalBytes, successor);
  }
  return withLostContact(input, fence(input, successor, former?.role !== undefined));
}

/** A ready pod may have given up its role long ago, and the wait lasts only because the operator cannot learn that. */
function withLostContact({ node, observed }: PromotionInput, step: PromotionStep): PromotionStep {
  const pod = podAt(node, observed, node.primary.ordinal);
  const isUnheard = pod?.ready === true && reportOf(observed, pod)?.state === "unreachable";
  if (!isUnheard || step.waiting?.reason !== "WaitingForPrimary") return step;
  const message = `pod ${pod.name} is ready, but the operator gets no response from it; ${step.waiting.message}`;
  return { ...step, waiting: { ...step.waiting, message } };
}

function fence(input: PromotionInput, successor: number, isResponding: boolean): PromotionStep {
  const { node, observed } = input;
  const { primary } = node;
  const { ordinal, uninformedPod } = primary;
  const pod = podAt(node, observed, ordinal);
  const uid = scheduledPrimaryUid(input);
  if (uninformedPod === undefined) return { next: { ...primary, uninformedPod: uid ?? "" } };
  const fencing = bindingFencing(input);
  if (fencing?.isRevoked) return whileRevoked(input, fencing, successor);
  if (primary.fencing?.isRevoked) return replaceUnacknowledged(input);
  if (uid !== uninformedPod) return (primary.isPlanned ? awaitReplacement : withoutFormer)(input, successor);
  const mayLose = !primary.isPlanned || acceptsLoss(input, successor);
  if (fencing?.successor === successor && mayLose && silentSinceOf(input) !== undefined) {
    return revoke(primary, fencing, "Requested");
  }
  const message = stepDownMessage(node, successor, isResponding);
  const isStuck = pod !== undefined && !pod.ready && !isResponding;
  return unlessFailover(input, {
    ...waitingStep("WaitingForPrimary", message),
    ...(isStuck ? { replace: pod } : {}),
  });
}

/** The documents with the revocation are stored, so the replacement of the pod begins revoked. */
function replaceUnacknowledged({ node, observed }: PromotionInput): PromotionStep {
  const pod = podAt(node, observed, node.primary.ordinal);
  const message = `pod ${primaryPod(node)} has not acknowledged its successor, so it is deleted, and uploads wait until it is gone or reports that it is being replaced. If its machine does not respond, make sure that it is off, then taint it node.kubernetes.io/out-of-service`;
  return { ...waitingStep("WaitingForPrimary", message), ...(pod && { replace: pod }) };
}

function stepDownMessage(node: EffectiveNode, successor: number, isResponding: boolean): string {
  const name = primaryPod(node);
  if (!isResponding)
    return `uploads wait until pod ${name} has given up its role or terminated. If its machine does not respond, make sure that it is off, then taint it node.kubernetes.io/out-of-service or run kubectl delete pod ${name} --force`;
  const what = node.primary.isSwitchover ? "is terminating, and hands" : "hands";
  return `pod ${name} ${what} its role over to pod ${podName(node.name, successor)}`;
}

/** A failover ends the wait for a former primary. If none can come, the message of that wait has the remedy. */
function unlessFailover(input: PromotionInput, wait: PromotionStep): PromotionStep {
  const step = failover(input);
  return step.waiting?.reason === "FailoverPending" ? preferred(step, wait) : preferred(wait, step);
}

/** @param wanted - differs from the successor if a user has asked for another pod */
function whileRevoked(input: PromotionInput, { successor }: RecordedFencing, wanted: number): PromotionStep {
  const { node, observed } = input;
  const [former, pod] = [primaryPod(node), podName(node.name, successor)];
  const contact = contactOf(node, observed);
  const uid = scheduledPrimaryUid(input);
  const isGone = uid !== node.primary.uninformedPod;
  if (isGone && wanted !== successor) return withoutFormer(input, wanted);
  const isAccepted = acceptsLoss(input, successor);
  if (hasReturned(input) && uid !== undefined && !isAccepted) {
    const message = `pod ${former} has returned, so uploads wait until it has handed over its last changes. To continue without them, run kubectl archive promote ${node.name} ${pod}`;
    return waitingStep("WaitingForPrimary", message);
  }
  const member = memberAt(node, observed, successor);
  if (isLost(input, successor) || (member?.pod.ready === false && !isAccepted)) {
    const [other] = currentCandidates(input);
    if (isGone && other !== undefined) return start(node.primary, other.ordinal, riskOf(other));
    const message = `uploads wait until pod ${former} or its successor ${pod} returns. Another pod can be promoted only when pod ${former} is gone: make sure that its machine is off, then taint it node.kubernetes.io/out-of-service`;
    return waitingStep("WaitingForReplica", message);
  }
  if (contact?.hasExpired && member !== undefined) return start(node.primary, successor, riskOf(member));
  const message = `pod ${pod} replaces pod ${former} as soon as that can no longer accept writes, which takes about 35 s`;
  return waitingStep("FailingOver", message);
}

/** The volume of the former primary may have changes that the successor lacks, and only its next pod can tell. */
function awaitReplacement(input: PromotionInput, successor: number): PromotionStep {
  const { node } = input;
  const pod = podName(node.name, successor);
  if (acceptsLoss(input, successor)) return withoutFormer(input, successor);
  const message = `uploads wait until pod ${primaryPod(node)} has started again and pod ${pod} has its last changes. To continue without them, run kubectl archive promote ${node.name} ${pod}`;
  const step = failover(input);
  const wait = waitingStep("WaitingForPrimary", message);
  // A failover would end this wait, so the status names what delays it. Without a witness, the replacement has started.
  return step.waiting?.reason === "NoSecondWitness" ? wait : preferred(step, wait);
}

function start({ term, cause: given, isSwitchover }: PrimaryRecord, ordinal: number, risk: string): PromotionStep {
  // A switchover has no cause. If it may have lost changes, the status reports it as a failover.
  const cause = given ?? (risk === NO_RISK ? undefined : "Failover");
  return {
    next: {
      term: term + 1,
      state: "Starting",
      ordinal,
      risk,
      ...(cause && { cause }),
      ...(isSwitchover && risk === NO_RISK && { isSwitchover }),
    },
  };
}

/** @param needs - length of the former primary's journal */
function afterStepDown(input: PromotionInput, needs: number | undefined, successor: number): PromotionStep {
  const { node, observed } = input;
  const { primary } = node;
  // Unless a user chose the successor, another replica may stand in for one that is slow, or was evicted too.
  const isOpen = primary.isSwitchover === true && primary.cause === undefined;
  const others = isOpen ? standIns(input) : [];
  const remaining = [successor, ...others].filter((ordinal) => !isLost(input, ordinal));
  const complete = remaining
    .flatMap((ordinal) => memberAt(node, observed, ordinal) ?? [])
    .find(({ role: { journalBytes: has } }) => has !== undefined && needs !== undefined && has >= needs);
  if (complete !== undefined) {
    // A former primary with a shorter journal has an empty or older volume, so it cannot tell what it had acknowledged.
    return start(primary, complete.ordinal, complete.role.journalBytes === needs ? NO_RISK : riskOf(complete));
  }
  const [awaited] = remaining;
  const former = podAt(node, observed, primary.ordinal);
  // Once the primary has started again, a switchover is no reason to keep uploads waiting.
  const isBack = isOpen && former !== undefined && !former.hasEnded && terminatingPrimary(input) === undefined;
  if (awaited === undefined || isBack) return start(primary, primary.ordinal, NO_RISK);
  const message = `uploads wait until pod ${podName(node.name, awaited)} has copied the last files of pod ${primaryPod(node)}`;
  return waitingStep("WaitingForReplica", message);
}

function withoutFormer(input: PromotionInput, successor: number): PromotionStep {
  const { node, observed } = input;
  const isOpen = node.primary.cause === "Failover" || isLost(input, successor);
  const chosen = (isOpen ? currentCandidates(input)[0] : undefined) ?? memberAt(node, observed, successor);
  if (chosen !== undefined) return start(node.primary, chosen.ordinal, riskOf(chosen));
  const message = `uploads wait until pod ${podName(node.name, successor)} responds; or promote another pod`;
  return waitingStep("WaitingForReplica", message);
}
