/** Describes the operator's crawls and campaigns for the admin port. */

import type { SettingProblem, SettingsView } from "../../archive/settings/settings.ts";
import type { CrawlStatus } from "../../collect/crawl/crawl-service.ts";
import type { CrawlLifecycle } from "../../collect/crawl/lifecycle/crawl-lifecycle.ts";
import { obstacleText } from "../../collect/crawl/lifecycle/obstacle-text.ts";
import { isLoss, seedsWithoutPageText } from "../../collect/crawl/report/crawl-report.ts";
import {
  type AdminCrawl,
  type AdminCrawls,
  isCrawlObject,
  CRAWLS_REPORT_LIMITS as LIMITS,
} from "../../contract/reports/crawls-report.ts";
import type { ListedCampaign } from "../../features/collect/campaigns/campaign-service.ts";
import type { CampaignProgress, CampaignViews, ParticipantState } from "../../model/crawls/campaign-view.ts";
import { beyondHostLimit, cutOffBy, hasFailed } from "../../model/crawls/crawl-requests.ts";
import { wholeSeconds } from "../../model/whole-seconds.ts";
import type { NodeState } from "../../platform/lifecycle/node-state.ts";

interface Parts {
  readonly state: Pick<NodeState, "phase">;
  readonly crawls: Pick<CrawlLifecycle, "all">;
  readonly campaigns?: { readonly list: () => readonly ListedCampaign[] } & Pick<CampaignViews, "progress" | "sites">;
  readonly settings: Pick<SettingsView, "problems">;
  /** Of the declared entries, by name. Another object after every change. */
  readonly versions: () => ReadonlyMap<string, string> | undefined;
}

type Outcome = Pick<AdminCrawl, "phase" | "result" | "message">;
/** `isCurrent`: it is about the entry that is in effect. */
type Described = AdminCrawl & { readonly isCurrent: boolean };

export async function crawlsReport({ state, crawls, campaigns, settings, versions }: Parts): Promise<AdminCrawls> {
  // The crawls are loaded once, which must not happen before lost ones are recovered.
  if (state.phase === "Starting") return { crawls: [] };
  const before = versions();
  const declared = (await crawls.all()).filter(({ owner }) => owner === "operator" || owner === "file");
  const described = declared.map(describeCrawl);
  for (const campaign of campaigns?.list() ?? []) {
    if (campaigns && campaign.entryOwner === "operator") described.push(await describeCampaign(campaign, campaigns));
  }
  const isUnchanged = versions() === before;
  return {
    crawls: withProblems(described, settings.problems())
      .slice(0, LIMITS.crawls)
      .map(({ isCurrent, message, ...crawl }) => {
        const version = isCurrent && isUnchanged ? before?.get(crawl.name) : undefined;
        return {
          ...crawl,
          ...(version && { version }),
          ...(message && { message: message.slice(0, LIMITS.messageChars) }),
        };
      }),
  };
}

/** The status of a Crawl object is the only place where its author learns why the entry has no effect. */
function withProblems(described: readonly Described[], problems: readonly SettingProblem[]): Described[] {
  const byName = new Map(described.map((crawl) => [crawl.name, crawl]));
  for (const { owner, key: name, path, problem, isObsolete } of problems) {
    const known = byName.get(name);
    // An invalid entry keeps its earlier value, so only the result of a valid one counts.
    if (owner !== "operator" || !isCrawlObject(name) || (isObsolete && hasEndedForGood(known))) continue;
    const { pages = 0, bytes = 0, failures = 0 } = known ?? {};
    const message = isObsolete ? problem : `invalid at ${path || "/"}: ${problem}`;
    byName.set(name, { name, isCurrent: true, phase: "Waiting", message, pages, bytes, failures });
  }
  return [...byName.values()];
}

const hasEndedForGood = (crawl: Described | undefined): boolean =>
  crawl?.isCurrent === true && crawl.result !== undefined && crawl.nextRun === undefined;

function timesOf(times: Readonly<Partial<Record<"begun" | "ended" | "nextRun", number | undefined>>>) {
  return Object.fromEntries(
    Object.entries(times).flatMap(([name, ms]) => (ms ? [[name, wholeSeconds(new Date(ms))]] : [])),
  );
}

function describeCrawl(crawl: CrawlStatus): Described {
  const { id: name, pages, bytes, failed: failures, begunMs, endedMs, nextMs, isCurrent } = crawl;
  const times = timesOf({ begun: begunMs, ended: endedMs, nextRun: nextMs });
  return { name, isCurrent, ...outcomeOf(crawl), pages, bytes, failures, ...times };
}

function outcomeOf(crawl: CrawlStatus): Outcome {
  const { state, isOver, isPaused, obstacle, settings } = crawl;
  const awaited = obstacle && { phase: "Waiting" as const, message: `${obstacleText(obstacle)}${missedSeeds(crawl)}` };
  if (isOver && state !== "waiting") return resultOf(crawl);
  if (isPaused || state === "paused" || settings.suspend === true) return { phase: "Paused" };
  if (awaited) return awaited;
  if (isOver) return { phase: settings.schedule === undefined ? "Waiting" : "Scheduled" };
  return { phase: state === "waiting" ? "Waiting" : "Running" };
}

const missedSeeds = ({ report }: CrawlStatus): string =>
  report?.seedsWithoutPage ? `; ${seedsWithoutPageText(report.seedsWithoutPage)}` : "";

