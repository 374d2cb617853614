/** Decides when a lack of copies is reported, and when its end is. Pure. */

import type { CopySummary } from "../../../contract/reports/copy-map.ts";
import { lacksCopies, needsHelp, safetyIn } from "../../../model/collections/read-safety.ts";
import { filesText } from "../../../model/files/files-text.ts";
import { safetyAdvice } from "./safety-items.ts";

export const COPY_EVENTS = ["copies-too-few", "copies-unattainable", "copies-restored"] as const;
export type CopyEvent = (typeof COPY_EVENTS)[number];

/** A restart of a holder takes less than this. */
const PROBLEM_MS = 15 * 60_000;
const RECOVERY_MS = 2 * 60_000;
/** After a longer pause between observations, nothing is known about how long a state has lasted. */
const GAP_MS = 5 * 60_000;

export interface Trend {
  readonly event: CopyEvent;
  readonly atMs: number;
  readonly sinceMs: number;
  /** The state itself has waited for an hour. */
  readonly isStalled: boolean;
}

/** `undefined` while the state is unknown, or copies are being made. */
function eventOf(summary: CopySummary): CopyEvent | undefined {
  if (!lacksCopies(summary)) return summary.state === "Unknown" ? undefined : "copies-restored";
  if (!needsHelp(summary)) return undefined;
  return summary.state === "Unattainable" ? "copies-unattainable" : "copies-too-few";
}

export function trendAfter(before: Trend | undefined, summary: CopySummary, atMs: number): Trend | undefined {
  const event = eventOf(summary);
  if (event === undefined) return undefined;
  const sinceMs = before?.event === event && atMs - before.atMs <= GAP_MS ? before.sinceMs : atMs;
  return { event, atMs, sinceMs, isStalled: summary.safety?.cause === "stalled" };
}

/** @param reported - the last event that was reported for the collection */
export function isDue({ event, atMs, sinceMs, isStalled }: Trend, reported: CopyEvent = "copies-restored"): boolean {
  if (event === reported) return false;
  if (event === "copies-restored") return atMs - sinceMs >= RECOVERY_MS;
  return isStalled || atMs - sinceMs >= PROBLEM_MS;
}

export function alertText(summary: CopySummary): string {
  const advice = lacksCopies(summary) ? safetyAdvice(safetyIn(summary), "en") : undefined;
  return advice === undefined ? countText(summary) : `${countText(summary)}. ${advice}`;
}

function countText(summary: CopySummary): string {
  const { collection, state, minCopies = 1, holders, files = 0, filesAtRisk } = summary;
  const name = `The collection ${collection}`;
  if (state === "Unattainable") return `${name} cannot reach ${minCopies} copies: known holders: ${holders}`;
  if (lacksCopies(summary))
    return `${name} has too few copies: ${filesAtRisk} of ${filesText(files)} ${filesAtRisk === 1 ? "has" : "have"} fewer than ${minCopies}`;
  if (state === "NoMinimum") return `${name} lacks no copies: it has no minimum number`;
  return `${name} has enough copies again: at least ${minCopies} of every file`;
}
