/** The sites of a campaign, with their filter and paging. Pure. */

import { holdersOf, nameIn } from "../../../model/crawls/campaign-names.ts";
import {
  type CampaignSite,
  type CampaignTotals,
  isBlockedByLimit,
  lacksPage,
  omittedUrls,
  SITE_STATES,
} from "../../../model/crawls/campaign-view.ts";
import type { CampaignStatus } from "../../../protocol/campaign-status.ts";
import { joined } from "../../../web/ui/elements.ts";
import { checkboxField, inputField, selectField } from "../../../web/ui/form-controls.ts";
import { FORMATS } from "../../../web/ui/formats.ts";
import { type Html, html, type Part } from "../../../web/ui/html.ts";
import { inEnglish, type Language } from "../../../web/ui/language.ts";
import { campaignPath } from "../../../web/ui/paths.ts";
import { note, stackedTable } from "../../federate/copies/map-items.ts";
import { CRAWL_TEXTS } from "../crawls/pages.ts";
import { problemsOf } from "../crawls/results-page.ts";
import { CAMPAIGN_TEXTS, omissionsLink, partPath, timeOf } from "./campaign-items.ts";

export interface SitesPart {
  readonly status: CampaignStatus;
  /** The filled parameters of the page, without `name`. */
  readonly filter: Readonly<Partial<Record<"run" | "state" | "crawler" | "text" | "problems" | "after", string>>>;
  readonly sites: readonly CampaignSite[];
  /** Sites that match the filter. */
  readonly total: number;
  readonly hasMore: boolean;
  readonly mayAssign: boolean;
}

const LEVELS: Partial<Record<CampaignSite["state"], string>> = {
  done: "good",
  refused: "attention",
  blocked: "attention",
};

export function sitesSection(part: SitesPart, language: Language): Html {
  const { page: t, sites: sitesText } = CAMPAIGN_TEXTS[language];
  const { crawl, results } = CRAWL_TEXTS[language];
  const { status, sites, total, hasMore } = part;
  const { after, ...filter } = part.filter;
  const link = (more: SitesPart["filter"], text: string) =>
    html`<a href="${campaignPath(status.name, { ...filter, ...more })}#sites">${text}</a>`;
  const headings = [t.site, t.state, t.crawler, t.pages, results.problems, t.copies];
  const rows = sites.map((site) => siteRow(site, part, language));
  const ofRun =
    filter.run &&
    html`${t.ofRun(timeOf(Number(filter.run), language))} <a href="${campaignPath(status.name)}#sites">${t.currentRun}</a>`;
  return html`<h2 id="sites">${t.sites}</h2><p>${ofRun || stateLinks(status, language)}</p>${filterForm(part, language)}
<div>${rows.length === 0 ? html`<p class="empty">${t.noSites}</p>` : stackedTable(t.sites, headings, rows)}</div>
<p class="crawl-actions"><span>${sitesText(total)}</span>${after && link({}, t.first)}${hasMore ? link({ after: sites.at(-1)?.site ?? "" }, crawl.nextPage) : undefined}<a href="${partPath("sites.csv", status.name, filter)}">${t.csv}</a></p>
<p class="facts">${t.legend}</p>`;
}

function stateLinks({ name, progress }: CampaignStatus, language: Language): Html {
  const { siteStates } = CAMPAIGN_TEXTS[language];
  const link = (state: CampaignSite["state"], totals: CampaignTotals) =>
    html`<a href="${campaignPath(name, { state })}#sites">${siteStates[state]}: ${FORMATS[language].number(totals[state])}</a>`;
  return joined(SITE_STATES.map((state) => (progress?.totals[state] ? link(state, progress.totals) : undefined)));
}

