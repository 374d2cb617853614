/** The input and the result of the decisions about the primary. Pure. */
import type { ArchiveNodeReason, ArchiveNodeStatus } from "@archivestream/crds";
import type { PrimaryRecord } from "../../../model/primary-record.ts";
import type { EffectiveNode } from "../effective.ts";
import type { ObservedPod, ObservedState } from "../observed.ts";

export interface PromotionInput {
  readonly node: EffectiveNode;
  readonly observed: ObservedState;
  /** Value of the annotation by which users request a promotion: `POD@TERM`. */
  readonly request: string | undefined;
  readonly stored: ArchiveNodeStatus["primary"];
  /** The `unfitSinceMs` that the previous step returned. */
  readonly unfitSinceMs?: number | undefined;
  readonly now: Date;
}

export interface PromotionStep {
  /** The record to store. */
  readonly next?: PrimaryRecord;
  /** Pod to delete, so that its replacement starts with the current document. */
  readonly replace?: ObservedPod;
  readonly waiting?: { readonly reason: ArchiveNodeReason<"Promoted">; readonly message: string };
  readonly recheckMs?: number;
  /**
   * Since when the successor has been unfit for promotion. This is kept in memory and not in the record, so that a restart
   * of that pod causes no write.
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
