/** The home page: a search field, and the collections of the archive. Pure. */
import type { CollectionTotals } from "../../../archive/collections/collection-totals.ts";
import type { CollectionDescription } from "../../../contract/collection-settings.ts";
import { joined } from "../../ui/elements.ts";
import { FORMATS } from "../../ui/formats.ts";
import { type Html, html } from "../../ui/html.ts";
import type { Catalog, Language } from "../../ui/language.ts";
import { ARCHIVE_NAME, pageOf, searchForm } from "../../ui/layout.ts";
import { CITE_PATH, collectionImagePath, collectionPath } from "../../ui/paths.ts";
import { de } from "./home-texts.de.ts";
import { en } from "./home-texts.en.ts";

const TEXTS: Catalog<typeof en> = { en, de };

export interface ShownCollection {
  readonly name: string;
  readonly access: "Public" | "Federation" | "Private";
  /** Absent if the reader may not see the whole collection. */
  readonly totals: CollectionTotals | undefined;
  readonly description: CollectionDescription;
  /** Absent: the collection has no image. */
  readonly imageHash: string | undefined;
}

export function homePage(collections: readonly ShownCollection[], language: Language): string {
  const t = TEXTS[language];
  const cards = collections.map((collection) => card(collection, language));
  const main = html`<div class="hero"><h1>${ARCHIVE_NAME}</h1>
<p>${t.introduction}</p>
${searchForm("", [], undefined, language)}
<p class="hint">${t.examples}</p>
<p class="hint"><a href="${CITE_PATH}">${t.openCitation}</a></p></div>
<section aria-labelledby="collections"><h2 id="collections">${t.collections}</h2>
${cards.length === 0 ? html`<p class="empty">${t.noCollections}</p>` : html`<ul class="cards">${cards}</ul>`}</section>`;
  return pageOf({ language, title: "", main });
}

function card(collection: ShownCollection, language: Language): Html {
  const { name, access, totals } = collection;
  const facts =
    totals === undefined ? html`<p class="facts">${TEXTS[language].partlyRestricted}</p>` : summary(totals, language);
  return html`<li><h3><a href="${collectionPath(name)}">${collectionTitle(collection)}</a>${accessMark(access, language)}</h3>${facts}${collectionImage(collection)}</li>`;
}

export function collectionTitle({ name, description }: ShownCollection): Html {
  if (description.title === "") return html`${name}`;
  return html`<span${languageMark(description.language)}>${description.title}</span>`;
}

/** Decorative: the title is always next to it. */
export function collectionImage({ name, imageHash }: ShownCollection): Html | undefined {
  if (imageHash === undefined) return undefined;
  return html`<img class="cover" src="${collectionImagePath(name, imageHash)}" alt="" loading="lazy">`;
}

/** @param code - language of a description; empty: unknown */
export function languageMark(code: string): Html | undefined {
  return code === "" ? undefined : html` lang="${code}"`;
}

export function accessMark(access: ShownCollection["access"], language: Language): Html | undefined {
  return access === "Public" ? undefined : html` <span class="mark">${TEXTS[language].access[access]}</span>`;
}

export function summary({ files, lostFiles, captures, bytes, from, to }: CollectionTotals, language: Language): Html {
  const t = TEXTS[language];
  if (files === 0) return html`<p class="facts">${t.empty}</p>`;
  const facts = [t.captures(captures), t.files(files), FORMATS[language].size(bytes)];
  if (lostFiles > 0) facts.push(t.lost(t.files(lostFiles)));
  if (from !== undefined && to !== undefined)
    facts.push(from === to ? t.collectedIn(from) : t.collectedBetween(from, to));
  return html`<p class="facts">${joined(facts)}</p>`;
}
