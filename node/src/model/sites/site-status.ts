/**
 * Derives from the past crawls of a site, called runs, its state, whether a curator must look at it, and when it is crawled
 * next. Pure.
 */

import Type, { type Static } from "typebox";
import { leadsToOwnRoot, type Site } from "../../contract/collections/site-address.ts";
import type { SiteRecord } from "../../contract/collections/site-record.ts";
import type { SiteFrequency } from "../../contract/settings/site-care.ts";
import { DAY_MS } from "../../contract/time-units.ts";
import { timestampOf } from "../captures/timestamp.ts";
import {
  findingKey,
  findingOf,
  isLost,
  lastFindingOf,
  SITE_STATES,
  type SiteHistory,
  type SiteRun,
  SiteRunSchema,
  STATE_CAUSES,
  type StateCause,
  withoutMeasures,
} from "./site-history.ts";

const SITE_REMEDIES = ["follow", "browser", "stop", "accept", "hide"] as const;
export type SiteRemedy = (typeof SITE_REMEDIES)[number];

const time = (description: string) => Type.Optional(Type.Number({ description: `${description}, epoch milliseconds` }));

const CAUSE = Type.Optional(Type.Enum(STATE_CAUSES, { type: "string", description: "Why the state is not `fine`" }));

const JudgedRunSchema = Type.Object({
  state: Type.Enum(SITE_STATES, { type: "string", description: "What the run found" }),
  cause: CAUSE,
  run: SiteRunSchema,
});

export const SiteStatusSchema = Type.Object({
  state: Type.Enum(SITE_STATES, { type: "string", description: "What the last run found. `new`: there was none" }),
  cause: CAUSE,
  isConfirmed: Type.Boolean({ description: "More than one run has found trouble" }),
  isAccepted: Type.Boolean({ description: "A curator has accepted the state" }),
  needsPerson: Type.Boolean({ description: "The state is confirmed and not accepted, and the site is still crawled" }),
  remedies: Type.Array(Type.Enum(SITE_REMEDIES, { type: "string" }), { description: "The usual one first" }),
  sinceMs: time("Start of the first run with this trouble"),
  lastGoodMs: time("Start of the last run that captured the site well"),
  nextCrawlMs: time("When the next run is due. It is in the past while the site waits or is crawled"),
  lastRun: Type.Optional(SiteRunSchema),
  recentRuns: Type.Optional(Type.Array(JudgedRunSchema, { description: "The last runs, the newest first" })),
});
export type SiteStatus = Static<typeof SiteStatusSchema>;

type Cared = Pick<SiteRecord, "frequency" | "browser" | "addedAt" | "isOnTrial"> & Partial<Site>;

/**
 * When a run first finds trouble, the site is crawled again after this time at the latest, to see whether the trouble lasts.
 * Three days outlast an outage over a weekend.
 */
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
  "taken-down": ["stop", "accept"],
  "not-found-page": ["stop", "accept"],
  notice: ["stop", "accept"],
  spam: ["hide", "accept", "stop"],
  "fewer-pages": ["accept", "stop", "browser"],
  "dead-pages": ["accept", "stop"],
  "less-text": ["accept", "stop", "browser"],
  "fewer-documents": ["accept"],
  "fewer-pictures": ["accept", "browser"],
  "menu-left-out": ["accept"],
};

function remediesOf(cause: StateCause | undefined, run: SiteRun | undefined): readonly SiteRemedy[] {
  if (cause === undefined) return [];
  // Nobody has seen the page to which the site redirects.
  if (cause === "redirect" && run?.problem !== undefined) return ["stop", "follow", "accept"];
  // A browser would get the same refusals.
  return REMEDIES[cause].filter((remedy) => remedy !== "browser" || run?.loss?.reason === undefined);
}

export function siteStatusOf(site: Cared, history: SiteHistory, nowMs: number): SiteStatus {
  const { sinceMs, lastGood } = history;
  const runs = history.runs.map(withoutMeasures);
  const [lastRun] = runs;
  const finding = lastFindingOf(history);
  const isAccepted = hasAcceptedState(history);
  const isConfirmed = hasLastingTrouble(history);
  const isStopped = (site.frequency ?? "never") === "never";
  const isLeftOut: Partial<Record<SiteRemedy, boolean>> = {
    browser: !!site.browser,
    stop: isStopped,
    accept: isAccepted,
    follow: leadsToOwnRoot(site, lastRun?.movedTo),
  };
  const dueMs = nextCrawlMs(site, history, nowMs);
  return {
    ...finding,
    isConfirmed,
    isAccepted,
    needsPerson: isConfirmed && !isAccepted && !isStopped,
    remedies: remediesOf(finding.cause, lastRun).filter((one) => isLeftOut[one] !== true),
    ...(sinceMs !== undefined && { sinceMs }),
    ...(lastGood && { lastGoodMs: lastGood.begunMs }),
    ...(dueMs !== undefined && { nextCrawlMs: dueMs }),
    ...(lastRun && { lastRun, recentRuns: runs.map((run) => ({ ...findingOf(run), run })) }),
  };
}

