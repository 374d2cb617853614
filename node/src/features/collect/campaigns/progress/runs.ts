/** Which run of a campaign is current, and when the next one begins. A run is named by the time at which it was due. Pure. */
import { lastRunMs, nextRunMs, type Schedule } from "../../../../platform/scheduling/schedule.ts";
import type { CampaignDefinition } from "../../../../protocol/campaign.ts";
import type { Member } from "./facts.ts";

export type RunTerms = Pick<CampaignDefinition, "created" | "started" | "stopped" | "paused" | "terms_since"> & {
  readonly terms: Pick<CampaignDefinition["terms"], "schedule" | "time_zone">;
};

const scheduleOf = (terms: RunTerms["terms"]): Schedule => ({ cron: terms.schedule, timeZone: terms.time_zone });

export interface BegunRun {
  readonly run: number;
  /** The owner or this archive has begun it, perhaps under an earlier schedule. */
  readonly isVouched: boolean;
}

/** A member whose clock is ahead by less than this takes the others along. */
const CLOCK_SKEW_MS = 30_000;

/** Whether the definition called for this run. No participant can make the others crawl more often than that. */
export function isCalledFor(
  { created, started, terms }: RunTerms,
  { run, isVouched }: BegunRun,
  nowMs: number,
): boolean {
  if (run === started || run === created) return true;
  if (run > nowMs + CLOCK_SKEW_MS) return false;
  return isVouched || (run > started && nextRunMs(scheduleOf(terms), run - 1) === run);
}

/** @returns `undefined` until the first run of a schedule has begun */
export function latestRun(definition: RunTerms, begun: readonly BegunRun[], nowMs: number): number | undefined {
  const { created, started, terms } = definition;
  const newestFirst = begun.filter(({ run }) => run >= started).sort((one, other) => other.run - one.run);
  const latest = newestFirst.find((one) => isCalledFor(definition, one, nowMs));
  return latest?.run ?? (terms.schedule === undefined || started > created ? started : undefined);
}

export const isStopped = ({ stopped = 0 }: RunTerms, run: number): boolean => run <= stopped;

/**
 * Times that pass during a run are skipped. Those before a change of the schedule or its time zone were not missed.
 *
 * @param endedMs - of the current run, if there is one
 */
export function nextDueMs(
  { started, terms, terms_since, paused }: RunTerms,
  endedMs: number | undefined,
): number | undefined {
  return paused ? undefined : nextRunMs(scheduleOf(terms), Math.max(started, terms_since, endedMs ?? 0));
}

/** The run to begin now. Of several that were missed, it is the last. */
export function dueRun(definition: RunTerms, endedMs: number | undefined, nowMs: number): number | undefined {
  const dueMs = nextDueMs(definition, endedMs);
  if (dueMs === undefined || dueMs > nowMs) return undefined;
  return Math.max(dueMs, lastRunMs(scheduleOf(definition.terms), nowMs) ?? 0);
}

/**
 * Sites that are blocked while a member is silent may be in its hands, if it is this archive that is cut off. A new run
 * would make the others abandon them, so only a member that would crawl in it begins one then.
 */
export function mayBeginRun(self: string, members: readonly Member[], blockedSites: number): boolean {
  if (blockedSites === 0 || members.every(({ state }) => state !== "silent")) return true;
  return members.some(
    ({ nodeId, state, capacity }) => nodeId === self && capacity > 0 && ["active", "limit"].includes(state),
  );
}

/**
 * Whether a member follows the others into a run. The owner can vouch for any run, and the limits apply to each anew.
 *
 * @param own - `run`: the last one that the member was in
 */
export function mayEnterRun(
  definition: RunTerms,
  run: number,
  own: { readonly run: number | undefined; readonly acceptsChanges: boolean },
  nowMs: number,
): boolean {
  return own.acceptsChanges || (own.run ?? run) === run || isCalledFor(definition, { run, isVouched: false }, nowMs);
}
