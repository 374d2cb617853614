/** Writes the catalog that a translator starts from, and checks the one that comes back. Pure. */
import { SettingsError } from "../../../archive/errors.ts";
import { entryProblem } from "../../../contract/settings/accept-entries.ts";
import {
  CATALOG_LIMITS,
  packCatalog,
  readCatalog,
  type TranslationSetting,
} from "../../../contract/settings/translations.ts";
import { baseOf, fallbackOf } from "../../../web/ui/language.ts";
import { declarationOf, messageKeys } from "../../../web/ui/texts/messages.ts";
import { changedMessages, translationOf } from "../../../web/ui/texts/translation.ts";
import { firstOf } from "./pages.ts";

/** The topics of the pages that need no login. */
const FOR_READERS =
  /^(?:about|addresses|calendar|charts|checks|citations|collections|compare|errorPages|exports|formats|home|layout|login|missingArchives|navigation|replay|search|siteList|sites|tags|toolbar|watches)\./;

/** It has all own messages, so that it can replace the stored catalog. The English one is the source for Weblate. */
export function exportedCatalog({ language, catalog }: TranslationSetting, isForReaders: boolean): string {
  const own = readCatalog(catalog);
  const members: Record<string, unknown> = { "@@locale": language };
  for (const key of messageKeys().filter((one) => !isForReaders || FOR_READERS.test(one) || own.has(one))) {
    members[key] = own.get(key) ?? fallbackOf(language, key).message;
    const declaration = declarationOf(key);
    if (declaration.description ?? (language === "en" && declaration.placeholders)) members[`@${key}`] = declaration;
  }
  return `${JSON.stringify(members, undefined, 2)}\n`;
}

/** @throws {SettingsError} `INVALID` */
export function storedCatalog(language: string, catalog: string): string {
  const invalid = (problem: string) =>
    new SettingsError("INVALID", { kind: "translations", path: "/catalog", problem });
  const entry = { language, catalog };
  const found = entryProblem("translations", entry);
  if (found !== undefined) throw invalid(found.problem);
  // A wrong code would replace the texts of another language. Any translation may start from the English file.
  const [, declared = "en"] = /"@@locale"\s*:\s*"([a-z]{2,3})/.exec(catalog) ?? [];
  if (declared !== "en" && declared !== baseOf(language))
    throw invalid(`the file is for ${declared}, not ${language}: correct the language code or its line "@@locale"`);
  const { added, problems, unknownKeys } = translationOf(entry);
  if (problems.length > 0) throw invalid(firstOf(problems));
  if (added.messages.size === 0 && unknownKeys.length > 0)
    throw invalid(`no translated key is known: ${firstOf(unknownKeys)}`);
  const packed = packCatalog(JSON.stringify(Object.fromEntries(changedMessages(entry))));
  if (packed.length > CATALOG_LIMITS.packedChars) throw invalid("it is too large, even when it is compressed");
  return packed;
}
