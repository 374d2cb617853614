/** The pages on which curators describe and feature sites. Pure. */

import type { Entry } from "../../archive/settings/settings.ts";
import type { SettingOwner } from "../../contract/settings/kinds.ts";
import { SITE_LIMITS, type SiteNote, type SiteSetting } from "../../contract/settings/sites.ts";
import { formTokenField } from "../../web/ui/elements.ts";
import { entryList, notSavedNotice, ownerNote } from "../../web/ui/entries.ts";
import { html } from "../../web/ui/html.ts";
import type { Language } from "../../web/ui/language.ts";
import { pageOf } from "../../web/ui/layout.ts";
import { REVIEW } from "../previews/pages.ts";
import { NOTES_PATH, notesPath } from "./paths.ts";
import { SITE_TEXTS, shownHost } from "./site-items.ts";
import { type SitePlace, trail } from "./site-page.ts";

export const SHOWN = ["featured", "listed", "unlisted"] as const;
const FIELDS = { file: "sites", operator: "spec.collections[].sites" };

export interface NoteForm extends SitePlace {
  readonly note: SiteSetting;
  /** Absent: nothing is saved. */
  readonly owner: SettingOwner | undefined;
  readonly refusal: string | undefined;
  readonly formToken: string;
}

function shownAs({ featured, unlisted }: SiteNote): (typeof SHOWN)[number] {
  if (unlisted === true) return "unlisted";
  return featured === true ? "featured" : "listed";
}

export function notesPage(place: SitePlace, entries: readonly Entry<SiteSetting>[], language: Language): string {
  const t = SITE_TEXTS[language].notes;
  const listed = entries.map(({ value, owner }) => ({
    title: shownHost(value.host),
    state: { text: t.shown[shownAs(value)], level: shownAs(value) === "featured" ? "good" : "waiting" } as const,
    facts: [[value.title, value.description]],
    actions:
      ownerNote(owner, FIELDS, language) ??
      html`<a href="${notesPath(place.collection, value.host)}" aria-label="${t.edit}: ${shownHost(value.host)}">${t.edit}</a>`,
  }));
  const main = html`${trail(place, language)}<h1>${t.title}</h1><p>${t.introduction}</p>
<form class="search" action="${NOTES_PATH}"><input type="hidden" name="collection" value="${place.collection}"><label for="host">${t.host}</label>
<input id="host" name="host" inputmode="url" required maxlength="2048" placeholder="example.org" autocapitalize="none" spellcheck="false"><button>${t.next}</button></form>
${entryList(listed, t.none)}`;
  return pageOf({ language, title: t.title, main, query: "" });
}

export function noteFormPage(page: NoteForm, language: Language): string {
  const t = SITE_TEXTS[language].notes;
  const { note, owner } = page;
  const title = t.heading(shownHost(note.host));
  const options = SHOWN.map(
    (how) =>
      html`<option value="${how}"${how === shownAs(note) ? html` selected` : undefined}>${t.shown[how]}</option>`,
  );
  const form = html`<form class="fields" method="post" action="${NOTES_PATH}">${formTokenField(page.formToken)}
<input type="hidden" name="collection" value="${note.collection}"><input type="hidden" name="host" value="${note.host}">
<label for="title">${t.siteTitle}</label><input id="title" name="title" value="${note.title}" maxlength="${SITE_LIMITS.title.maxLength}" aria-describedby="title-hint">
<p class="hint" id="title-hint">${t.titleHint}</p>
<label for="description">${t.description}</label><textarea id="description" name="description" rows="6" maxlength="${SITE_LIMITS.description.maxLength}">${note.description}</textarea>
<label for="show">${t.show}</label><select id="show" name="show" aria-describedby="show-hint">${options}</select>
<p class="hint" id="show-hint">${t.showHint}</p>
<p class="actions"><button name="do" value="save">${t.save}</button>${owner && html`<button class="minor" name="do" value="reset" formaction="${NOTES_PATH}${REVIEW}">${t.reset}</button>`}</p></form>`;
  const declared = ownerNote(owner ?? "user", FIELDS, language);
  const main = html`${trail(page, language)}<h1>${title}</h1>${notSavedNotice(page.refusal, language)}
${declared === undefined ? form : html`<p>${declared}</p>`}`;
  return pageOf({ language, title, main, query: "" });
}
