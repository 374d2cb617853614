/** The list of crawls. Pure. */

import type { CrawlStatus } from "../../../collect/crawl/crawl-service.ts";
import { beyondHostLimit, crawlName, cutOffBy, retriedCount } from "../../../model/crawls/crawl-requests.ts";
import { catalog } from "../../../web/ui/catalog.ts";
import { pageHeading, stateMark } from "../../../web/ui/elements.ts";
import { FORMATS } from "../../../web/ui/formats.ts";
import { Html, html, type Part } from "../../../web/ui/html.ts";
import type { Language } from "../../../web/ui/language.ts";
import { LIVE_SCRIPT, pageOf } from "../../../web/ui/layout.ts";
import { collectionPath } from "../../../web/ui/paths.ts";
import { shownName } from "../../../web/ui/slots.ts";
import { type CrawledSites, isUnderWay, siteItems } from "./site-items.ts";
import { crawlLevel } from "./state-items.ts";

export const CRAWL_TEXTS = catalog("crawls");
/** Seeds that stand for a crawl without a title. */
const NAMED_SEEDS = 2;

export function crawlPath(id: string, more: Readonly<Record<string, string>> = {}): string {
  return `/crawl?${new URLSearchParams({ id, ...more }).toString()}`;
}

export function resultsPath(
  what: "seeds" | "seeds.csv" | "runs" | "runs.csv",
  id: string,
  more: Readonly<Record<string, string>> = {},
): string {
  return `/crawls/${what}?${new URLSearchParams({ id, ...more }).toString()}`;
}

export function editCrawlPath(id: string): string {
  return `/crawls/edit?${new URLSearchParams({ id }).toString()}`;
}

export interface CrawlsPage {
  readonly all: readonly CrawlStatus[];
  readonly maySaveLogins: boolean;
  /** Their section of the list, and how many of them are running. */
  readonly campaigns: { readonly section: Html | undefined; readonly running: number };
  readonly sites: CrawledSites;
}

export function crawlsPage({ all, maySaveLogins, campaigns, sites }: CrawlsPage, language: Language): string {
  const { started = [], configured = [] } = Object.groupBy(all, ({ owner }) =>
    owner === "user" ? "started" : "configured",
  );
  const t = CRAWL_TEXTS[language];
  const section = (heading: string, crawls: readonly CrawlStatus[]) =>
    crawls.length === 0
      ? undefined
      : html`<h2>${heading}</h2><ul class="transfers">${crawls.map((crawl) => crawlItem(crawl, language))}</ul>`;
  const ofSites = siteItems(sites, language);
  const siteSection =
    ofSites.length === 0 ? undefined : html`<h2>${t.list.sites}</h2><ul class="transfers">${ofSites}</ul>`;
  const running = all.filter(isActive).length + campaigns.running + sites.active.filter(isUnderWay).length;
  const isEmpty = all.length === 0 && siteSection === undefined && campaigns.section === undefined;
  const main = html`${pageHeading(t.list.title, { path: "/crawls/new", label: t.create.title })}
<p class="crawl-actions"><a class="button minor" href="/save">${t.save.title}</a> ${maySaveLogins ? html`<a class="button minor" href="/crawls/sessions">${t.list.sessions}</a>` : undefined}</p>
<p role="status" id="status">${t.list.running(running)}</p>
<div id="live">${siteSection}${isEmpty ? html`<p class="empty">${t.list.empty}</p>` : campaigns.section}${section(t.list.started, started)}${section(t.list.configured, configured)}</div>
${LIVE_SCRIPT}`;
  return pageOf({ language, title: t.list.title, main, query: "" });
}

export function crawlItem(crawl: CrawlStatus, language: Language): Html {
  const t = CRAWL_TEXTS[language];
  const { name, collection, scope } = crawl.settings;
  const place = html`<a href="${collectionPath(collection)}">${shownName(collection)}</a>`;
  return html`<li${runningMark(crawl)}><b><a href="${crawlPath(name)}">${crawlTitle(crawl, language)}</a></b>
<p class="facts">${dotted([stateMark(crawlLevel(crawl), stateText(crawl, language)), ...figures(crawl, language)])}</p>
<p class="facts">${dotted([t.scopes[scope], place, ...times(crawl, language)])}</p></li>`;
}

