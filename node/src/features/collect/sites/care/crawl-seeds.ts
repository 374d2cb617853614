/**
 * Turns the seeds (start URLs) of a crawl into entries of the collection's list of sites. Each site is then crawled by
 * itself, with the settings that the crawl had. Pure.
 */

import type { SiteChange } from "../../../../archive/collections/site-changes.ts";
import type { CrawlSettings, CrawlStatus } from "../../../../collect/crawl/crawl-service.ts";
import { addressOfSite, parseSite, plainHost, type Site } from "../../../../contract/collections/site-address.ts";
import type { SitePatch } from "../../../../contract/collections/site-record.ts";
import { hostMatcher } from "../../../../contract/input/host-matcher.ts";
import { namedCaptureOptions } from "../../../../contract/settings/capture-options.ts";
import { DEFAULT_CRAWL_LIMITS, DEFAULT_POLITENESS } from "../../../../contract/settings/crawls.ts";
import type { SiteFrequency } from "../../../../contract/settings/site-care.ts";
import { cronOf, nextRunMs } from "../../../../platform/scheduling/schedule.ts";

/** Why the seeds of a crawl cannot become sites; `undefined` if they can. */
export function adoptionRefusal({ owner, settings }: Pick<CrawlStatus, "owner" | "settings">): string | undefined {
  const { session, credentials, credentialsSecret, headers, userAgent, proxy, delayMs, seeds } = settings;
  if (owner !== "user") return "the configuration defines this crawl: declare its sites there, and remove the crawl";
  if (settings.trial === true) return "the crawl is on trial: keep its trial first";
  if ((session ?? credentials ?? credentialsSecret ?? headers ?? userAgent ?? proxy) !== undefined)
    return "sites have no logins, headers or proxy of their own: keep this crawl";
  if (delayMs > DEFAULT_POLITENESS.delayMs || settings.interact === false)
    return "sites would lose this crawl's longer delay, or try the controls that it leaves alone: keep this crawl";
  if (settings.scope === "Domain")
    return "sites have no subdomains: keep this crawl, or change its scope to the host first";
  if ((settings.readOnlyPosts ?? []).length > 0)
    return "sites have no addresses for POST requests: keep this crawl, or remove them first";
  const problem = seeds.map((seed) => parseSite(seed).problem).find(Boolean);
  return problem && `a seed cannot be a site: ${problem}`;
}

/**
 * Maps the average time between the runs of a schedule to a site's frequency: up to 3 days is `daily`, up to 16 is `weekly`,
 * and so on. Anything longer than the last entry is `yearly`.
 */
const UP_TO_DAYS = [
  ["daily", 3],
  ["weekly", 16],
  ["monthly", 62],
  ["quarterly", 190],
] as const;
const SAMPLED_RUNS = 12;

/** The frequency that is nearest to a crawl's schedule. */
export function frequencyOf(
  { settings, isPaused }: Pick<CrawlStatus, "settings" | "isPaused">,
  nowMs: number,
): SiteFrequency {
  const firstMs = nextRunMs(cronOf(settings), nowMs);
  if (firstMs === undefined || isPaused) return "never";
  let lastMs = firstMs;
  for (let run = 0; run < SAMPLED_RUNS; run += 1) lastMs = nextRunMs(cronOf(settings), lastMs) ?? lastMs;
  const days = (lastMs - firstMs) / SAMPLED_RUNS / 86_400_000;
  return UP_TO_DAYS.find(([, most]) => days <= most)?.[0] ?? "yearly";
}

/**
 * Turns seeds into sites. A site usually covers all that the crawl's scope lets its seed reach on its host: with the scope of
 * a whole host, the seed `example.org/club/` becomes the site `example.org`. If several seeds would become the same site in
 * this way, such as ten clubs on one host, each becomes a site with the seed's own address instead.
 */
export function sitesOfSeeds(settings: CrawlSettings, frequency: SiteFrequency): readonly SiteChange[] {
  const parsed = settings.seeds.map(parseSite).flatMap((seed) => (seed.site === undefined ? [] : seed));
  const distinct = [...Map.groupBy(parsed, ({ site }) => addressOfSite(site)).values()].flatMap(
    ([first]) => first ?? [],
  );
  const byScope = Map.groupBy(distinct, ({ site }) => addressOfSite(coveredBy(site, settings.scope)));
  return [...byScope.values()].flatMap((seeds) =>
    seeds.map(({ site, url }) => ({
      site: seeds.length === 1 ? coveredBy(site, settings.scope) : site,
      set: { ...needsOf(settings, new URL(url)), url, frequency },
    })),
  );
}

function coveredBy(site: Site, scope: CrawlSettings["scope"]): Site {
  if (scope === "Page") return site;
  const folder = scope === "Prefix" ? (site.path ?? "/").replace(/\?.*/, "").replace(/[^/]*$/, "") : "/";
  return folder === "/" ? { host: site.host } : { host: site.host, path: folder };
}

function needsOf(settings: CrawlSettings, seed: URL): SitePatch {
  const { browser, exclude = [], networks = "private", scope, ignoreRobots = [] } = settings;
  const limit = (name: keyof typeof DEFAULT_CRAWL_LIMITS, ofHost = Number.POSITIVE_INFINITY) => {
    const value = Math.min(settings.limits[name], ofHost);
    return value === DEFAULT_CRAWL_LIMITS[name] ? undefined : value;
  };
  const { pages, bytes } = settings.hostLimits ?? {};
  return {
    ...{ browser: browser || undefined, networks },
    ...namedCaptureOptions(settings),
    exclude: exclude.length === 0 ? undefined : exclude,
    ...(scope === "Page" && { depth: 0 }),
    limits: { pages: limit("pages", pages), bytes: limit("bytes", bytes), seconds: limit("seconds") },
    ignoreRobots: hostMatcher(ignoreRobots)(seed.hostname),
    steps: settings.steps?.filter(({ url }) => plainHost(URL.parse(url)?.host ?? "") === plainHost(seed.host)),
  };
}
