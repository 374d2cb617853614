/**
 * Renders a site's state (such as "unreachable"), what its crawls found that led to this state, and the buttons with which a
 * curator responds. Both the table of sites and the page of one site use these parts. Pure.
 */

import { parseSite } from "../../../../contract/collections/site-address.ts";
import { SITE_FREQUENCIES } from "../../../../contract/settings/site-care.ts";
import type { SiteRemedy, SiteStatus } from "../../../../model/sites/site-status.ts";
import { siteWithdrawalAddress } from "../../../../model/takedowns/address-in-time.ts";
import { catalog } from "../../../../web/ui/catalog.ts";
import { formTokenField, joined, stateMark } from "../../../../web/ui/elements.ts";
import { hiddenFields } from "../../../../web/ui/form-controls.ts";
import { FORMATS } from "../../../../web/ui/formats.ts";
import { type Html, html, type Part } from "../../../../web/ui/html.ts";
import type { Language } from "../../../../web/ui/language.ts";
import { withdrawnPagesPath } from "../../../curate/takedowns/pages/pages.ts";
import { shownAddress } from "../../../read/site-list/site-items.ts";
import { evidenceOf, SITE_CARE_TEXTS } from "../care/evidence-items.ts";
import { CHANGE_PATH } from "./paths.ts";
import type { TableRow, TableView } from "./schemas.ts";

export const TABLE_TEXTS = catalog("siteTable");

export interface StaffPlace {
  readonly collection: string;
  readonly formToken: string;
  /** Whether the user may withdraw pages. */
  readonly mayHide: boolean;
  /**
   * The addresses of the sites for which a withdrawal already hides all captures since the site's present trouble began, such
   * as the takeover of its domain. Empty if the user may not withdraw pages.
   */
  readonly hidden: ReadonlySet<string>;
  /**
   * The filter, order and page number of the table of sites. Forms send them along, so that the user returns to the same view.
   */
  readonly view: TableView & { readonly page?: number };
}

type SiteState = Pick<TableRow, "address" | "status" | "frequency">;

export const dayOf = (ms: number, language: Language): Html => FORMATS[language].date(new Date(ms).toISOString());

export function readableAddress(address: string): string {
  const { site } = parseSite(address);
  return site === undefined ? address : shownAddress(site);
}

export const frequencyOptions = (language: Language) =>
  SITE_FREQUENCIES.map((one) => [one, TABLE_TEXTS[language].frequencies[one]] as const);

function markOf({ state, needsPerson }: SiteStatus, language: Language): Html {
  const text = SITE_CARE_TEXTS[language].states[state];
  if (needsPerson) return stateMark(state === "incomplete" ? "partial" : "attention", text);
  return state === "fine" ? stateMark("good", text) : html`<span class="mark">${text}</span>`;
}

export function stateWithEvidence(
  { address, status, frequency }: SiteState,
  { hidden }: StaffPlace,
  language: Language,
): Html {
  const t = TABLE_TEXTS[language].state;
  const { cause, sinceMs, isAccepted, isConfirmed } = status;
  if (cause === undefined) return html`<p>${markOf(status, language)}</p>`;
  const notes = [
    isAccepted ? t.accepted : undefined,
    isAccepted || isConfirmed || frequency === "never" ? undefined : t.unconfirmed,
    hidden.has(address) ? t.hidden : undefined,
  ];
  return html`<p>${markOf(status, language)} <span class="facts">${sinceMs && t.since(dayOf(sinceMs, language))}</span></p>
<p class="facts site-evidence">${evidenceOf(status, language)}</p>${notes.some(Boolean) ? html`<p class="facts site-evidence">${joined(notes, " ")}</p>` : undefined}`;
}

/**
 * For a site that now redirects elsewhere: a link to the new address on the live web, so that a curator can check it. The
 * archive cannot always tell whether that is the same site or, say, a hosting company's page, because it may have no earlier
 * content to compare with.
 */
export function targetLink({ state, lastRun }: SiteStatus, language: Language): Html | undefined {
  const url = lastRun?.movedTo ?? "";
  if (state !== "moved" || !/^https?:\/\//.test(url)) return undefined;
  return html`<a href="${url}" rel="noreferrer">${TABLE_TEXTS[language].state.openTarget}</a>`;
}

/**
 * The actions to offer as buttons for a site in trouble, the recommended one first. "hide" (withdraw the captures of foreign
 * content) is left out if the user may not withdraw pages, or if the captures are hidden already. "stop" (end the site's
 * crawls) then moves to the front, so that the first button does not accept the foreign content as the site.
 */
export function remediesFor(
  { address, status: { remedies } }: SiteState,
  { mayHide, hidden }: StaffPlace,
): readonly SiteRemedy[] {
  if (!remedies.includes("hide") || (mayHide && !hidden.has(address))) return remedies;
  return remedies
    .filter((one) => one !== "hide")
    .sort((one, other) => Number(other === "stop") - Number(one === "stop"));
}

export function remedyButton(
  remedy: SiteRemedy,
  { address, status }: SiteState,
  { collection }: StaffPlace,
  language: Language,
): Html {
  const acceptsGaps = remedy === "accept" && status.state === "incomplete";
  const text = acceptsGaps ? TABLE_TEXTS[language].state.acceptGaps : SITE_CARE_TEXTS[language].remedies[remedy];
  const label = html`aria-label="${text}: ${readableAddress(address)}"`;
  if (remedy !== "hide") return html`<button class="minor" name="do" value="${remedy}" ${label}>${text}</button>`;
  const from = new Date(status.sinceMs ?? 0).toISOString().replace(/\.\d+/, "");
  return html`<a class="button minor" href="${withdrawnPagesPath(collection, siteWithdrawalAddress(address))}&amp;from=${from}" ${label}>${text}</a>`;
}

export function siteActions(address: string, { collection, formToken, view }: StaffPlace, buttons: Part): Html {
  return html`<form class="entry-actions" method="post" action="${CHANGE_PATH}">${formTokenField(formToken)}${hiddenFields({ collection, sites: address, ...view })}${buttons}</form>`;
}
