/** The links to exports, for the pages of a collection and of search results. Pure. */

import type { ExportContent } from "../../../archive/services/export-service.ts";
import { catalog } from "../../../web/ui/catalog.ts";
import { FORMATS } from "../../../web/ui/formats.ts";
import { type Html, html } from "../../../web/ui/html.ts";
import type { Language } from "../../../web/ui/language.ts";
import { type SearchLink, searchPath } from "../../../web/ui/paths.ts";

const TEXTS = catalog("exports");

/** @param maxRows - `undefined`: the reader may export all rows */
export function collectionExports(name: string, maxRows: number | undefined, language: Language): Html {
  return offer("ofCollection", `/api/v1/collections/${name}/export?`, maxRows, language);
}

/** @param maxRows - `undefined`: the reader may export all rows */
export function searchExports(link: SearchLink, maxRows: number | undefined, language: Language): Html {
  const { q, collection, from, to, sort } = link;
  const path = searchPath({ q, collection, from, to, sort }).replace("/search?", "/api/v1/search/export?");
  return offer("ofSearch", `${path}&`, maxRows, language);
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
