/** Decides from its targets how a policy stands with one peer. Pure. Times are epoch milliseconds. */
import Type, { type Static } from "typebox";
import type { PolicyEntry } from "../../../contract/documents/documents.ts";
import {
  isDeferral,
  type MissingReason,
  NO_LIST,
  type PeerRuns,
  type SyncTarget,
} from "../../../contract/reports/federation-reports.ts";
import { wholeSeconds } from "../../../model/whole-seconds.ts";
import { nextRunMs } from "../../../platform/scheduling/schedule.ts";
import { bySeverity, type ReportedTarget } from "../report.ts";
import { scheduleOf } from "../target/run-clock.ts";

export const RunRecordSchema = Type.Object({
  /** The last success, or when the policy first applied to the peer. */
  sinceMs: Type.Number(),
  hasSucceeded: Type.Boolean(),
  /** Identifies the schedule. Absent while the policy does not apply to the peer. */
  schedule: Type.Optional(Type.String()),
  /** When the schedule was last resumed or changed. No run before that was missed. */
  scheduledMs: Type.Optional(Type.Number()),
  /** Present while runs fail, or are overdue without a reason. */
  behind: Type.Optional(Type.Object({ sinceMs: Type.Number(), reason: Type.Optional(Type.String()) })),
  /** The result of the last requested run. */
  answer: Type.Optional(
    Type.Object({
      request: Type.String(),
      failure: Type.Optional(Type.Object({ collection: Type.String(), reason: Type.String() })),
    }),
  ),
});
export type RunRecord = Static<typeof RunRecordSchema>;

export type RecordedTarget = Pick<ReportedTarget, "report" | "succeededMs" | "firstOutcome" | "hasStored">;

/** Shorter failures are ordinary, as when a peer restarts. */
const FAILING_MS = 5 * 60_000;

/** Files that are missing for these reasons wait as the policy intends, or are on their way. */
const AS_PLANNED: ReadonlySet<MissingReason> = new Set([
  "window-closed",
  "quota",
  "standing-by",
  "queued",
  "transferring",
  "verifying",
]);

/** @param schedule - undefined if the policy does not apply to the peer */
export function withSchedule(record: RunRecord, schedule: string | undefined, nowMs: number): RunRecord {
  if (schedule === record.schedule) return record;
  const { behind: _behind, schedule: _schedule, ...rest } = record;
  return schedule === undefined ? rest : { ...rest, schedule, scheduledMs: nowMs };
}

/** The record with the latest success. A policy has succeeded at a peer when all its collections have. */
export function withSuccess(record: RunRecord, targets: readonly RecordedTarget[]): RunRecord {
  const times = targets.filter((target) => target.report() !== undefined).map(({ succeededMs }) => succeededMs);
  const known = times.filter((atMs) => atMs !== undefined);
  if (known.length === 0 || known.length < times.length) return record;
  return { ...record, sinceMs: Math.min(...known), hasSucceeded: true };
}

/** The record with the result of the requested run, once that has ended. The targets know this request. */
export function withAnswer(
  record: RunRecord,
  targets: readonly RecordedTarget[],
  request: string | undefined,
): RunRecord {
  if (request === undefined || request === record.answer?.request) return record;
  const failures = [];
  for (const target of targets) {
    const reason = target.firstOutcome;
    if (reason === undefined) return record;
    const collection = target.report()?.collection;
    if (collection !== undefined && reason !== "complete") failures.push({ collection, reason });
  }
  const [failure] = failures.sort(deferralsLast);
  return { ...record, answer: { request, ...(failure && { failure }) } };
}

export function deferralsLast(a: { readonly reason: string }, b: { readonly reason: string }): number {
  const rank = (reason: string) => (isDeferral(reason) ? 2 : Number(reason === NO_LIST));
  return rank(a.reason) - rank(b.reason);
}

/** When the second run after `sinceMs` has begun at the latest. */
export function staleFromMs(policy: PolicyEntry, sinceMs: number): number {
  const schedule = scheduleOf(policy);
  const first = nextRunMs(schedule, sinceMs) ?? sinceMs;
  return (nextRunMs(schedule, first) ?? first) + (schedule.jitterMs ?? 0);
}

export function withFailure(
  { behind, ...record }: RunRecord,
  targets: readonly RecordedTarget[],
  { nowMs, isOverdue }: { readonly nowMs: number; readonly isOverdue: boolean },
): RunRecord {
  const sinceMs = Math.min(behind?.sinceMs ?? nowMs, nowMs);
  const reports = targets.flatMap((target) => target.report("wanted") ?? []);
  const failed = reports.toSorted(bySeverity).find(isFailure);
  if (failed !== undefined) return { ...record, behind: { sinceMs, reason: failed.reason ?? "failed" } };
  if (behind !== undefined && targets.some(isUndecided)) return { ...record, behind };
  const isWaiting = reports.some(({ state }) => state === "Syncing" || state === "Incomplete");
  return isOverdue && !isWaiting && reports.length > 0 ? { ...record, behind: { sinceMs } } : record;
}

/** Neither a restart nor a retry is a recovery, until it stores a file or succeeds. */
function isUndecided(target: RecordedTarget): boolean {
  const { state, reason } = target.report("wanted") ?? {};
  return state === "Pending" || ((state === "Syncing" || reason === "queued") && target.hasStored !== true);
}

function isFailure({ state, reason }: SyncTarget): boolean {
  return state === "Failed" || (reason !== undefined && !AS_PLANNED.has(reason));
}

export function peerRunsOf(
  peer: string,
  { sinceMs, hasSucceeded, behind }: RunRecord,
  { nowMs, isOverdue }: { readonly nowMs: number; readonly isOverdue: boolean },
): PeerRuns {
  const runs = { peer, ...(hasSucceeded && { lastSuccess: wholeSeconds(new Date(sinceMs)) }) };
  if (behind === undefined || nowMs - behind.sinceMs < FAILING_MS) return runs;
  const { reason } = behind;
  return { ...runs, problem: isOverdue ? "Stale" : "Failing", ...(reason !== undefined && { reason }) };
}
