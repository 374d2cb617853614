/** One crawl: its progress, its URLs and its controls. Pure. */

import type { CrawlChange, CrawlStatus } from "../../../collect/crawl/crawl-service.ts";
import type { CrawledUrl, UrlList, UrlListing } from "../../../collect/crawl/frontier/frontier-urls.ts";
import type { OmissionCause } from "../../../collect/crawl/report/crawl-report.ts";
import {
  beyondHostLimit,
  continuesJunk,
  hasFailures,
  isCutShort,
  isLimit,
  isSinglePage,
  needsBudget,
  retriedCount,
} from "../../../model/crawls/crawl-requests.ts";
import { omissionDetail } from "../../../model/crawls/omission-detail.ts";
import { repeatsStatus } from "../../../model/crawls/status-detail.ts";
import { formTokenField, minorButtonClass } from "../../../web/ui/elements.ts";
import { FORMATS } from "../../../web/ui/formats.ts";
import { type Html, html } from "../../../web/ui/html.ts";
import { inEnglish, type Language } from "../../../web/ui/language.ts";
import { LIVE_SCRIPT, pageOf, unsavedInputGuard } from "../../../web/ui/layout.ts";
import { checkPath, checksPath, pagePath } from "../../../web/ui/paths.ts";
import type { TrialView } from "../trials/schemas.ts";
import { trialSection } from "../trials/trial-items.ts";
import { refusalNotice } from "./forms.ts";
import {
  CRAWL_TEXTS,
  crawlPath,
  crawlTitle,
  dotted,
  figures,
  hasStarted,
  resultsPath,
  runningMark,
  stateText,
  times,
} from "./pages.ts";
import { type CrawlSettingsPart, crawlSettings } from "./settings-page.ts";
import { crawlLevel } from "./state-items.ts";

const MAX_OPEN_NAMES = 10;

export interface ShownList extends UrlListing {
  readonly list: Exclude<UrlList, "all">;
  readonly hasMore: boolean;
}

export interface CrawlPage extends CrawlSettingsPart {
  readonly trial: TrialView | undefined;
  /** The last run was a trial that has been kept or discarded, so nothing can be added to it. */
  readonly isTrialDecided: boolean;
  /** The collection or trial that shows the captures of the last run, unless they were discarded. */
  readonly capturesIn: string | undefined;
  /** Empty when the volume has none. */
  readonly lists: readonly ShownList[];
  /** A single list is shown at full length. */
  readonly isOneList: boolean;
  /** Whether to open the archived page as soon as it is available. */
  readonly opensCopy: boolean;
  readonly refusal?: string | undefined;
}

export function crawlPage(page: CrawlPage, language: Language): string {
  const t = CRAWL_TEXTS[language].crawl;
  const { crawl, isOneList } = page;
  const title = crawlTitle(crawl, language);
  const heading = crawl.settings.title || html`${t.title} <span class="url">${title}</span>`;
  const facts = dotted([...figures(crawl, language), ...times(crawl, language)]);
  const causes = page.lists.flatMap((list) => list.causes ?? []);
  const main = html`<h1 class="crawl-seed">${heading}</h1>${refusalNotice(page.refusal, language)}
<p><b class="mark ${crawlLevel(crawl)}" role="status" id="status">${resultText(crawl, language)}</b></p>
<div id="live"${nextPlace(page)}><p${runningMark(crawl)}>${facts}</p>${trialSection(page.trial, page.formToken, language)}${controls(page, language)}${links(page, language)}
<div>${isOneList ? undefined : missedSeeds(crawl, language)}${isOneList ? undefined : summary(crawl, causes, language)}${isOneList ? undefined : causesBySite(causes, language)}${retries(page, language)}</div>
<div class="crawl-columns">${urlLists(page, language)}</div></div>
${isOneList ? undefined : crawlSettings(page, language)}${LIVE_SCRIPT}${unsavedInputGuard(language)}`;
  return pageOf({ language, title: `${t.title} ${title}`, main, query: "" });
}

