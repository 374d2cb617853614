/** Withdraws pages by their address: the form, what it would hide, and what is withdrawn already. Pure. */

import type { WithdrawnPage } from "../../../../archive/services/withdrawal-service.ts";
import {
  type Bounds,
  type BoundsProblem,
  MAX_DATE_CHARS,
  parseBounds,
  writtenDate,
} from "../../../../contract/input/date-input.ts";
import { hasInvalidDate, hiddenPeriod } from "../../../../model/takedowns/address-in-time.ts";
import type { ErasureStatus } from "../../../../model/takedowns/page-erasure.ts";
import type { HiddenPreview, RelatedAddresses } from "../../../../model/takedowns/page-withdrawal.ts";
import { errorNotice, formTokenField, joined, successNotice, table } from "../../../../web/ui/elements.ts";
import { FORMATS } from "../../../../web/ui/formats.ts";
import { type Html, html } from "../../../../web/ui/html.ts";
import type { Language } from "../../../../web/ui/language.ts";
import { pageOf, unsavedInputGuard } from "../../../../web/ui/layout.ts";
import { calendarPath, viewLink } from "../../../../web/ui/paths.ts";
import { effectsSection, type ShownEffects } from "../../change-previews/effect-items.ts";
import { REVIEW } from "../../change-previews/pages.ts";
import { ERASURE_TEXTS } from "../erasures/obstacle-items.ts";
import { askPeersField, othersNotice, reasonField, WITHDRAW_TEXTS } from "../files/pages.ts";
import { recordPath } from "../records/pages.ts";
import { checklist } from "./checklist-items.ts";

/** As typed. */
export interface TypedAddress {
  readonly address: string;
  readonly from: string;
  readonly to: string;
}

export interface WithdrawnPagesPage {
  readonly collection: string;
  readonly typed: TypedAddress;
  /** Absent until an address was given that can be withdrawn. */
  readonly preview: ShownEffects | undefined;
  /** The preview has not counted all revisits, and a count without its time limit was not tried yet. */
  readonly mayCountRevisits?: boolean;
  /** If the address is that of a site: the other sites of the list that lie inside it. */
  readonly innerSites?: readonly string[];
  readonly related?: RelatedAddresses | undefined;
  /** The withdrawal that the form would repeat. */
  readonly repeated?: WithdrawnPage | undefined;
  readonly erasures?: readonly ErasureStatus[];
  /** The latest files that were taken down. */
  readonly files?: readonly { readonly hash: string; readonly filename?: string | undefined }[];
  readonly refusal: "url" | BoundsProblem | undefined;
  /** The captures of the withdrawal that was just made. */
  readonly hidden: HiddenPreview | undefined;
  /** Other collections that show captures of that withdrawal. */
  readonly stillIn: readonly string[];
  /** All of the collection, newest first. */
  readonly withdrawn: readonly WithdrawnPage[];
  /** Of that list, from 1. Beyond its end, the last page is shown. */
  readonly pageNumber: number;
  readonly mayAskPeers: boolean;
  readonly formToken: string;
}

export const WITHDRAWN_PAGES_PATH = "/withdraw-page";
export const ERASE_PATH = `${WITHDRAWN_PAGES_PATH}/erase`;

export function withdrawnPagesPath(collection: string, address = ""): string {
  const query = new URLSearchParams({ collection, ...(address === "" ? {} : { address }) });
  return `${WITHDRAWN_PAGES_PATH}?${query.toString()}`;
}

export const PAGE_SIZE = 100;

export function listPath(collection: string, pageNumber: number): string {
  return `${withdrawnPagesPath(collection)}${pageNumber === 1 ? "" : `&page=${pageNumber}`}`;
}

