/** The input and the result of the functions that decide which pod of an archive is the primary. Pure. */
import type { ArchiveNodeReason, ArchiveNodeStatus } from "@archivestream/crds";
import type { PrimaryRecord } from "../../../model/primary-record.ts";
import type { EffectiveNode } from "../effective.ts";
import type { ObservedPod, ObservedState } from "../observed.ts";

export interface PromotionInput {
  readonly node: EffectiveNode;
  readonly observed: ObservedState;
  /** The value of the annotation by which users request a promotion: `POD@TERM`. A term is the number of promotions so far. */
  readonly request: string | undefined;
  readonly stored: ArchiveNodeStatus["primary"];
  /**
   * Since when the replica that was chosen to replace the primary has been unfit for that, as the previous reconcile returned
   * it in `PromotionStep.unfitSinceMs`.
   */
  readonly unfitSinceMs?: number | undefined;
  readonly now: Date;
}

export interface PromotionStep {
  /** The new record of which pod is the primary, to be stored in the ArchiveNode's annotation. Absent if nothing changes. */
  readonly next?: PrimaryRecord;
  /** A pod to delete, so that its replacement starts with the current federation document, which says who is the primary. */
  readonly replace?: ObservedPod;
  readonly waiting?: { readonly reason: ArchiveNodeReason<"Promoted">; readonly message: string };
  readonly recheckMs?: number;
  /**
   * Since when the successor (the replica that was chosen to replace the primary) has been unfit for promotion, for example
   * because it is not ready. The caller keeps this in memory and not in the annotation, so that a mere restart of that pod
   * causes no write to Kubernetes.
   */
  readonly unfitSinceMs?: number;
}

export function waitingStep(reason: ArchiveNodeReason<"Promoted">, message: string): PromotionStep {
  return { waiting: { reason, message } };
}

export function release(
  { term, ordinal }: PrimaryRecord,
  successor: number,
  cause: NonNullable<PrimaryRecord["cause"]>,
) {
  return { next: { term, state: "Released", ordinal, successor, cause } } as const;
}
