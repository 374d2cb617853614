/** The home page: the introduction, a search field, the collections and the partner archives. Pure. */

import type { CollectionTotals } from "../../../archive/collections/collection-totals.ts";
import type { SiteListing } from "../../../archive/services/site-list.ts";
import type { CollectionDescription } from "../../../contract/collections/collection-settings.ts";
import { DEFAULT_COLLECTION } from "../../../contract/settings/collections.ts";
import type { Appearance } from "../../../web/ui/appearance.ts";
import { catalog } from "../../../web/ui/catalog.ts";
import { joined } from "../../../web/ui/elements.ts";
import { FORMATS } from "../../../web/ui/formats.ts";
import { type Html, html } from "../../../web/ui/html.ts";
import type { Language } from "../../../web/ui/language.ts";
import { ARCHIVE_NAME, pageOf, searchForm } from "../../../web/ui/layout.ts";
import { icon } from "../../../web/ui/navigation.ts";
import { CITE_PATH, collectionImagePath, collectionPath } from "../../../web/ui/paths.ts";
import { shownName } from "../../../web/ui/slots.ts";
import { sitePicture } from "../site-list/site-items.ts";
import { thumbnail } from "../thumbnails/pages.ts";

const TEXTS = catalog("home");

export interface ShownCollection {
  readonly name: string;
  readonly access: "Public" | "Federation" | "Private";
  /** Absent if the reader may not see the whole collection. */
  readonly totals: CollectionTotals | undefined;
  readonly description: CollectionDescription;
  /** Absent: the collection has no image. */
  readonly imageHash: string | undefined;
}

export interface HomePage {
  readonly appearance: Pick<Appearance, "introduction">;
  readonly collections: readonly ShownCollection[];
  /** The first sites, by collection. Their thumbnails stand in for a missing image. */
  readonly previews: ReadonlyMap<string, SiteListing>;
  /** Names, which the peers may have chosen. */
  readonly partners: readonly string[];
}

const SHOWN_PARTNERS = 60;
const EXCERPT_CHARS = { featured: 240, other: 90 } as const;

export function homePage(page: HomePage, language: Language): string {
  const t = TEXTS[language];
  const own = page.appearance.introduction[language];
  const paragraphs = (own.length === 0 ? [t.introduction] : own).map((text) => html`<p class="lead">${text}</p>`);
  const main = html`<div class="home"><div class="welcome"><h1>${ARCHIVE_NAME}</h1>
${paragraphs}
${searchForm("", [], undefined, language)}
<p class="hint">${t.examples}</p></div>
${collectionSections(page, language)}${partnerSection(page.partners, language)}
<p class="hint"><a href="${CITE_PATH}">${t.openCitation}</a></p></div>`;
  return pageOf({ language, title: "", main });
}

export function isFeatured({ description }: ShownCollection): boolean {
  return description.isFeatured === true;
}

function collectionSections(page: HomePage, language: Language): Html {
  const t = TEXTS[language];
  const section = (id: string, heading: string, content: Html) =>
    html`<section aria-labelledby="${id}"><h2 id="${id}">${heading}</h2>${content}</section>`;
  const list = (kind: string, collections: readonly ShownCollection[]) =>
    html`<ul class="${kind}">${collections.map((collection) => card(collection, page, language))}</ul>`;
  if (page.collections.length === 0)
    return section("collections", t.collections, html`<p class="empty">${t.noCollections}</p>`);
  const featured = page.collections.filter(isFeatured);
  const isEmpty = ({ totals }: ShownCollection) => Number(totals?.files === 0);
  const isUnused = (one: ShownCollection) =>
    one.name === DEFAULT_COLLECTION.name &&
    isEmpty(one) === 1 &&
    one.description.title === "" &&
    page.collections.length > 1;
  const others = page.collections
    .filter((one) => !isFeatured(one) && !isUnused(one))
    .toSorted((a, b) => isEmpty(a) - isEmpty(b));
  if (featured.length === 0) return section("collections", t.collections, list("shelf", others));
  return html`${section("featured", t.featured, list("showcase", featured))}
${others.length === 0 ? undefined : section("collections", t.moreCollections, list("shelf", others))}`;
}

