/** Derives notifications from the list of problems, and from the crawls and campaigns that have ended. Pure. */

import type { CrawlStatus } from "../../../collect/crawl/crawl-service.ts";
import type { ProblemKind } from "../../../collect/crawl/report/crawl-report.ts";
import { PROBLEM_KINDS, type ProblemCode } from "../../../contract/admin/archive-problems.ts";
import { type CampaignProgress, type CampaignRun, isBlockedByLimit } from "../../../model/crawls/campaign-view.ts";
import { beyondHostLimit, crawlName, hasFailed, isLimit } from "../../../model/crawls/crawl-requests.ts";
import type { CopyEvent } from "../../federate/copies/copy-alert.ts";
import type { Problem } from "../status/problems.ts";

export interface Notice {
  readonly event:
    | "test"
    | "problem"
    | "crawl-ended"
    | "crawl-failed"
    | "crawl-blocked"
    | "backup-failed"
    | "peer-unreachable"
    | "consent-needed"
    | "sites-need-attention"
    | "page-changed"
    | "search-matched"
    | "copies-removed"
    | CopyEvent;
  /** Identifies what happened. It is sent once. */
  readonly key: string;
  /** One line. */
  readonly text: string;
  /** For a notice that its source keeps across restarts: called when no destination waits for it any more. */
  readonly settle?: () => Promise<void>;
}

export interface SentNotice extends Pick<Notice, "event" | "text"> {
  /** The page with the details. Absent: it follows from the event. */
  readonly path?: string;
}

type WatchedCampaign = Pick<CampaignProgress, "state" | "run" | "endedMs" | "totals" | "earlierRuns" | "participants">;

export interface Watched {
  readonly crawls: readonly CrawlStatus[];
  /** By name. */
  readonly campaigns?: ReadonlyMap<string, WatchedCampaign>;
  readonly problems: readonly Problem[];
  /** The last notice about the copies of each collection. */
  readonly copies?: readonly Notice[];
  readonly sites?: readonly Notice[];
}

/** Problems that mean that a site blocked the crawler. */
const BLOCKING: ReadonlySet<ProblemKind> = new Set([
  "login",
  "session-expired",
  "bot-check",
  "forbidden",
  "rate-limited",
]);

/** All notices that currently apply. @param sinceMs - crawls that ended earlier are left out */
export function noticesOf(
  { crawls, problems, copies = [], sites = [], campaigns }: Watched,
  sinceMs: number,
): readonly Notice[] {
  const isNew = ({ endedMs }: Pick<CrawlStatus, "endedMs">) => endedMs !== undefined && endedMs >= sinceMs;
  const ended = crawls
    .filter((crawl) => isNew(crawl) && crawl.trialId === undefined)
    .map((crawl) => crawlNotice(crawl, { key: `${crawl.id} ${crawl.begunMs}`, name: crawlName(crawl) }));
  const ofCampaigns = [...(campaigns ?? [])].flatMap(([name, progress]) => campaignNotices(name, progress, isNew));
  return [...ended, ...ofCampaigns, ...problemNotices(problems), ...copies, ...sites];
}

function crawlNotice(
  crawl: Pick<CrawlStatus, "state" | "pages" | "failed" | "report" | "settings">,
  { key, name }: { readonly key: string; readonly name: string },
): Notice {
  const { pages, failed, report } = crawl;
  const blocked = (report?.problems ?? [])
    .filter(({ kind }) => BLOCKING.has(kind))
    .reduce((sum, { count }) => sum + count, 0);
  const captured = report?.captured ?? 0;
  // Most sites exclude some URLs, so robots.txt blocks a crawl only if nothing was captured.
  const isDisallowed = captured === 0 && report?.problems.some(({ kind }) => kind === "robots") === true;
  const isBlocked = blocked > captured || isDisallowed;
  const isFailed = hasFailed(crawl);
  const limit = isLimit(crawl.state) ? `; it reached its ${crawl.state.replace("byte", "size").replace("-", " ")}` : "";
  const seeds = report?.seedsWithoutPage ? `; seeds without a page: ${report.seedsWithoutPage.count}` : "";
  const [event, happened] = isBlocked
    ? (["crawl-blocked", isDisallowed ? "was blocked by robots.txt" : `was blocked on ${blocked} pages`] as const)
    : isFailed
      ? (["crawl-failed", "failed"] as const)
      : (["crawl-ended", "ended"] as const);
  return {
    event,
    key: `crawl ${key}`,
    text: `The crawl ${name} ${happened}: ${pages} ${pages === 1 ? "page" : "pages"} captured, ${failed} failed${limit}${seeds}${lacksText(beyondHostLimit(report), report?.incomplete)}`,
  };
}

