/**
 * When a crawl needed a browser for the pages of a site, sets `browser` in that site's record, so that later crawls of the
 * site use one from the start.
 */
import type { Curator } from "../../../../archive/collections/site-records.ts";
import type { CrawlStatus } from "../../../../collect/crawl/crawl-service.ts";
import { siteFinder } from "../../../../contract/collections/site-address.ts";
import { BROWSER_PROBLEMS, REQUEST_LIMITS } from "../../../../model/crawls/crawl-requests.ts";
import type { Call } from "../../../../operations/operation.ts";
import type { Services } from "../../../services.ts";

export type BrowserNeeds = Pick<Services, "crawls" | "siteRecords"> & Pick<Curator, "changes">;

/**
 * Returns two lists of seed URLs from a crawl's last run. `patched`: a retry has opened some of the seed's pages in a
 * browser. `lacking`: some of its pages have a problem that a browser may solve, such as needing scripts.
 */
export async function browserSeeds({ crawls }: BrowserNeeds, { id, begunMs }: CrawlStatus, signal: AbortSignal) {
  const seeds = (begunMs && (await crawls.seeds(id, { begunMs, limit: REQUEST_LIMITS.seeds }, signal))) || [];
  return {
    patched: seeds.flatMap(({ url, usedBrowser }) => (usedBrowser ? url : [])),
    lacking: seeds.flatMap(({ url, problems }) => (BROWSER_PROBLEMS.some((kind) => kind in problems) ? url : [])),
  };
}

/**
 * Sets `browser: true` in the records of the sites to which these seed URLs belong. Sites that the caller may not change,
 * such as those that the configuration declares, are skipped.
 */
export async function rememberBrowser(
  { siteRecords, changes }: BrowserNeeds,
  collection: string,
  seeds: readonly string[],
  { author, caller }: Call,
): Promise<void> {
  const siteOf = siteFinder(siteRecords.list(collection));
  const sites = new Set(seeds.flatMap((url) => siteOf(url) ?? []));
  const wanted = [...sites].map((site) => ({ site, set: { browser: true } }));
  const planned = siteRecords.plan(collection, wanted, caller);
  const allowed = wanted.filter((_change, at) => planned[at]?.problem === undefined);
  if (allowed.length > 0) await siteRecords.change(collection, allowed, { author, caller, changes });
}
