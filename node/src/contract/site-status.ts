/** Derives from the runs of a site its state, whether it needs a person, and when it is crawled next. Pure. */
import Type, { type Static } from "typebox";
import type { SiteFrequency } from "./settings/site-care.ts";
import {
  findingKey,
  findingOf,
  isLost,
  lastFindingOf,
  SITE_STATES,
  type SiteHistory,
  SiteRunSchema,
  STATE_CAUSES,
  type StateCause,
} from "./site-history.ts";
import type { SiteRecord } from "./site-record.ts";
import { timestampOf } from "./timestamp.ts";

const SITE_REMEDIES = ["follow", "browser", "stop", "accept", "hide"] as const;
export type SiteRemedy = (typeof SITE_REMEDIES)[number];

const time = (description: string) => Type.Optional(Type.Number({ description: `${description}, epoch milliseconds` }));

export const SiteStatusSchema = Type.Object({
  state: Type.Enum(SITE_STATES, { type: "string", description: "What the last run found. `new`: there was none" }),
  cause: Type.Optional(Type.Enum(STATE_CAUSES, { type: "string", description: "Why the state is not `fine`" })),
  isConfirmed: Type.Boolean({ description: "More than one run has found trouble" }),
  isAccepted: Type.Boolean({ description: "A curator has accepted the state" }),
  needsPerson: Type.Boolean({ description: "The state is confirmed and not accepted, and the site is still crawled" }),
  remedies: Type.Array(Type.Enum(SITE_REMEDIES, { type: "string" }), { description: "The usual one first" }),
  sinceMs: time("Start of the first run with this trouble"),
  lastGoodMs: time("Start of the last run that captured the site well"),
  nextCrawlMs: time("When the next run is due. It is in the past while the site waits or is crawled"),
  lastRun: Type.Optional(SiteRunSchema),
});
export type SiteStatus = Static<typeof SiteStatusSchema>;

type Cared = Pick<SiteRecord, "frequency" | "browser" | "addedAt">;

const DAY_MS = 86_400_000;
/** A first failure is checked after this time at the latest, which outlasts a weekend. */
const RECHECK_MS = 3 * DAY_MS;
const DAYS: Partial<Record<SiteFrequency, number>> = { daily: 1, weekly: 7 };
const MONTHS: Partial<Record<SiteFrequency, number>> = { monthly: 1, quarterly: 3, yearly: 12 };

const REMEDIES: Readonly<Record<StateCause, readonly SiteRemedy[]>> = {
  "no-response": ["stop", "accept"],
  error: ["stop", "accept"],
  "redirect-loop": ["stop", "accept"],
  robots: ["stop", "accept"],
  excluded: ["stop", "accept"],
  login: ["stop", "accept"],
  refused: ["browser", "stop", "accept"],
  "bot-check": ["browser", "stop", "accept"],
  consent: ["browser", "accept", "stop"],
  redirect: ["follow", "stop", "accept"],
  "redirect-to-other-content": ["stop", "hide", "follow", "accept"],
  "other-content": ["hide", "accept", "stop"],
  "needs-browser": ["browser", "accept"],
  "browser-failed": ["accept"],
  "failed-resources": ["accept"],
  "failed-pages": ["accept"],
  limit: ["accept"],
};

export function siteStatusOf(site: Cared, history: SiteHistory, nowMs: number): SiteStatus {
  const { sinceMs, lastGood } = history;
  const [lastRun] = history.runs;
  const finding = lastFindingOf(history);
  const isAccepted = hasAcceptedState(history);
  const isConfirmed = hasLastingTrouble(history);
  const isStopped = (site.frequency ?? "never") === "never";
  const isDone: Partial<Record<SiteRemedy, boolean>> = { browser: !!site.browser, stop: isStopped, accept: isAccepted };
  const dueMs = nextCrawlMs(site, history, nowMs);
  return {
    ...finding,
    isConfirmed,
    isAccepted,
    needsPerson: isConfirmed && !isAccepted && !isStopped,
    remedies: finding.cause === undefined ? [] : REMEDIES[finding.cause].filter((one) => isDone[one] !== true),
    ...(sinceMs !== undefined && { sinceMs }),
    ...(lastGood && { lastGoodMs: lastGood.begunMs }),
    ...(dueMs !== undefined && { nextCrawlMs: dueMs }),
    ...(lastRun && { lastRun }),
  };
}

