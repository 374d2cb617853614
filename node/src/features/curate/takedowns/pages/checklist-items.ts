/**
 * The checklist that offers to withdraw related addresses together with a page, such as its images or the same path with
 * another query. Renders the checkboxes, and reads the ticked ones from the submitted form. Pure.
 */
import type { RelatedAddress, RelatedAddresses } from "../../../../model/takedowns/page-withdrawal.ts";
import { urlText } from "../../../../web/ui/elements.ts";
import { type Html, html } from "../../../../web/ui/html.ts";
import type { Language } from "../../../../web/ui/language.ts";
import { calendarPath } from "../../../../web/ui/paths.ts";
import { shownName } from "../../../../web/ui/slots.ts";
import { WITHDRAW_TEXTS } from "../files/pages.ts";

const FIELD = "also-";
/** Further addresses of one kind are folded, so that the buttons of the form stay in reach. */
const UNFOLDED = 30;

/**
 * Renders a checkbox for each address that could be withdrawn together with a page. None is ticked at first, because other
 * pages may use the same image, and the same path with another query may be a different page.
 *
 * @param own - the collection of the page
 * @param previewPath - of the page with this list, without `after`
 */
export function checklist(found: RelatedAddresses, own: string, previewPath: string, language: Language): Html {
  const { related, next, areOthersCut: isCut = found.isCut } = found;
  const t = WITHDRAW_TEXTS[language].related;
  const item = (one: RelatedAddress) => {
    const { kind, collection, address } = one;
    const place = collection === own ? urlText(address) : html`${shownName(collection)}: ${urlText(address)}`;
    const name = kind === "other-collection" ? shownName(collection) : place;
    return html`<label class="tick"><input type="checkbox" name="${FIELD}${related.indexOf(one)}" value="${collection} ${address}"> <span>${name} <a href="${calendarPath(collection, address)}" target="_blank">${t.view}</a></span></label>`;
  };
  const items = (same: readonly RelatedAddress[]) => {
    const folded = same.slice(UNFOLDED);
    const more = html`<details><summary>${t.more(folded.length)}</summary>${folded.map(item)}</details>`;
    return html`${same.slice(0, UNFOLDED).map(item)}${folded.length === 0 ? undefined : more}`;
  };
  const groups = Array.from(
    Map.groupBy(related, ({ kind }) => kind),
    ([kind, same]) =>
      html`<fieldset><legend>${t[kind]}</legend>${items(same)}${kind === "quotation" ? html`<p class="hint">${t.quotationHint}</p>` : undefined}</fieldset>`,
  );
  // In a new tab, so that the ticks stay.
  const further =
    next === undefined
      ? undefined
      : html`<p class="notice">${t.unlisted} <a href="${previewPath}&amp;after=${encodeURIComponent(next)}" target="_blank">${t.further}</a></p>`;
  return html`${groups.length === 0 ? undefined : html`<p>${t.introduction}</p>`}${groups}${further}${isCut ? html`<p class="hint">${t.cut}</p>` : undefined}`;
}

/**
 * Reads which related addresses the user has ticked for withdrawal. The values are not validated here: the operations that
 * receive them check the collection's name, the address and the caller's role.
 */
export function tickedIn(form: object): readonly Pick<RelatedAddress, "collection" | "address">[] {
  return Object.entries(form).flatMap(([name, value]) => {
    const [collection = "", address = ""] = String(value).split(/ (.*)/s);
    return name.startsWith(FIELD) ? { collection, address } : [];
  });
}
