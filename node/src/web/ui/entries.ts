/** Markup for the entries of the settings model: their list, their buttons, and who owns them. Pure. */

import type { SettingOwner } from "../../contract/settings/kinds.ts";
import { catalog } from "./catalog.ts";
import { errorNotice, formTokenField, joined, minorButtonClass } from "./elements.ts";
import { type Html, html, type Part } from "./html.ts";
import { inEnglish, type Language } from "./language.ts";
import { NAVIGATION_TEXTS } from "./navigation.ts";

export const ENTRY_TEXTS = catalog("entries");

export interface ListedEntry {
  readonly title: string | Html;
  readonly state?: { readonly text: string; readonly level: "good" | "waiting" | "attention" } | undefined;
  /** One line each. */
  readonly facts: readonly (readonly Part[])[];
  readonly problems?: readonly Part[];
  readonly actions: Part;
  /** The page keeps itself up to date. */
  readonly isRunning?: boolean;
}

export function entryList(entries: readonly ListedEntry[], empty: string): Html {
  if (entries.length === 0) return html`<p class="empty">${empty}</p>`;
  return html`<ul class="plain changes entries">${entries.map(item)}</ul>`;
}

function item({ title, state, facts, problems = [], actions, isRunning }: ListedEntry): Html {
  const mark = state && html`<span class="mark ${state.level}">${state.text}</span>`;
  return html`<li class="item"${isRunning === true ? html` data-running` : undefined}><div><p><b>${title}</b> ${mark}</p>
${facts.map((line) => html`<p class="facts">${joined(line)}</p>`)}${problems.map((text) => html`<p>${text}</p>`)}</div>
${actions}</li>`;
}

/** A form that sends the key of an entry, and the chosen button as `do`. */
export function entryActions(path: string, key: string, formToken: string, controls: Part): Html {
  return html`<form class="entry-actions" method="post" action="${path}">${formTokenField(formToken)}<input type="hidden" name="key" value="${key}">${controls}</form>`;
}

/** @param title - of the entry, for screen readers @param path - in place of that of its form */
export function entryButton(action: string, label: string, title: string, path?: string): Html {
  return html`<button class="${minorButtonClass(action)}" name="do" value="${action}"${path && html` formaction="${path}"`} aria-label="${label}: ${title}">${label}</button>`;
}

/** Where an entry of another owner is changed. @param fields - its place in the file and in an ArchiveNode */
export function ownerNote(
  owner: SettingOwner,
  fields: { readonly file: string; readonly operator: string },
  language: Language,
): Html | undefined {
  if (owner === "user") return undefined;
  const { owners } = ENTRY_TEXTS[language];
  return html`<span class="facts">${owner === "peer" || owner === "group" ? owners[owner] : owners[owner](html`<code>${fields[owner]}</code>`)}</span>`;
}

/** Fields that few archives need. */
export function advancedFields(fields: Part, language: Language, isOpen = false): Html {
  return html`<details class="how"${isOpen ? html` open` : undefined}><summary>${NAVIGATION_TEXTS[language].advanced}</summary><div class="fields">${fields}</div></details>`;
}

export function notSavedNotice(refusal: string | undefined, language: Language): Html | undefined {
  return errorNotice(refusal === undefined ? undefined : ENTRY_TEXTS[language].notSaved(inEnglish(refusal)));
}

/** For the field with the name of a new entry. */
export const NAME_ATTRIBUTES = html`required maxlength="63" pattern="[a-z0-9]([\\-_a-z0-9]*[a-z0-9])?"`;

/** In Kubernetes the configuration file is the operator's. */
export function shownOwner(owner: SettingOwner, archive: { readonly kind: "file" | "kubernetes" }): SettingOwner {
  return owner === "file" && archive.kind === "kubernetes" ? "operator" : owner;
}
