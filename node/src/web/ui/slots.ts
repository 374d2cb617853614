/**
 * Slots are the parts of a page that depend on the archive or the request, such as its name. They are filled when the
 * page is sent, so the functions that render pages need not pass these values on. Pure.
 */
import { Html, html, type Part } from "./html.ts";

/** `html` escapes angle brackets in all values, so text never matches this. */
const SLOT = /<!--slot:(\w+)-->/g;

/** For the content of elements, not for attributes. */
export function slot(name: string): Html {
  return new Html(`<!--slot:${name}-->`);
}

export function withSlots(page: string, contents: Readonly<Record<string, () => Part>>): string {
  return page.replace(SLOT, (_slot, name: string) => html`${contents[name]?.()}`.text);
}

const SHOWN_NAME = /<!--collection-->([^<]*)<!--\/collection-->/g;

/**
 * The name by which the viewer sees a collection of this archive, as text for an element or a quoted attribute.
 * `plainText` gives the stored name, which commands and programs need.
 */
export function shownName(stored: string): Html {
  return html`<!--collection-->${stored}<!--/collection-->`;
}

/** A plain text of a catalog, with `shownName` in the place of its argument. */
export function naming(text: (name: string) => string, stored: string): Html {
  const [first, ...rest] = text("\0").split("\0");
  return html`${first}${rest.map((part) => [shownName(stored), part])}`;
}

export function withShownNames(page: string, nameOf: (stored: string) => string): string {
  // Text that is not a name is already escaped.
  return page.replace(SHOWN_NAME, (_slot, name: string) => (name.includes("&") ? name : html`${nameOf(name)}`.text));
}