/** Whether it is about to change without user action. */
function isActive(crawl: CrawlStatus): boolean {
  return (
    !crawl.isOver &&
    crawl.state !== "paused" &&
    crawl.state !== "elsewhere" &&
    (crawl.obstacle?.kind ?? "browser") === "browser"
  );
}

/** Keeps the page updating. */
export function runningMark(crawl: CrawlStatus): Html | undefined {
  return isActive(crawl) ? new Html(" data-running") : undefined;
}

export function crawlTitle(crawl: CrawlStatus, language: Language): string {
  if (crawl.settings.title || crawl.owner !== "user") return crawlName(crawl);
  const { seeds } = crawl.settings;
  if (seeds.length <= 1) return crawl.seed;
  const named = seeds.slice(0, NAMED_SEEDS).map((seed) => seed.replace(/^(?:https?:\/\/)?(?:www\.)?|\/$/g, ""));
  const more = seeds.length - named.length;
  return more === 0 ? named.join(", ") : `${named.join(", ")} ${CRAWL_TEXTS[language].moreSeeds(more)}`;
}

export function stateText(crawl: CrawlStatus, language: Language): string {
  const t = CRAWL_TEXTS[language];
  if (crawl.settings.suspend === true && crawl.state !== "running") return t.suspended;
  if (crawl.isPaused && crawl.state !== "paused") return crawl.isOver ? t.schedulePaused : t.pausing;
  if (crawl.obstacle !== undefined && crawl.state === "waiting")
    return t.obstacles[crawl.obstacle.kind](crawl.obstacle.subject);
  if (crawl.state === "waiting" && crawl.nextMs !== undefined) return t.scheduled;
  if (crawl.state === "finished" && cutOffBy(crawl) === "queue-limit") return t.queueLimit;
  return runStateText(crawl, beyondHostLimit(crawl.report), language);
}

/**
 * The state `finished` only says that no URL is left.
 *
 * @param leftOut - the number of URLs beyond a limit per host
 */
export function runStateText(
  { state, pages }: Pick<CrawlStatus, "state" | "pages">,
  leftOut: number,
  language: Language,
): string {
  const t = CRAWL_TEXTS[language];
  if (state !== "finished") return t.states[state];
  if (pages === 0) return t.noUsablePage;
  return leftOut > 0 ? t.problems["host-limit"] : t.states.finished;
}

export function hasStarted(crawl: CrawlStatus): boolean {
  return crawl.begunMs !== undefined;
}

export function figures(crawl: CrawlStatus, language: Language): readonly string[] {
  const t = CRAWL_TEXTS[language];
  const { pages, bytes, failed, excluded } = crawl;
  if (!hasStarted(crawl)) return [];
  // A page with a status such as 404 was fetched, so `failed` does not count it. A retry includes it.
  const errors = retriedCount(crawl.report, "failures") - failed;
  return [
    ...(crawl.seeds !== undefined && crawl.seeds !== 1 ? [t.seeds(crawl.seeds)] : []),
    ...(crawl.report?.seedsWithoutPage ? [t.seedsWithoutPage(crawl.report.seedsWithoutPage.count)] : []),
    t.pages(pages),
    FORMATS[language].size(bytes),
    ...(failed === 0 ? [] : [t.failed(failed)]),
    ...(errors > 0 ? [t.errorResponses(errors)] : []),
    ...(crawl.report?.incomplete === undefined ? [] : [t.incomplete(crawl.report.incomplete)]),
    ...(excluded === 0 ? [] : [t.excluded(excluded)]),
    ...(crawl.sitesLeft !== undefined ? [t.sitesLeft(crawl.sitesLeft)] : []),
  ];
}

export function times(crawl: CrawlStatus, language: Language): readonly Html[] {
  const t = CRAWL_TEXTS[language];
  const at = (ms: number | undefined, text: (time: Html) => Html) =>
    ms === undefined ? [] : [text(FORMATS[language].dateTime(new Date(ms).toISOString()))];
  return [
    ...at(hasStarted(crawl) && crawl.endedMs === undefined ? crawl.begunMs : undefined, t.crawl.begun),
    ...at(crawl.endedMs, t.crawl.ended),
    ...at(crawl.nextMs, t.nextRun),
  ];
}

export function dotted(parts: readonly Part[]): Html {
  return html`${parts.map((part, at) => (at === 0 ? part : html` · ${part}`))}`;
}
