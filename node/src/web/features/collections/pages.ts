/** The page of a collection: look-up of an address, search, and its files. Pure. */
import type { BlobInfo } from "../../../archive/archive.ts";
import type { CollectionTotals } from "../../../archive/collections/collection-totals.ts";
import type { CollectionDescription } from "../../../contract/collection-settings.ts";
import type { FileOrigin } from "../../../contract/file-origin.ts";
import type { CollectionConfig } from "../../../contract/settings/collections.ts";
import { joined, table } from "../../ui/elements.ts";
import { FORMATS } from "../../ui/formats.ts";
import { type Html, html } from "../../ui/html.ts";
import { type Catalog, inEnglish, type Language } from "../../ui/language.ts";
import { pageOf } from "../../ui/layout.ts";
import { collectionPath, copiesPath, mirrorPath } from "../../ui/paths.ts";
import { chartsPath } from "../charts/pages.ts";
import { collectionSettingsPath } from "../collection-settings/pages.ts";
import { collectionExports } from "../exports/export-items.ts";
import { tagList, tagsPath } from "../tags/pages.ts";
import { withdrawnPagesPath } from "../withdrawn-pages/pages.ts";
import {
  accessMark,
  collectionImage,
  collectionTitle,
  languageMark,
  type ShownCollection,
  summary,
} from "./home-page.ts";
import { originText } from "./origin-items.ts";
import { de } from "./texts.de.ts";
import { en } from "./texts.en.ts";

const TEXTS: Catalog<typeof en> = { en, de };

interface ListedFile extends BlobInfo {
  readonly tags: readonly string[];
  readonly origin: FileOrigin;
}

interface Ownership {
  readonly name: string;
  readonly mirror: CollectionConfig["mirror"];
  readonly peerName: (nodeId: string) => string;
}

export interface CollectionPage extends ShownCollection, Ownership {
  readonly totals: CollectionTotals | undefined;
  /** Newest first. Absent if the reader may not download whole files. */
  readonly files: readonly ListedFile[] | undefined;
  /** Cursor of the next page of the list. */
  readonly next: string | undefined;
  /** Rows that the reader may export; absent: all. */
  readonly exportRows: number | undefined;
  readonly isFirst: boolean;
  /** Whether the reader may change the collection. */
  readonly isWritable: boolean;
  readonly isManageable: boolean;
  readonly isOverseeable: boolean;
}

export function collectionPage(page: CollectionPage, language: Language): string {
  const t = TEXTS[language];
  const { name, access, totals, files, description, isWritable, isManageable } = page;
  const links = [
    html`<a href="${chartsPath(name)}">${t.statistics}</a>`,
    html`<a href="${tagsPath(name)}">${t.tags}</a>`,
    page.isOverseeable ? html`<a href="${copiesPath(name)}">${t.copies}</a>` : undefined,
    page.isOverseeable && page.mirror ? html`<a href="${mirrorPath(name)}">${t.mirror}</a>` : undefined,
    isWritable ? html`<a href="/upload?collection=${name}">${t.upload}</a>` : undefined,
    isManageable ? html`<a href="${withdrawnPagesPath(name)}">${t.withdrawPages}</a>` : undefined,
    isWritable ? html`<a href="${collectionSettingsPath(name)}">${t.settings}</a>` : undefined,
  ];
  const main = html`<div class="introduction"><div><h1>${collectionTitle(page)}${accessMark(access, language)}</h1>
${descriptionOf(description, language)}${mirrorNote(page, language)}
${totals === undefined ? undefined : summary(totals, language)}
<form class="search" action="${collectionPath(name)}"><label for="url">${t.lookUpLabel}</label>
<input id="url" name="url" type="text" inputmode="url" required maxlength="8192" placeholder="example.org/*" autocapitalize="none" spellcheck="false">
<button>${t.lookUp}</button></form></div>${collectionImage(page)}</div>
<p class="actions">${links}</p>
${totals?.captures === 0 ? undefined : collectionExports(name, page.exportRows, language)}
${files === undefined ? undefined : fileList(page, files, language)}`;
  const title = description.title === "" ? name : description.title;
  return pageOf({ language, title, main, query: "", collections: [name] });
}