function lacksText(leftOut = 0, incomplete = 0): string {
  const cutOff = leftOut > 0 ? `; a limit per host left out ${leftOut} ${leftOut === 1 ? "URL" : "URLs"}` : "";
  return incomplete > 0 ? `${cutOff}; incomplete pages: ${incomplete}` : cutOff;
}

/** One for each run that has ended. While it runs, one for its first refused site, its 10th, its 100th and so on. */
function campaignNotices(
  name: string,
  { state, run, endedMs, totals, earlierRuns, participants }: WatchedCampaign,
  isNew: (run: Pick<CrawlStatus, "endedMs">) => boolean,
): readonly Notice[] {
  // A deleted campaign has no sites.
  const current = run === undefined || endedMs === undefined || totals.sites === 0 ? [] : [{ run, endedMs, totals }];
  const ended = [...earlierRuns, ...current].filter(isNew).map((one) => campaignEnded(name, one));
  if (isBlockedByLimit({ state, participants })) {
    const text = `The campaign ${name} has reached a limit with ${totals.blocked} of ${totals.sites} sites left: raise it, or stop the run`;
    ended.push({ event: "crawl-blocked", key: `campaign limit ${name} ${run} ${totals.bytes}`, text });
  }
  const { refused } = totals;
  if (refused === 0 || state === "stopped") return ended;
  const sites = refused === 1 ? "1 site refuses its crawler" : `${refused} sites refuse their crawlers`;
  const key = `campaign refused ${name} ${run} ${String(refused).length}`;
  return [{ event: "crawl-blocked", key, text: `In the campaign ${name}, ${sites}: see its page` }, ...ended];
}

function campaignEnded(name: string, { run, totals: { sites, done, refused, pages, problems } }: CampaignRun): Notice {
  const figures = `${done} of ${sites} sites done, ${refused} refused, ${pages} ${pages === 1 ? "page" : "pages"} captured`;
  const [event, happened] = pages === 0 ? (["crawl-failed", "failed"] as const) : (["crawl-ended", "ended"] as const);
  return {
    event,
    key: `campaign ${name} ${run}`,
    text: `A run of the campaign ${name} ${happened}: ${figures}${lacksText(problems["host-limit"], problems["incomplete"])}`,
  };
}

/** Runs of crawls and the trend of copies are announced with their own events. */
const ANNOUNCED_ELSEWHERE: ReadonlySet<ProblemCode> = new Set([
  "crawl-failed",
  "copies-too-few",
  "copies-unattainable",
]);

/**
 * The problems that have their own event, and one notice for each code of the other errors. These leave out the causes,
 * which can name the files of private collections, and quote the configuration and other servers.
 */
function problemNotices(problems: readonly Problem[]): readonly Notice[] {
  const others = problems.filter(
    ({ code, severity, notice }) => severity === "error" && notice === undefined && !ANNOUNCED_ELSEWHERE.has(code),
  );
  return [
    ...problems.flatMap(({ notice }) => notice ?? []),
    ...[...new Set(others.map(({ code }) => code))].map(
      (code): Notice => ({
        event: "problem",
        key: `problem ${code}`,
        text: `Problem ${code}: ${PROBLEM_KINDS[code].summary}`,
      }),
    ),
  ];
}
