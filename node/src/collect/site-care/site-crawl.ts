/**
 * Converts between sites and crawls: a site's record gives the settings of its crawl, and the crawl's result gives an entry
 * (`SiteRun`) of the site's history. Pure.
 */

import { hash } from "node:crypto";
import { isInSite, plainHost, SITE_URL, type Site } from "../../contract/collections/site-address.ts";
import { type SiteRecord, startUrlOf } from "../../contract/collections/site-record.ts";
import { captureOptionsOf } from "../../contract/settings/capture-options.ts";
import { DEFAULT_CRAWL_LIMITS, DEFAULT_POLITENESS } from "../../contract/settings/crawls.ts";
import { isLimit } from "../../model/crawls/crawl-requests.ts";
import { MAX_SITE_TRAPS, type SiteRun, type SiteTrap } from "../../model/sites/site-history.ts";
import { contentPagesOf } from "../../model/sites/site-losses.ts";
import type { CrawlSettings } from "../crawl/crawl-service.ts";
import { firstSeedUrls } from "../crawl/frontier/seed-list.ts";
import type { StartPage } from "../crawl/frontier/site-findings.ts";
import type { CrawlReport } from "../crawl/report/crawl-report.ts";
import type { CrawlProgress } from "../crawl/run/crawl-calls.ts";

/**
 * The name of a site's crawl. It is the same for all runs, so that a run can refer to the content that earlier ones stored. The
 * dots keep it from colliding with the name of a crawl that a user has configured.
 */
export const siteCrawlName = ({ collection, address }: SiteRecord): string =>
  `site.${address.replace(/[^a-z0-9]+/g, "_").slice(0, 40)}.${hash("sha256", `${collection}/${address}`).slice(0, 16)}`;

const BY_CRAWL = new WeakMap<readonly SiteRecord[], ReadonlyMap<string, SiteRecord>>();

/** Finds the site for which the crawl with this name runs. Returns `undefined` for any other crawl. */
export function siteOfCrawl(sites: readonly SiteRecord[], name: string): SiteRecord | undefined {
  const byName = BY_CRAWL.get(sites) ?? new Map(sites.map((site) => [siteCrawlName(site), site]));
  BY_CRAWL.set(sites, byName);
  return byName.get(name);
}

export function siteCrawlSettings(record: SiteRecord): CrawlSettings {
  const { collection, browser = false, networks = "public", exclude = [] } = record;
  const { steps, delayMs = 0, contact } = record;
  const { hostname } = new URL(startUrlOf(record));
  return {
    ...{ name: siteCrawlName(record), collection, browser, networks, exclude },
    seeds: [seedOf(record)],
    scope: "Prefix",
    limits: { ...DEFAULT_CRAWL_LIMITS, ...record.limits },
    perHost: DEFAULT_POLITENESS.perHost,
    delayMs: Math.max(DEFAULT_POLITENESS.delayMs, delayMs),
    ...captureOptionsOf(record),
    ...(browser && steps && { steps }),
    ...(contact && { contact }),
    ...(record.ignoreRobots && { ignoreRobots: [hostname, plainHost(hostname), `www.${plainHost(hostname)}`] }),
  };
}

/**
 * The start URL of a site's crawl. A leading `https://` is normally removed, so that the crawler tries HTTP if HTTPS fails. The
 * user may have typed only a host, and the site's record does not say whether `https` was typed or assumed.
 */
