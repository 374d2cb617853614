/** The list of sources, and the form for one. Pure. */

import type { Entry } from "../../../archive/settings/settings.ts";
import type { Allowance } from "../../../contract/settings/allowances.ts";
import { locationText, type SourceConfig } from "../../../contract/settings/sources.ts";
import { catalog } from "../../../web/ui/catalog.ts";
import { formTokenField, urlText } from "../../../web/ui/elements.ts";
import {
  ENTRY_TEXTS,
  entryActions,
  entryButton,
  entryList,
  type ListedEntry,
  NAME_ATTRIBUTES,
  notSavedNotice,
  ownerNote,
} from "../../../web/ui/entries.ts";
import { inputField, linesField, selectField } from "../../../web/ui/form-controls.ts";
import { FORMATS } from "../../../web/ui/formats.ts";
import { type Html, html } from "../../../web/ui/html.ts";
import { inEnglish, type Language } from "../../../web/ui/language.ts";
import { LIVE_SCRIPT, pageOf } from "../../../web/ui/layout.ts";
import { openedField } from "../../../web/ui/opened-form.ts";
import { naming, shownName } from "../../../web/ui/slots.ts";
import type { TypedValues } from "../../../web/ui/typed-values.ts";
import { REVIEW } from "../../curate/change-previews/pages.ts";
import { SOURCE_TYPES, type SourceType, typeOf } from "./forms.ts";
import { inPlaceAdvice, inPlaceFacts, inPlaceState } from "./in-place-items.ts";
import type { SourceStatus } from "./source-service.ts";

export const TEXTS = catalog("sources");

interface ListedSource extends Entry<SourceConfig> {
  readonly status: SourceStatus | undefined;
}

interface SourcesPage {
  readonly sources: readonly ListedSource[];
  readonly allowance: Allowance;
  readonly formToken: string;
}

export interface SourceForm {
  readonly type: SourceType;
  readonly isNew: boolean;
  readonly values: TypedValues;
  readonly collections: readonly string[];
  readonly allowance: Allowance;
  readonly formToken: string;
  readonly refusal?: string | undefined;
}

const LEVELS = {
  checking: "waiting",
  current: "good",
  incomplete: "attention",
  failed: "attention",
  waiting: "attention",
} as const;

export function sourcesPage({ sources, allowance, formToken }: SourcesPage, language: Language): string {
  const t = TEXTS[language];
  const entries = sources.map((source) => listed(source, formToken, language));
  const hasFolders = (allowance.folders ?? []).length > 0;
  const types = SOURCE_TYPES.filter((type) => type !== "folder" || hasFolders);
  const main = html`<h1>${t.card.title}</h1>
<p>${t.introduction}</p>
<p class="facts" role="status" id="status">${t.checking(entries.filter(({ isRunning }) => isRunning).length)}</p>
<div id="live">${entryList(entries, t.empty)}</div>
<h2>${t.add}</h2>
<p class="entry-actions">${types.map((type) => html`<a class="button minor" href="/source?type=${type}">${t.types[type]}</a> `)}</p>
${hasFolders ? undefined : html`<p class="facts">${t.noFolders}</p>`}${LIVE_SCRIPT}`;
  return pageOf({ language, title: t.card.title, main, query: "" });
}

function listed(source: ListedSource, formToken: string, language: Language): ListedEntry {
  const entry = listedCheck(source, formToken, language);
  const inPlace = source.status?.inPlace;
  if (inPlace === undefined) return entry;
  const state = inPlaceState(inPlace, language) ?? entry.state;
  const copyProblem = inPlace.copy?.problem;
  return {
    ...entry,
    state,
    isRunning: entry.isRunning === true || state?.level === "waiting",
    facts: entry.facts.toSpliced(1, 0, ...inPlaceFacts(inPlace, language)),
    problems: [
      ...(entry.problems ?? []),
      ...(copyProblem === undefined ? [] : [inEnglish(copyProblem)]),
      ...inPlaceAdvice(inPlace, language),
    ],
  };
}