const hasAcceptedState = ({ runs: [last], accepted }: SiteHistory): boolean =>
  accepted !== undefined && last !== undefined && accepted === findingKey(last);

/**
 * Whether the trouble is confirmed: by two lost runs in a row, or by two incomplete runs with at most one lost run between
 * them.
 */
function hasLastingTrouble({ runs, accepted }: SiteHistory): boolean {
  const [last, ...earlier] = runs.map((run) => ({ run, state: findingOf(run).state }));
  if (last === undefined || last.state === "fine") return false;
  const previous = isLost(last.state) ? earlier[0] : earlier.find(({ state }) => !isLost(state));
  if (previous === undefined || previous.state === "fine" || isLost(previous.state) !== isLost(last.state))
    return false;
  // An earlier finding that a curator has accepted does not count as the first of the two runs of a new trouble.
  return findingKey(previous.run) !== accepted || findingKey(last.run) === accepted;
}

/** @returns `undefined` if no run is planned */
export function nextCrawlMs({ frequency = "never", addedAt }: Cared, history: SiteHistory, nowMs: number) {
  const { requestedMs, crawled, sinceMs } = history;
  if (requestedMs !== undefined) return Math.min(requestedMs, nowMs);
  if (frequency === "never") return undefined;
  // The site is due if it was never crawled, or if its last run lies in the future because the clock was ahead then.
  if (crawled === undefined || crawled.atMs > nowMs + DAY_MS)
    return Math.min(Date.parse(addedAt ?? "") || nowMs, nowMs);
  if (frequency === "once" && crawled.frequency !== "once") return Math.min(crawled.atMs, nowMs);
  const isUnsure = sinceMs !== undefined && !hasLastingTrouble(history) && !hasAcceptedState(history);
  const dueMs = Math.min(after(crawled.atMs, frequency), isUnsure ? crawled.atMs + RECHECK_MS : Infinity);
  return Number.isFinite(dueMs) ? dueMs : undefined;
}

function after(startMs: number, frequency: SiteFrequency): number {
  const months = MONTHS[frequency];
  if (months === undefined) return startMs + (DAYS[frequency] ?? Infinity) * DAY_MS;
  const date = new Date(startMs);
  const day = date.getUTCDate();
  date.setUTCMonth(date.getUTCMonth() + months);
  // 31 January is followed by the last day of February.
  if (date.getUTCDate() !== day) date.setUTCDate(0);
  return date.getTime();
}

/** The time up to which captures are known to show the site itself. `undefined`: no capture is in doubt. */
export function trustedUntilMs(history: SiteHistory): number | undefined {
  const { state } = lastFindingOf(history);
  const isInDoubt = isLost(state) && !(state === "moved" && hasAcceptedState(history));
  const doubtedMs = isInDoubt ? history.sinceMs : history.doubtedMs;
  // One second is subtracted, because captures are dated in whole seconds.
  return doubtedMs === undefined ? undefined : Math.min(history.lastGood?.endedMs ?? Infinity, doubtedMs - 1_000);
}

/** What the runs of a collection's sites say about the public card of an address. Timestamps have 14 digits. */
export interface CardDoubt {
  /** The last time from which the card may take a title and a picture. */
  readonly goodUntil?: string;
  /** The site shows other content, so `goodUntil` also applies after its record is removed. */
  readonly isReplaced?: boolean;
  /** For a host that has no runs of its own: when another site first redirected to it. */
  readonly detourSince?: string;
}

/** @param histories - of one collection, by address. @returns by address */
export function cardDoubts(histories: ReadonlyMap<string, SiteHistory>): ReadonlyMap<string, CardDoubt> {
  const doubts = new Map<string, CardDoubt>();
  for (const [address, history] of histories) {
    const untilMs = trustedUntilMs(history);
    const isReplaced = history.runs.some(({ differs }) => differs === true);
    if (untilMs !== undefined) doubts.set(address, { goodUntil: timestampOf(new Date(untilMs)), isReplaced });
  }
  const detours = [...histories.values()].flatMap((history) => history.detours ?? []);
  for (const { host, sinceMs } of detours.sort((one, other) => other.sinceMs - one.sinceMs))
    if (!histories.has(host)) doubts.set(host, { detourSince: timestampOf(new Date(sinceMs)) });
  return doubts;
}

/** Whether the site will be crawled again without a request. */
export const staysCrawled = ({ frequency = "never" }: Cared, history: SiteHistory): boolean =>
  frequency !== "never" && (frequency !== "once" || history.crawled?.frequency !== "once");