/** Responses such as login forms do not count as pages. */
function resultText(crawl: CrawlStatus, language: Language): string {
  const t = CRAWL_TEXTS[language].crawl;
  const isOnce = isSinglePage(crawl.settings) && crawl.settings.schedule === undefined;
  if (crawl.owner !== "user" || !isOnce || crawl.isPaused || crawl.obstacle !== undefined)
    return stateText(crawl, language);
  if (!crawl.isOver) return t.archiving;
  if (crawl.pages > 0) return lacksSomething(crawl) ? t.archivedWithProblems : t.archived;
  return crawl.timestamp === undefined ? t.notArchived : t.archivedWithProblems;
}

const lacksSomething = ({ state, failed, report }: CrawlStatus): boolean =>
  state === "byte-limit" ||
  state === "time-limit" ||
  hasFailures({ failed, report }) ||
  report?.incomplete !== undefined;

/** For `live.js`. Empty while the page is not available. */
function nextPlace(page: CrawlPage): Html | undefined {
  const { crawl, opensCopy, trial } = page;
  if (!opensCopy || trial !== undefined || !isSinglePage(crawl.settings)) return undefined;
  return html` data-next="${(crawl.pages > 0 ? copyPath(page) : undefined) ?? ""}"`;
}

function copyPath({ crawl: { isOver, state, timestamp, seed }, capturesIn }: CrawlPage): string | undefined {
  const isStored = (isOver || state === "paused") && timestamp !== undefined && capturesIn !== undefined;
  return isStored ? pagePath(capturesIn, timestamp, seed) : undefined;
}

function controls({ crawl, mayRun, formToken, trial }: CrawlPage, language: Language): Html {
  const t = CRAWL_TEXTS[language].crawl;
  const { id, isOver, isPaused, settings } = crawl;
  const mayRepeat = (isOver || crawl.state === "elsewhere") && !isPaused && mayRun && trial === undefined;
  const offered: readonly (readonly [CrawlChange["action"] | "repeat-changes", string, boolean])[] = [
    ["resume", t.resume, isPaused && mayRun && settings.suspend !== true],
    ["pause", isOver ? t.pauseSchedule : t.pause, !isPaused && (!isOver || settings.schedule !== undefined)],
    ["stop", t.stop, !isOver],
    ["repeat", hasStarted(crawl) ? t.repeat : t.runNow, mayRepeat],
    ["repeat-changes", t.repeatChanges, mayRepeat && hasStarted(crawl)],
  ];
  const buttons = offered.map(([action, text, isOffered]) =>
    isOffered
      ? html`<button class="${minorButtonClass(action)}" name="action" value="${action}">${text}</button>`
      : undefined,
  );
  return html`<form class="crawl-actions" method="post" action="${crawlPath(id)}">${formTokenField(formToken)}${buttons}</form>`;
}

function retries({ crawl, mayRun, formToken, isTrialDecided }: CrawlPage, language: Language): Html | undefined {
  const t = CRAWL_TEXTS[language].results;
  const [failures, plain] = [retriedCount(crawl.report, "failures"), retriedCount(crawl.report, "browser")];
  const withJunk = needsBudget(crawl) ? t.continueWithSkipped : t.fetchSkipped;
  const offered = [
    { action: "continue", text: continuesJunk(crawl) ? withJunk : t.continue, isOffered: isCutShort(crawl) },
    { action: "retry", text: t.retry(failures), isOffered: failures > 0 },
    {
      action: "retry-in-browser",
      text: t.retryInBrowser(plain),
      isOffered: plain > 0 && crawl.settings.browser !== true,
    },
  ].filter(({ isOffered }) => isOffered);
  if (!crawl.isOver || !mayRun || isTrialDecided || crawl.settings.suspend === true || offered.length === 0)
    return undefined;
  const buttons = offered.map(
    ({ action, text }) => html`<button class="minor" name="action" value="${action}">${text}</button>`,
  );
  const cutShort = crawl.report?.cutShort ?? 0;
  const effects = [
    ...(cutShort > 0 ? [t.continuesPages(cutShort)] : []),
    ...(isLimit(crawl.state) ? [t.continuesQueue] : []),
    ...(beyondHostLimit(crawl.report) > 0 ? [t.continuesHosts] : []),
    ...(continuesJunk(crawl) ? [t.continuesJunk] : []),
  ];
  const hint = effects.length === 0 ? undefined : html`<p class="hint">${effects.join(" ")}</p>`;
  return html`<form class="crawl-actions" method="post" action="${crawlPath(crawl.id)}">${formTokenField(formToken)}${buttons}</form>${hint}`;
}

