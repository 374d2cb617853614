/** The crawls and campaigns on the start page for staff. Pure. */

import type { CrawlStatus } from "../../../collect/crawl/crawl-service.ts";
import type { ActiveSite } from "../../../collect/site-care/site-runs.ts";
import type { CampaignStatus } from "../../../protocol/campaign-status.ts";
import { catalog } from "../../../web/ui/catalog.ts";
import { type Html, html } from "../../../web/ui/html.ts";
import type { Language } from "../../../web/ui/language.ts";
import { isActive } from "../../collect/campaigns/campaign-items.ts";
import { campaignItems } from "../../collect/campaigns/list-page.ts";
import { CRAWL_TEXTS, crawlItem } from "../../collect/crawls/pages.ts";
import { siteItems } from "../../collect/crawls/site-items.ts";
import { crawlLevel } from "../../collect/crawls/state-items.ts";

const TEXTS = catalog("manage");
const SHOWN = { current: 6, others: 3 } as const;

/** The crawls, campaigns and sites that the user may see. */
export interface Activity {
  readonly crawls: readonly CrawlStatus[];
  readonly campaigns: readonly CampaignStatus[];
  readonly sites: readonly ActiveSite[];
}

const firstIf = (isFirst: (crawl: CrawlStatus) => boolean) => (one: CrawlStatus, other: CrawlStatus) =>
  Number(isFirst(other)) - Number(isFirst(one));

export function currentCrawls({ crawls, campaigns, sites }: Activity, language: Language): Html {
  const t = CRAWL_TEXTS[language];
  const open = crawls.filter(({ isOver }) => !isOver).toSorted(firstIf(({ state }) => state === "running"));
  const active = campaigns.filter(isActive);
  const items = [
    ...open.slice(0, SHOWN.current).map((crawl) => crawlItem(crawl, language)),
    ...campaignItems(active.slice(0, SHOWN.current), language),
  ];
  const more = open.length + active.length - items.length;
  items.push(...siteItems({ active: sites, collections: [] }, language, SHOWN.others));
  return html`<section id="running"><h2>${TEXTS[language].running}</h2>
${items.length === 0 ? html`<p class="facts">${t.list.running(0)}</p>` : html`<ul class="transfers">${items}</ul>`}
${more === 0 ? undefined : html`<p class="facts">${t.moreSeeds(more)}</p>`}
<p class="crawl-actions"><a class="button minor" href="/crawls/new">${t.create.title}</a> <a href="/crawls">${t.crawl.all}</a></p></section>`;
}

/**
 * Renders two short lists: the crawls that ended most recently, and those that are scheduled to run next.
 *
 * @param failedFirst - lists failed crawls first. This is for users who do not see the archive's list of problems
 */
export function otherCrawls({ crawls }: Activity, failedFirst: boolean, language: Language): Html {
  const t = TEXTS[language];
  const ended = crawls
    .filter(({ isOver, endedMs }) => isOver && endedMs !== undefined)
    .toSorted((one, other) => (other.endedMs ?? 0) - (one.endedMs ?? 0))
    .toSorted(firstIf((crawl) => failedFirst && crawlLevel(crawl) === "attention"));
  const planned = crawls
    .filter(({ isOver, nextMs }) => isOver && nextMs !== undefined)
    .toSorted((one, other) => (one.nextMs ?? 0) - (other.nextMs ?? 0));
  const section = (id: "ended" | "planned", all: readonly CrawlStatus[]) =>
    all.length === 0
      ? undefined
      : html`<section id="${id}"><h2>${t[id]}</h2><ul class="transfers">${all.slice(0, SHOWN.others).map((crawl) => crawlItem(crawl, language))}</ul></section>`;
  return html`<div class="crawl-columns">${section("ended", ended)}${section("planned", planned)}</div>`;
}