function resultOf(crawl: CrawlStatus): Outcome {
  const { state, pages, trouble, report } = crawl;
  if (state === "stopped") return { phase: "Failed", result: "Stopped", message: "the run was stopped in the archive" };
  // A later run of a feed may find nothing new.
  if (hasFailed(crawl) || (pages === 0 && crawl.settings.schedule === undefined && !crawl.settings.share)) {
    return nothingCaptured(
      trouble ? [trouble] : (report?.problems ?? []).map(({ kind, count }) => `${kind}: ${count}`),
    );
  }
  return completed(crawl);
}

function completed({ state, report }: CrawlStatus): Outcome {
  const kinds = (report?.omissions ?? []).flatMap(({ kind }) => (isLoss(kind) ? kind : [])).join(", ");
  const leftOut = beyondHostLimit(report);
  const lacks = [
    report?.seedsWithoutPage && seedsWithoutPageText(report.seedsWithoutPage),
    leftOut > 0 && `URLs that hostLimits left out: ${leftOut}`,
    report?.incomplete !== undefined && `incomplete pages: ${report.incomplete} (${kinds})`,
  ].filter(Boolean);
  const result = cutOffBy({ state, report }) === undefined ? "Finished" : "LimitReached";
  return { phase: "Complete", result, ...(lacks.length > 0 && { message: lacks.join("; ") }) };
}

function nothingCaptured(causes: readonly string[]): Outcome {
  const message = `no page was captured${causes.length === 0 ? "" : ` (${causes.join(", ")})`}`;
  return { phase: "Failed", result: "NothingCaptured", message };
}

const STATES: Partial<Record<ParticipantState, "Invited" | "Away">> = {
  invited: "Invited",
  silent: "Away",
  left: "Away",
  hindered: "Away",
};

async function describeCampaign(
  { name, held, problem, pending, isCurrent }: ListedCampaign,
  views: Pick<CampaignViews, "progress" | "sites">,
): Promise<Described> {
  const progress = views.progress(name);
  if (progress === undefined || held === undefined) {
    // Without a problem it is being loaded or signed, and the operator keeps what it knows.
    const outcome = { phase: "Waiting" as const, ...(problem && { message: problem }) };
    return { name, isCurrent: problem !== undefined, ...outcome, pages: 0, bytes: 0, failures: 0 };
  }
  const { totals, participants, endedMs, nextMs, run, version } = progress;
  const refused =
    totals.refused > 0 ? await views.sites(name, { state: "refused", limit: LIMITS.refusedSites }) : undefined;
  return {
    name,
    isCurrent: problem !== undefined || (isCurrent && version === held.definition.version),
    ...(problem === undefined
      ? withPending(outcomeOfCampaign(progress), pending)
      : { phase: "Waiting", message: problem }),
    pages: totals.pages,
    bytes: totals.bytes,
    failures: totals.failed,
    ...timesOf({ begun: run, ended: endedMs, nextRun: nextMs }),
    campaign: {
      ...(problem === undefined && { definition: version }),
      sites: { total: totals.sites, done: totals.done, refused: totals.refused },
      refusedSites: (refused?.sites ?? []).flatMap(({ site, crawler }) => (crawler ? { site, nodeID: crawler } : [])),
      participants: participants.slice(0, LIMITS.participants).map(({ nodeId, state, sites }) => ({
        nodeID: nodeId,
        state: STATES[state] ?? "Active",
        ...(state === "hindered" && { isHindered: true }),
        sites,
      })),
    },
  };
}

function withPending(outcome: Outcome, pending: ListedCampaign["pending"]): Outcome {
  if (pending === undefined || (outcome.phase !== "Running" && outcome.phase !== "Waiting")) return outcome;
  const changes = [...(pending.sites > 0 ? [`new sites: ${pending.sites}`] : []), ...pending.terms].join(", ");
  return { ...outcome, message: `changes wait for an administrator of this archive to approve them (${changes})` };
}

function outcomeOfCampaign(progress: CampaignProgress): Outcome {
  const { state, participants } = progress;
  const isAtLimit = participants.some((one) => one.state === "limit");
  switch (state) {
    case "scheduled":
      return { phase: "Scheduled" };
    case "running":
      return { phase: "Running" };
    case "paused":
      return { phase: "Paused" };
    case "stopped":
      return { phase: "Failed", result: "Stopped", message: "the campaign was stopped or deleted at its owner" };
    case "blocked": {
      const cause = isAtLimit ? "raise the limits" : "see the page of the campaign";
      return { phase: "Waiting", message: `no participant can take the remaining sites; ${cause}` };
    }
    case "complete":
      return completedCampaign(progress);
  }
}

function completedCampaign({ result, sitesWithoutPage, sitesCutOff, totals }: CampaignProgress): Outcome {
  if (result === "nothing-captured")
    return nothingCaptured(Object.entries(totals.problems).map((pair) => pair.join(": ")));
  const { incomplete, "queue-full": queueFull } = totals.problems;
  const lacks = [
    (sitesWithoutPage ?? 0) > totals.refused && `no page was captured of ${sitesWithoutPage} of ${totals.sites} sites`,
    sitesCutOff !== undefined &&
      `hostLimits cut off ${sitesCutOff} of ${totals.sites} sites: raise them, and continue the campaign in the archive`,
    incomplete !== undefined && `incomplete pages: ${incomplete}`,
    queueFull !== undefined && `pages whose links did not fit into the queue: ${queueFull}`,
  ].filter(Boolean);
  const ending = sitesCutOff === undefined && queueFull === undefined ? "Finished" : "LimitReached";
  return {
    phase: "Complete",
    result: totals.refused > 0 ? "SitesRefused" : ending,
    ...(lacks.length > 0 && { message: lacks.join("; ") }),
  };
}