function card(collection: ShownCollection, { previews }: HomePage, language: Language): Html {
  const { name, access, totals, description } = collection;
  const text = excerptOf(description.text, EXCERPT_CHARS[isFeatured(collection) ? "featured" : "other"]);
  const facts = cardFacts(totals, previews.get(name), language);
  return html`<li class="collection-card"><div class="collection-picture">${picture(collection, previews)}</div>
<div class="about"><h3><a href="${collectionPath(name)}">${collectionTitle(collection)}</a>${accessMark(access, language)}</h3>
${text === "" ? undefined : html`<p${languageMark(description.language)}>${text}</p>`}<p class="facts">${joined(facts)}</p></div></li>`;
}

/** Files and sizes are left to the pages for staff and researchers. */
function cardFacts(totals: ShownCollection["totals"], preview: SiteListing | undefined, language: Language) {
  const t = TEXTS[language];
  if (totals?.files === 0) return [t.empty];
  const sites = preview === undefined || preview.total === 0 ? undefined : t.sites(preview.total);
  if (totals === undefined) return [sites, t.partlyRestricted];
  return [sites, t.captures(totals.captures), periodOf(totals, language)];
}

/** The collection's image, else one or three thumbnails, else a placeholder. */
function picture(collection: ShownCollection, previews: HomePage["previews"]): Html {
  const { name, description } = collection;
  const sites = previews.get(name)?.sites ?? [];
  const shown = sites.slice(0, sites.length < 3 ? 1 : 3).map((site) => sitePicture(name, site));
  return (
    collectionImage(collection) ?? (shown.length > 0 ? html`${shown}` : thumbnail({ url: description.title || name }))
  );
}

/** The first paragraph, shortened after a word. */
function excerptOf(text: string, maxChars: number): string {
  const [paragraph = ""] = text.trim().split(/\n\s*\n/, 1);
  if (paragraph.length <= maxChars) return paragraph;
  const start = paragraph.slice(0, maxChars + 1);
  const wordEnd = start.lastIndexOf(" ");
  return `${(wordEnd > 0 ? start.slice(0, wordEnd) : start).toWellFormed()} …`;
}

function partnerSection(names: readonly string[], language: Language): Html | undefined {
  if (names.length === 0) return undefined;
  const t = TEXTS[language];
  const shown = names.toSorted(new Intl.Collator(language).compare).slice(0, SHOWN_PARTNERS);
  const more = names.length > shown.length ? html`<li>${t.morePartners(names.length - shown.length)}</li>` : undefined;
  return html`<section aria-labelledby="partners"><h2 id="partners">${t.partners}</h2><p>${t.aboutPartners}</p>
<ul class="partners">${shown.map((name) => html`<li>${icon("collections")}<bdi>${name}</bdi></li>`)}${more}</ul></section>`;
}

export function collectionTitle({ name, description }: ShownCollection): Html {
  if (description.title === "") return shownName(name);
  return html`<span${languageMark(description.language)}>${shownName(name)}</span>`;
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

export function summary(totals: CollectionTotals, language: Language): Html {
  const { files, lostFiles, captures, bytes } = totals;
  const t = TEXTS[language];
  if (files === 0) return html`<p class="facts">${t.empty}</p>`;
  const facts = [t.captures(captures), t.files(files), FORMATS[language].size(bytes)];
  if (lostFiles > 0) facts.push(t.lost(t.files(lostFiles)));
  return html`<p class="facts">${joined([...facts, periodOf(totals, language)])}</p>`;
}

function periodOf({ from, to }: CollectionTotals, language: Language): string | undefined {
  if (from === undefined || to === undefined) return undefined;
  return from === to ? TEXTS[language].collectedIn(from) : TEXTS[language].collectedBetween(from, to);
}
