/** Turns the record of a site into the settings of a crawl, and what that crawl found into a run of the site. Pure. */

import { hash } from "node:crypto";
import { isLimit } from "../../contract/crawl-requests.ts";
import { DEFAULT_CRAWL_LIMITS, DEFAULT_POLITENESS } from "../../contract/settings/crawls.ts";
import { isInSite, plainHost, SITE_URL, type Site } from "../../contract/site-address.ts";
import type { SiteRun } from "../../contract/site-history.ts";
import { type SiteRecord, startUrlOf } from "../../contract/site-record.ts";
import type { CrawlSettings } from "../crawl/crawl-service.ts";
import { firstSeedUrls } from "../crawl/frontier/seed-list.ts";
import type { StartPage } from "../crawl/frontier/site-findings.ts";
import type { CrawlProgress } from "../crawl/run/crawl-calls.ts";

/**
 * The name of a site's crawl. It is the same for all runs, so that a run finds the content that earlier ones stored. The
 * dots keep it from colliding with a configured crawl.
 */
const siteCrawlName = ({ collection, address }: SiteRecord): string =>
  `site.${address.replace(/[^a-z0-9]+/g, "_").slice(0, 40)}.${hash("sha256", `${collection}/${address}`).slice(0, 16)}`;

const BY_CRAWL = new WeakMap<readonly SiteRecord[], ReadonlyMap<string, SiteRecord>>();

/** The site whose runs have this name. */
export function siteOfCrawl(sites: readonly SiteRecord[], name: string): SiteRecord | undefined {
  const byName = BY_CRAWL.get(sites) ?? new Map(sites.map((site) => [siteCrawlName(site), site]));
  BY_CRAWL.set(sites, byName);
  return byName.get(name);
}

export function siteCrawlSettings(record: SiteRecord): CrawlSettings {
  const { collection, browser = false, networks = "public", exclude = [] } = record;
  const { depth, linkedPages, steps, delayMs = 0, contact } = record;
  const { hostname } = new URL(startUrlOf(record));
  return {
    ...{ name: siteCrawlName(record), collection, browser, networks, exclude },
    seeds: [seedOf(record)],
    scope: "Prefix",
    limits: { ...DEFAULT_CRAWL_LIMITS, ...record.limits },
    perHost: DEFAULT_POLITENESS.perHost,
    delayMs: Math.max(DEFAULT_POLITENESS.delayMs, delayMs),
    ...(depth !== undefined && { depth }),
    ...(linkedPages && { linkedPages }),
    ...(browser && steps && { steps }),
    ...(contact && { contact }),
    ...(record.ignoreRobots && { ignoreRobots: [hostname, plainHost(hostname), `www.${plainHost(hostname)}`] }),
  };
}

/**
 * The seed of a site's crawl. It normally has no scheme, so that the crawler tries HTTP after HTTPS, because a record does
 * not say whether `https` was typed.
 */
function seedOf(record: SiteRecord): string {
  const url = new URL(startUrlOf(record)).href;
  const short = url.replace(/^https:\/\//, "");
  // The scheme stays if the site has steps, which may type a password, and if the crawler would not recognise the host
  // without it.
  return record.steps === undefined && firstSeedUrls({ seeds: [short] })[0] === url ? short : url;
}

const NO_COUNTS = { pages: 0, failedPages: 0, scriptPages: 0, resources: 0, failedResources: 0, missingResources: 0 };

export function siteRunOf(site: Site, { begunMs, endedMs, state, findings }: CrawlProgress, differs: boolean): SiteRun {
  const withoutStart = { problem: isLimit(state) ? "unreachable" : "redirect-loop" };
  return {
    begunMs,
    endedMs: endedMs ?? begunMs,
    ...(findings?.start === undefined ? withoutStart : startFacts(site, findings.start)),
    ...(differs && { differs }),
    ...(isLimit(state) && { limit: state }),
    ...(findings?.counts ?? NO_COUNTS),
  };
}

/** What the start page says about the site. Only codes are taken from `detail`, because its other text can quote the site. */
function startFacts(site: Site, { url, problem, detail = "", ...page }: StartPage): Partial<SiteRun> {
  // If the whole site is down, the request for robots.txt fails first, and only `detail` has its status.
  const status = page.status ?? Number(/ responded with status (\d{3});/.exec(detail)?.[1]);
  const connection = problem === "unreachable" ? /^([a-z-]{1,40}): /.exec(detail)?.[1] : undefined;
  const answered = status === 429 ? "rate-limited" : "error";
  return {
    ...(problem && { problem: problem === "unreachable" && status > 0 ? answered : problem }),
    ...(status > 0 && { status }),
    ...(connection && { connection }),
    ...(!isInSite(site, url) && { movedTo: url.slice(0, SITE_URL.maxLength) }),
  };
}
