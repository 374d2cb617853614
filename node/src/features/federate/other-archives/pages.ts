/** The archives that speak Memento or CDX, the well-known ones that can be switched on, and the form for others. Pure. */

import type { OtherArchiveFields, OtherArchiveRow } from "../../../federation/settings/other-archive-editor.ts";
import { PUBLIC_ARCHIVES } from "../../../model/peers/public-archives.ts";
import { catalog } from "../../../web/ui/catalog.ts";
import { errorNotice, formTokenField, successNotice, urlText } from "../../../web/ui/elements.ts";
import { entryActions, entryButton, entryList, type ListedEntry, ownerNote } from "../../../web/ui/entries.ts";
import { inputField, selectField } from "../../../web/ui/form-controls.ts";
import { type Html, html } from "../../../web/ui/html.ts";
import { inEnglish, type Language } from "../../../web/ui/language.ts";
import { pageOf } from "../../../web/ui/layout.ts";
import { withoutCredentials } from "../../collect/crawls/forms.ts";
import { REVIEW } from "../../curate/change-previews/pages.ts";
import { type Refusal, refusalNotice } from "../peers/forms.ts";

export const TEXTS = catalog("otherArchives");
export const PATHS = { list: "/other-archives", action: "/other-archives/action" } as const;

export interface OtherArchivesPage {
  readonly rows: readonly OtherArchiveRow[];
  /** Whether users may have entries. */
  readonly mayAdd: boolean;
  readonly formToken: string;
  readonly typed?: OtherArchiveFields | undefined;
  readonly refusal?: Refusal | undefined;
  /** The result of a test. */
  readonly checked?: OtherArchiveRow | undefined;
}

const PROTOCOLS = { memento: "Memento", cdx: "CDX" } as const;
const LEVELS = {
  reachable: "good",
  unknown: "waiting",
  suspended: "waiting",
  paused: "waiting",
  failing: "attention",
} as const;

export function otherArchivesPage(page: OtherArchivesPage, language: Language): string {
  const t = TEXTS[language];
  const entries = page.rows.map((row) => entryOf(row, page, language));
  const main = html`<h1>${t.card.title}</h1>${refusalNotice(page.refusal, t.fields, language)}${checkNotice(page.checked, language)}
<p>${t.introduction}</p><p class="notice info">${t.privacy}</p>
<section><h2>${t.added}</h2>${entryList(entries, t.none)}</section>
${page.mayAdd ? [publicSection(page, language), addSection(page, language)] : html`<p>${t.forbidden}</p>`}`;
  return pageOf({ language, title: t.card.title, main, query: "" });
}

function checkNotice(checked: OtherArchiveRow | undefined, language: Language): Html | undefined {
  if (checked === undefined) return undefined;
  const t = TEXTS[language];
  const text = html`${checked.name}: ${t.states[checked.state]}`;
  if (checked.state === "reachable") return successNotice(text);
  return errorNotice(checked.problem === undefined ? text : html`${text} (${inEnglish(checked.problem)})`);
}

function entryOf(row: OtherArchiveRow, { formToken }: OtherArchivesPage, language: Language): ListedEntry {
  const t = TEXTS[language];
  const { entry, name, state, problem, owner } = row;
  const own = state === "suspended" ? (["resume", "remove"] as const) : (["suspend", "remove"] as const);
  const actions = [...(state === "suspended" ? [] : (["check"] as const)), ...(owner === "user" ? own : [])];
  const buttons = actions.map((action) =>
    entryButton(action, t.actions[action], name, action === "remove" ? PATHS.action + REVIEW : undefined),
  );
  const note = ownerNote(owner, { file: "otherArchives", operator: `FederationPeer ${entry.id}` }, language);
  return {
    title: name,
    state: { text: t.states[state], level: LEVELS[state] },
    facts: [
      [PROTOCOLS[entry.protocol], urlText(entry.url), html`<code>${entry.id}</code>`],
      ...(entry.replayUrl === undefined ? [] : [[t.fields.replayUrl, urlText(entry.replayUrl)]]),
      ...(entry.requestsPerMinute === undefined ? [] : [[`${t.fields.requestsPerMinute}: ${entry.requestsPerMinute}`]]),
    ],
    problems: problem === undefined ? [] : [inEnglish(problem)],
    actions: entryActions(PATHS.action, entry.id, formToken, [buttons, note]),
  };
}

function publicSection({ rows, formToken }: OtherArchivesPage, language: Language): Html {
  const t = TEXTS[language];
  const off = PUBLIC_ARCHIVES.filter(({ url }) => !rows.some(({ entry }) => entry.url === url));
  const entries = off.map(({ id, name, protocol, url }) => ({
    title: name,
    facts: [[PROTOCOLS[protocol], urlText(url)]],
    actions: entryActions(PATHS.action, id, formToken, entryButton("add", t.actions.add, name)),
  }));
  return html`<section><h2>${t.public}</h2><p class="hint">${t.publicHint}</p>${entryList(entries, t.allOn)}</section>`;
}

function addSection({ typed = {}, formToken }: OtherArchivesPage, language: Language): Html {
  const t = TEXTS[language];
  const { url = "", replayUrl = "" } = typed;
  const values = { ...typed, url: withoutCredentials(url), replayUrl: withoutCredentials(replayUrl) };
  const field = (name: keyof typeof t.hints, attributes: Html) =>
    inputField({ name, label: t.fields[name], hint: t.hints[name], attributes }, values);
  return html`<section><h2>${t.add}</h2><form class="fields" method="post" action="${PATHS.list}">${formTokenField(formToken)}
${selectField({ name: "protocol", label: t.fields.protocol, hint: t.hints.protocol }, Object.entries(PROTOCOLS), values)}
${field("url", html`required inputmode="url" maxlength="2048"`)}
${field("name", html`maxlength="128"`)}
${field("replayUrl", html`inputmode="url" maxlength="2048"`)}
${field("requestsPerMinute", html`type="number" min="1" max="60000"`)}
<button>${t.submit}</button></form></section>`;
}
