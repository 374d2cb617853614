/** The checklist of addresses that may belong to a withdrawn page, and how its form is read. Pure. */
import type { RelatedAddress, RelatedAddresses } from "../../contract/page-withdrawal.ts";
import { urlText } from "../../web/ui/elements.ts";
import { type Html, html } from "../../web/ui/html.ts";
import type { Language } from "../../web/ui/language.ts";
import { calendarPath } from "../../web/ui/paths.ts";
import { shownName } from "../../web/ui/slots.ts";
import { WITHDRAW_TEXTS } from "../withdrawals/pages.ts";

const FIELD = "also-";

/** Nothing is ticked, because an image or a query may belong to other pages too. */
export function checklist({ related, isCut }: RelatedAddresses, language: Language): Html {
  const t = WITHDRAW_TEXTS[language].related;
  const item = (one: RelatedAddress) => {
    const { kind, collection, address } = one;
    const name = kind === "other-collection" ? shownName(collection) : urlText(address);
    return html`<label class="tick"><input type="checkbox" name="${FIELD}${related.indexOf(one)}" value="${collection} ${address}"> <span>${name} <a href="${calendarPath(collection, address)}" target="_blank">${t.view}</a></span></label>`;
  };
  const groups = Array.from(
    Map.groupBy(related, ({ kind }) => kind),
    ([kind, same]) => html`<fieldset><legend>${t[kind]}</legend>${same.map(item)}</fieldset>`,
  );
  return html`${groups.length === 0 ? undefined : html`<p>${t.introduction}</p>`}${groups}${isCut ? html`<p class="hint">${t.cut}</p>` : undefined}`;
}

/**
 * Reads the ticked addresses from the form. They are not validated here: the operations check the names, the addresses and
 * the caller's role.
 */
export function tickedIn(form: object): readonly Pick<RelatedAddress, "collection" | "address">[] {
  return Object.entries(form).flatMap(([name, value]) => {
    const [collection = "", address = ""] = String(value).split(/ (.*)/s);
    return name.startsWith(FIELD) ? { collection, address } : [];
  });
}
