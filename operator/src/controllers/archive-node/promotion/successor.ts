/** Decides which replica is the primary's successor, and when that choice counts (docs/internals/fencing.md). Pure. */
import type { PrimaryRecord } from "../../../model/primary-record.ts";
import { type EffectiveNode, replicasOf } from "../effective.ts";
import { podResponses } from "../observed.ts";
import { candidatesOf, isNearlyCurrent, memberAt, podAt, silentSinceOf } from "./promotion-candidates.ts";
import type { PromotionInput, PromotionStep } from "./promotion-step.ts";

/** A successor keeps its place through a restart or a short lag. This spans two routine polls. */
const GRACE_MS = 120_000;

/**
 * Removes the successor from the record.
 *
 * @returns `undefined` if there is none, or if the term is revoked, because only a new term ends that
 */
export function withoutFencing({ fencing, ...rest }: PrimaryRecord): PrimaryRecord | undefined {
  return fencing === undefined || fencing.isRevoked ? undefined : rest;
}

/**
 * Whether the archive should have a successor. Cache replicas do not count as replicas here, because they cannot be
 * promoted.
 */
function wantsFencing({ spec }: EffectiveNode): boolean {
  return spec.failover?.mode !== "Manual" && replicasOf(spec) > 1;
}

/** The steps that must be recorded before a failover is considered: switching fencing off, and acknowledgements. */
export function correctFencing(input: PromotionInput): PrimaryRecord | undefined {
  const { node, observed } = input;
  const { primary } = node;
  if (primary.fencing === undefined || primary.fencing.isRevoked) return undefined;
  if (!wantsFencing(node) || hasOlderPod(input)) return withoutFencing(primary);
  const { acknowledgedBy, ...choice } = primary.fencing;
  const member = memberAt(node, observed, primary.ordinal);
  // A successor in the status shows that this choice is still in force: an operator of an earlier release keeps the record,
  // but removes the successor from both the document and the status.
  if (member === undefined && input.stored?.successor !== undefined) return undefined;
  const hasChoice = member?.role.term === primary.term && member.role.fencing?.choice === choice.choice;
  const uid = hasChoice ? member.pod.uid : undefined;
  return acknowledgedBy === uid
    ? undefined
    : { ...primary, fencing: { ...choice, ...(uid && { acknowledgedBy: uid }) } };
}

function hasOlderPod({ observed }: PromotionInput): boolean {
  return podResponses(observed).some(({ report }) => report.status.role?.fencing === undefined);
}

/**
 * Whether the successor may be chosen or changed now. Not while the primary is silent: it could not acknowledge the change,
 * and then could not be replaced.
 */
function mayChoose(input: PromotionInput): boolean {
  const { node, observed } = input;
  if (node.primary.state !== "Active" || !wantsFencing(node) || silentSinceOf(input) !== undefined) return false;
  // Only the first choice waits for all pods. Otherwise a dead former primary would prevent the next failover.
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
    return ordinal < replicasOf(node.spec) && pod?.isUnscheduled !== true && pod?.machine !== current.pod.machine;
  };
  const fit = candidatesOf(node, observed).filter(
    (one) =>
      isWellPlaced(one.ordinal) &&
      isNearlyCurrent(one) &&
      one.role.term === primary.term &&
      // A replica reports its position only while it cannot follow.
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
  // The number is also above the sequence of the primary's document, so that none is used twice even if the record was
  // lost.
  const choice = Math.max(primary.lastChoice ?? 0, current.status.federation.sequence) + 1;
  return { next: { ...primary, lastChoice: choice, fencing: { choice, successor: chosen.ordinal } } };
}
