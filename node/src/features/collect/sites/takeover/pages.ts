/** The one confirmation of the response to a takeover. Pure. */
import type { SiteRecord } from "../../../../contract/collections/site-record.ts";
import type { SiteStatus } from "../../../../model/sites/site-status.ts";
import { catalog } from "../../../../web/ui/catalog.ts";
import { formTokenField } from "../../../../web/ui/elements.ts";
import { hiddenFields, inputField } from "../../../../web/ui/form-controls.ts";
import { html } from "../../../../web/ui/html.ts";
import type { Language } from "../../../../web/ui/language.ts";
import { pageOf } from "../../../../web/ui/layout.ts";
import { effectsSection, type ShownEffects } from "../../../curate/change-previews/effect-items.ts";
import { shownAddress } from "../../../read/site-list/site-items.ts";
import { SITE_CARE_TEXTS } from "../care/evidence-items.ts";
import { HIDE_PATH, tablePath } from "../table/paths.ts";
import { comparisonLink } from "../table/run-items.ts";
import { type StaffPlace, TABLE_TEXTS, troubleText } from "../table/state-items.ts";

const WITHDRAWAL_TEXTS = catalog("withdrawals");

export interface TakeoverPage extends StaffPlace {
  readonly record: SiteRecord;
  readonly status: SiteStatus;
  /** What hiding does. Absent for a user who may only ask for it. */
  readonly effects: ShownEffects | undefined;
  /** The other sites of the list that lie below the site's address. */
  readonly innerSites: readonly string[];
}

export function takeoverPage(page: TakeoverPage, language: Language): string {
  const [{ takeover: t, acceptance }, { pages }] = [TABLE_TEXTS[language], WITHDRAWAL_TEXTS[language]];
  const { collection, record, status, effects, innerSites, view } = page;
  const site = { address: record.address, frequency: record.frequency ?? "never", status };
  const title = effects === undefined ? t.ask : SITE_CARE_TEXTS[language].remedies.hide;
  const reason = { name: "reason", label: t.reason, hint: pages.reasonHint, attributes: html`maxlength="500"` };
  const fields = { collection, ...view, host: record.address, sinceMs: status.sinceMs, do: effects ? "hide" : "ask" };
  const main = html`<h1>${title}</h1><p class="site-evidence"><b><bdi>${record.title}</bdi></b> ${shownAddress(record)}</p>
${troubleText(site, page, language)}<p>${t.caution} ${comparisonLink(site, page, language)}</p>
${effects === undefined ? html`<p>${t.askEffect}</p>` : effectsSection(effects, language)}
${innerSites[0] && html`<p class="notice">${pages.innerSites(innerSites.length, innerSites[0])}</p>`}
<form class="fields" method="post" action="${HIDE_PATH}">${formTokenField(page.formToken)}${hiddenFields(fields)}
${effects && inputField(reason, { reason: t.defaultReason })}<button class="danger">${title}</button></form>
<p><a href="${tablePath(collection, view)}">${acceptance.cancel}</a></p>`;
  return pageOf({ language, title, main, query: "" });
}
