/** Derives notifications from the state of the node: ended crawls and campaigns, failed backups, unreachable peers, and too few copies. Pure. */

import type { CrawlStatus } from "../../collect/crawl/crawl-service.ts";
import type { ProblemKind } from "../../collect/crawl/report/crawl-report.ts";
import type { AdminStatus } from "../../contract/admin-api.ts";
import type { CampaignProgress, CampaignRun } from "../../contract/campaign-view.ts";
import { crawlName, hasFailed } from "../../contract/crawl-requests.ts";
import type { AdminPeers } from "../../contract/federation-reports.ts";
import type { MirrorStatus } from "../../contract/mirror-status.ts";
import type { CopyEvent } from "../copies/copy-alert.ts";

export interface Notice {
  readonly event:
    | "test"
    | "crawl-ended"
    | "crawl-failed"
    | "crawl-blocked"
    | "backup-failed"
    | "peer-unreachable"
    | "consent-needed"
    | "page-changed"
    | "search-matched"
    | CopyEvent;
  /** Identifies what happened. It is sent once. */
  readonly key: string;
  /** One line. */
  readonly text: string;
}

export interface SentNotice extends Pick<Notice, "event" | "text"> {
  /** The page with the details. Absent: it follows from the event. */
  readonly path?: string;
}

type WatchedCampaign = Pick<CampaignProgress, "state" | "run" | "endedMs" | "totals" | "earlierRuns">;

export interface Watched {
  readonly crawls: readonly CrawlStatus[];
  /** By name. */
  readonly campaigns?: ReadonlyMap<string, WatchedCampaign>;
  readonly mirrors?: readonly Pick<MirrorStatus, "name" | "pending">[];
  readonly backup: AdminStatus["backup"];
  readonly peers: AdminPeers;
  /** The last notice about the copies of each collection. */
  readonly copies?: readonly Notice[];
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
  { crawls, backup, peers, copies = [], mirrors = [], campaigns }: Watched,
  sinceMs: number,
): readonly Notice[] {
  const isNew = ({ endedMs }: Pick<CrawlStatus, "endedMs">) => endedMs !== undefined && endedMs >= sinceMs;
  const ended = crawls
    .filter(isNew)
    .map((crawl) => crawlNotice(crawl, { key: `${crawl.id} ${crawl.begunMs}`, name: crawlName(crawl) }));
  const unreachable = peers.peers.flatMap(({ nodeID, name, endpoint, state, failure }): readonly Notice[] =>
    state !== "dead"
      ? []
      : [
          {
            event: "peer-unreachable",
            key: `peer ${nodeID}`,
            text: `The peer ${name ?? endpoint ?? nodeID} is unreachable${failure === undefined ? "" : `: ${failure.message}`}`,
          },
        ],
  );
  const ofCampaigns = [...(campaigns ?? [])].flatMap(([name, progress]) => campaignNotices(name, progress, isNew));
  return [...ended, ...ofCampaigns, ...backupNotice(backup), ...unreachable, ...copies, ...consentNotices(mirrors)];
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
  const [event, happened] = isBlocked
    ? (["crawl-blocked", isDisallowed ? "was blocked by robots.txt" : `was blocked on ${blocked} pages`] as const)
    : isFailed
      ? (["crawl-failed", "failed"] as const)
      : (["crawl-ended", "ended"] as const);
  return {
    event,
    key: `crawl ${key}`,
    text: `The crawl ${name} ${happened}: ${pages} ${pages === 1 ? "page" : "pages"} captured, ${failed} failed`,
  };
}

/** One for each run that has ended. While it runs, one for its first refused site, its 10th, its 100th and so on. */
function campaignNotices(
  name: string,
  { state, run, endedMs, totals, earlierRuns }: WatchedCampaign,
  isNew: (run: Pick<CrawlStatus, "endedMs">) => boolean,
): readonly Notice[] {
  // A deleted campaign has no sites.
  const current = run === undefined || endedMs === undefined || totals.sites === 0 ? [] : [{ run, endedMs, totals }];
  const ended = [...earlierRuns, ...current].filter(isNew).map((one) => campaignEnded(name, one));
  const { refused } = totals;
  if (refused === 0 || state === "stopped") return ended;
  const sites = refused === 1 ? "1 site refuses its crawler" : `${refused} sites refuse their crawlers`;
  const key = `campaign refused ${name} ${run} ${String(refused).length}`;
  return [{ event: "crawl-blocked", key, text: `In the campaign ${name}, ${sites}: see its page` }, ...ended];
}

function campaignEnded(name: string, { run, totals: { sites, done, refused, pages } }: CampaignRun): Notice {
  const figures = `${done} of ${sites} sites done, ${refused} refused, ${pages} ${pages === 1 ? "page" : "pages"} captured`;
  const [event, happened] = pages === 0 ? (["crawl-failed", "failed"] as const) : (["crawl-ended", "ended"] as const);
  return { event, key: `campaign ${name} ${run}`, text: `A run of the campaign ${name} ${happened}: ${figures}` };
}

function backupNotice(backup: AdminStatus["backup"]): readonly Notice[] {
  const event = "backup-failed";
  if (backup?.result !== "Failed" && backup?.problem !== undefined) {
    return [{ event, key: "backup bucket", text: `Backups will fail: ${backup.problem}` }];
  }
  if (backup?.result !== "Failed") {
    return (backup?.uncontinued ?? []).map(({ backup: name, files }) => ({
      event,
      key: `uncontinued backup ${name}`,
      text: `The archive does not continue its backup ${name} with ${files} files: see its status page`,
    }));
  }
  const reason = backup.message ?? "see the log of the node";
  return [{ event, key: `backup ${backup.begun ?? ""}`, text: `A backup failed: ${reason}` }];
}

/** One for each kind of change, however often the owner adds to it while it is pending. */
function consentNotices(mirrors: NonNullable<Watched["mirrors"]>): readonly Notice[] {
  return mirrors.flatMap(({ name, pending }) =>
    pending.map(({ kind, summary }) => ({
      event: "consent-needed",
      key: `consent ${name} ${kind}`,
      text: `The owner of the mirror ${name} asks for your consent to ${summary}`,
    })),
  );
}
