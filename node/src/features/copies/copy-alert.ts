/** Decides when a lack of copies is reported, and when its end is. Pure. */

import type { CopySummary } from "../../contract/copy-map.ts";
import { filesText } from "../../contract/files-text.ts";

export const COPY_EVENTS = ["copies-too-few", "copies-unattainable", "copies-restored"] as const;
export type CopyEvent = (typeof COPY_EVENTS)[number];

/** A restart of a holder, or a new file on its way, takes less than this. */
const PROBLEM_MS = 15 * 60_000;
const RECOVERY_MS = 2 * 60_000;
/** New files can make it look as if holders were catching up forever. */
const PROGRESS_MS = 7 * 24 * 3_600_000;
/** After a longer pause between observations, nothing is known about how long a state has lasted. */
const GAP_MS = 5 * 60_000;

interface Observation {
  readonly event: CopyEvent;
  /** Copies that would have to be made for every file to have the minimum. */
  readonly missingCopies: number;
  readonly atMs: number;
}

export interface Trend extends Observation {
  readonly sinceMs: number;
  /** When `missingCopies` last fell. */
  readonly progressMs: number;
}

/** `undefined` while the state is unknown. */
export function eventOf({ state }: CopySummary): CopyEvent | undefined {
  if (state === "Unknown") return undefined;
  if (state === "Unattainable") return "copies-unattainable";
  return state === "TooFew" ? "copies-too-few" : "copies-restored";
}

export function trendAfter(before: Trend | undefined, now: Observation): Trend {
  if (before?.event !== now.event || now.atMs - before.atMs > GAP_MS) {
    return { ...now, sinceMs: now.atMs, progressMs: now.atMs };
  }
  return { ...before, ...now, progressMs: now.missingCopies < before.missingCopies ? now.atMs : before.progressMs };
}

/** @param reported - the last event that was reported for the collection */
export function isDue({ event, atMs, sinceMs, progressMs }: Trend, reported: CopyEvent = "copies-restored"): boolean {
  if (event === reported) return false;
  if (event === "copies-restored") return atMs - sinceMs >= RECOVERY_MS;
  return atMs - progressMs >= PROBLEM_MS || atMs - sinceMs >= PROGRESS_MS;
}

export function alertText({ collection, state, minCopies, holders, files = 0, filesAtRisk }: CopySummary): string {
  const name = `The collection ${collection}`;
  if (state === "Unattainable") return `${name} cannot reach ${minCopies} copies: known holders: ${holders}`;
  if (state === "TooFew")
    return `${name} has too few copies: ${filesAtRisk} of ${filesText(files)} ${filesAtRisk === 1 ? "has" : "have"} fewer than ${minCopies}`;
  if (state === "NoMinimum") return `${name} no longer has a minimum number of copies`;
  const caveat = state === "Unverified" ? ", counting those of older releases, which report no verification" : "";
  return `${name} has enough copies again: at least ${minCopies} of every file${caveat}`;
}
