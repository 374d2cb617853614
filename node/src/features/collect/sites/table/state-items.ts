/**
 * Renders a site's state (such as "unreachable"), what its crawls found that led to this state, and the buttons with which a
 * curator responds. Both the table of sites and the page of one site use these parts. Pure.
 */

import { parseSite } from "../../../../contract/collections/site-address.ts";
import { continuationText } from "../../../../contract/collections/site-continuation.ts";
import { SITE_FREQUENCIES } from "../../../../contract/settings/site-care.ts";
import type { SiteRemedy, SiteStatus } from "../../../../model/sites/site-status.ts";
import { catalog } from "../../../../web/ui/catalog.ts";
import { formTokenField, joined, stateMark } from "../../../../web/ui/elements.ts";
import { hiddenFields } from "../../../../web/ui/form-controls.ts";
import { FORMATS } from "../../../../web/ui/formats.ts";
import { type Html, html, type Part } from "../../../../web/ui/html.ts";
import type { Language } from "../../../../web/ui/language.ts";
import { withdrawnPagesPath } from "../../../curate/takedowns/pages/pages.ts";
import { notesPath } from "../../../read/site-list/paths.ts";
import { SITE_TEXTS, shownAddress } from "../../../read/site-list/site-items.ts";
import { evidenceOf, SITE_CARE_TEXTS } from "../care/evidence-items.ts";
import { CHANGE_PATH, HIDE_PATH, tablePath } from "./paths.ts";
import type { TableRow, TableView } from "./schemas.ts";

export const TABLE_TEXTS = catalog("siteTable");

export interface StaffPlace {
  readonly collection: string;
  readonly formToken: string;
  /** Whether the user may withdraw pages. */
  readonly mayHide: boolean;
  /**
   * The addresses of the sites for which a withdrawal already hides all captures since the site's present trouble began, such
   * as the takeover of its domain.
   */
  readonly hidden: ReadonlySet<string>;
  /** The addresses of the sites whose future captures are hidden, also if their trouble is over. */
  readonly closed: ReadonlySet<string>;
  /** The addresses of the sites whose captures a contributor has asked to hide. */
  readonly asked: ReadonlySet<string>;
  /**
   * The filter, order and page number of the table of sites. Forms send them along, so that the user returns to the same view.
   */
  readonly view: TableView & { readonly page?: number };
}

type SiteState = Pick<TableRow, "address" | "status" | "frequency" | "continuesAt">;

export const dayOf = (ms: number, language: Language): Html => FORMATS[language].date(new Date(ms).toISOString());

export function readableAddress(address: string): string {
  const { site } = parseSite(address);
  return site === undefined ? address : shownAddress(site);
}

export const frequencyOptions = (language: Language) =>
  SITE_FREQUENCIES.map((one) => [one, TABLE_TEXTS[language].frequencies[one]] as const);

export function markOf({ state, needsPerson }: Pick<SiteStatus, "state" | "needsPerson">, language: Language): Html {
  const text = SITE_CARE_TEXTS[language].states[state];
  if (needsPerson) return stateMark(state === "incomplete" ? "partial" : "attention", text);
  return state === "fine" ? stateMark("good", text) : html`<span class="mark">${text}</span>`;
}

/** A site's state, and where it continues. An address that was given up without trouble has no state worth showing. */
export function stateOrSuccessor(
  { status, frequency, continuesAt: next }: SiteState,
  collection: string,
  language: Language,
): Html {
  if (next === undefined) return markOf(status, language);
  const target =
    next.collection === undefined
      ? html`<a href="${notesPath(collection, next.address)}">${readableAddress(next.address)}</a>`
      : continuationText(next);
  const isGivenUp = frequency === "never" && status.cause === undefined;
  return html`${isGivenUp ? undefined : markOf(status, language)} <span class="site-evidence">${SITE_TEXTS[language].site.continuesAt} ${target}</span>`;
}

/** Warns that the captures of foreign content are public, also after a plain stop of the crawls. */
function visibilityNote(
  { address, status: { remedies } }: SiteState,
  { hidden, asked }: StaffPlace,
  language: Language,
): string | undefined {
  const t = TABLE_TEXTS[language].state;
  if (!remedies.includes("hide") || hidden.has(address) || asked.has(address)) return undefined;
  return remedies.includes("stop") ? `${t.visible} ${t.stopAlone}` : t.visible;
}

/** Since when a site is in trouble, what its last crawl found, and what has been done about it. */
export function troubleText(site: SiteState, place: StaffPlace, language: Language): Html | undefined {
  const { address, status, frequency } = site;
  const { collection, mayHide, hidden, closed, asked } = place;
  const t = TABLE_TEXTS[language].state;
  const { cause, sinceMs, isAccepted, isConfirmed } = status;
  const withdrawals = mayHide ? html` <a href="${withdrawnPagesPath(collection)}">${t.withdrawals}</a>` : undefined;
  const closing = closed.has(address)
    ? html`${hidden.has(address) && cause ? t.hidden : t.closed}${withdrawals}`
    : undefined;
  if (cause === undefined) return closing && html`<p class="site-evidence">${closing}</p>`;
  const notes = [
    isAccepted ? t.accepted : undefined,
    isAccepted || isConfirmed || frequency === "never" ? undefined : t.unconfirmed,
    closing,
    visibilityNote(site, place, language),
    asked.has(address) ? t.asked : undefined,
  ];
  return html`<p class="site-evidence">${sinceMs && t.since(dayOf(sinceMs, language))} ${evidenceOf(status, language)} ${joined(notes, " ")}</p>`;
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
 * content, or ask for that) is left out if that is done. "stop" (end the site's crawls) then moves to the front, so that the
 * first button does not accept the foreign content as the site.
 */
export function remediesFor(
  { address, status: { remedies } }: SiteState,
  { mayHide, hidden, asked }: StaffPlace,
): readonly SiteRemedy[] {
  const isDone = hidden.has(address) || (!mayHide && asked.has(address));
  if (!remedies.includes("hide") || !isDone) return remedies;
  return remedies
    .filter((one) => one !== "hide")
    .sort((one, other) => Number(other === "stop") - Number(one === "stop"));
}

export function remedyButton(
  remedy: SiteRemedy,
  { address, status }: SiteState,
  { collection, mayHide, view }: StaffPlace,
  language: Language,
): Html {
  const acceptsGaps = remedy === "accept" && status.state === "incomplete";
  const { state, takeover } = TABLE_TEXTS[language];
  const usual = remedy === "hide" && !mayHide ? takeover.ask : SITE_CARE_TEXTS[language].remedies[remedy];
  const text = acceptsGaps ? state.acceptGaps : usual;
  const label = html`aria-label="${text}: ${readableAddress(address)}"`;
  if (remedy !== "hide") return html`<button class="minor" name="do" value="${remedy}" ${label}>${text}</button>`;
  return html`<a class="button minor" href="${tablePath(collection, { ...view, host: address }, HIDE_PATH)}" ${label}>${text}</a>`;
}

export function siteActions(address: string, { collection, formToken, view }: StaffPlace, buttons: Part): Html {
  return html`<form class="entry-actions" method="post" action="${CHANGE_PATH}">${formTokenField(formToken)}${hiddenFields({ collection, sites: address, ...view })}${buttons}</form>`;
}
