/** The languages of the pages. */

import { type Html, html } from "./html.ts";
import { builtInMessage } from "./texts/messages.ts";

/**
 * An added language is its tag with a digest of its catalog as a private subtag, such as `fr-x-1a2b3c4d-5e6f7a8b`.
 * So archives in one process never see each other's texts, and `Intl` accepts it. The third literal stands for all of
 * these, which keeps `TEXTS[language]` defined. Markup and URLs take `tagOf(language)`.
 */
export type Language = "en" | "de" | "tag-x-digest";

/** A value for every language, such as the texts of one topic. */
export type Catalog<Texts> = Readonly<Record<Language, Texts>>;

/** The valid messages that an archive has added for a language. */
export interface AddedMessages {
  readonly language: Language;
  readonly messages: ReadonlyMap<string, string>;
}

const ENGLISH: AddedMessages = { language: "en", messages: new Map() };
const GERMAN: AddedMessages = { language: "de", messages: new Map() };
const added = new Map<Language, WeakRef<AddedMessages>>();

/** The language works as long as the caller keeps the result. @param digest - of the messages, in hex */
export function addLanguage(tag: string, digest: string, messages: AddedMessages["messages"]): AddedMessages {
  for (const [language, kept] of added) if (kept.deref() === undefined) added.delete(language);
  const language = `${tag}-x-${digest.slice(0, 8)}-${digest.slice(8, 16)}` as Language;
  const result = added.get(language)?.deref() ?? { language, messages };
  added.set(language, new WeakRef(result));
  return result;
}

const addedTo = (language: Language): AddedMessages =>
  language === "de" ? GERMAN : (added.get(language)?.deref() ?? ENGLISH);

/** Such as `pt-BR`. */
export const tagOf = (language: Language): string => language.replace(/-x-.*/, "");
/** Such as `pt`. */
export const baseOf = (tag: string): string => tag.replace(/-.*/, "");

/** Creates the value of a language when it is first read. */
export function perLanguage<T>(create: (language: Language) => T): Catalog<T> {
  const values = new WeakMap<AddedMessages, T>();
  return new Proxy({} as Catalog<T>, {
    get: (_target, language: Language) => {
      const key = addedTo(language);
      if (!values.has(key)) values.set(key, create(key.language));
      return values.get(key);
    },
  });
}

interface LocalMessage {
  readonly message: string;
  /** For its plurals and numbers. */
  readonly locale: string;
}

export function messageIn(language: Language, key: string): LocalMessage {
  const message = addedTo(language).messages.get(key);
  return message === undefined ? fallbackOf(tagOf(language), key) : { message, locale: tagOf(language) };
}

/** What applies where an archive has no message of its own: German for `de` and `de-CH`, else English. */
export function fallbackOf(tag: string, key: string): LocalMessage {
  const message = baseOf(tag) === "de" ? builtInMessage("de", key) : undefined;
  return message === undefined ? { message: builtInMessage("en", key) ?? "", locale: "en" } : { message, locale: tag };
}

/** Each in its own language. The built-in ones need no locale data. */
export const LANGUAGE_NAMES = perLanguage((language) => {
  if (language === "en" || language === "de") return { en: "English", de: "Deutsch" }[language];
  const tag = tagOf(language);
  const name = new Intl.DisplayNames([tag, "en"], { type: "language" }).of(tag) ?? tag;
  return name.replace(/^\p{Changes_When_Titlecased}/u, (first) => first.toLocaleUpperCase(tag));
});

/** `lang`, and `dir` for a script that runs from right to left. */
export const LANGUAGE_ATTRIBUTES = perLanguage((language) => {
  const locale = new Intl.Locale(language) as Intl.Locale & { getTextInfo(): { readonly direction?: string } };
  return html`lang="${tagOf(language)}"${locale.getTextInfo().direction === "rtl" ? html` dir="rtl"` : undefined}`;
});

/** Marks text that exists in English only, such as a message of a peer, so that screen readers pronounce it correctly. */
export function inEnglish(text: string): Html {
  return html`<span lang="en">${text}</span>`;
}

/** The attribute by which a script gets its texts: `JSON.parse(element.dataset.texts)`. Placeholders are written as `{name}`. */
export function scriptTexts(texts: Readonly<Record<string, string>>): Html {
  return html`data-texts="${JSON.stringify(texts)}"`;
}
