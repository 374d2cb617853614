/** The sites of a campaign as CSV, and its seeds as text. Both are produced in parts. */

import { holdersOf, nameIn, OWN_NAME, withOwnName } from "../../../model/crawls/campaign-names.ts";
import type { CampaignSite, CampaignSitePage } from "../../../model/crawls/campaign-view.ts";
import type { CampaignStatus } from "../../../protocol/campaign-status.ts";
import { csvLine } from "../../../web/responses/csv.ts";
import type { ListedSeed } from "./campaign-service.ts";

const BATCH_SIZE = 5_000;

export type ListSites = (page: { readonly after?: string; readonly limit: number }) => Promise<CampaignSitePage>;

export async function* sitesInBatches(list: ListSites): AsyncGenerator<readonly CampaignSite[], void> {
  let sites: readonly CampaignSite[] = [];
  do {
    const after = sites.at(-1)?.site;
    ({ sites } = await list({ ...(after !== undefined && { after }), limit: BATCH_SIZE }));
    yield sites;
  } while (sites.length === BATCH_SIZE);
}

export const problemsText = ({ problems }: Pick<CampaignSite, "problems">): string =>
  Object.entries(problems)
    .map(([kind, count]) => `${kind}: ${count}`)
    .join("; ");

const COLUMNS: Readonly<Record<string, (site: CampaignSite, nameOf: (nodeId: string) => string) => string>> = {
  site: ({ site }) => site,
  seed: ({ seed }) => seed,
  state: ({ state }) => state,
  reason: ({ refusal, blocked }) => refusal ?? blocked ?? "",
  crawler: ({ crawler }, nameOf) => (crawler === undefined ? "" : nameOf(crawler)),
  crawler_id: ({ crawler = "" }) => crawler,
  browser: ({ browser }) => String(browser),
  pages: ({ pages }) => String(pages),
  bytes: ({ bytes }) => String(bytes),
  failed: ({ failed }) => String(failed),
  problems: problemsText,
  detail: ({ detail = "" }) => detail,
  copies: (site) => String(holdersOf(site).length),
  holders: (site, nameOf) => holdersOf(site).map(nameOf).join("; "),
  ended: ({ endedMs }) => (endedMs === undefined ? "" : new Date(endedMs).toISOString()),
};

export async function* sitesCsv(
  list: ListSites,
  status: Pick<CampaignStatus, "self" | "names">,
  start: string,
): AsyncGenerator<string, void> {
  const named = withOwnName(status, OWN_NAME);
  const nameOf = (nodeId: string) => nameIn(named, nodeId);
  const cells = Object.values(COLUMNS);
  let header = start + csvLine(Object.keys(COLUMNS));
  for await (const sites of sitesInBatches(list)) {
    yield header + sites.map((site) => csvLine(cells.map((cell) => cell(site, nameOf)))).join("");
    header = "";
  }
}

export async function* seedsText(pages: AsyncIterable<readonly ListedSeed[]>): AsyncGenerator<string, void> {
  for await (const page of pages) yield page.map(({ url }) => `${url}\n`).join("");
}
