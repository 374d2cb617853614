/** The form that takes a spreadsheet of sites, and the preview of its import. Pure. */

import { isSinglePage } from "../../../../contract/collections/site-address.ts";
import { formTokenField, joined, table } from "../../../../web/ui/elements.ts";
import { encodingField } from "../../../../web/ui/encoding-field.ts";
import { notSavedNotice } from "../../../../web/ui/entries.ts";
import { checkbox, hiddenFields, linesField, selectField } from "../../../../web/ui/form-controls.ts";
import { type Html, html, type Part } from "../../../../web/ui/html.ts";
import { inEnglish, type Language } from "../../../../web/ui/language.ts";
import { pageOf } from "../../../../web/ui/layout.ts";
import { shownName } from "../../../../web/ui/slots.ts";
import { REVIEW } from "../../../curate/change-previews/pages.ts";
import { trail } from "../../../read/site-list/site-page.ts";
import { CRAWL_TEXTS } from "../../crawls/pages.ts";
import { TRIAL_TEXTS, trialCheckbox } from "../../trials/trial-items.ts";
import { IMPORT_PATH, importPath } from "./paths.ts";
import type { ImportedRow, ImportReport } from "./schemas.ts";
import { frequencyOptions, readableAddress, TABLE_TEXTS } from "./state-items.ts";

const SHOWN_ROWS = 500;
const PUBLIC_COLUMNS: readonly string[] = [
  "url",
  "title",
  "description",
  "creator",
  "subjects",
  "language",
  "rights",
  "show",
];

interface Choices {
  readonly collection: string;
  readonly frequency: string;
  readonly privateNetworks: boolean;
  readonly trial: boolean;
}

export interface ImportForm {
  readonly typed: Choices & { readonly cells?: string };
  readonly collections: readonly string[];
  readonly isAdministrator: boolean;
  readonly formToken: string;
  readonly refusal: string | undefined;
}

export interface ImportPreview {
  /** It has `encoding` if the file does not tell its own. */
  readonly input: Choices & { readonly file: string; readonly encoding?: string };
  /** Or why the file cannot be read in that encoding. */
  readonly report: ImportReport | string;
  readonly formToken: string;
}

export function importPage(form: ImportForm, language: Language): string {
  const [{ import: t, fields, bulk }, crawl] = [TABLE_TEXTS[language], CRAWL_TEXTS[language].form];
  const { privateNetworks, trial, ...values } = form.typed;
  const named = form.collections.map((name) => [name, shownName(name)] as const);
  const collection = {
    name: "collection",
    label: crawl.collection,
    isRequired: true,
    hint: form.isAdministrator ? t.newCollection : undefined,
  };
  const main = html`<h1>${t.title}</h1>${notSavedNotice(form.refusal, language)}<p>${t.introduction}</p>
<form class="fields" method="post" enctype="multipart/form-data" action="${IMPORT_PATH}${REVIEW}">${formTokenField(form.formToken)}
${selectField(collection, named.length === 1 ? named : [["", bulk.choose], ...named], values)}
<label for="file">${t.file}</label><input id="file" name="file" type="file" aria-describedby="file-hint"><p class="hint" id="file-hint">${t.fileHint}</p>
${linesField({ name: "cells", label: t.cells }, values)}
${selectField({ name: "frequency", label: fields.frequency, hint: t.frequencyHint }, frequencyOptions(language), values)}
${trialCheckbox(trial, language)}
${form.isAdministrator ? checkbox("privateNetworks", crawl.private, privateNetworks) : undefined}
<button>${t.preview}</button></form>`;
  return pageOf({ language, title: t.title, main, query: "" });
}

export function importPreviewPage({ input, report, formToken }: ImportPreview, language: Language): string {
  const t = TABLE_TEXTS[language].import;
  const { encoding, ...others } = input;
  const heading = html`${trail(input, language)}<h1>${t.previewTitle}</h1>`;
  const choice =
    encoding &&
    html`<form class="fields" method="post" enctype="multipart/form-data" action="${IMPORT_PATH}${REVIEW}">${formTokenField(formToken)}${hiddenFields(others)}
${encodingField({ encoding }, language, true)}<button class="minor">${t.previewAgain}</button></form>`;
  const page = (main: Html) => pageOf({ language, title: t.previewTitle, main, query: "" });
  if (typeof report === "string") return page(html`${heading}${notSavedNotice(report, language)}${choice}`);
  const { added, changed, unchanged, invalid, repeated, markedPrivate } = report;
  const resumed = report.rows.filter(({ changes }) =>
    changes.some(({ field, from }) => field === "frequency" && from === "never"),
  );
  const button =
    added + changed === 0
      ? html`<b>${t.nothing}</b>`
      : html`<button>${invalid === 0 ? t.confirm : t.confirmValid}</button>`;
  const main = html`${heading}${choice}<p><b>${t.counts(added, changed, unchanged)}</b> ${repeated && `${t.repeated(repeated)} `}${input.trial ? TRIAL_TEXTS[language].importEffect : t.effect}</p>
${markedPrivate && html`<p class="notice">${t.markedPrivate(markedPrivate)}</p>`}${resumed.length > 0 ? html`<p class="notice">${t.resumed(resumed.length)}</p>` : undefined}
${columnSummary(report, language)}${rowSection("invalid", report, language)}${singlePages(report, language)}
<form method="post" enctype="multipart/form-data" action="${IMPORT_PATH}">${formTokenField(formToken)}${hiddenFields({ ...input, skipInvalid: invalid > 0 })}
<p class="actions">${button}<a href="${importPath(input.collection)}">${t.back}</a></p></form>
${rowSection("changed", report, language)}${rowSection("added", report, language)}`;
  return page(main);
}

