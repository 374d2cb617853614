/** The links to exports, for the pages of a collection and of search results. Pure. */

import type { ExportContent } from "../../../archive/services/export-service.ts";
import type { OmittedArchive } from "../../../model/search/omitted-archives.ts";
import { catalog } from "../../../web/ui/catalog.ts";
import { FORMATS } from "../../../web/ui/formats.ts";
import { type Html, html } from "../../../web/ui/html.ts";
import type { Language } from "../../../web/ui/language.ts";
import { type SearchLink, searchPath } from "../../../web/ui/paths.ts";

const TEXTS = catalog("exports");

/** @param maxRows - `undefined`: the reader may export all rows */
export function collectionExports(name: string, maxRows: number | undefined, language: Language): Html {
  const path = `/api/v1/collections/${name}/export`;
  return html`${offer("ofCollection", `${path}?`, maxRows, language)}${partForm(path, maxRows, language)}`;
}

function partForm(path: string, maxRows: number | undefined, language: Language): Html {
  const t = TEXTS[language];
  const field = (name: "site" | "prefix" | "from" | "to" | "after", example = ""): Html =>
    html`<p><label for="export-${name}">${t.part[name]}</label><input id="export-${name}" name="${name}" type="text" placeholder="${example}" autocapitalize="none" spellcheck="false"></p>`;
  const contents = (["captures", "texts", "links"] as const).map(
    (rows) => html`<option value="${rows}">${t.contents[rows]}</option>`,
  );
  return html`<details class="export-part"><summary>${t.part.title}</summary><form action="${path}">
${field("site", "example.org")}${field("prefix", "example.org/news/")}${field("from", "2014")}${field("to", "2014-05-31")}
<p><label for="export-rows">${t.part.rows}</label><select id="export-rows" name="rows">${contents}</select></p>${field("after")}
${maxRows === undefined ? undefined : html`<input type="hidden" name="limit" value="${maxRows}">`}
<label class="tick"><input type="checkbox" name="compression" value="gzip"> ${t.part.compress}</label>
<button class="minor">${t.part.submit}</button></form></details>`;
}

/** @param maxRows - `undefined`: the reader may export all rows */
export function searchExports(
  link: SearchLink,
  maxRows: number | undefined,
  omitted: readonly OmittedArchive[],
  language: Language,
): Html {
  const { q, collection, from, to, sort, scope } = link;
  const path = searchPath({ q, collection, from, to, sort, scope }).replace("/search?", "/api/v1/search/export?");
  const names = FORMATS[language].list(omitted.map(({ name }) => name));
  const note = omitted.length === 0 ? undefined : html`<p class="facts">${TEXTS[language].omitted(names)}</p>`;
  return html`${offer("ofSearch", `${path}&`, maxRows, language)}${note}`;
}

/** The links ask for the limit, because a browser discards a download that is cut off. */
function offer(text: "ofCollection" | "ofSearch", path: string, maxRows: number | undefined, language: Language): Html {
  const t = TEXTS[language];
  const limit = maxRows === undefined ? "" : `&limit=${maxRows}`;
  const link = (rows: ExportContent): Html =>
    html`<a href="${`${path}rows=${rows}${limit}`}" rel="nofollow" download>${t.contents[rows]}</a>`;
  const note = maxRows === undefined ? undefined : ` ${t.limit(FORMATS[language].number(maxRows))}`;
  return html`<p class="facts">${t[text](link("captures"), link("texts"), link("links"))}${note}</p>`;
}
