/** The form that starts a copy from another archive, and the progress of the copies. Pure. */

import { writtenDate } from "../../../contract/input/date-input.ts";
import { sizeText } from "../../../contract/input/size-input.ts";
import { type ArchiveCopy, COPY_LIMITS, isCopyActive } from "../../../model/crawls/archive-copies.ts";
import { catalog } from "../../../web/ui/catalog.ts";
import { errorNotice, formTokenField, urlText } from "../../../web/ui/elements.ts";
import { entryActions, entryButton, entryList, type ListedEntry } from "../../../web/ui/entries.ts";
import { type FormValues, inputField, selectField } from "../../../web/ui/form-controls.ts";
import { FORMATS } from "../../../web/ui/formats.ts";
import { type Html, html } from "../../../web/ui/html.ts";
import { inEnglish, type Language } from "../../../web/ui/language.ts";
import { pageOf } from "../../../web/ui/layout.ts";
import { calendarPath, collectionPath } from "../../../web/ui/paths.ts";
import { shownName } from "../../../web/ui/slots.ts";
import { refusalNotice } from "../../federate/peers/forms.ts";
import { live } from "../../federate/peers/pages.ts";
import type { ArchiveCopyError } from "./errors.ts";

export const TEXTS = catalog("archiveCopies");
export const PATHS = { list: "/archive-copies", cancel: "/archive-copies/cancel" } as const;

export interface CopiesPage {
  readonly copies: readonly ArchiveCopy[];
  readonly archives: readonly { readonly id: string; readonly name: string }[];
  readonly collections: readonly string[];
  readonly mayAddArchives: boolean;
  readonly typed: FormValues;
  readonly refusal: ArchiveCopyError | undefined;
  readonly formToken: string;
}

const LEVELS = {
  waiting: "waiting",
  running: "waiting",
  finished: "good",
  limited: "attention",
  cancelled: "waiting",
  failed: "attention",
} as const;
const COUNTS = ["received", "held", "excluded", "missing", "failed", "left"] as const;

export function copiesPage(page: CopiesPage, language: Language): string {
  const t = TEXTS[language];
  const entries = page.copies.map((copy) => entryOf(copy, page.formToken, language));
  const isRunning = page.refusal === undefined && page.copies.some(isCopyActive);
  const list = html`<section id="copies"><h2>${t.copies}</h2>${live(entryList(entries, t.none), isRunning)}</section>`;
  const start = html`<section><h2>${t.start}</h2>${form(page, language)}</section>`;
  const isFormFirst = !isRunning || page.typed["url"] !== undefined;
  const main = html`<h1>${t.card.title}</h1>${refusal(page.refusal, language)}<p>${t.introduction}</p>
${isFormFirst ? [start, list] : [list, start]}`;
  return pageOf({ language, title: t.card.title, main, query: "" });
}

function refusal(error: ArchiveCopyError | undefined, language: Language): Html | undefined {
  if (error?.code !== "COPY_INVALID") return errorNotice(error && inEnglish(error.message));
  return refusalNotice({ kind: "invalid", ...error.details }, TEXTS[language].fields, language);
}

function form({ archives, collections, mayAddArchives, typed, formToken }: CopiesPage, language: Language): Html {
  const t = TEXTS[language];
  if (archives.length === 0) {
    return html`<p class="empty">${t.noArchives} ${mayAddArchives ? html`<a href="/other-archives">${t.addArchive}</a>` : t.askAdministrator}</p>`;
  }
  const values = {
    max_captures: COPY_LIMITS.captures.default,
    max_size: sizeText(COPY_LIMITS.bytes.default),
    ...typed,
  };
  const select = (name: keyof typeof t.fields, options: readonly (readonly [string, string | Html])[]) =>
    selectField({ name, label: t.fields[name] }, options, values);
  const input = (name: keyof typeof t.fields, attributes: Html, hint?: string) =>
    inputField({ name, label: t.fields[name], hint, attributes }, values);
  return html`<form class="fields" method="post" action="${PATHS.list}">${formTokenField(formToken)}
${input("url", html`required inputmode="url" maxlength="2048" placeholder="https://example.org/"`, t.hints.url)}
${select(
  "archive",
  archives.map(({ id, name }) => [id, name]),
)}
${select(
  "collection",
  collections.map((name) => [name, shownName(name)]),
)}
${select("scope", Object.entries(t.scopes))}${select("versions", Object.entries(t.versions))}
${input("from", html`maxlength="100"`)}${input("to", html`maxlength="100"`, t.hints.period)}
${input("max_captures", html`required type="number" min="1" max="${COPY_LIMITS.captures.maximum}"`, t.hints.captures)}
${input("max_size", html`maxlength="64"`)}
<button>${t.submit}</button></form>`;
}

function entryOf(copy: ArchiveCopy, formToken: string, language: Language): ListedEntry {
  const t = TEXTS[language];
  const { number, size, dateTime } = FORMATS[language];
  const { url, collection, state, problem, from, to } = copy;
  const counts = COUNTS.filter((name) => copy[name] > 0).map((name) => `${t.counts[name]}: ${number(copy[name])}`);
  const period = (from ?? to) === undefined ? [] : [`${writtenDate(from ?? "…")} – ${writtenDate(to ?? "…")}`];
  const cancel = entryActions(PATHS.cancel, copy.id, formToken, entryButton("cancel", t.cancel, url));
  const view =
    copy.stored + copy.held > 0 ? html`<p><a href="${calendarPath(collection, url)}">${t.view}</a></p>` : undefined;
  return {
    title: url,
    state: stateOf(copy, language),
    facts: [
      [
        t.route(copy.archive_name, html`<a href="${collectionPath(collection)}">${shownName(collection)}</a>`),
        dateTime(copy.started_at),
      ],
      [t.scopes[copy.scope], t.versions[copy.versions], ...period],
      [`${t.counts.stored}: ${number(copy.stored)}`, ...counts, size(copy.bytes)],
    ],
    problems: [...(problem === undefined ? [] : [inEnglish(problem)]), ...(state === "limited" ? [t.limited] : [])],
    actions: [gaps(copy, language), view, isCopyActive(copy) ? cancel : undefined],
  };
}

function stateOf({ state, stored, held, failed }: ArchiveCopy, language: Language): ListedEntry["state"] {
  const t = TEXTS[language];
  if (state === "finished" && stored + held === 0) return { text: t.nothing, level: "attention" };
  return { text: t.states[state], level: state === "finished" && failed > 0 ? "attention" : LEVELS[state] };
}

function gaps(copy: ArchiveCopy, language: Language): Html | undefined {
  if (copy.gaps.length === 0 || isCopyActive(copy)) return undefined;
  const items = copy.gaps.map(({ url, reason }) => html`<li>${urlText(url)}: ${inEnglish(reason)}</li>`);
  return html`<details><summary>${TEXTS[language].gaps}</summary><ul>${items}</ul></details>`;
}
