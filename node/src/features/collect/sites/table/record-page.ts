/** The staff's page of one site: what its last crawl found, and the form that edits its description and crawl settings. Pure. */

import { isSinglePage } from "../../../../contract/collections/site-address.ts";
import type { SiteRecord } from "../../../../contract/collections/site-record.ts";
import { CAPTURE_BOUNDS, CAPTURE_OPTIONS, CAPTURE_SWITCHES } from "../../../../contract/settings/capture-options.ts";
import type { SettingOwner } from "../../../../contract/settings/kinds.ts";
import { SITE_LIMITS } from "../../../../contract/settings/sites.ts";
import type { SiteStatus } from "../../../../model/sites/site-status.ts";
import { errorNotice, formTokenField } from "../../../../web/ui/elements.ts";
import { notSavedNotice, ownerNote } from "../../../../web/ui/entries.ts";
import { hiddenFields, inputField, linesField, selectField } from "../../../../web/ui/form-controls.ts";
import { type Html, html, type Part } from "../../../../web/ui/html.ts";
import type { Language } from "../../../../web/ui/language.ts";
import { pageOf, unsavedInputGuard } from "../../../../web/ui/layout.ts";
import { openedField } from "../../../../web/ui/opened-form.ts";
import { REVIEW } from "../../../curate/change-previews/pages.ts";
import { NOTES_PATH, notesPath } from "../../../read/site-list/paths.ts";
import { SITE_TEXTS, shownAddress } from "../../../read/site-list/site-items.ts";
import { exclusionsField, foldedFields } from "../../crawls/forms.ts";
import { CRAWL_TEXTS } from "../../crawls/pages.ts";
import type { TrialView } from "../../trials/schemas.ts";
import { trialCheckbox, trialSection } from "../../trials/trial-items.ts";
import { addressPath } from "../records/paths.ts";
import { stateSection } from "./care-items.ts";
import type { Cells, Column } from "./cells.ts";
import { SHOWN } from "./limits.ts";
import { runsSection, type ShownRun } from "./run-items.ts";
import { frequencyOptions, type StaffPlace, TABLE_TEXTS } from "./state-items.ts";

const RARE = [...CAPTURE_OPTIONS, "exclude", "maxPages", "maxSize", "maxTime", "ignoreRobots", "step"] as const;

export interface SiteForm extends StaffPlace {
  readonly record: SiteRecord;
  /** What the site's crawls have found. `undefined` for a new site, which is not in the collection's list yet. */
  readonly status: SiteStatus | undefined;
  readonly runs: readonly ShownRun[];
  readonly values: Cells;
  readonly stored: Cells & { readonly state: string };
  /**
   * Who has set the site's public fields (`sites`) and its private fields (`siteCare`), such as a user, the configuration file
   * or the operator. The form can edit only what a user has set. `undefined` for a group of fields that is not saved yet.
   */
  readonly owners: Readonly<Record<"sites" | "siteCare", SettingOwner | undefined>>;
  readonly trial: TrialView | undefined;
  /** The checkbox of a new site was ticked in a form that was refused. */
  readonly asksForTrial: boolean;
  readonly isAdministrator: boolean;
  readonly refusal: string | undefined;
  /** The start page of a refused form, if it lies outside the site. */
  readonly foreignStart: string | undefined;
}

export function siteFormPage(page: SiteForm, language: Language): string {
  const [t, { notes, site }] = [TABLE_TEXTS[language], SITE_TEXTS[language]];
  const { collection, record, status, owners } = page;
  const name = record.title ?? shownAddress(record);
  const title = status === undefined ? notes.heading(name) : name;
  const part = (kind: keyof typeof owners, heading: string, fields: Html) => {
    const declared = ownerNote(owners[kind] ?? "user", { file: kind, operator: "siteRecords" }, language);
    return html`<section><h2>${heading}</h2>${declared && html`<p>${declared}</p>`}
<fieldset class="fields" aria-label="${heading}"${declared && html` disabled`}>${fields}</fieldset></section>`;
  };
  const reset = html`<button class="minor" name="do" value="reset" formaction="${NOTES_PATH}${REVIEW}">${notes.reset}</button>`;
  const main = html`<nav class="site-trail" aria-label="${site.path}"><a href="${notesPath(collection)}">← ${t.card.title}</a></nav>
<h1 class="site-evidence">${title}</h1>${record.title && html`<p class="facts site-evidence">${shownAddress(record)}</p>`}${refusalNotice(page, language)}${isSinglePage(record.address) ? html`<p>${t.singlePage.note}</p>` : undefined}${trialSection(page.trial, page.formToken, language)}${status && stateSection(page, status, language)}${runsSection(record, page.runs, language)}
<form method="post" action="${NOTES_PATH}">${formTokenField(page.formToken)}${hiddenFields({ collection, host: record.host, path: record.path, state: page.stored.state })}${openedField(page.stored)}
${part("sites", t.form.public, publicFields(page, language))}${part("siteCare", t.form.private, privateFields(page, language))}
<p class="actions"><button name="do" value="save">${notes.save}</button>${owners.sites === "user" && record.path === undefined ? reset : undefined}</p></form>${unsavedInputGuard(language)}`;
  return pageOf({ language, title, main, query: "" });
}