function links(page: CrawlPage, language: Language): Html {
  const { crawl, isOneList, capturesIn = "" } = page;
  const t = CRAWL_TEXTS[language].crawl;
  const { name } = crawl.settings;
  const link = (path: string | undefined, text: string) =>
    path === undefined ? undefined : html`<a href="${path}">${text}</a>`;
  const copy = copyPath(page);
  const ofPage = isSinglePage(crawl.settings);
  const checks = ofPage ? copy && checkPath(capturesIn, crawl.timestamp ?? "", crawl.seed) : checksPath("all", name);
  const ofRun = [link(checks, t.missing), link(`/crawl.csv?${new URLSearchParams({ id: name }).toString()}`, t.csv)];
  const { results } = CRAWL_TEXTS[language];
  const seeds = link(hasStarted(crawl) && !ofPage ? resultsPath("seeds", name) : undefined, results.seeds);
  const runs = link(crawl.lastRun && resultsPath("runs", name), results.runs);
  const excluded = crawl.excluded > 0 && !isOneList ? crawlPath(name, { list: "excluded" }) : undefined;
  const back = isOneList ? link(crawlPath(name), t.overview) : link("/crawls", t.all);
  return html`<p class="crawl-actions">${link(copy, t.open)}${seeds}${runs}${hasStarted(crawl) ? ofRun : undefined}${link(excluded, t.excludedUrls)}${back}<noscript>${link("", t.refresh)}</noscript></p>`;
}

function missedSeeds({ id, isOver, isPaused, obstacle, report }: CrawlStatus, language: Language): Html | undefined {
  if (!(isOver || isPaused || obstacle) || report?.seedsWithoutPage === undefined) return undefined;
  const t = CRAWL_TEXTS[language];
  const { count, examples } = report.seedsWithoutPage;
  const noTurn = isOver ? t.results.noTurn : t.results.open;
  const items = examples.map(
    ({ url, problem }) =>
      html`<li><span class="crawl-seed">${url}</span><span class="facts">${problem ? t.problems[problem] : noTurn}</span></li>`,
  );
  const all = html`<p><a href="${resultsPath("seeds", id, { problems: "on" })}">${t.results.seeds}</a></p>`;
  return html`<h2>${t.seedsWithoutPage(count)}</h2><ul class="plain">${items}</ul>${count > items.length ? all : undefined}`;
}

function summary({ report }: CrawlStatus, causes: readonly OmissionCause[], language: Language): Html | undefined {
  const t = CRAWL_TEXTS[language];
  const { number } = FORMATS[language];
  const example = (url: string | undefined) => url && html`<span class="facts">${t.crawl.example(url)}</span>`;
  const lines = [
    ...(report?.problems ?? []).map(
      ({ kind, count, examples }) => html`<li>${t.problems[kind]}: ${number(count)}${example(examples[0]?.url)}</li>`,
    ),
    ...(report?.resourceErrors
      ? [
          html`<li>${t.results.resourceError}: ${number(report.resourceErrors.count)}${example(report.resourceErrors.example)}</li>`,
        ]
      : []),
    ...(report?.omissions ?? [])
      .filter(({ kind, links }) => links > 0 || !causes.some((cause) => cause.kind === kind))
      .map(
        ({ kind, documents, links, example: url }) =>
          html`<li>${t.omissions[kind]}: ${number(documents)}${links === 0 ? "" : ` (${t.notFollowed(links)})`}${example(url)}</li>`,
      ),
    ...(report?.traps ?? []).map(
      (trap) =>
        html`<li>${trap.fetched === undefined ? t.traps[trap.kind] : t.junk(trap.fetched)}: ${trap.place}${trap.skipped === 0 ? "" : ` (${t.notFollowed(trap.skipped)})`}${example(trap.example)}</li>`,
    ),
  ];
  return lines.length === 0 ? undefined : html`<h2>${t.crawl.summary}</h2><ul class="plain">${lines}</ul>`;
}

