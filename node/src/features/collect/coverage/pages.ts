/** The form that takes a list of sites, and the paths of the feature. Pure. */

import { catalog } from "../../../web/ui/catalog.ts";
import { errorNotice, formTokenField } from "../../../web/ui/elements.ts";
import { encodingField } from "../../../web/ui/encoding-field.ts";
import { checkbox, refilled } from "../../../web/ui/form-controls.ts";
import { Html, html, type Part } from "../../../web/ui/html.ts";
import { inEnglish, type Language } from "../../../web/ui/language.ts";
import { pageOf } from "../../../web/ui/layout.ts";
import type { CoverageError } from "./errors.ts";
import { CHECK_SCOPES, type CheckScope, LIST_LIMITS } from "./limits.ts";

export const COVERAGE_TEXTS = catalog("coverage");

export const COVERAGE_PATHS = {
  form: "/coverage",
  results: "/coverage/results",
  csv: "/coverage/results.csv",
  text: "/coverage/seeds.txt",
  stop: "/coverage/stop",
  repeat: "/coverage/repeat",
} as const;

/** Empty parameters are left out. */
export function resultsPath(
  kind: "results" | "csv" | "text",
  id: string,
  parameters: Readonly<Record<string, string | undefined>> = {},
): string {
  const query = new URLSearchParams({ id });
  for (const [name, value = ""] of Object.entries(parameters)) if (value !== "") query.set(name, value);
  return `${COVERAGE_PATHS[kind]}?${query.toString()}`;
}

export interface ListForm {
  readonly formToken: string;
  readonly sites: string;
  readonly scope: CheckScope;
  /** The Memento and CDX archives that are switched on, and the ids of the chosen ones. */
  readonly offered: readonly { readonly id: string; readonly name: string }[];
  readonly archives: readonly string[];
  /** `both`: text and a file were sent. */
  readonly refusal?: CoverageError | "both" | undefined;
}

export const archiveField = (id: string): string => `archive-${id}`;

function archiveChoice({ offered, archives }: ListForm, language: Language): Html | undefined {
  if (offered.length === 0) return undefined;
  const t = COVERAGE_TEXTS[language].form;
  const boxes = offered.map(({ id, name }) => checkbox(archiveField(id), name, archives.includes(id)));
  return html`<fieldset class="coverage-scope" aria-describedby="others-hint"><legend>${t.others}</legend>${boxes}</fieldset>
<p class="hint" id="others-hint">${t.othersHint}</p>`;
}

export function listPage(form: ListForm, language: Language): string {
  const { formToken, sites, scope, refusal } = form;
  const { title, form: t } = COVERAGE_TEXTS[language];
  const choice = (value: CheckScope) =>
    html`<label class="tick"><input type="radio" name="scope" value="${value}"${value === scope ? new Html(" checked") : undefined}> ${t.scopes[value]}</label>`;
  const main = html`<h1>${title}</h1><p>${t.introduction}</p>${errorNotice(refusalText(refusal, language))}
<form class="fields" method="post" action="${COVERAGE_PATHS.form}" enctype="multipart/form-data">${formTokenField(formToken)}
<label for="sites">${t.sites}</label>
<textarea id="sites" name="sites" rows="10" spellcheck="false" autocapitalize="off" aria-describedby="sites-hint" placeholder="example.org&#10;example.com/blog">${refilled(sites)}</textarea>
<p class="hint" id="sites-hint">${t.sitesHint}</p>
<label for="file">${t.file}</label><input type="file" id="file" name="file" aria-describedby="file-hint">
<p class="hint" id="file-hint">${t.fileHint(LIST_LIMITS.sites)}</p>${encodingField({}, language)}
<fieldset class="coverage-scope" aria-describedby="scope-hint"><legend>${t.scope}</legend>${CHECK_SCOPES.map(choice)}</fieldset>
<p class="hint" id="scope-hint">${t.scopeHint}</p>${archiveChoice(form, language)}
<button>${t.submit}</button></form>`;
  return pageOf({ language, title, main, query: "" });
}

function refusalText(refusal: ListForm["refusal"], language: Language): Part {
  const { refusals: t } = COVERAGE_TEXTS[language].form;
  if (refusal === undefined) return undefined;
  if (refusal === "both") return t.both;
  switch (refusal.code) {
    case "LIST_EMPTY":
      return [t.empty, " ", inEnglish(refusal.details.example)];
    case "LIST_TOO_LONG":
      return t.tooLong(refusal.details.sites, refusal.details.mebibytes);
    case "LIST_DAMAGED":
      return t.damaged(refusal.details.mebibytes);
    case "LIST_ENCODING":
      return t.encoding;
    case "CHECKS_BUSY":
      return t.busy;
    case "ARCHIVE_UNKNOWN":
    case "CHECK_UNKNOWN":
    case "PEER_FAILED":
      return inEnglish(refusal.message);
  }
}