function listedCheck({ key, value, owner, status }: ListedSource, formToken: string, language: Language): ListedEntry {
  const t = TEXTS[language];
  const { edit, remove } = ENTRY_TEXTS[language];
  const { state = "checking", checkedMs, nextCheckMs, importedFiles, problems = [] } = status ?? {};
  const time = (ms: number) => FORMATS[language].dateTime(new Date(ms).toISOString());
  const change =
    ownerNote(owner, { file: "sources", operator: "spec.ingest" }, language) ??
    html`${entryButton("remove", remove, key, `/sources${REVIEW}`)} <a href="/source?name=${key}" aria-label="${edit}: ${key}">${edit}</a>`;
  return {
    title: key,
    state: { text: t.states[state], level: LEVELS[state] },
    isRunning: state === "checking",
    facts: [
      [t.types[typeOf(value)], urlText(locationText(value)), naming(t.into, value.collection)],
      [
        importedFiles === undefined || value.inPlace === true ? undefined : t.imported(importedFiles),
        checkedMs === undefined ? t.unchecked : t.checked(time(checkedMs)),
        nextCheckMs === undefined ? undefined : t.next(time(nextCheckMs)),
      ],
    ],
    problems: problems.map(inEnglish),
    actions: entryActions("/sources", key, formToken, [entryButton("check", t.checkNow, key), change]),
  };
}

export function sourcePage(form: SourceForm, language: Language): string {
  const t = TEXTS[language];
  const common = ENTRY_TEXTS[language];
  const { type, isNew, values } = form;
  const title = isNew ? t.newSource(t.types[type]) : t.editSource(values["name"] ?? "");
  const name = isNew
    ? html`<input type="hidden" name="new" value="true">${inputField({ name: "name", label: common.name, hint: common.nameHint, attributes: NAME_ATTRIBUTES }, values)}`
    : html`<input type="hidden" name="name" value="${values["name"]}">${openedField(values)}`;
  const main = html`<h1>${title}</h1>${notSavedNotice(form.refusal, language)}
<form class="fields" method="post" action="/source?type=${type}">${formTokenField(form.formToken)}${name}
${locationFields(form, language)}
${selectField(
  { name: "collection", label: t.collection },
  choices(form.collections, values["collection"]).map(([name]) => [name, shownName(name)]),
  values,
)}
${type === "wasapi" ? undefined : selectField({ name: "storage", label: t.storage, hint: t.storageHint }, Object.entries(t.storages), values)}
${selectField({ name: "schedule", label: t.schedule }, Object.entries(t.schedules), values)}
${inputField({ name: "cron", label: t.cron, hint: t.cronHint, attributes: html`maxlength="128"` }, values)}
${inputField({ name: "timeZone", label: t.timeZone, hint: t.timeZoneHint, attributes: html`maxlength="64"` }, values)}
<button>${common.save}</button></form>
<p><a href="/sources">${common.cancel}</a></p>`;
  return pageOf({ language, title, main, query: "" });
}

function locationFields({ type, values, allowance }: SourceForm, language: Language): Html {
  const t = TEXTS[language];
  const input = (name: keyof typeof t.fields, attributes = html``) =>
    inputField({ name, ...t.fields[name], attributes }, values);
  if (type === "folder") {
    const roots = choices(allowance.folders ?? [], values["root"]);
    return html`${selectField({ name: "root", label: t.types.folder }, roots, values)}${input("subfolder")}`;
  }
  if (type === "urls") return linesField({ name: "urls", ...t.fields.urls, attributes: html`required` }, values);
  const service = inputField(
    { name: "service", label: t.service, hint: t.serviceHints[type], attributes: html`type="url" required` },
    values,
  );
  const allowed = choices(allowance.credentials ?? [], values["credentials"]);
  const credentials = selectField({ name: "credentials", ...t.fields.credentials }, [["", t.none], ...allowed], values);
  if (type === "wasapi") return html`${service}${input("sourceCollection")}${credentials}`;
  const addressing = selectField({ name: "addressing", label: t.addressing }, Object.entries(t.addressings), values);
  return html`${service}${input("bucket", html`required`)}${input("prefix")}${type === "s3" ? [input("region"), addressing] : undefined}${credentials}`;
}

/** Includes a chosen value that is no longer offered, so that saving does not replace it unnoticed. */
function choices(offered: readonly string[], chosen = ""): readonly (readonly [string, string])[] {
  return [...new Set([...offered, ...(chosen === "" ? [] : [chosen])])].map((value) => [value, value]);
}