function refusalNotice({ collection, record, status, refusal, foreignStart }: SiteForm, language: Language) {
  if (foreignStart === undefined) return notSavedNotice(refusal, language);
  const { form, fields } = TABLE_TEXTS[language];
  const link = html`<a href="${addressPath(collection, record.address, foreignStart)}">${form.changeAddress}</a>`;
  return errorNotice(
    html`${form.foreignStart(fields.startPage, shownAddress(record))} ${status && form.otherAddress(link)}`,
  );
}

function limited(name: Exclude<keyof typeof SITE_LIMITS, "subject" | "subjects">, language: Language, hint?: Part) {
  return {
    name,
    label: TABLE_TEXTS[language].fields[name],
    hint,
    attributes: html`maxlength="${SITE_LIMITS[name].maxLength}" dir="auto"`,
  };
}

function publicFields({ values }: SiteForm, language: Language): Html {
  const [t, { notes }] = [TABLE_TEXTS[language], SITE_TEXTS[language]];
  const shown = SHOWN.map((how) => [how, notes.shown[how]] as const);
  return html`${inputField({ ...limited("title", language, notes.titleHint), label: notes.siteTitle }, values)}
${linesField({ ...limited("description", language), label: notes.description }, values)}
${inputField(limited("creator", language), values)}
${inputField({ name: "subjects", label: t.fields.subjects, hint: t.form.subjectsHint }, values)}
${inputField({ ...limited("language", language, t.form.languageHint), id: "site-language" }, values)}
${(values.rights?.includes("\n") ? linesField : inputField)(limited("rights", language), values)}
${inputField({ name: "continuesAt", label: t.fields.continuesAt, hint: t.form.continuesAtHint }, values)}
${selectField({ name: "show", label: notes.show, hint: notes.showHint }, shown, values)}`;
}

function privateFields({ values, isAdministrator, status, asksForTrial }: SiteForm, language: Language): Html {
  const [t, crawl] = [TABLE_TEXTS[language], CRAWL_TEXTS[language].form];
  const input = (name: Column, hint: Part) => inputField({ name, label: t.fields[name], hint }, values);
  // Browsers send nothing for an unticked checkbox, and a field that is not sent keeps its stored value. So each checkbox
  // follows a hidden, empty input of the same name, which turns the setting off unless the box is ticked.
  const box = (name: Column, label: Part) =>
    html`<label class="tick">${hiddenFields({ [name]: "" })}<input type="checkbox" name="${name}" value="${values[name] || "yes"}"${values[name] && html` checked`}> ${label}</label>`;
  const restricted = html`${box("ignoreRobots", t.fields.ignoreRobots)}<p class="hint">${t.form.robotsHint}</p>${linesField({ name: "step", label: crawl.steps, hint: crawl.stepsHint }, values)}`;
  const rare = html`${input("maxPages", t.form.limitHint("500"))}${input("maxSize", t.form.limitHint("2GB"))}${input("maxTime", t.form.limitHint("2h"))}
${CAPTURE_BOUNDS.map((name) => input(name, crawl[`${name}Hint`]))}${exclusionsField(values, language)}${CAPTURE_SWITCHES.map((name) => box(name, crawl[name]))}${isAdministrator ? restricted : undefined}`;
  return html`${selectField({ name: "frequency", label: t.fields.frequency, hint: t.form.frequencyHint }, frequencyOptions(language), values)}
${status === undefined ? trialCheckbox(asksForTrial, language) : undefined}
${input("startPage", undefined)}${linesField(limited("privateNote", language), values)}
${box("browser", crawl.browser)}${isAdministrator ? box("privateNetworks", crawl.private) : undefined}
${foldedFields(
  crawl.limitOptions,
  rare,
  RARE.some((name) => values[name]),
)}`;
}
