/** The page of a coverage check: its progress, and then the result for each site. Pure. */

import { ALL_ARCHIVES } from "../../../contract/collections/replay-path.ts";
import { type DateProblem, dateProblemText } from "../../../contract/input/date-input.ts";
import { withScheme } from "../../../model/input/with-scheme.ts";
import { errorNotice, formTokenField } from "../../../web/ui/elements.ts";
import { FORMATS } from "../../../web/ui/formats.ts";
import { Html, html } from "../../../web/ui/html.ts";
import { inEnglish, type Language } from "../../../web/ui/language.ts";
import { LIVE_SCRIPT, pageOf } from "../../../web/ui/layout.ts";
import { CAMPAIGN_PATHS, calendarPath } from "../../../web/ui/paths.ts";
import { meter, note, stackedTable } from "../../federate/copies/map-items.ts";
import { CRAWL_TEXTS } from "../crawls/pages.ts";
import type { Filter } from "./downloads.ts";
import { SITE_FILTERS, SITE_STATES, type SiteFilter, START_PAGES } from "./limits.ts";
import { COVERAGE_PATHS, COVERAGE_TEXTS, resultsPath } from "./pages.ts";
import type { CheckedArchive, CheckStatus, Holding, SitePage, SiteResult } from "./schemas.ts";

export const SITES_PER_PAGE = 100;

export interface ResultsPage {
  readonly status: CheckStatus;
  readonly found: SitePage;
  /** As typed. */
  readonly filter: Filter;
  /** 14 digits. */
  readonly since: string | undefined;
  readonly dateProblem: DateProblem | undefined;
  readonly offset: number;
  readonly formToken: string;
}

const MARKS = { held: "good", old: "attention", missing: "attention", unknown: "" } as const;

export function resultsPage(page: ResultsPage, language: Language): string {
  const { title, status: t } = COVERAGE_TEXTS[language];
  const { state, sites, startedAt } = page.status;
  const headline = state === "finished" ? t.finished(sites, FORMATS[language].dateTime(startedAt)) : t[state](sites);
  const content = { running: progress, finished: results, outdated: repeatButton }[state](page, language);
  const main = html`<h1>${title}</h1><p role="status" id="status">${headline}</p>
<div id="live">${content}</div>${state === "running" ? LIVE_SCRIPT : undefined}`;
  return pageOf({ language, title, main, query: "" });
}

function actionButton({ status, formToken }: ResultsPage, action: "stop" | "repeat", label: string): Html {
  return html`<form method="post" action="${COVERAGE_PATHS[action]}">${formTokenField(formToken)}<input type="hidden" name="id" value="${status.id}"><button class="minor">${label}</button></form>`;
}

function repeatButton(page: ResultsPage, language: Language): Html {
  const { actions: t } = COVERAGE_TEXTS[language];
  return html`<div class="crawl-actions">${actionButton(page, "repeat", t.repeat)}<a href="${COVERAGE_PATHS.form}">${t.another}</a></div>`;
}

function progress(page: ResultsPage, language: Language): Html {
  const stop = actionButton(page, "stop", COVERAGE_TEXTS[language].actions.stop);
  // Memento and CDX archives can take hours.
  const hasResults = page.status.archives.every(({ state, protocol }) => state !== "asking" || protocol !== undefined);
  return html`<div class="crawl-actions" data-running>${stop}</div>${hasResults ? results(page, language) : archives(page.status, language)}`;
}

function results(page: ResultsPage, language: Language): Html {
  const t = COVERAGE_TEXTS[language];
  const { status, since, filter } = page;
  const figure = (state: (typeof SITE_STATES)[number]) =>
    html`<div><dt><a href="${resultsPath("results", status.id, { since: since && filter.since, show: state })}">${t.states[state]}</a></dt><dd><b>${FORMATS[language].number(status.totals[state])}</b></dd></div>`;
  const states = SITE_STATES.filter((state) => state !== "old" || since !== undefined);
  const unknown = status.totals.unknown > 0 ? html`<p class="notice">${t.unknownNotice}</p>` : undefined;
  return html`<dl class="figures">${states.map(figure)}</dl>${unknown}${skipped(status, language)}${gaps(page, language)}
<section><h2>${t.sites.heading}</h2>${filterForm(page, language)}${siteTable(page, language)}</section>
${archives(status, language)}${repeatButton(page, language)}`;
}

function skipped({ skipped: count, skippedExamples }: CheckStatus, language: Language): Html | undefined {
  if (count === 0) return undefined;
  const t = COVERAGE_TEXTS[language].skipped;
  const { reasons } = CRAWL_TEXTS[language].urlList;
  const items = skippedExamples.map(
    ({ line, text, reason }) =>
      html`<li>${line === undefined ? undefined : t.line(line)}<span class="url">${text}</span> (${reasons[reason]})</li>`,
  );
  return html`<details class="notice"><summary>${t.count(count)}</summary><ul>${items}</ul></details>`;
}

