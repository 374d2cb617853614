/** Tags of a page or a file. Pure. */

import type { Tagged, TagSubject } from "../../../archive/edits/tags.ts";
import { catalog } from "../../../web/ui/catalog.ts";
import { errorNotice, formTokenField, successNotice, urlText } from "../../../web/ui/elements.ts";
import { type Html, html } from "../../../web/ui/html.ts";
import type { Language } from "../../../web/ui/language.ts";
import { pageOf } from "../../../web/ui/layout.ts";
import { openedField } from "../../../web/ui/opened-form.ts";
import { searchPath } from "../../../web/ui/paths.ts";
import { naming } from "../../../web/ui/slots.ts";
import { TAG_LIMITS } from "./limits.ts";

export const TEXTS = catalog("tags");

export const TAGS_PATH = "/tags";

export function tagsPath(collection: string, more?: TagSubject | { readonly tag: string }): string {
  return `${TAGS_PATH}?${new URLSearchParams({ collection, ...more }).toString()}`;
}

/** Finds the pages that have a tag. */
export function tagSearchPath(collection: string, tag: string): string {
  return searchPath({ q: `tag:"${tag.replaceAll('"', "")}"`, collection: [collection] });
}

export interface EditTagsPage {
  readonly collection: string;
  readonly subject: TagSubject;
  readonly stored: readonly string[];
  readonly tags: readonly string[];
  /** Result of the last submission. */
  readonly outcome: "saved" | "over-limit" | undefined;
  readonly formToken: string;
}

export function editTagsPage(
  { collection, subject, stored, tags, outcome, formToken }: EditTagsPage,
  language: Language,
): string {
  const t = TEXTS[language];
  const [name, value] = "file" in subject ? ["file", subject.file] : ["url", subject.url];
  const main = html`<h1>${t.heading(urlText(value))}</h1>
${outcome === "over-limit" ? errorNotice(t.overLimit(TAG_LIMITS.tags, TAG_LIMITS.characters)) : undefined}${outcome === "saved" ? successNotice(t.saved) : undefined}
<form class="fields" method="post" action="${TAGS_PATH}">${formTokenField(formToken)}
<input type="hidden" name="collection" value="${collection}"><input type="hidden" name="${name}" value="${value}">${openedField({ tags: stored.join("\n") })}
<label for="tags">${t.label}</label>
<textarea id="tags" name="tags" rows="6" aria-describedby="tags-hint">${tags.join("\n")}</textarea>
<p class="hint" id="tags-hint">${t.hint}</p>
<button>${t.save}</button></form>
<p><a href="${tagsPath(collection)}">${naming(t.allOf, collection)}</a></p>`;
  return pageOf({ language, title: t.title, main, query: "" });
}

export interface TaggedFile {
  readonly collection: string;
  readonly hash: string;
  readonly filename: string | undefined;
  readonly tags: readonly string[];
}

export interface TaggedItems {
  readonly pages: readonly Tagged[];
  readonly files: readonly TaggedFile[];
}

export function fileLink({ collection, hash, filename }: TaggedFile, language: Language): Html {
  const name = TEXTS[language].file(filename ?? `${hash.slice(0, 16)}…`);
  return html`<a href="/api/v1/collections/${collection}/warcs/${hash}/content" download>${name}</a>`;
}

/** Below the heading of a page or a file. */
export function tagList(collection: string, tags: readonly string[], language: Language): Html | undefined {
  if (tags.length === 0) return undefined;
  const links = tags.map((tag) => html`<li><a href="${tagsPath(collection, { tag })}">${tag}</a></li>`);
  return html`<ul class="tags" aria-label="${TEXTS[language].title}">${links}</ul>`;
}
