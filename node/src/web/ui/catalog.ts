/** Gives pages the texts of a topic, as typed strings and functions. The texts are in `texts/*.arb`. */
import { FORMATS } from "./formats.ts";
import { type Catalog, type Language, messageIn, perLanguage } from "./language.ts";
import { textOf } from "./texts/message-format.ts";
import { declarationOf, messageKeys, nested } from "./texts/messages.ts";
import type { Texts } from "./texts/texts.generated.ts";

export type { Texts };

const topics = new Map<string, Catalog<object>>();

/** Nothing is read until a language is asked for. */
export function catalog<Topic extends keyof Texts>(topic: Topic): Catalog<Texts[Topic]> {
  const texts = topics.get(topic) ?? perLanguage((language) => textsOf(`${topic}.`, language));
  topics.set(topic, texts);
  return texts as Catalog<Texts[Topic]>;
}

function textsOf(prefix: string, language: Language): object {
  const keys = messageKeys().filter((key) => key.startsWith(prefix));
  return nested(
    keys.map((key) => {
      const { message, locale } = messageIn(language, key);
      return [key.slice(prefix.length), textOf(message, locale, declarationOf(key), FORMATS[language].size)];
    }),
  );
}
