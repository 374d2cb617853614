/** When an ArchiveNode is reconciled again if no event arrives. Pure. */

import type { ArchiveNodeStatus } from "@archivestream/crds";
import { isOverQuota, isQuotaRefusal } from "@archivestream/kube-runtime/client/api-errors.ts";
import { TerminalError } from "@archivestream/kube-runtime/runtime/reconciler.ts";
import type { ContestedField } from "./children/contested-fields.ts";
import { CREATION_RETRY_MS, isUnprocessed } from "./children/missing-pods.ts";
import type { ObservedState } from "./observed.ts";
import type { PromotionStep } from "./promotion/promotion-step.ts";
import { CLAIM_RECHECK_MS } from "./references/source-claims.ts";
import type { RolloutStep } from "./rollout/pod-order.ts";
import type { Blocked } from "./status/blocked.ts";
import { isInGrace } from "./status/rollout-wait.ts";
import { TAKES_LONG_MS } from "./status/status.ts";
import type { VolumeGrowth } from "./volumes/volume-growth.ts";

export interface RequeueInput {
  readonly observed: ObservedState;
  readonly now: Date;
  readonly growth: VolumeGrowth;
  readonly blocked: Blocked | undefined;
  readonly contested: readonly ContestedField[];
  readonly missingClaims: readonly string[];
  /** When the rollout needs it. */
  readonly rolloutMs: number | undefined;
  /** When a deferred status write or a held Warning is due. */
  readonly statusMs?: number | undefined;
  readonly promotion?: PromotionStep | undefined;
  readonly podRollout?: RolloutStep | undefined;
}

/** A certificate expires without an event, so conditions are computed again this often. */
const SAFETY_RECHECK_MS = 3_600_000;

/**
 * A blocker, such as a missing permission, may disappear without an event. The first rechecks come soon, because
 * someone may be fixing it. Quotas are always rechecked at the short interval, because deleting something else can also
 * free room.
 */
const BLOCKED_RECHECK_MS = { first: 30_000, longest: 300_000 } as const;

/** @throws {TerminalError} if only a change to the spec or a child can help */
export function requeueMs(input: RequeueInput, status: ArchiveNodeStatus): number {
  const { observed, now, growth, blocked, contested, missingClaims, rolloutMs, promotion, podRollout } = input;
  // No blocker holds up the status, a failover, or the end of a verification for which other archives wait.
  const due = [input.statusMs, rolloutMs, promotion?.recheckMs, podRollout?.recheckMs];
  const dueMs = Math.min(...due.filter((delayMs) => delayMs !== undefined));
  if (blocked?.reason === "InvalidSpec" && Number.isFinite(dueMs)) return dueMs;
  if (blocked !== undefined) return Math.min(blockedRecheckMs(blocked, status, now), dueMs);
  const delays = [recheckMs(status, observed, now), ...contested.map(({ retryMs }) => retryMs)];
  if (missingClaims.length > 0) delays.push(CLAIM_RECHECK_MS);
  // StorageClasses and ResourceQuotas are not watched.
  if (growth.step === "not-expandable") delays.push(BLOCKED_RECHECK_MS.first);
  if (isQuotaRefusal(observed.refusal)) delays.push(CREATION_RETRY_MS);
  return Math.min(dueMs, ...delays);
}

function blockedRecheckMs(
  { reason, message, cause }: Blocked,
  { conditions = [] }: ArchiveNodeStatus,
  now: Date,
): number {
  if (reason === "InvalidSpec") throw new TerminalError(message, { cause });
  const since = conditions.find(({ type }) => type === "Stalled")?.lastTransitionTime;
  const blockedForMs = since === undefined ? 0 : now.getTime() - Date.parse(since);
  const { first, longest } = BLOCKED_RECHECK_MS;
  if (isOverQuota(cause)) return first;
  return Math.min(longest, Math.max(first, blockedForMs / 2));
}

/**
 * The operator does not watch Events, so it polls for why a pod is missing, with a back-off that starts at this
 * interval.
 */
const MISSING_RECHECK_MS = 2_000;

/** No event fires when something takes too long, so the reconciler requeues itself. */
function recheckMs({ conditions = [] }: ArchiveNodeStatus, observed: ObservedState, now: Date): number {
  const mayKeepFailing = [...observed.pods, ...(observed.readers?.pods ?? [])].some(
    (pod) => pod.problem !== "" && isInGrace(pod, now),
  );
  const isInProgress = mayKeepFailing || conditions.some(({ reason }) => reason === "Progressing");
  const since = conditions.find(({ type, status }) => type === "Available" && status === "False")?.lastTransitionTime;
  const { pods, statefulSet } = observed;
  const mayBeRefused = pods.length === 0 && (statefulSet === undefined || !isUnprocessed(statefulSet));
  if (since === undefined || !mayBeRefused) return isInProgress ? TAKES_LONG_MS : SAFETY_RECHECK_MS;
  return Math.min(TAKES_LONG_MS, Math.max(MISSING_RECHECK_MS, now.getTime() - Date.parse(since)));
}