const hasAcceptedState = ({ runs: [last], accepted }: SiteHistory): boolean =>
  accepted !== undefined && last !== undefined && accepted === findingKey(last);

/**
 * Whether a second run has confirmed the trouble that the last run found. That takes two lost runs in a row, or two
 * incomplete runs with at most one lost run between them. A run is lost if it did not get the site at all: the site was
 * unreachable, blocked, moved or replaced. A run is incomplete if it got only a part.
 */
function hasLastingTrouble({ runs, accepted }: SiteHistory): boolean {
  const [last, ...earlier] = runs.map((run) => ({ run, state: findingOf(run).state }));
  if (last === undefined || last.state === "fine") return false;
  const previous = isLost(last.state) ? earlier[0] : earlier.find(({ state }) => !isLost(state));
  if (previous === undefined || previous.state === "fine" || isLost(previous.state) !== isLost(last.state))
    return false;
  // If a curator has accepted what the earlier run found, and the last run found something else, the trouble is new. The
  // earlier run then does not confirm it.
  return findingKey(previous.run) !== accepted || findingKey(last.run) === accepted;
}

/** When the next crawl of a site is due, in epoch milliseconds, or `undefined` if none is planned. */
export function nextCrawlMs({ frequency = "never", addedAt, isOnTrial }: Cared, history: SiteHistory, nowMs: number) {
  const { requestedMs, crawled, sinceMs } = history;
  if (isOnTrial) return undefined;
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

/**
 * The time up to which the captures of a site are known to show the real site, and not, say, an error page or the page of the
 * domain's next owner. Returns `undefined` if no capture is in doubt.
 */
export function trustedUntilMs(history: SiteHistory): number | undefined {
  const { state } = lastFindingOf(history);
  const isInDoubt = isLost(state) && !(state === "moved" && hasAcceptedState(history));
  const doubtedMs = isInDoubt ? history.sinceMs : history.doubtedMs;
  // Captures are dated in whole seconds. One second is subtracted, so that no capture of the first doubtful run is trusted.
  return doubtedMs === undefined ? undefined : Math.min(history.lastGood?.endedMs ?? Infinity, doubtedMs - 1_000);
}

/**
 * Doubts that crawls have raised about a site's card, which is its entry with title and picture in the public list of a
 * collection's sites. Timestamps have 14 digits.
 */
export interface CardDoubt {
  /** The card takes its title and picture only from captures up to this time, because later ones may not show the real site. */
  readonly goodUntil?: string;
  /**
   * A recent crawl found unrelated content at the site's address. `goodUntil` then still applies to the host's card after a
   * curator has removed the site's record.
   */
  readonly isReplaced?: boolean;
  /**
   * Set for a host that is not crawled as a site, but to which a site redirects, such as a hosting company: the time of the
   * first such redirect. It helps to keep that host out of the public list.
   */
  readonly detourSince?: string;
}

/**
 * Finds the cards whose captures are in doubt, and returns the doubts by the address of the site.
 *
 * @param histories - the crawl histories of one collection's sites, by address
 */
export function cardDoubts(histories: ReadonlyMap<string, SiteHistory>): ReadonlyMap<string, CardDoubt> {
  const doubts = new Map<string, CardDoubt>();
  for (const [address, history] of histories) {
    const untilMs = trustedUntilMs(history);
    const isReplaced = history.runs.some(({ differs, loss }) => differs === true || loss?.cause === "spam");
    if (untilMs !== undefined) doubts.set(address, { goodUntil: timestampOf(new Date(untilMs)), isReplaced });
  }
  const detours = [...histories.values()].flatMap((history) => history.detours ?? []);
  for (const { host, sinceMs } of detours.sort((one, other) => other.sinceMs - one.sinceMs))
    if (!histories.has(host)) doubts.set(host, { detourSince: timestampOf(new Date(sinceMs)) });
  return doubts;
}

/** Whether the site's frequency will cause another crawl, without a curator asking for one. */
export const staysCrawled = ({ frequency = "never" }: Cared, history: SiteHistory): boolean =>
  frequency !== "never" && (frequency !== "once" || history.crawled?.frequency !== "once");
