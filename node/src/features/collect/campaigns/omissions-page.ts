/** What was left out of the pages that this archive has crawled for a campaign. Pure. */

import type { CrawledUrl } from "../../../collect/crawl/frontier/frontier-urls.ts";
import { nameIn } from "../../../model/crawls/campaign-names.ts";
import type { CampaignStatus } from "../../../protocol/campaign-status.ts";
import { FORMATS } from "../../../web/ui/formats.ts";
import { html } from "../../../web/ui/html.ts";
import type { Language } from "../../../web/ui/language.ts";
import { pageOf } from "../../../web/ui/layout.ts";
import { campaignPath } from "../../../web/ui/paths.ts";
import { urlItem } from "../crawls/crawl-page.ts";
import { CRAWL_TEXTS } from "../crawls/pages.ts";
import { CAMPAIGN_TEXTS, partPath } from "./campaign-items.ts";
import type { Elsewhere } from "./omissions.ts";

interface OmissionsPage {
  readonly status: CampaignStatus;
  readonly site: string | undefined;
  /** `undefined` if the volume has no list. */
  readonly urls: readonly CrawledUrl[] | undefined;
  readonly unlisted: number | undefined;
  /** Number of sites. */
  readonly unfinished: number | undefined;
  readonly hasMore: boolean;
  readonly elsewhere: Elsewhere;
}

export function omissionsPage(page: OmissionsPage, language: Language): string {
  const { status, site, urls, unlisted, unfinished, hasMore, elsewhere } = page;
  const { omissions: t, campaign } = CAMPAIGN_TEXTS[language];
  const { crawl, incomplete, none } = CRAWL_TEXTS[language];
  const { name } = status;
  const others = elsewhere.map((one) => `${nameIn(status, one.nodeId)} (${incomplete(one.incomplete)})`);
  const list = urls?.length
    ? html`<ul class="plain changes">${urls.map((url) => urlItem(url, language, url.result === "queued" ? [t.queued] : []))}</ul>`
    : html`<p class="empty">${urls === undefined ? crawl.noLists : none}</p>`;
  const next = partPath("omissions", name, { ...(site && { site }), after: String(urls?.at(-1)?.id) });
  const { number } = FORMATS[language];
  const notices = [unlisted && t.unlisted(number(unlisted)), unfinished && t.unfinished(number(unfinished))];
  const main = html`<h1>${t.title} <span class="url">${site ?? name}</span></h1>
<p class="crawl-actions"><a href="${campaignPath(name)}">${campaign} ${name}</a>${site && html`<a href="${partPath("omissions", name)}">${t.allSites}</a>`}</p>
<p class="hint">${t.ofThisArchive} ${others.length === 0 ? undefined : t.elsewhere(FORMATS[language].list(others))}</p>
${notices.map((text) => text && html`<p class="notice">${text}</p>`)}${list}${hasMore ? html`<p><a href="${next}">${crawl.nextPage}</a></p>` : undefined}`;
  return pageOf({ language, title: `${t.title} ${site ?? name}`, main, query: "" });
}