export function withdrawnPagesPage(page: WithdrawnPagesPage, language: Language): string {
  const { pages: t } = WITHDRAW_TEXTS[language];
  const { collection, typed, refusal, preview, hidden } = page;
  const main = html`<h1>${t.heading(viewLink(collection, language))}</h1>
${errorNotice(refusal && refusalText(refusal, language))}${hidden && doneNotice(hidden, language)}
${othersNotice(t.stillIn, page.stillIn, language)}
<form class="fields" action="${WITHDRAWN_PAGES_PATH}"><input type="hidden" name="collection" value="${collection}">
<label for="address">${t.url}</label>
<input id="address" name="address" value="${typed.address}" required maxlength="2048" inputmode="url" autocapitalize="none" spellcheck="false" aria-describedby="address-hint">
<p class="hint" id="address-hint">${t.urlHint}</p>
<label for="from">${t.from}</label>
<input id="from" name="from" value="${typed.from}" maxlength="${MAX_DATE_CHARS}" aria-describedby="time-hint">
<label for="to">${t.to}</label>
<input id="to" name="to" value="${typed.to}" maxlength="${MAX_DATE_CHARS}" aria-describedby="time-hint">
<p class="hint" id="time-hint">${t.timeHint}</p>
<button class="minor">${t.preview}</button></form>
${preview === undefined ? undefined : withdrawForm(page, preview, language)}
${withdrawnList(page, language)}${otherRecords(page, language)}${unsavedInputGuard(language)}`;
  return pageOf({ language, title: t.title, main, query: "" });
}

function withdrawForm(page: WithdrawnPagesPage, preview: ShownEffects, language: Language): Html {
  const { pages: t, submit } = WITHDRAW_TEXTS[language];
  const { collection, typed, mayAskPeers, formToken } = page;
  const period = parseBounds(typed);
  // Shows what the button withdraws, which differs from the fields above once they are edited again.
  const understood = "cause" in period ? undefined : t.understood(typed.address, periodOf(period, language));
  const { innerSites: inner = [] } = page;
  const previewPath = `${withdrawnPagesPath(collection, typed.address)}&${new URLSearchParams({ from: typed.from, to: typed.to }).toString()}`;
  const warning = inner[0] && html`<p class="notice">${t.innerSites(inner.length, inner[0])}</p>`;
  const count = page.mayCountRevisits
    ? html`<p><a href="${previewPath}&amp;revisits=all">${WITHDRAW_TEXTS[language].related.countRevisits}</a></p>`
    : undefined;
  return html`<section>${effectsSection(preview, language)}${count}${warning}
<p class="facts">${understood}</p>
<form class="fields" method="post" action="${WITHDRAWN_PAGES_PATH}">${formTokenField(formToken)}
<input type="hidden" name="collection" value="${collection}"><input type="hidden" name="address" value="${typed.address}"><input type="hidden" name="from" value="${typed.from}"><input type="hidden" name="to" value="${typed.to}">
${page.related && checklist(page.related, page.collection, previewPath, language)}
${reasonField(t.reasonHint, language)}
<label class="tick"><input type="checkbox" name="tell"${page.repeated?.tellReaders === false ? undefined : html` checked`}> ${t.notifyReaders}</label>
<label class="tick"><input type="checkbox" aria-describedby="skip-hint" name="skip"${page.repeated?.skipInCrawls ? html` checked` : undefined}> ${t.skipInCrawls}</label>
<p class="hint" id="skip-hint">${t.skipHint}</p>
${mayAskPeers ? askPeersField(language) : undefined}
<button class="danger">${submit}</button>
<button class="minor" formaction="${ERASE_PATH}${REVIEW}" aria-describedby="erase-hint">${t.erase}</button>
<p class="hint" id="erase-hint">${t.eraseHint}</p></form></section>`;
}

export function revisitsConsent(language: Language): Html {
  return html`<label class="tick"><input type="checkbox" name="loseRevisits" required> ${WITHDRAW_TEXTS[language].pages.loseRevisits}</label>`;
}

/** Files that were taken down, and erased pages whose withdrawal was lifted. */
function otherRecords(
  { collection, files = [], erasures = [], withdrawn }: WithdrawnPagesPage,
  language: Language,
): Html | undefined {
  const t = WITHDRAW_TEXTS[language].list;
  const originals = new Set(erasures.flatMap((one) => one.files.map(({ hash }) => hash)));
  const lifted = erasures.filter((one) => one.state === "ended" && !withdrawn.some(({ id }) => id === one.id));
  const items = [
    ...files.flatMap(({ hash: id, filename: address = id }) => (originals.has(id) ? [] : { id, address })),
    ...lifted,
  ].map(
    ({ id, address }) =>
      html`<li><span class="url">${address}</span> ${recordLink({ collection, id, address }, language)}</li>`,
  );
  return items.length === 0 ? undefined : html`<section><h2>${t.others}</h2><ul>${items}</ul></section>`;
}

