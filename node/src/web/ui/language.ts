/** The languages of the pages. */

import { type Html, html } from "./html.ts";
import { builtInMessage } from "./texts/messages.ts";

/** Each with its own name. The first is the default. */
export const LANGUAGE_NAMES = { en: "English", de: "Deutsch" } as const;
export type Language = keyof typeof LANGUAGE_NAMES;
export const LANGUAGES = Object.keys(LANGUAGE_NAMES) as readonly Language[];

/** A value for every language, such as the texts of one topic. */
export type Catalog<Texts> = Readonly<Record<Language, Texts>>;

/** Creates the value of a language when it is first read. */
export function perLanguage<T>(create: (language: Language) => T): Catalog<T> {
  const values = new Map<Language, T>();
  return new Proxy({} as Catalog<T>, {
    get: (_target, language: Language) => {
      if (!values.has(language) && LANGUAGES.includes(language)) values.set(language, create(language));
      return values.get(language);
    },
  });
}

/** A message that is not translated is English, and has the plurals of English. */
export function messageIn(language: Language, key: string): { readonly message: string; readonly locale: string } {
  const message = builtInMessage(language, key);
  return message === undefined
    ? { message: builtInMessage("en", key) ?? "", locale: "en" }
    : { message, locale: language };
}

/** Marks text that exists in English only, such as a message of a peer, so that screen readers pronounce it correctly. */
export function inEnglish(text: string): Html {
  return html`<span lang="en">${text}</span>`;
}

/** The attribute by which a script gets its texts: `JSON.parse(element.dataset.texts)`. Placeholders are written as `{name}`. */
export function scriptTexts(texts: Readonly<Record<string, string>>): Html {
  return html`data-texts="${JSON.stringify(texts)}"`;
}