function columnSummary({ columns, ignoredSheets }: ImportReport, language: Language): Html {
  const { import: t, fields, form } = TABLE_TEXTS[language];
  const read = (isPublic: boolean) =>
    columns.flatMap(({ name, field, marks }) => {
      const isShown = field !== undefined && PUBLIC_COLUMNS.includes(field);
      if ((field ?? marks) === undefined || isShown !== isPublic) return [];
      const label = field === undefined ? name : fields[field];
      return name.toLowerCase() === label.toLowerCase() ? name : `${name} → ${label}`;
    });
  const ignored = columns.flatMap(({ name, field, marks }) => ((field ?? marks) === undefined ? name : []));
  const line = (label: string, names: readonly string[], hint?: Part) =>
    names.length === 0 ? undefined : html`<li><b>${label}:</b> ${joined(names)}${hint}</li>`;
  return html`<h2>${t.columns}</h2><ul class="plain changes">${line(form.public, read(true))}${line(form.private, read(false))}
${line(t.ignored, ignored, html`<p class="facts">${t.ignoredHint}</p>`)}${line(t.ignoredSheets, ignoredSheets)}</ul>`;
}

/**
 * The section of the import preview that warns about new sites whose address covers only one page, such as
 * `choir.example/start.html`. The author of the spreadsheet often meant the whole website.
 */
function singlePages(report: ImportReport, language: Language): Html | undefined {
  const { singlePage: t, import: labels, columns } = TABLE_TEXTS[language];
  const all = report.rows.filter(({ result, address }) => result === "added" && isSinglePage(address));
  if (all.length === 0) return undefined;
  const rows = all
    .slice(0, SHOWN_ROWS)
    .map(
      ({ sheet, line, address }) =>
        html`<tr><td>${joined([sheet, line], ", ")}</td><td class="site-evidence">${readableAddress(address)}</td></tr>`,
    );
  const heading = t.heading(all.length);
  return html`<h2>${heading}</h2><p>${t.importHint}</p>${table(heading, [labels.line, columns.title], rows)}`;
}

function rowSection(result: ImportedRow["result"], report: ImportReport, language: Language): Html | undefined {
  const { import: t, columns } = TABLE_TEXTS[language];
  const all = report.rows.filter((row) => row.result === result);
  if (all.length === 0) return undefined;
  const rows = all.slice(0, SHOWN_ROWS).map(
    ({ sheet, line, address, problem, isOnTrial, changes }) =>
      html`<tr><td>${joined([sheet, line], ", ")}</td><td class="site-evidence">${problem === undefined ? readableAddress(address) : address}${isOnTrial ? html` <span class="facts">${TRIAL_TEXTS[language].one}</span>` : undefined}</td>
<td class="site-evidence">${problem === undefined ? changes.map((change) => changeItem(change, language)) : inEnglish(problem)}</td></tr>`,
  );
  const heading = t.results[result](all.length);
  return html`<h2>${heading}</h2>${table(heading, [t.line, columns.title, result === "invalid" ? t.problem : t.values], rows)}
${all.length > rows.length ? html`<p class="facts">${CRAWL_TEXTS[language].moreSeeds(all.length - rows.length)}</p>` : undefined}`;
}

function changeItem({ field, from, to }: ImportedRow["changes"][number], language: Language): Html {
  const t = TABLE_TEXTS[language];
  const shown = (text: string) =>
    field === "frequency" ? new Map<string, string>(frequencyOptions(language)).get(text) : text;
  return html`<p><span class="facts">${t.fields[field]}:</span> ${from && html`<del>${shown(from)}</del> → `}${to === "" ? html`<i>${t.import.cleared}</i>` : html`<bdi>${shown(to)}</bdi>`}</p>`;
}
