/** The list of unknown files, with the forms that import and dismiss them. Pure. */

import type { UnknownFile } from "../../../../buckets/offload/restore/unknown-list.ts";
import { catalog } from "../../../../web/ui/catalog.ts";
import { errorNotice, formTokenField, successNotice, table, urlText } from "../../../../web/ui/elements.ts";
import { inputField } from "../../../../web/ui/form-controls.ts";
import { FORMATS } from "../../../../web/ui/formats.ts";
import { type Html, html } from "../../../../web/ui/html.ts";
import type { Language } from "../../../../web/ui/language.ts";
import { pageOf } from "../../../../web/ui/layout.ts";

export const TEXTS = catalog("unknownFiles");
export const UNKNOWN_FILES_PATH = "/unknown-files";
export const DISMISS_PATH = `${UNKNOWN_FILES_PATH}/dismiss`;
const MAX_ROWS = 100;

export interface UnknownFilesPage {
  readonly files: readonly UnknownFile[];
  readonly formToken: string;
  readonly collection: string;
  readonly imported?: number;
  readonly failed?: readonly string[];
  /** In English. */
  readonly refusal?: string;
}

export function unknownFilesPage(page: UnknownFilesPage, language: Language): string {
  const t = TEXTS[language];
  const { files, collection, imported = 0, failed = [], refusal } = page;
  const main = html`<h1>${t.title}</h1>${errorNotice(refusal && html`<span lang="en">${refusal}</span>`)}
${imported === 0 ? undefined : successNotice(t.imported(FORMATS[language].number(imported), collection))}
${failed.length === 0 ? undefined : errorNotice(t.failed)}
${files.length === 0 ? html`<p class="empty">${t.none}</p>` : offer(page, language)}`;
  return pageOf({ language, title: t.title, main, query: "" });
}

function offer({ files, formToken, collection }: UnknownFilesPage, language: Language): Html {
  const t = TEXTS[language];
  const { number, size } = FORMATS[language];
  const total = t.total(number(files.length), size(files.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0)));
  const rows = files
    .slice(0, MAX_ROWS)
    .map(({ hash, sizeBytes }) => html`<tr><th scope="row">${urlText(hash)}</th><td>${size(sizeBytes)}</td></tr>`);
  return html`<p>${t.introduction}</p>
<form class="fields" method="post" action="${UNKNOWN_FILES_PATH}">${formTokenField(formToken)}
${inputField({ name: "collection", label: t.collection, hint: t.hint, attributes: html`required maxlength="63"` }, { collection })}
<button>${t.submit}</button></form>
<h2>${total}</h2>${table(total, t.columns, rows)}
<form method="post" action="${DISMISS_PATH}">${formTokenField(formToken)}<p class="hint">${t.dismissHint}</p><button class="minor">${t.dismiss}</button></form>`;
}
