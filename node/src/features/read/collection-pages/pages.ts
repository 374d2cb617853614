/** The page of a collection: its description, the look-up of an address, and its sites. Pure. */

import type { CollectionTotals } from "../../../archive/collections/collection-totals.ts";
import type { CollectionDescription } from "../../../contract/collections/collection-settings.ts";
import type { CollectionConfig } from "../../../contract/settings/collections.ts";
import { catalog } from "../../../web/ui/catalog.ts";
import { type Html, html } from "../../../web/ui/html.ts";
import type { Language } from "../../../web/ui/language.ts";
import { pageOf } from "../../../web/ui/layout.ts";
import { collectionPath, copiesPath, filesPath, mirrorPath } from "../../../web/ui/paths.ts";
import { shownName } from "../../../web/ui/slots.ts";
import { collectionSettingsPath } from "../../curate/collection-settings/pages.ts";
import { tagsPath } from "../../curate/tags/pages.ts";
import { withdrawnPagesPath } from "../../curate/takedowns/pages/pages.ts";
import { notesPath } from "../site-list/paths.ts";
import { type ShownSites, SITE_TEXTS, siteCards } from "../site-list/site-items.ts";
import { chartsPath } from "../statistics/paths.ts";
import {
  accessMark,
  collectionImage,
  collectionTitle,
  languageMark,
  type ShownCollection,
  summary,
} from "./home-page.ts";

export const TEXTS = catalog("collections");

interface Ownership {
  readonly name: string;
  readonly mirror: CollectionConfig["mirror"];
  readonly peerName: (nodeId: string) => string;
}

export interface CollectionHead extends ShownCollection, Ownership {
  /** Whether the reader may change the collection. */
  readonly isWritable: boolean;
  readonly isManageable: boolean;
  readonly isOverseeable: boolean;
}

export function collectionPage(head: CollectionHead, sites: ShownSites, language: Language): string {
  const { name } = head;
  const main = html`${collectionHead(head, "sites", language)}${siteCards(sites, language)}${lookUp(name, language)}`;
  return pageOf({ language, title: shownName(name), main, query: "", collections: [name] });
}

type Tab = "sites" | "statistics" | "tags" | "files";

export function collectionHead(head: CollectionHead, shown: Tab, language: Language): Html {
  const t = TEXTS[language];
  const { name, access, totals, description } = head;
  const current = (tab: Tab) => (tab === shown ? html` aria-current="page"` : undefined);
  // Readers are only told about files if some are lost.
  const hasTotals = totals !== undefined && (shown === "files" || totals.lostFiles > 0);
  return html`<div class="introduction"><div><h1>${collectionTitle(head)}${accessMark(access, language)}</h1>
${descriptionOf(description, language)}${mirrorNote(head, language)}
${hasTotals ? summary(totals, language) : undefined}</div>${collectionImage(head)}</div>
${staffLinks(head, language)}
<nav class="collection-tabs" aria-label="${t.views}"><a href="${collectionPath(name)}"${current("sites")}>${SITE_TEXTS[language].sites}</a>
<a href="${chartsPath(name)}"${current("statistics")}>${t.statistics}</a><a href="${tagsPath(name)}"${current("tags")}>${t.tags}</a>
<a href="${filesPath(name)}"${current("files")}>${t.filesAndExports}</a></nav>`;
}

function lookUp(name: string, language: Language): Html {
  const t = TEXTS[language];
  return html`<section aria-labelledby="look-up"><h2 id="look-up">${t.lookUpHeading}</h2>
<form class="search" action="${collectionPath(name)}"><label for="url">${t.lookUpLabel}</label>
<input id="url" name="url" type="text" inputmode="url" required maxlength="8192" placeholder="example.org/*" autocapitalize="none" spellcheck="false">
<button class="minor">${t.lookUp}</button></form></section>`;
}

function staffLinks(head: CollectionHead, language: Language): Html | undefined {
  const t = TEXTS[language];
  const { name, isWritable, isManageable, isOverseeable, mirror } = head;
  const links = [
    [isWritable, `/upload?collection=${name}`, t.upload],
    [isWritable, notesPath(name), t.describeSites],
    [isManageable, withdrawnPagesPath(name), t.withdrawPages],
    [isOverseeable, copiesPath(name), t.copies],
    [isOverseeable && mirror !== undefined, mirrorPath(name), t.mirror],
    [isWritable, collectionSettingsPath(name), t.settings],
  ] as const;
  const shown = links.flatMap(([isShown, path, text]) => (isShown ? html`<a href="${path}">${text}</a>` : []));
  return shown.length === 0 ? undefined : html`<p class="collection-tools">${shown}</p>`;
}

/** What administrators see of a mirror that nobody may read. */
export function darkCopyPage(page: Ownership, totals: CollectionTotals, language: Language): string {
  const title = TEXTS[language].darkCopyHeading;
  const main = html`<h1>${title}</h1><p class="notice">${TEXTS[language].darkCopy}</p>${mirrorNote(page, language)}
${summary({ ...totals, from: undefined, to: undefined }, language)}
<p class="actions"><a href="${copiesPath(page.name)}">${TEXTS[language].copies}</a><a href="${mirrorPath(page.name)}">${TEXTS[language].mirror}</a></p>`;
  return pageOf({ language, title, main, query: "" });
}

function mirrorNote({ mirror, peerName }: Ownership, language: Language): Html | undefined {
  return mirror && html`<p class="facts">${TEXTS[language].mirrorOf(peerName(mirror.owner))}</p>`;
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
