/** Derives the reported state of a target and its most severe reason. Pure. */
import type { MissingReason, SyncTarget } from "../../../contract/reports/federation-reports.ts";
import { Tally } from "./target-files.ts";

/** Reasons that remain until somebody removes their cause, most severe first. */
const FAILURES: ReadonlySet<MissingReason> = new Set([
  "bad-schedule",
  "corrupt",
  "disputed",
  "failed",
  "not-an-archive",
  "unsound",
  "disk-reserve",
  "collection-quota",
  "access-wider",
  "refused",
  "banned",
  "no-holder",
  "too-large",
]);

/**
 * Reasons why a target is incomplete, most severe first: those that need user action precede those that resolve
 * themselves. Those of `LEFT_OUT` are not listed, because such a file is where it should be.
 */
const BY_SEVERITY: readonly MissingReason[] = [
  ...FAILURES,
  "deadline",
  "quota",
  "no-record",
  "holder-offline",
  "window-closed",
  "standing-by",
  "verifying",
  "transferring",
  "queued",
];

/** The state of a target, in addition to the reasons stored with its files. */
export interface TargetView {
  readonly counts: ReadonlyMap<MissingReason, number>;
  /** Number of the peer's files that are stored here. */
  readonly held: number;
  /** Stored reason and current phase of each file in transfer. */
  readonly active: readonly { readonly storedReason: MissingReason; readonly phase: "transferring" | "verifying" }[];
  /** Why no file can be fetched now. */
  readonly blocked: MissingReason | undefined;
  readonly hasEnded: boolean;
  readonly listFailed: boolean;
}

/** Reasons that only mean "not fetched yet". If the target is blocked, that reason is shown instead. */
const WAITING: ReadonlySet<MissingReason> = new Set(["queued", "holder-offline"]);

/** Whether the target is blocked for all files, whatever their own reasons. */
export function blocksAllFiles(blocked: MissingReason | undefined): boolean {
  return blocked === "access-wider" || blocked === "bad-schedule";
}

/** The reason to report for a file that is not in transfer. */
export function reportedReason(storedReason: MissingReason, blocked: MissingReason | undefined): MissingReason {
  return blocked !== undefined && (blocksAllFiles(blocked) || WAITING.has(storedReason)) ? blocked : storedReason;
}

export function reportedCounts({ counts, active, blocked }: Pick<TargetView, "counts" | "active" | "blocked">): Tally {
  const waiting = new Tally(Object.fromEntries(counts));
  for (const { storedReason } of active) waiting.move(storedReason, undefined);
  const shown = new Tally({});
  for (const [reason, count] of waiting.counts) shown.change(reportedReason(reason, blocked), count);
  for (const { phase } of active) shown.change(phase, 1);
  return shown;
}

/** Whether all files are blocked, or none was copied and each one failed. */
function isStuck({ blocked, held, counts }: TargetView): boolean {
  if (blocksAllFiles(blocked)) return true;
  return (
    held === 0 && [...counts].every(([reason, count]) => count === 0 || FAILURES.has(reportedReason(reason, blocked)))
  );
}

export function stateOf(view: TargetView): Pick<SyncTarget, "state" | "reason" | "isStuck"> {
  const shown = reportedCounts(view);
  const mostSevere = BY_SEVERITY.find((reason) => (shown.counts.get(reason) ?? 0) > 0);
  const stuck = isStuck(view) ? { isStuck: true } : {};
  if (view.active.length > 0) return { state: "Syncing", ...(mostSevere && { reason: mostSevere }), ...stuck };
  if (view.listFailed) return { state: "Failed", reason: view.blocked ?? mostSevere ?? "failed" };
  if (!view.hasEnded) return { state: "Pending", ...(mostSevere && { reason: mostSevere }) };
  if (mostSevere === undefined) return { state: "Synced" };
  return { state: "Incomplete", reason: mostSevere, ...stuck };
}

/** Whether a run leaves nothing for this node to copy. Files that stand by are assigned to others. */
export function isComplete(view: TargetView): boolean {
  const { state, reason } = stateOf(view);
  return state === "Synced" || (state === "Incomplete" && reason === "standing-by" && !view.counts.has("queued"));
}

/** Whether files still await their turn, as while another target fetches them. */
export function isUnderWay({ blocked, counts }: TargetView): boolean {
  return blocked === undefined && [...WAITING].some((reason) => counts.has(reason));
}
