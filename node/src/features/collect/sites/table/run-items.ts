/** Renders what the recent crawls of a site have captured: their counts, their failed addresses and links to the captures. Pure. */

import type { FailedAddress } from "../../../../collect/site-care/failed-addresses.ts";
import { type SiteRecord, startUrlOf } from "../../../../contract/collections/site-record.ts";
import type { SiteRun } from "../../../../model/sites/site-history.ts";
import type { SiteStatus } from "../../../../model/sites/site-status.ts";
import { FORMATS } from "../../../../web/ui/formats.ts";
import { type Html, html } from "../../../../web/ui/html.ts";
import type { Language } from "../../../../web/ui/language.ts";
import { pageOf } from "../../../../web/ui/layout.ts";
import { checksPath, pagePath } from "../../../../web/ui/paths.ts";
import { notesPath } from "../../../read/site-list/paths.ts";
import { shownAddress } from "../../../read/site-list/site-items.ts";
import { CRAWL_TEXTS } from "../../crawls/pages.ts";
import { TRIAL_TEXTS } from "../../trials/trial-items.ts";
import { evidenceOf } from "../care/evidence-items.ts";
import { aboutSite, COMPARISON_PATH } from "./paths.ts";
import type { TableRow } from "./schemas.ts";
import { markOf, type StaffPlace, TABLE_TEXTS } from "./state-items.ts";

export type ShownRun = NonNullable<SiteStatus["recentRuns"]>[number] & {
  /** Present for a trial that is not decided yet. */
  readonly trialId?: string | undefined;
  /** The name of the site's crawl. */
  readonly crawl: string;
  readonly failed: readonly FailedAddress[];
  /** The time of the run's capture of the start page, 14 digits. Absent if there is none, or if it is hidden. */
  readonly captured: string | undefined;
};

/**
 * The pages with real content, and those of the last good run before if they differ. Nothing for a run of an earlier release,
 * which counted only requests.
 */
export function pageCount({ contentPages, contentPagesBefore: before }: SiteRun, language: Language): Html | undefined {
  if (contentPages === undefined) return undefined;
  const change =
    before === undefined || before === contentPages ? undefined : TABLE_TEXTS[language].runs.before(before);
  return html`${FORMATS[language].number(contentPages)}${change && html` <span class="facts">${change}</span>`}`;
}

/** Offered if the last crawl got a page that may differ from the last good one, and readers can still open it. */
export function comparisonLink(
  { address, status: { lastGoodMs, lastRun } }: Pick<TableRow, "address" | "status">,
  { collection, hidden }: StaffPlace,
  language: Language,
): Html | undefined {
  if (lastGoodMs === undefined || lastRun?.status === undefined) return undefined;
  if (lastGoodMs === lastRun.begunMs || hidden.has(address)) return undefined;
  return html`<a href="${aboutSite(COMPARISON_PATH, collection, address)}">${TABLE_TEXTS[language].state.compare}</a>`;
}

export function noComparisonPage(record: SiteRecord, language: Language): string {
  const { state, runs } = TABLE_TEXTS[language];
  const main = html`<h1>${state.compare}</h1><p>${runs.noComparison}</p><p><a href="${notesPath(record.collection, record.address)}">← ${shownAddress(record)}</a></p>`;
  return pageOf({ language, title: state.compare, main, query: "" });
}

const failedIn = (run: SiteRun): number => run.failedResources + run.missingResources;

export function runsSection(record: SiteRecord, runs: readonly ShownRun[], language: Language): Html | undefined {
  if (runs.length === 0) return undefined;
  const t = TABLE_TEXTS[language].runs;
  // The checks are of the captures of all runs, and of none of a trial.
  const crawl = runs.find(({ run, trialId }) => trialId === undefined && failedIn(run) > 0)?.crawl;
  const missing =
    crawl && html`<p>${t.missing} <a href="${checksPath("all", crawl)}">${CRAWL_TEXTS[language].crawl.missing}</a></p>`;
  return html`<section><h2>${t.heading}</h2><p class="hint">${t.hint}</p><ul class="plain site-runs">${runs.map((run) => runItem(record, run, language))}</ul>${missing}</section>`;
}

function runItem(record: SiteRecord, shown: ShownRun, language: Language): Html {
  const t = TABLE_TEXTS[language].runs;
  const { state, cause, run, failed, captured, trialId } = shown;
  const collection = trialId ?? record.collection;
  const when = FORMATS[language].dateTime(new Date(run.begunMs).toISOString());
  const pages = pageCount(run, language);
  const capture = captured
    ? html`<a href="${pagePath(collection, captured, startUrlOf(record))}">${t.open}</a>`
    : html`<span class="facts">${t.noCapture}</span>`;
  const traps = (run.traps ?? []).map(
    ({ form, fetched, skipped }) =>
      html`<p class="facts site-evidence">${t.trap(skipped, fetched)} <code>${form}</code></p>`,
  );
  const failures = failed.map(
    ({ url, status, timestamp }) =>
      html`<li><a href="${pagePath(collection, timestamp, url)}">${url}</a> (${status})</li>`,
  );
  return html`<li><p class="actions"><b>${when}${trialId && ` (${TRIAL_TEXTS[language].one})`}</b>${markOf({ state, needsPerson: state !== "fine" }, language)}${pages && html`<span>${TABLE_TEXTS[language].columns.pages}: ${pages}</span>`}${capture}</p>
<p class="facts site-evidence">${cause && evidenceOf({ cause, lastRun: run }, language)} ${t.requested(run.pages, run.failedPages, run.resources, run.failedResources, run.missingResources)}</p>${traps}
${failures.length === 0 ? undefined : html`<details><summary>${t.failed}</summary><ul>${failures}</ul></details>`}</li>`;
}
