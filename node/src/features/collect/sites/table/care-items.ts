/** The top of the staff's page of one site: its state, the links to its captures, and its buttons. Pure. */

import { type SiteRecord, startUrlOf } from "../../../../contract/collections/site-record.ts";
import { timestampOf } from "../../../../model/captures/timestamp.ts";
import type { SiteStatus } from "../../../../model/sites/site-status.ts";
import { type Html, html } from "../../../../web/ui/html.ts";
import type { Language } from "../../../../web/ui/language.ts";
import { calendarPath, pagePath } from "../../../../web/ui/paths.ts";
import { REVIEW } from "../../../curate/change-previews/pages.ts";
import { packagePath } from "../../../read/site-list/paths.ts";
import { TRIAL_TEXTS } from "../../trials/trial-items.ts";
import { addressPath } from "../records/paths.ts";
import { REMOVE_PATH } from "./paths.ts";
import { comparisonLink } from "./run-items.ts";
import {
  dayOf,
  remediesFor,
  remedyButton,
  type StaffPlace,
  siteActions,
  stateOrSuccessor,
  TABLE_TEXTS,
  targetLink,
  troubleText,
} from "./state-items.ts";

export function stateSection(
  page: StaffPlace & { readonly record: SiteRecord },
  status: SiteStatus,
  language: Language,
): Html {
  const t = TABLE_TEXTS[language];
  const { collection, record } = page;
  const { address, frequency = "never", continuesAt } = record;
  const site = { address, frequency, status, ...(continuesAt && { continuesAt }) };
  const url = startUrlOf(record);
  const copy = `${packagePath(collection)}?${new URLSearchParams({ site: record.address }).toString()}`;
  const crawling = html`<button class="minor" name="do" value="crawl">${t.crawlNow}</button><button class="minor" name="do" value="start">${TRIAL_TEXTS[language].bulk.start}</button>`;
  // A site on trial has this link in the box of its trial.
  const moving = html`<a class="button minor" href="${addressPath(collection, address)}">${t.form.changeAddress}</a>`;
  const buttons = html`${remediesFor(site, page).map((remedy) => remedyButton(remedy, site, page, language))}
${record.isOnTrial ? undefined : crawling}${status.lastRun?.traps && html`<button class="minor" name="do" value="traps">${t.crawlWithTraps}</button>`}${record.isOnTrial ? undefined : moving}<button class="minor danger" formaction="${REMOVE_PATH}${REVIEW}">${t.remove}</button>`;
  const { lastGoodMs, nextCrawlMs } = status;
  const lastGood =
    lastGoodMs &&
    html`<a href="${pagePath(collection, timestampOf(new Date(lastGoodMs)), url)}">${t.columns["last-good"]}: ${dayOf(lastGoodMs, language)}</a>`;
  const next =
    nextCrawlMs && html`<span class="facts">${t.columns["next-crawl"]}: ${dayOf(nextCrawlMs, language)}</span>`;
  return html`<section aria-label="${t.columns.state}"><p class="actions">${record.isOnTrial ? undefined : stateOrSuccessor(site, collection, language)}${next}</p>${troubleText(site, page, language)}
<p class="actions">${lastGood}${comparisonLink(site, page, language)}
${status.lastRun && html`<a href="${calendarPath(collection, url)}">${t.form.allDates}</a>`}<a href="${url}" rel="noreferrer">${t.form.live}</a>${targetLink(status, language)}${status.lastGoodMs ? html`<a href="${copy}">${t.form.download}</a>` : undefined}</p>
${siteActions(record.address, page, buttons)}</section>`;
}
