/** The added languages, and the forms that download and upload a catalog. Pure. */

import { LANGUAGE_TAG } from "../../../contract/settings/appearance.ts";
import type { SettingOwner } from "../../../contract/settings/kinds.ts";
import { catalog } from "../../../web/ui/catalog.ts";
import { formTokenField, successNotice } from "../../../web/ui/elements.ts";
import {
  ENTRY_TEXTS,
  entryActions,
  entryButton,
  entryList,
  type ListedEntry,
  notSavedNotice,
  ownerNote,
} from "../../../web/ui/entries.ts";
import { checkboxField, inputField } from "../../../web/ui/form-controls.ts";
import { FORMATS } from "../../../web/ui/formats.ts";
import { html } from "../../../web/ui/html.ts";
import { inEnglish, type Language } from "../../../web/ui/language.ts";
import { pageOf } from "../../../web/ui/layout.ts";
import { REVIEW } from "../change-previews/pages.ts";

export const TEXTS = catalog("translations");
export const PATHS = { list: "/_languages", catalog: "/_languages/catalog", remove: "/_languages/remove" } as const;
const SHOWN_MISTAKES = 10;

interface ListedTranslation {
  readonly language: string;
  readonly owner: SettingOwner;
  readonly isOffered: boolean;
  readonly translated: number;
  readonly total: number;
  readonly problems: readonly string[];
  readonly unknownKeys: readonly string[];
}

export interface TranslationsPage {
  readonly translations: readonly ListedTranslation[];
  readonly formToken: string;
  readonly isSaved?: boolean;
  readonly refused?: { readonly language: string; readonly reason: string };
}

export function translationsPage(
  { translations, formToken, isSaved, refused }: TranslationsPage,
  language: Language,
): string {
  const t = TEXTS[language];
  const tag = {
    label: t.tag,
    hint: t.tagHint,
    attributes: html`required pattern="${LANGUAGE_TAG.pattern}" title="${t.tagHint}"`,
  };
  const entries = translations.map((one) => listed(one, formToken, language));
  const main = html`<h1>${t.card.title}</h1>${isSaved === true ? successNotice(t.saved) : notSavedNotice(refused?.reason, language)}
<p>${t.introduction}</p>${entryList(entries, t.empty)}
<section><h2>${t.downloadHeading}</h2><form class="fields" action="${PATHS.catalog}">${inputField({ ...tag, name: "tag" }, {})}
${checkboxField({ name: "readers", label: t.readersOnly }, { readers: "on" })}<button class="minor">${t.download}</button></form></section>
<section><h2>${t.uploadHeading}</h2><form class="fields" method="post" action="${PATHS.list}" enctype="multipart/form-data">${formTokenField(formToken)}
${inputField({ ...tag, name: "language" }, { language: refused?.language ?? "" })}
${inputField({ name: "catalog", label: t.file, hint: t.fileHint, attributes: html`type="file" required` }, {})}<button>${t.upload}</button></form></section>`;
  return pageOf({ language, title: t.card.title, main, query: "" });
}

function listed(translation: ListedTranslation, formToken: string, language: Language): ListedEntry {
  const { language: tag, owner, isOffered, translated, total, problems, unknownKeys } = translation;
  const t = TEXTS[language];
  const title = `${FORMATS[language].language(tag)} (${tag})`;
  const remove = entryButton("remove", ENTRY_TEXTS[language].remove, title);
  const note = ownerNote(owner, { file: "translations", operator: "spec.translations" }, language);
  return {
    title,
    state: isOffered ? { level: "good", text: t.offered } : { level: "attention", text: t.notOffered },
    facts: [[t.progress(translated, total), html`<a href="${PATHS.catalog}?tag=${tag}" download>${t.download}</a>`]],
    problems: [
      ...(problems.length > 0 ? [t.mistakes(inEnglish(firstOf(problems)))] : []),
      ...(unknownKeys.length > 0 ? [t.unknownKeys(inEnglish(firstOf(unknownKeys)))] : []),
    ],
    actions: note ?? entryActions(PATHS.remove + REVIEW, tag, formToken, remove),
  };
}

export function firstOf(mistakes: readonly string[]): string {
  const more = mistakes.length - SHOWN_MISTAKES;
  return mistakes.slice(0, SHOWN_MISTAKES).join(" | ") + (more > 0 ? ` | and ${more} more` : "");
}
