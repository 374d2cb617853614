/** The page that lists a collection's URLs with a given prefix. Pure. */

import { catalog } from "../../../web/ui/catalog.ts";
import { table, urlText } from "../../../web/ui/elements.ts";
import { FORMATS } from "../../../web/ui/formats.ts";
import { type Html, html } from "../../../web/ui/html.ts";
import type { Language } from "../../../web/ui/language.ts";
import { pageOf } from "../../../web/ui/layout.ts";
import { missingNotice, type WithMissing } from "../../../web/ui/missing-archives.ts";
import { calendarPath, pagePath, searchPath, viewLink } from "../../../web/ui/paths.ts";
import type { ListedAddress, ListPlace } from "./listed-addresses.ts";

const TEXTS = catalog("addresses");

export interface AddressesPage extends ListPlace, WithMissing {
  readonly collection: string;
  /** Ends with `*`. */
  readonly prefix: string;
  readonly addresses: readonly ListedAddress[];
  /** Absent at the end. */
  readonly next: ListPlace | undefined;
  /** Set if the list ends because no more than this many captures are read. */
  readonly endsAfter?: number;
  /** The view includes peers, but they list no addresses. */
  readonly isOwnOnly?: boolean;
  /** Only pages, without their images, styles and scripts. */
  readonly isPagesOnly: boolean;
}

export function addressesPage(page: AddressesPage, language: Language): string {
  const t = TEXTS[language];
  const { collection, prefix, addresses, isPagesOnly } = page;
  const path = calendarPath(collection, prefix);
  const toggle = isPagesOnly
    ? html`<a href="${path}?show=all">${t.showAll}</a>`
    : html`<a href="${path}">${t.showPages}</a>`;
  const main = html`<h1>${t.heading(urlText(prefix.replace(/\*$/, "")))}</h1>
<p class="actions">${page.isOwnOnly ? undefined : viewLink(collection, language)}${toggle}</p>
${missingNotice(page, language)}${page.isOwnOnly ? ownOnlyNotice(prefix, language) : undefined}
${page.endsAfter === undefined ? undefined : html`<p class="notice">${t.endsAfter(FORMATS[language].number(page.endsAfter))}</p>`}
${addresses.length === 0 ? html`<p class="empty">${t.empty}</p>` : addressTable(page, language)}
${paging(page, path, language)}`;
  return pageOf({ language, title: prefix, main, query: "" });
}

function ownOnlyNotice(prefix: string, language: Language): Html {
  const t = TEXTS[language];
  return html`<p class="notice">${t.ownOnly} <a href="${searchPath({ q: prefix })}" rel="nofollow">${t.searchAll}</a></p>`;
}

function addressTable({ collection, addresses }: AddressesPage, language: Language): Html {
  const t = TEXTS[language];
  const { date } = FORMATS[language];
  const row = ({ url, mime, captures, first, last }: ListedAddress) =>
    html`<tr><td class="url"><a href="${pagePath(collection, last, url)}">${url}</a></td><td>${mime ?? ""}</td>
<td class="nowrap"><a href="${calendarPath(collection, url)}">${t.captures(captures)}</a></td><td>${date(first)}</td><td>${date(last)}</td></tr>`;
  const { columns } = t;
  return table(t.table, [columns.url, columns.type, columns.captures, columns.first, columns.last], addresses.map(row));
}

function paging(
  { start, offset, next, isPagesOnly }: AddressesPage,
  path: string,
  language: Language,
): Html | undefined {
  const t = TEXTS[language];
  const isFirst = start === "" && offset === 0;
  if (isFirst && next === undefined) return undefined;
  const show = isPagesOnly ? "" : "show=all&";
  const place = next && `start=${Buffer.from(next.start).toString("base64url")}&from=${next.offset}`;
  return html`<nav class="paging" aria-label="${t.paging}">
${isFirst ? undefined : html`<a href="${path}?${show}from=0">← ${t.first}</a>`}
${place === undefined ? undefined : html`<a rel="next" href="${path}?${show}${place}">${t.next} →</a>`}</nav>`;
}
