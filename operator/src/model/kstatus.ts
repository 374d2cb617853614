/**
 * Condition lists as the API conventions and kstatus require them: pure, for every kind of this operator.
 *
 * `Reconciling`, `Stalled` and `Suspended` are present only while True; `lastTransitionTime` changes only with
 * `status`.
 */

import type { Condition, ConditionStatus } from "@archivestream/crds";
import { isQuotaRefusal } from "@archivestream/kube-runtime/client/api-errors.ts";

/** A condition as a controller decides it; times and generation are added by {@link mergeConditions}. */
export interface Verdict<T extends string = string> {
  readonly type: T;
  readonly status: ConditionStatus;
  readonly reason: string;
  readonly message: string;
}

/** Leaves the stored condition as it is, because its facts are not known yet. */
export interface Kept<T extends string> {
  readonly type: T;
  /** Applies if no condition is stored, or if its reason is ruled out. */
  readonly keep: Verdict<T>;
  /** Reasons whose cause is known to be absent, such as a missing Secret. */
  readonly ruledOut?: readonly string[];
}

export interface MergeContext {
  readonly generation: number;
  readonly now: Date;
}

/** Fits the API's limit on messages with room to spare; a longer one is truncated, not rejected. */
const MESSAGE_LIMIT = 1_024;

/**
 * Merges the verdicts into the stored conditions. Types without a verdict are removed.
 *
 * A verdict of `"keep"` leaves the stored condition as it is: its facts are not known yet, and a restarted operator
 * must not write just because it has not polled the pods again.
 */
export function mergeConditions<T extends string>(
  stored: readonly Condition[],
  decided: readonly (Verdict<T> | Kept<T>)[],
  context: MergeContext,
): Condition<T>[] {
  return decided.map((one) => {
    const before = stored.find((condition) => condition.type === one.type) as Condition<T> | undefined;
    if (!("keep" in one)) return toCondition(one, before, context);
    const isKept = before !== undefined && one.ruledOut?.includes(before.reason) !== true;
    return isKept ? before : toCondition(one.keep, before, context);
  });
}

function toCondition<T extends string>(
  verdict: Verdict<T>,
  before: Condition<T> | undefined,
  { generation, now }: MergeContext,
): Condition<T> {
  return {
    type: verdict.type,
    status: verdict.status,
    reason: verdict.reason,
    message: verdict.message.slice(0, MESSAGE_LIMIT),
    lastTransitionTime: before?.status === verdict.status ? before.lastTransitionTime : wholeSeconds(now),
    observedGeneration: generation,
  };
}

/** RFC 3339 in UTC without fractions, as the API stores times. */
export function wholeSeconds(time: Date): string {
  return `${time.toISOString().slice(0, 19)}Z`;
}

/**
 * Admission responds with the status code that a policy chose, even that for an invalid object, so only the message
 * identifies it.
 */
export function isPolicyRefusal(said: string): boolean {
  return /violates PodSecurity|denied the request|ValidatingAdmissionPolicy/.test(said);
}

/**
 * The API server's refusal message, with the next step for the usual causes: a quota, a policy or a missing permission.
 */
export function forbiddenMessage(said: string): string {
  const next = isQuotaRefusal(said)
    ? "raise that quota or free some of it"
    : isPolicyRefusal(said)
      ? "change the spec or that policy"
      : "grant what it names";
  return `the API server refused: ${said}; ${next}`;
}