function seedOf(record: SiteRecord): string {
  const url = new URL(startUrlOf(record)).href;
  const short = url.replace(/^https:\/\//, "");
  // `https://` stays if the site has steps (scripted actions in a browser), because they may type a password, which must not go
  // over HTTP. It also stays if the crawler would not read the shortened text as the same URL.
  return record.steps === undefined && firstSeedUrls({ seeds: [short] })[0] === url ? short : url;
}

const NO_COUNTS = { pages: 0, failedPages: 0, scriptPages: 0, resources: 0, failedResources: 0, missingResources: 0 };

type CrawledSite = Site & Pick<SiteRecord, "limits" | "exclude" | "depth">;

/** What a run found by itself. `withRun` compares it with the site's earlier runs. */
export function siteRunOf(site: CrawledSite, progress: CrawlProgress, differs: boolean): SiteRun {
  const { begunMs, endedMs, state, findings, report } = progress;
  const traps = siteTrapsOf(report.traps);
  const withoutStart = { problem: isLimit(state) ? "unreachable" : "redirect-loop" };
  return {
    begunMs,
    endedMs: endedMs ?? begunMs,
    ...(findings?.start === undefined ? withoutStart : startFacts(site, findings.start)),
    ...(differs && { differs }),
    ...(isLimit(state) && { limit: state }),
    ...(findings?.counts ?? NO_COUNTS),
    ...(traps.length > 0 && { traps }),
    ...contentFacts(site, progress),
  };
}

function contentFacts({ limits, exclude, depth }: CrawledSite, progress: CrawlProgress): Partial<SiteRun> {
  const { measured } = progress.findings ?? {};
  if (measured === undefined) return {};
  const { notice, widerAddress, excluded, takenDown } = measured;
  const isTooDeep = progress.report.omissions?.some(({ kind }) => kind === "depth") === true;
  const content = {
    ...measured.content,
    settings: hash(
      "sha256",
      JSON.stringify([limits?.pages, limits?.bytes, limits?.seconds, exclude, depth, takenDown]),
      "base64url",
    ).slice(0, 8),
    isNarrowed: isLimit(progress.state) || excluded > 0 || isTooDeep,
  };
  // A curator who allows no second page does not miss the menu.
  const wantsMenu = depth !== 0 && !isLimit(progress.state);
  return {
    content,
    contentPages: contentPagesOf(content),
    ...(notice && { notice }),
    ...(wantsMenu && widerAddress !== undefined && { widerAddress }),
  };
}

/** Sums up the groups of junk by their nameless forms, the largest first. Those beyond the limit are summed up as `*`. */
export function siteTrapsOf(traps: CrawlReport["traps"]): SiteTrap[] {
  const sum = (form: string, all: readonly Pick<CrawlReport["traps"][number], "fetched" | "skipped">[]): SiteTrap => ({
    form,
    fetched: all.reduce((total, { fetched = 0 }) => total + fetched, 0),
    skipped: all.reduce((total, { skipped }) => total + skipped, 0),
  });
  const junk = traps.filter(({ fetched }) => fetched !== undefined);
  const byForm = Map.groupBy(junk, ({ place }) => namelessForm(place));
  const sums = Array.from(byForm, ([form, all]) => sum(form, all)).sort((one, other) => other.skipped - one.skipped);
  if (sums.length <= MAX_SITE_TRAPS) return sums;
  return [...sums.slice(0, MAX_SITE_TRAPS - 1), sum("*", sums.slice(MAX_SITE_TRAPS - 1))];
}

const MAX_FORM_PARTS = 6;

/** Folders, files and values may name a person, and no takedown could erase them from the history. */
function namelessForm(place: string): string {
  const [path = "", query] = place.split("?", 2);
  const segments = "/*".repeat(Math.min(MAX_FORM_PARTS, path.split("/").length - 1));
  const names = query?.split("&", MAX_FORM_PARTS).map((parameter) => /^[a-z_]{1,16}=/.exec(parameter)?.[0] ?? "");
  return names === undefined ? segments : `${segments}?${names.map((name) => `${name}*`).join("&")}`;
}

/** Takes the problem, the HTTP status and any redirect out of the site from the result of its start page. */
function startFacts(site: Site, { url, problem, facts, ...page }: StartPage): Partial<SiteRun> {
  // If the whole site is down, the request for robots.txt fails and the start page is never requested.
  const status = page.status ?? facts.status ?? 0;
  const { connection, isSkipped } = facts;
  const answered = status === 429 ? "rate-limited" : "error";
  const own = isSkipped ? "taken-down" : problem;
  return {
    ...(own && { problem: own === "unreachable" && status > 0 ? answered : own }),
    ...(status > 0 && { status }),
    ...(connection && { connection }),
    ...(!isInSite(site, url) && { movedTo: url.slice(0, SITE_URL.maxLength) }),
  };
}