function filterForm({ status, filter }: SitesPart, language: Language): Html {
  const { page: t, siteStates } = CAMPAIGN_TEXTS[language];
  const crawlers = (status.progress?.participants ?? []).map(({ nodeId }) => [nodeId, nameIn(status, nodeId)] as const);
  const any = ["", t.any] as const;
  return html`<form class="campaign-filter" method="get" action="/campaign#sites"><input type="hidden" name="name" value="${status.name}">${filter.run && html`<input type="hidden" name="run" value="${filter.run}">`}
<div>${inputField({ name: "text", label: t.find, attributes: html`type="search" maxlength="255"` }, filter)}</div>
<div>${selectField({ name: "state", label: t.state }, [any, ...Object.entries(siteStates)], filter)}</div>
<div>${selectField({ name: "crawler", label: t.crawler }, [any, ...crawlers], filter)}</div>
${checkboxField({ name: "problems", label: t.onlyProblems }, filter)}<button class="minor">${t.filter}</button></form>`;
}

function stateCell(site: CampaignSite, { status: { progress } }: SitesPart, language: Language): Part {
  const { siteStates, reasons, noPage, limits } = CAMPAIGN_TEXTS[language];
  const { state, problems } = site;
  const cell = (level: string | undefined, cause?: string) => [
    html`<span class="mark ${level}">${siteStates[state]}</span>`,
    note(cause),
  ];
  const reason = site.refusal ?? site.blocked;
  if (reason === "participants" && progress !== undefined && isBlockedByLimit(progress))
    return cell("attention", limits.waits);
  if (reason !== undefined) return cell("attention", reasons[reason]);
  if (lacksPage(site)) return cell("attention", noPage);
  return problems["host-limit"] ? cell("attention", limits.cutOff) : cell(LEVELS[state]);
}

function siteRow(site: CampaignSite, part: SitesPart, language: Language): readonly Part[] {
  const { number, size } = FORMATS[language];
  const { state } = site;
  const holders = holdersOf(site);
  const hasResult = state !== "waiting" && state !== "blocked";
  const problems = [...problemsOf(site.problems, language), site.detail && inEnglish(site.detail)].filter(Boolean);
  return [
    [site.site, note(site.seed)],
    stateCell(site, part, language),
    crawlerCell(site, part, language),
    hasResult ? [number(site.pages), note(size(site.bytes))] : undefined,
    problems.length === 0 ? undefined : [joined(problems), note(omissionsNote(site, part, language))],
    hasResult
      ? [number(holders.length), note(holders.map((nodeId) => nameIn(part.status, nodeId)).join(", ") || undefined)]
      : undefined,
  ];
}

/** Only the crawler of a site has the list, and only for the current run. */
function omissionsNote({ site, crawler, problems }: CampaignSite, { status, filter }: SitesPart, language: Language) {
  if (omittedUrls(problems) === 0 || crawler === undefined || filter.run !== undefined) return undefined;
  return crawler === status.self
    ? omissionsLink(status.name, { site }, language)
    : CAMPAIGN_TEXTS[language].omissions.listedBy(nameIn(status, crawler));
}

function crawlerCell(site: CampaignSite, { status, mayAssign }: SitesPart, language: Language): Part {
  const { page: t, participantStates } = CAMPAIGN_TEXTS[language];
  const { site: name, state, crawler, assignedTo, browser } = site;
  const path = `${partPath("settings", status.name, { sites: name })}#single`;
  const isOffered = mayAssign && (state === "refused" || state === "blocked");
  const isSilent = status.progress?.participants.some((one) => one.nodeId === crawler && one.state === "silent");
  return [
    crawler && nameIn(status, crawler),
    note(isSilent && (state === "crawling" || state === "waiting") ? participantStates.silent : undefined, "attention"),
    note(crawler && state === "waiting" ? t.expected : undefined),
    note(assignedTo && t.assigned(nameIn(status, assignedTo))),
    note(browser ? t.withBrowser : undefined),
    note(isOffered ? html`<a href="${path}" aria-label="${t.assign}: ${name}">${t.assign}</a>` : undefined),
  ];
}
