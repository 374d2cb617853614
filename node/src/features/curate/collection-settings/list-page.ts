/** The list of collections for staff. Pure. */
import { pageHeading } from "../../../web/ui/elements.ts";
import { type Html, html } from "../../../web/ui/html.ts";
import type { Language } from "../../../web/ui/language.ts";
import { pageOf } from "../../../web/ui/layout.ts";
import { collectionPath, copiesPath } from "../../../web/ui/paths.ts";
import { shownName } from "../../../web/ui/slots.ts";
import { accessMark, collectionTitle, type ShownCollection, summary } from "../../read/collection-pages/home-page.ts";
import { COLLECTION_SETTINGS_PATH, collectionSettingsPath, TEXTS } from "./pages.ts";

interface ListedCollection extends ShownCollection {
  readonly isWritable: boolean;
  readonly isOverseeable: boolean;
}

export interface CollectionListPage {
  readonly collections: readonly ListedCollection[];
  readonly canCreate: boolean;
}

export function collectionListPage({ collections, canCreate }: CollectionListPage, language: Language): string {
  const { card, list, newCollection } = TEXTS[language];
  const rows = collections.map((collection) => row(collection, language));
  const create = canCreate ? { path: COLLECTION_SETTINGS_PATH, label: newCollection } : undefined;
  const main = html`${pageHeading(card.title, create)}
${rows.length === 0 ? html`<p class="empty">${list.empty}</p>` : html`<ul class="plain changes">${rows}</ul>`}`;
  return pageOf({ language, title: card.title, main, query: "" });
}

function row(collection: ListedCollection, language: Language): Html {
  const t = TEXTS[language].list;
  const { name, access, description, totals, isWritable, isOverseeable } = collection;
  const featured = description.isFeatured === true ? html` <span class="mark good">${t.featured}</span>` : undefined;
  const link = (path: string, label: string) =>
    html`<a class="button minor" href="${path}" aria-label="${label}: ${shownName(name)}">${label}</a>`;
  const links = [
    isWritable ? link(collectionSettingsPath(name), t.edit) : undefined,
    isOverseeable ? link(copiesPath(name), t.copies) : undefined,
  ];
  return html`<li class="item"><div><p><a href="${collectionPath(name)}"><b>${collectionTitle(collection)}</b></a> <code>${name}</code>${accessMark(access, language)}${featured}</p>
${totals && summary(totals, language)}</div><p class="actions">${links}</p></li>`;
}