function recordLink(
  { collection, id, address }: Pick<WithdrawnPage, "collection" | "id" | "address">,
  language: Language,
): Html {
  const { record } = WITHDRAW_TEXTS[language].list;
  return html`<a href="${recordPath(collection, id)}" aria-label="${record}: ${address}">${record}</a>`;
}

function withdrawnList(
  { collection, withdrawn, pageNumber, formToken, erasures = [] }: WithdrawnPagesPage,
  language: Language,
): Html | undefined {
  if (withdrawn.length === 0) return undefined;
  const { list: t, pages, reason } = WITHDRAW_TEXTS[language];
  const lastPage = Math.ceil(withdrawn.length / PAGE_SIZE);
  const at = Math.min(pageNumber, lastPage);
  const shown = withdrawn.slice((at - 1) * PAGE_SIZE, at * PAGE_SIZE);
  const paging = html`<nav class="paging" aria-label="${t.paging}">
${at === 1 ? undefined : html`<a rel="prev" href="${listPath(collection, at - 1)}#withdrawn">← ${t.newer}</a>`}
<span class="facts">${t.page(at, lastPage)}</span>
${at === lastPage ? undefined : html`<a rel="next" href="${listPath(collection, at + 1)}#withdrawn">${t.older} →</a>`}</nav>`;
  const stateOf = ({ id }: WithdrawnPage) => {
    const state = erasures.find((one) => one.id === id && one.state !== "ended")?.state;
    return state && ERASURE_TEXTS[language].states[state];
  };
  const row = (
    page: WithdrawnPage,
  ) => html`<tr><td class="url">${addressLink(page)}</td><td>${periodCell(page, language)}</td>
<td>${page.reason}${page.tellReaders ? undefined : html` <span class="facts">${t.silent}</span>`}</td>
<td>${joined([page.isDateUnknown ? t.unknownDate : FORMATS[language].date(page.withdrawnAt), page.author], ", ")}<br>${joined([stateOf(page), recordLink(page, language)])}</td>
<td><form method="post" action="${WITHDRAWN_PAGES_PATH}/restore${REVIEW}">${formTokenField(formToken)}<input type="hidden" name="collection" value="${collection}"><input type="hidden" name="id" value="${page.id}"><input type="hidden" name="page" value="${at}">
<button class="minor" aria-label="${t.restoreUrl(page.address)}">${t.restore}</button></form></td></tr>`;
  return html`<section aria-labelledby="withdrawn"><h2 id="withdrawn">${t.heading}</h2>
${shown.some(hasInvalidDate) ? html`<p class="notice">${t.invalidStep}</p>` : undefined}
${table(t.heading, [pages.url, t.captured, reason, t.withdrawn, t.actions], shown.map(row))}${lastPage === 1 ? undefined : paging}</section>`;
}

function addressLink({ collection, address }: WithdrawnPage): Html {
  return html`<a href="${calendarPath(collection, address)}">${address}</a>`;
}

function refusalText(refusal: "url" | BoundsProblem, language: Language): string {
  const { errors, pages } = WITHDRAW_TEXTS[language];
  if (refusal === "url") return errors.url;
  if (refusal.cause === "order") return errors.order;
  const field = `${pages[refusal.bound]}: `;
  if (refusal.cause === "month") return field + errors.month(refusal.month);
  if (refusal.cause === "day") return field + errors.day(refusal.day, refusal.yearMonth);
  if (refusal.cause === "ambiguous") return field + errors.ambiguous(refusal.dayFirst, refusal.monthFirst);
  return field + errors[refusal.cause];
}

function doneNotice({ captures, isCut }: HiddenPreview, language: Language): Html | undefined {
  const { done: t, captures: counted } = WITHDRAW_TEXTS[language];
  if (captures === 0) return errorNotice(t.none);
  return successNotice(t.hidden(isCut ? t.moreThan(counted(captures)) : counted(captures)));
}

function periodCell(page: WithdrawnPage, language: Language): Html {
  const period = periodOf(hiddenPeriod(page), language);
  if (!hasInvalidDate(page)) return html`${period}`;
  return html`${period}<br><strong>${WITHDRAW_TEXTS[language].list.invalid(periodOf(page, language))}</strong>`;
}

function periodOf({ from, to }: Bounds, language: Language): string {
  const t = WITHDRAW_TEXTS[language].list;
  if (from === undefined) return to === undefined ? t.anyTime : t.until(writtenDate(to));
  return to === undefined ? t.since(writtenDate(from)) : t.between(writtenDate(from), writtenDate(to));
}
