/** Lets sites remember that a crawl needed a browser for their pages. */
import type { Curator } from "../../archive/collections/site-records.ts";
import type { CrawlStatus } from "../../collect/crawl/crawl-service.ts";
import { BROWSER_PROBLEMS, REQUEST_LIMITS } from "../../contract/crawl-requests.ts";
import { siteFinder } from "../../contract/site-address.ts";
import type { Call } from "../../operations/operation.ts";
import type { FeatureOptions } from "../options.ts";

export type BrowserNeeds = Pick<FeatureOptions, "crawls" | "siteRecords"> & Pick<Curator, "changes">;

/** The seeds of the last run with pages that a retry has opened in a browser (`patched`), or would open (`lacking`). */
export async function browserSeeds({ crawls }: BrowserNeeds, { id, begunMs }: CrawlStatus, signal: AbortSignal) {
  const seeds = (begunMs && (await crawls.seeds(id, { begunMs, limit: REQUEST_LIMITS.seeds }, signal))) || [];
  return {
    patched: seeds.flatMap(({ url, usedBrowser }) => (usedBrowser ? url : [])),
    lacking: seeds.flatMap(({ url, problems }) => (BROWSER_PROBLEMS.some((kind) => kind in problems) ? url : [])),
  };
}

/**
 * Sets `browser` for the sites of these seeds. Sites that the caller may not change, such as declared ones, stay as they
 * are.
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
