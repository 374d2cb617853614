/** The trash, the confirmation of an erasure, and the choice between the two on other pages. Pure. */

import type { TrashItem } from "../../../archive/trash-and-expiry/trash.ts";
import { catalog } from "../../../web/ui/catalog.ts";
import { formTokenField, joined, successNotice, urlText } from "../../../web/ui/elements.ts";
import { entryList, type ListedEntry } from "../../../web/ui/entries.ts";
import { FORMATS } from "../../../web/ui/formats.ts";
import { type Html, html } from "../../../web/ui/html.ts";
import type { Language } from "../../../web/ui/language.ts";
import { pageOf } from "../../../web/ui/layout.ts";
import { naming, shownName } from "../../../web/ui/slots.ts";
import { effectsSection, type ShownEffects } from "../change-previews/effect-items.ts";
import { REVIEW } from "../change-previews/pages.ts";

export const TEXTS = catalog("trash");
export const TRASH_PATH = "/_trash";

const MAX_LISTED = 500;

interface ListedItem extends TrashItem {
  readonly eraseAt?: string | undefined;
  readonly mayRestore: boolean;
  readonly mayErase: boolean;
}

interface TrashPage {
  readonly items: readonly ListedItem[];
  readonly done: "restore" | "erase" | undefined;
  readonly formToken: string;
}

export function trashPage({ items, done, formToken }: TrashPage, language: Language): string {
  const t = TEXTS[language];
  const newest = items.toSorted((one, other) => other.deletedAt.localeCompare(one.deletedAt)).slice(0, MAX_LISTED);
  const entries = newest.map((item) => entryOf(item, formToken, language));
  const main = html`<h1>${t.card.title}</h1>${done && successNotice(t.done[done])}<p>${t.introduction}</p>
${entryList(entries, t.empty)}
${items.length > MAX_LISTED ? html`<p class="hint">${t.more(MAX_LISTED)}</p>` : undefined}`;
  return pageOf({ language, title: t.card.title, main, query: "" });
}

function entryOf(item: ListedItem, formToken: string, language: Language): ListedEntry {
  const t = TEXTS[language];
  const { date } = FORMATS[language];
  const { collection, hash } = item;
  const name = nameOf(item);
  const kept = item.eraseAt === undefined ? t.unreviewed : t.keptUntil(date(item.eraseAt));
  const erasePath = `${TRASH_PATH}/erase?collection=${collection}${hash === undefined ? "" : `&hash=${hash}`}`;
  const restore = html`<button class="minor" name="action" value="restore" aria-label="${t.restore}: ${name}">${t.restore}</button>`;
  const erase = html`<a class="button minor danger" href="${erasePath}" aria-label="${t.erase}: ${name}">${t.erase}</a>`;
  return {
    title: name,
    facts: [
      [factsOf(item, language), t.deleted(date(item.deletedAt)), kept],
      ...(item.trial === undefined ? [] : [[t.ofTrial]]),
    ],
    actions: html`<form class="entry-actions" method="post" action="${TRASH_PATH}${REVIEW}">${itemFields(item, formToken)}${item.mayRestore ? restore : undefined}${item.mayErase ? erase : undefined}</form>`,
  };
}

export function erasurePage(item: TrashItem, effects: ShownEffects, formToken: string, language: Language): string {
  const t = TEXTS[language];
  const main = html`<h1>${t.confirm(urlText(nameOf(item)))}</h1><p class="facts">${factsOf(item, language)}</p>
<p>${t.erasure}</p>${effectsSection(effects, language)}
<form class="fields" method="post" action="${TRASH_PATH}">${itemFields(item, formToken)}
<button class="danger" name="action" value="erase">${t.erase}</button></form>
<p><a href="${TRASH_PATH}">${t.back}</a></p>`;
  return pageOf({ language, title: t.erase, main, query: "" });
}

/** For the form that deletes a file or a collection. It sends `trash` as `true` or `false`. */
export function trashChoice(language: Language, isTrash = true): Html {
  const t = TEXTS[language].choice;
  const option = (value: boolean, { title, text }: typeof t.trash) =>
    html`<label class="tick"><input type="radio" name="trash" value="${String(value)}"${value === isTrash ? html` checked` : undefined}><span><b>${title}</b> <span class="hint">${text}</span></span></label>`;
  return html`<fieldset class="trash-choice"><legend>${t.legend}</legend>${option(true, t.trash)}${option(false, t.erase)}</fieldset>`;
}

const nameOf = ({ collection, hash, filename }: TrashItem): string | Html => filename ?? hash ?? shownName(collection);

function factsOf({ collection, hash, files, bytes }: TrashItem, language: Language): Html {
  const t = TEXTS[language];
  return joined([hash === undefined ? t.collection(files) : naming(t.file, collection), FORMATS[language].size(bytes)]);
}

function itemFields({ collection, hash }: TrashItem, formToken: string): Html {
  return html`${formTokenField(formToken)}<input type="hidden" name="collection" value="${collection}">${hash && html`<input type="hidden" name="hash" value="${hash}">`}`;
}
