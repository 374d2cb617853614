import { expect, test } from "vitest";
import type { OrderedSites } from "../frontier/ordered-sites.ts";
import { CampaignRun } from "./campaign-run.ts";
import type { SiteTask } from "./site-orders.ts";

/** The site `stored` waits for the open file. Any other is still being crawled. */
const sites = {
  has: () => true,
  hasUrls: (site: string) => site !== "stored",
  totalsOf: () => ({ result: "complete", urls: 1 }),
  filesOf: () => [{ name: "open.warc.gz" }],
} as unknown as OrderedSites;

test.each([
  [["stored"], 1_000],
  [["stored", "other"], 5_000],
])("after the clock is set back, the file of the sites %j is finished within %i ms", (names, waitMs) => {
  const run = new CampaignRun(sites);
  const orders = names.map((site) => ({ site, key: site }) as SiteTask);
  const isDueAt = (nowMs: number) => {
    run.progress(orders, { nowMs, hasReachedLimit: false, isClosed: false, pendingFiles: new Set() });
    return run.takeFileDue(nowMs, 0);
  };
  expect([10 * 86_400_000, 0, waitMs - 1, waitMs].map(isDueAt)).toEqual([false, false, false, true]);
});
