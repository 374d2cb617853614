/**
 * Chooses the primary's successor: the replica that would replace it in a failover. Also records whether the primary has
 * acknowledged the choice, because the operator relies on it only then. See docs/internals/fencing.md. Pure.
 */
import { promotablePods } from "@archivestream/crds";
import type { PrimaryRecord } from "../../../model/primary-record.ts";
import type { EffectiveNode } from "../effective.ts";
import { podResponses } from "../observed.ts";
import { bucketFailoverObstacle } from "./bucket-failover.ts";
import { candidatesOf, isNearlyCurrent, memberAt, podAt, silentSinceOf } from "./promotion-candidates.ts";
import type { PromotionInput, PromotionStep } from "./promotion-step.ts";

/**
 * How long the replica that was chosen to replace the primary may be unfit before the operator drops it. So a restart or a
 * short lag does not change the choice. The time spans two of the operator's routine status polls.
 */
const GRACE_MS = 120_000;

/**
 * Returns the record without its successor (the replica that would replace the primary), so that the primary may write
 * without being confirmed.
 *
 * @returns `undefined` if there is no successor, or if the primary's right to write has been revoked. Only the next promotion
 *   ends a revocation
 */
export function withoutFencing({ fencing, ...rest }: PrimaryRecord): PrimaryRecord | undefined {
  return fencing === undefined || fencing.isRevoked ? undefined : rest;
}

/**
 * Whether a replica should be chosen in advance to replace the primary: failover is automatic, and there are several pods.
 * Cache replicas do not count here, because they cannot be promoted.
 */
function wantsFencing({ spec }: EffectiveNode): boolean {
  return spec.failover?.mode !== "Manual" && promotablePods(spec) > 1;
}

/**
 * Brings the recorded choice of a successor (the replica that would replace the primary) up to date, which must happen before
 * a failover is considered. Removes the choice if the archive no longer needs one, or a pod is too old to support it.
 * Otherwise records which pod of the primary has acknowledged it. Returns `undefined` if nothing changes.
 */
export function correctFencing(input: PromotionInput): PrimaryRecord | undefined {
  const { node, observed } = input;
  const { primary } = node;
  if (primary.fencing === undefined || primary.fencing.isRevoked) return undefined;
  if (!wantsFencing(node) || hasOlderPod(input)) return withoutFencing(primary);
  const { acknowledgedBy, ...choice } = primary.fencing;
  const member = memberAt(node, observed, primary.ordinal);
  // The primary does not respond, so its earlier acknowledgement is kept, provided that the ArchiveNode's status still names
  // a successor. If not, an operator of an earlier release may have run in between. Such an operator leaves the annotation
  // alone, but removes the successor from the status and from what the pods are told.
  if (member === undefined && input.stored?.successor !== undefined) return undefined;
  const hasChoice = member?.role.term === primary.term && member.role.fencing?.choice === choice.choice;
  const uid = hasChoice ? member.pod.uid : undefined;
  return acknowledgedBy === uid
    ? undefined
    : { ...primary, fencing: { ...choice, ...(uid && { acknowledgedBy: uid }) } };
}

function hasOlderPod(input: PromotionInput): boolean {
  const lacksFencing = podResponses(input.observed).some(({ report }) => report.status.role?.fencing === undefined);
  return lacksFencing || bucketFailoverObstacle(input) !== undefined;
}

/**
 * Whether the replica that would replace the primary may be chosen or changed now. That is not allowed while the primary does
 * not respond: it could not acknowledge the new choice, and without an acknowledged choice it cannot be replaced.
 */
function mayChoose(input: PromotionInput): boolean {
  const { node, observed } = input;
  if (node.primary.state !== "Active" || !wantsFencing(node) || silentSinceOf(input) !== undefined) return false;
  // The archive's first choice of a successor waits until all pods have reported their status. Later ones do not, because a
  // dead former primary never reports, and would leave the archive without a successor for the next failover.
  const haveReported = node.primary.lastChoice !== undefined || podResponses(observed).length >= node.replicas;
  return haveReported && !hasOlderPod(input);
}

export function chooseSuccessor(input: PromotionInput): PromotionStep {
  const { node, observed, now } = input;
  const { fencing, ...primary } = node.primary;
  const current = memberAt(node, observed, primary.ordinal);
  if (current?.pod.ready !== true || !mayChoose(input)) return {};
  const isWellPlaced = (ordinal: number): boolean => {
    const pod = podAt(node, observed, ordinal);
    return ordinal < promotablePods(node.spec) && pod?.isUnscheduled !== true && pod?.machine !== current.pod.machine;
  };
  const fit = candidatesOf(node, observed).filter(
    (one) =>
      isWellPlaced(one.ordinal) &&
      isNearlyCurrent(one) &&
      one.role.term === primary.term &&
      // A replica reports `journalBytes` only while it cannot get new files from the primary, so this tests that it can.
      one.role.journalBytes === undefined,
  );
  if (fit.some(({ ordinal }) => ordinal === fencing?.successor)) return {};
  if (fencing !== undefined && isWellPlaced(fencing.successor)) {
    const { unfitSinceMs = now.getTime() } = input;
    const recheckMs = unfitSinceMs + GRACE_MS - now.getTime();
    if (recheckMs > 0) return { unfitSinceMs, recheckMs };
  }
  const [chosen] = fit;
  if (chosen === undefined) return fencing === undefined ? {} : { next: primary };
  // Each choice of a successor gets a new number, by which the primary acknowledges it. The number also exceeds the sequence
  // number of the federation document that the primary has, so that none is used twice even if `lastChoice` was lost.
  const choice = Math.max(primary.lastChoice ?? 0, current.status.federation.sequence) + 1;
  return { next: { ...primary, lastChoice: choice, fencing: { choice, successor: chosen.ordinal } } };
}