function causesBySite(causes: readonly OmissionCause[], language: Language): Html | undefined {
  const { crawl: t, omissions } = CRAWL_TEXTS[language];
  const item = ({ host, kind, isLoss, pages, example, names, moreNames }: OmissionCause) => {
    const facts = dotted([t.example(example), ...(isLoss ? [] : [t.withoutLoss])]);
    const all = html`<span class="facts">${inEnglish([...names, ...(moreNames ? ["…"] : [])].join(", "))}</span>`;
    const folded =
      names.length > MAX_OPEN_NAMES
        ? html`<details id="${host}-${kind}"><summary>${t.names(names.length)}</summary>${all}</details>`
        : all;
    return html`<li>${omissions[kind]}: ${t.affected(pages)}<span class="facts">${facts}</span>${names.length > 0 ? folded : undefined}</li>`;
  };
  const sites = [...Map.groupBy(causes, ({ host }) => host)].map(
    ([host, own]) => html`<h3>${host}</h3><ul class="plain">${own.map(item)}</ul>`,
  );
  return sites.length === 0 ? undefined : html`<div class="crawl-causes"><h2>${t.leftOut}</h2>${sites}</div>`;
}

function urlLists({ crawl, lists, isOneList }: CrawlPage, language: Language): readonly Html[] {
  const { crawl: t, none } = CRAWL_TEXTS[language];
  if (!hasStarted(crawl)) return [];
  if (lists.length === 0) return [html`<p class="empty">${t.noLists}</p>`];
  const shown = lists.filter(({ list, urls }) => isOneList || list !== "incomplete" || urls.length > 0);
  return shown.map(({ list, urls, queued, hasMore }) => {
    const after = isOneList ? { after: String(urls.at(-1)?.id) } : {};
    const more = html`<p><a href="${crawlPath(crawl.settings.name, { list, ...after })}">${isOneList ? t.nextPage : t.showAll(t.lists[list])}</a></p>`;
    const length = queued === undefined ? "" : ` (${FORMATS[language].number(queued)})`;
    return html`<section aria-labelledby="${list}"><h2 id="${list}">${t.lists[list]}${length}</h2>
${urls.length === 0 ? html`<p class="empty">${none}</p>` : html`<ul class="plain changes">${urls.map((url) => urlItem(url, language))}</ul>`}
${hasMore ? more : undefined}</section>`;
  });
}

export function urlItem(
  { url, status, bytes, problem, detail, omissions }: CrawledUrl,
  language: Language,
  notes: readonly string[] = [],
): Html {
  const facts = [
    ...notes,
    ...(problem === undefined ? [] : [CRAWL_TEXTS[language].problems[problem]]),
    ...(status === undefined ? [] : [`HTTP ${status}`]),
    ...(detail === undefined || repeatsStatus(detail, status) ? [] : [inEnglish(detail)]),
    ...(bytes === undefined ? [] : [FORMATS[language].size(bytes)]),
  ];
  const lacks = omissions.map((omission) => {
    const subjects = omissionDetail(omission, url);
    return [CRAWL_TEXTS[language].omissions[omission.kind], ...(subjects === "" ? [] : [inEnglish(subjects)])];
  });
  const lines = [facts, ...lacks].filter((parts) => parts.length > 0);
  return html`<li>${url}${lines.map((parts) => html`<span class="facts">${dotted(parts)}</span>`)}</li>`;
}
