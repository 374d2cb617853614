/** The top of the staff's page of one site: its state, the links to its captures, and its buttons. Pure. */

import { type SiteRecord, startUrlOf } from "../../../../contract/collections/site-record.ts";
import { timestampOf } from "../../../../model/captures/timestamp.ts";
import type { SiteStatus } from "../../../../model/sites/site-status.ts";
import { type Html, html } from "../../../../web/ui/html.ts";
import type { Language } from "../../../../web/ui/language.ts";
import { calendarPath, pagePath } from "../../../../web/ui/paths.ts";
import { REVIEW } from "../../../curate/change-previews/pages.ts";
import { packagePath } from "../../../read/site-list/paths.ts";
import { SITE_TEXTS } from "../../../read/site-list/site-items.ts";
import { CRAWL_TEXTS } from "../../crawls/pages.ts";
import { addressPath } from "../records/paths.ts";
import { REMOVE_PATH } from "./paths.ts";
import {
  dayOf,
  remediesFor,
  remedyButton,
  type StaffPlace,
  siteActions,
  stateWithEvidence,
  TABLE_TEXTS,
  targetLink,
} from "./state-items.ts";

export function stateSection(
  page: StaffPlace & { readonly record: SiteRecord },
  status: SiteStatus,
  language: Language,
): Html {
  const t = TABLE_TEXTS[language];
  const { collection, record } = page;
  const site = { address: record.address, frequency: record.frequency ?? "never", status };
  const url = startUrlOf(record);
  const capture = (text: string, ms: number | undefined) =>
    ms && html`<a href="${pagePath(collection, timestampOf(new Date(ms)), url)}">${text}: ${dayOf(ms, language)}</a>`;
  const copy = `${packagePath(collection)}?${new URLSearchParams({ site: record.address }).toString()}`;
  const isInDoubt = status.state === "replaced" || status.state === "incomplete";
  const buttons = html`${remediesFor(site, page).map((remedy) => remedyButton(remedy, site, page, language))}
<button class="minor" name="do" value="crawl">${t.crawlNow}</button>${status.lastRun?.traps && html`<button class="minor" name="do" value="traps">${t.crawlWithTraps}</button>`}<a class="button minor" href="${addressPath(collection, record.address)}">${t.form.changeAddress}</a><button class="minor danger" formaction="${REMOVE_PATH}${REVIEW}">${t.remove}</button>`;
  return html`<section aria-label="${t.columns.state}">${stateWithEvidence(site, page, language)}${trapLines(status, language)}
<p class="actions">${capture(t.columns["last-good"], status.lastGoodMs)}${capture(t.form.lastCapture, isInDoubt ? status.lastRun?.begunMs : undefined)}
${status.lastRun && html`<a href="${calendarPath(collection, url)}">${t.form.allDates}</a>`}<a href="${url}" rel="noreferrer">${t.form.live}</a>${targetLink(status, language)}${status.lastGoodMs ? html`<a href="${copy}">${SITE_TEXTS[language].site.downloadFile}</a>` : undefined}</p>
${siteActions(record.address, page, buttons)}</section>`;
}

function trapLines({ lastRun }: SiteStatus, language: Language): readonly Html[] {
  const t = CRAWL_TEXTS[language];
  return (lastRun?.traps ?? []).map(
    ({ form, fetched, skipped }) =>
      html`<p class="facts site-evidence">${t.junk(fetched)}: <code>${form}</code> (${t.notFollowed(skipped)})</p>`,
  );
}