/** The form names the check, because the sites can take megabytes. */
function gaps({ status, since, formToken }: ResultsPage, language: Language): Html | undefined {
  const t = COVERAGE_TEXTS[language].actions;
  const { old, missing, unknown } = status.totals;
  const certain = old + missing;
  if (certain + unknown === 0) return undefined;
  const button = (show: SiteFilter, label: string, isMinor: boolean) =>
    html`<button name="show" value="${show}"${isMinor ? new Html(' class="minor"') : undefined}>${label}</button>`;
  return html`<form class="crawl-actions" method="post" action="${CAMPAIGN_PATHS.draft}">${formTokenField(formToken)}
<input type="hidden" name="coverage" value="${status.id}"><input type="hidden" name="since" value="${since ?? ""}">
${certain > 0 ? button("gaps", t.crawlGaps(certain), false) : undefined}
${unknown > 0 ? button("not-held", t.crawlAll(certain + unknown), certain > 0) : undefined}</form>`;
}

function filterForm({ status, filter, dateProblem }: ResultsPage, language: Language): Html {
  const { filter: t, states } = COVERAGE_TEXTS[language];
  const names = { ...states, ...t.groups };
  const option = (value: SiteFilter) =>
    html`<option value="${value}"${value === filter.show ? new Html(" selected") : undefined}>${names[value]}</option>`;
  const problem = dateProblem && [t.badDate, " ", inEnglish(dateProblemText(dateProblem))];
  return html`${errorNotice(problem)}<form class="coverage-filter" action="${COVERAGE_PATHS.results}"><input type="hidden" name="id" value="${status.id}">
<div><label for="show">${t.show}</label><select id="show" name="show">${SITE_FILTERS.map(option)}</select></div>
<div><label for="text">${t.text}</label><input id="text" name="text" maxlength="256" value="${filter.text ?? ""}"></div>
<div><label for="since">${t.since}</label><input id="since" name="since" maxlength="100" placeholder="2024-05-31" value="${filter.since ?? ""}"></div>
<button class="minor">${t.submit}</button></form>`;
}

function siteTable({ status, found, filter: typed, since, offset }: ResultsPage, language: Language): Html {
  const { sites: t } = COVERAGE_TEXTS[language];
  if (found.sites.length === 0) return html`<p class="empty">${t.none}</p>`;
  const filter = { ...typed, since: since && typed.since };
  const link = (to: number, label: string) =>
    html`<a href="${resultsPath("results", status.id, { ...filter, offset: String(to) })}">${label}</a>`;
  const end = offset + found.sites.length;
  const rows = found.sites.map((site) => siteRow(site, language));
  return html`<p class="crawl-actions"><span>${t.range(offset + 1, end, found.matching)}</span><a href="${resultsPath("csv", status.id, filter)}">${t.csv}</a><a href="${resultsPath("text", status.id, filter)}">${t.seeds}</a></p>
<div class="coverage-sites">${stackedTable(t.heading, t.columns, rows)}</div>
<p class="crawl-actions">${offset > 0 ? link(Math.max(0, offset - SITES_PER_PAGE), t.previous) : undefined}${end < found.matching ? link(end, t.next) : undefined}</p>`;
}

function siteRow({ site, state, holdings, incomplete }: SiteResult, language: Language): readonly Html[] {
  const { sites: t, states } = COVERAGE_TEXTS[language];
  const holder = ({ name, pages, newest, isAtLeast }: Holding) =>
    html`<li><b>${name}</b>: ${t.holding(pages, FORMATS[language].date(newest), isAtLeast)}</li>`;
  const isHeld = holdings.length > 0;
  return [
    isHeld ? html`<a href="${calendarPath(ALL_ARCHIVES, withScheme(site))}">${site}</a>` : html`${site}`,
    html`<span class="mark ${MARKS[state]}">${states[state]}</span>${note(state === "unknown" ? t.incomplete(incomplete) : undefined)}`,
    isHeld ? html`<ul>${holdings.map(holder)}</ul>` : html``,
  ];
}

function archives({ archives: all, sites, otherPeers }: CheckStatus, language: Language): Html {
  const t = COVERAGE_TEXTS[language].archives;
  const { number } = FORMATS[language];
  const startPages = (protocol: string | undefined) => (protocol ? t.timeMaps : t.startPages(START_PAGES));
  const row = ({ name, trust, state, answered, held, problem, protocol }: CheckedArchive) => [
    html`${name}${note(trust === "trusted" ? undefined : t.trust[trust])}`,
    html`${t.states[state]}${note(state === "start-pages" ? startPages(protocol) : problem && inEnglish(problem))}`,
    html`${t.answered(answered, sites)}${meter(answered, sites)}`,
    number(held),
  ];
  const others = otherPeers > 0 ? html`<p class="hint">${t.others(otherPeers)}</p>` : undefined;
  return html`<section><h2>${t.heading}</h2>${stackedTable(t.heading, t.columns, all.map(row))}${others}</section>`;
}
