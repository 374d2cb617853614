/** The state of a site with its evidence and buttons, for the table and for the site's form. Pure. */
import { siteWithdrawalAddress } from "../../contract/address-in-time.ts";
import { SITE_FREQUENCIES } from "../../contract/settings/site-care.ts";
import { parseSite } from "../../contract/site-address.ts";
import type { SiteRemedy, SiteStatus } from "../../contract/site-status.ts";
import { catalog } from "../../web/ui/catalog.ts";
import { formTokenField, joined, stateMark } from "../../web/ui/elements.ts";
import { hiddenFields } from "../../web/ui/form-controls.ts";
import { FORMATS } from "../../web/ui/formats.ts";
import { type Html, html, type Part } from "../../web/ui/html.ts";
import type { Language } from "../../web/ui/language.ts";
import { evidenceOf, SITE_CARE_TEXTS } from "../site-care/evidence-items.ts";
import { shownAddress } from "../site-list/site-items.ts";
import { withdrawnPagesPath } from "../withdrawn-pages/pages.ts";
import { CHANGE_PATH } from "./paths.ts";
import type { TableRow, TableView } from "./schemas.ts";

export const TABLE_TEXTS = catalog("siteTable");

export interface StaffPlace {
  readonly collection: string;
  readonly formToken: string;
  /** Whether the user may withdraw pages. */
  readonly mayHide: boolean;
  /** The addresses of the sites whose captures are hidden since their trouble began. */
  readonly hidden: ReadonlySet<string>;
  /** The table to which a button returns. */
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

/** The target of a redirect may be a hosting company's page, and the archive may have had nothing to compare it with. */
export function targetLink({ state, lastRun }: SiteStatus, language: Language): Html | undefined {
  const url = lastRun?.movedTo ?? "";
  if (state !== "moved" || !/^https?:\/\//.test(url)) return undefined;
  return html`<a href="${url}" rel="noreferrer">${TABLE_TEXTS[language].state.openTarget}</a>`;
}

/**
 * The buttons for a site, the usual one first. If the user cannot hide replaced content, or has hidden it already, "stop"
 * comes first, so that they are not led to accept it.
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
