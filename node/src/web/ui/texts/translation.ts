/** Makes a language of the catalog that an archive has added. A message with a mistake is left out. Pure. */
import { hash } from "node:crypto";
import { readCatalog, type TranslationSetting } from "../../../contract/settings/translations.ts";
import { type AddedMessages, addLanguage, fallbackOf } from "../language.ts";
import { messageProblem } from "./message-problem.ts";
import { builtInMessage, declarationOf } from "./messages.ts";

export interface Translation {
  readonly added: AddedMessages;
  /** Each begins with its key. */
  readonly problems: readonly string[];
  /** Mistyped, or of another version. */
  readonly unknownKeys: readonly string[];
}

/** It also keeps a language alive as long as its entry. */
const translations = new WeakMap<TranslationSetting, Translation>();

/** @param entry - a valid one */
export function translationOf(entry: TranslationSetting): Translation {
  const translation = translations.get(entry) ?? check(entry);
  translations.set(entry, translation);
  return translation;
}

/** Without the lines of an exported catalog that were left as they are. Those follow later versions. */
export function changedMessages({ language, catalog }: TranslationSetting): readonly (readonly [string, string])[] {
  return [...readCatalog(catalog)].filter(([key, message]) => message !== fallbackOf(language, key).message);
}

function check(entry: TranslationSetting): Translation {
  const messages = new Map<string, string>();
  const problems: string[] = [];
  const unknownKeys: string[] = [];
  for (const [key, message] of changedMessages(entry)) {
    if (builtInMessage("en", key) === undefined) {
      unknownKeys.push(key.slice(0, 100));
      continue;
    }
    const problem = messageProblem(message, declarationOf(key));
    if (problem === undefined) messages.set(key, message);
    else problems.push(`${key}: ${problem}`);
  }
  return { added: addLanguage(entry.language, hash("sha256", entry.catalog ?? ""), messages), problems, unknownKeys };
}
