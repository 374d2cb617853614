/** Joins the trials with what their sites and crawls know about them. */
import { type Trial, trialExpiryMs } from "../../../archive/trials/trial-list.ts";
import type { CrawlStatus } from "../../../collect/crawl/crawl-service.ts";
import { siteResultOf } from "../../../collect/site-care/site-trials.ts";
import { type SiteRecord, startUrlOf } from "../../../contract/collections/site-record.ts";
import { timestampOf } from "../../../model/captures/timestamp.ts";
import { crawlName, cutOffBy, hasFailed, hasFailures } from "../../../model/crawls/crawl-requests.ts";
import { findingOf, withoutMeasures } from "../../../model/sites/site-history.ts";
import type { FeatureNeeds } from "./needs.ts";
import type { TrialView } from "./schemas.ts";

interface TrialLookup {
  readonly trials: Pick<FeatureNeeds["trials"], "get">;
}

/** A trial whose Keep was interrupted can be kept again. */
const isUndecided = (trial: Trial | undefined): trial is Trial =>
  trial?.state === "waiting" || trial?.state === "keeping";

/** What a trial says without its site or crawl, which may have been removed or have begun another trial. */
function ownView(trial: Trial, site?: SiteRecord): TrialView {
  const { id, collection, of } = trial;
  const { run } = siteResultOf(trial);
  const url = site ? startUrlOf(site) : `https://${of.key}`;
  const hasCapture = isUndecided(trial) && run?.status !== undefined;
  return {
    id,
    collection,
    kind: of.kind,
    name: of.key,
    title: site?.title ?? "",
    stage: isUndecided(trial) ? "ready" : "discarded",
    isOnTrial: site?.isOnTrial === true,
    ...((trial.isHeld ?? site?.isHeld) && { isHeld: true }),
    pages: run?.pages ?? 0,
    ...(run && { ...findingOf(run), run: withoutMeasures(run) }),
    ...(hasCapture && { start: { url, timestamp: timestampOf(new Date(run.begunMs)) } }),
    ...(isUndecided(trial) && trial.isHeld !== true && { expiresMs: trialExpiryMs(trial) }),
  };
}

/** @returns `undefined` if the site has no undecided trial, and is not on trial */
export function trialOfSite({ siteRuns }: Pick<FeatureNeeds, "siteRuns">, site: SiteRecord): TrialView | undefined {
  const { collection, address: name, title = "", isOnTrial = false } = site;
  const trial = siteRuns.trials.latestOf(site);
  const blank = { collection, kind: "site", name, title, isOnTrial, pages: 0 } as const;
  if (siteRuns.trials.isDue(site)) {
    const active = trial && siteRuns.active().find(({ trialId }) => trialId === trial.id);
    const { pages = 0, obstacle } = active ?? {};
    const known = { ...blank, pages, ...(trial && { id: trial.id }), ...(obstacle && { obstacle }) };
    return { ...known, stage: active ? "running" : "queued" };
  }
  if (!isOnTrial && !isUndecided(trial)) return undefined;
  return trial ? ownView(trial, site) : { ...blank, stage: "discarded" };
}

function stateOfCrawl(crawl: CrawlStatus): NonNullable<TrialView["state"]> {
  if (hasFailed(crawl) || crawl.pages === 0) return "unreachable";
  const lacks = hasFailures(crawl) || crawl.state === "stopped" || cutOffBy(crawl) !== undefined;
  return lacks || (crawl.report?.seedsWithoutPage ?? crawl.report?.incomplete) !== undefined ? "incomplete" : "fine";
}

/** @returns `undefined` if the crawl has no undecided trial, and is not on trial */
export function trialOfCrawl({ trials }: TrialLookup, crawl: CrawlStatus): TrialView | undefined {
  const { id: name, collection, isOver, pages, obstacle, seed: url, timestamp } = crawl;
  const trial = trials.get(crawl.trialId ?? "");
  const isOnTrial = crawl.settings.trial === true;
  const held = crawl.hold && { isHeld: true };
  const known = { collection, kind: "crawl", name, title: crawlName(crawl), isOnTrial, pages, ...held } as const;
  if (!isUndecided(trial)) return isOnTrial ? { ...known, stage: "discarded" } : undefined;
  if (!isOver) return { ...known, id: trial.id, stage: "running", ...(obstacle && { obstacle }) };
  const start = timestamp !== undefined && { start: { url, timestamp } };
  return { ...ownView(trial), ...known, state: stateOfCrawl(crawl), ...start };
}

/** The collection or trial that shows the captures of a crawl's last run. `undefined` if they were discarded. */
export function capturesOfCrawl({ trials }: TrialLookup, crawl: CrawlStatus): string | undefined {
  const { trialId, collection, settings } = crawl;
  const state = trials.get(trialId ?? "")?.state;
  if (state === "waiting") return trialId;
  return state === "discarded" || settings.trial === true ? undefined : collection;
}

/** The undecided trials of a collection, and its sites and crawls that stay on trial after a discarded one. */
export async function trialsIn(needs: FeatureNeeds, collection: string): Promise<readonly TrialView[]> {
  const crawls = await needs.crawls.all(({ value }) => value.collection === collection);
  const latest = [
    ...needs.siteRecords.list(collection).flatMap((site) => trialOfSite(needs, site) ?? []),
    ...crawls.flatMap((crawl) => trialOfCrawl(needs, crawl) ?? []),
  ];
  const listed = new Set(latest.map(({ id }) => id));
  const others = needs.trials.list(collection).filter((trial) => isUndecided(trial) && !listed.has(trial.id));
  return [...latest, ...others.map((trial) => ownView(trial, needs.siteRuns.trials.siteOf(trial)))];
}