/** What administrators see of a mirror that nobody may read. */
export function darkCopyPage(page: Ownership, totals: CollectionTotals, language: Language): string {
  const main = html`<h1>${page.name}</h1><p class="notice">${TEXTS[language].darkCopy}</p>${mirrorNote(page, language)}
${summary({ ...totals, from: undefined, to: undefined }, language)}
<p class="actions"><a href="${copiesPath(page.name)}">${TEXTS[language].copies}</a><a href="${mirrorPath(page.name)}">${TEXTS[language].mirror}</a></p>`;
  return pageOf({ language, title: page.name, main, query: "" });
}

function mirrorNote({ mirror, peerName }: Ownership, language: Language): Html | undefined {
  return mirror && html`<p class="facts">${TEXTS[language].mirrorOf(mirror.collection, peerName(mirror.owner))}</p>`;
}

function descriptionOf(description: CollectionDescription, language: Language): Html {
  const { text, contact, licence = "" } = description;
  const paragraphs = text.split(/(?:\r?\n){2,}/).filter((paragraph) => paragraph.trim() !== "");
  return html`${paragraphs.map((paragraph) => html`<p${languageMark(description.language)}>${paragraph}</p>`)}
${contact === "" ? undefined : html`<p class="facts">${TEXTS[language].contact(contactLink(contact))}</p>`}
${licence === "" ? undefined : html`<p class="facts">${TEXTS[language].licence(contactLink(licence))}</p>`}`;
}

/** Only e-mail addresses and HTTP URLs become links. */
function contactLink(contact: string): Html {
  if (/^[^\s@]+@[^\s@]+$/.test(contact)) return html`<a href="mailto:${contact}">${contact}</a>`;
  const isPage = /^https?:$/.test(URL.parse(contact)?.protocol ?? "");
  return isPage ? html`<a href="${contact}" rel="noreferrer">${contact}</a>` : html`${contact}`;
}

function fileList(page: CollectionPage, files: readonly ListedFile[], language: Language): Html {
  const t = TEXTS[language];
  if (files.length === 0) return html`<p class="empty">${page.isFirst ? t.noFiles : t.noMoreFiles}</p>`;
  const { file, received, captures, size, state, actions } = t.columns;
  const headings = [file, received, captures, size, state, ...(page.isWritable ? [actions] : [])];
  const rows = files.map((each) => fileRow(page, each, language));
  return html`<section aria-labelledby="files"><h2 id="files">${t.files}</h2>
<p><a href="/api/v1/collections/${page.name}/wacz" download>${t.downloadAll}</a></p>
${table(t.files, headings, rows)}
${paging(page, language)}</section>`;
}

function paging({ name, next, isFirst }: CollectionPage, language: Language): Html | undefined {
  if (isFirst && next === undefined) return undefined;
  const t = TEXTS[language];
  const path = collectionPath(name);
  return html`<nav class="paging" aria-label="${t.paging}">
${isFirst ? undefined : html`<a href="${path}#files">← ${t.newest}</a>`}
${next === undefined ? undefined : html`<a rel="next" href="${path}?after=${next}#files">${t.older} →</a>`}</nav>`;
}

function fileRow(page: CollectionPage, file: ListedFile, language: Language): Html {
  const { name, isWritable, isManageable, peerName } = page;
  const t = TEXTS[language];
  const { date, number, size } = FORMATS[language];
  const { hash, filename, state, reason, damagedRanges } = file;
  const status = [
    t.states[state],
    damagedRanges > 0 ? t.damagedParts(damagedRanges) : undefined,
    reason === undefined ? undefined : inEnglish(reason),
  ];
  const actions = [
    html`<a href="${tagsPath(name, { file: hash })}">${t.tags}</a>`,
    isManageable ? html`<a href="/withdraw?collection=${name}&amp;hash=${hash}">${t.withdraw}</a>` : undefined,
  ];
  return html`<tr><td class="url"><a href="/api/v1/collections/${name}/warcs/${hash}/content" download title="SHA-256 ${hash}">${filename ?? `${hash.slice(0, 16)}…`}</a>${tagList(name, file.tags, language)}</td>
<td>${date(file.receivedAt)}<br><span class="facts">${file.inPlaceAt === undefined ? originText(file.origin, peerName, language) : t.origins.inPlace(file.inPlaceAt)}</span></td><td>${number(file.captures)}</td><td class="nowrap">${size(file.size)}</td>
<td class="${state}">${joined(status)}</td>${isWritable ? html`<td class="nowrap">${joined(actions)}</td>` : undefined}</tr>`;
}
