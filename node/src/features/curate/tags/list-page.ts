/** All tags of a collection, and the pages and files that have one of them. Pure. */
import { namesOfTag } from "../../../model/collections/tag-names.ts";
import { FORMATS } from "../../../web/ui/formats.ts";
import { type Html, html } from "../../../web/ui/html.ts";
import type { Language } from "../../../web/ui/language.ts";
import { pageOf } from "../../../web/ui/layout.ts";
import { calendarPath } from "../../../web/ui/paths.ts";
import { shownName } from "../../../web/ui/slots.ts";
import { type CollectionHead, collectionHead } from "../../read/collection-pages/pages.ts";
import { fileLink, type TaggedItems, TEXTS, tagSearchPath, tagsPath } from "./pages.ts";

export interface TagsPage {
  readonly head: CollectionHead;
  /** Everything that has tags. */
  readonly tagged: TaggedItems;
  /** The items with the requested tag; absent if no tag was requested. */
  readonly having: { readonly tag: string; readonly tagged: TaggedItems } | undefined;
}

export function tagsPage({ head, tagged, having }: TagsPage, language: Language): string {
  const t = TEXTS[language];
  const { name: collection } = head;
  const all = countsOf(tagged, language).map(
    ([tag, count]) =>
      html`<li><a href="${tagsPath(collection, { tag })}">${tag}</a> <span class="facts">${FORMATS[language].number(count)}</span></li>`,
  );
  const main = html`${collectionHead(head, "tags", language)}
${having === undefined ? undefined : taggedList(collection, having, language)}
${all.length === 0 ? html`<p class="empty">${t.empty}</p>` : html`<h2>${t.all}</h2><ul class="tags">${all}</ul>`}`;
  const title = html`${t.title}: ${shownName(collection)}`;
  return pageOf({ language, title, main, query: "", collections: [collection] });
}

/** All tags with the number of pages and files that they find, by name. */
function countsOf(
  { pages, files }: TaggedItems,
  language: Language,
): readonly (readonly [tag: string, count: number])[] {
  const counts = new Map<string, number>();
  const items = [...pages, ...files];
  for (const { tags } of items)
    for (const name of new Set(tags.flatMap(namesOfTag))) counts.set(name, (counts.get(name) ?? 0) + 1);
  const all = [...new Set(items.flatMap(({ tags }) => tags))].sort((one, other) => one.localeCompare(other, language));
  return all.map((tag) => [tag, counts.get(tag.toLowerCase()) ?? 0]);
}

function taggedList(collection: string, { tag, tagged }: NonNullable<TagsPage["having"]>, language: Language): Html {
  const t = TEXTS[language];
  const items = [
    ...tagged.pages.map(
      ({ url = "" }) => html`<li class="url"><a href="${calendarPath(collection, url)}">${url}</a></li>`,
    ),
    ...tagged.files.map((file) => html`<li class="url">${fileLink(file, language)}</li>`),
  ];
  return html`<h2>${tag}: ${t.tagged(items.length)}</h2>
<ul>${items}</ul>
<p><a href="${tagSearchPath(collection, tag)}">${t.search}</a></p>`;
}
