/** The operations on the languages that an archive adds to its pages. */

import Type from "typebox";
import { SettingsError } from "../../../archive/errors.ts";
import { unknownLanguages } from "../../../archive/settings/appearance-fields.ts";
import type { ValueOf } from "../../../contract/schemas/schema-fields.ts";
import { APPEARANCE_LIMITS } from "../../../contract/settings/appearance.ts";
import { CATALOG_LIMITS, TranslationSchema } from "../../../contract/settings/translations.ts";
import { operationsWith } from "../../../operations/operation.ts";
import { entryRemoved } from "../../../operations/preview.ts";
import { entryOf, OwnerSchema } from "../../../operations/setting-operations.ts";
import { shownAppearance } from "../../../web/ui/appearance.ts";
import { messageKeys } from "../../../web/ui/texts/messages.ts";
import { translationOf } from "../../../web/ui/texts/translation.ts";
import { exportedCatalog, storedCatalog } from "./catalogs.ts";
import type { FeatureNeeds } from "./needs.ts";

const operation = operationsWith<FeatureNeeds>();

const KIND = { kind: "translations", noun: "translation", listedBy: "translation list" } as const;
const Tagged = Type.Pick(TranslationSchema, ["language"]);
const typed = (description: string) => Type.Optional(Type.String({ description }));

const ViewSchema = Type.Object({
  ...Tagged.properties,
  name: typed("Of the archive, in this language"),
  introduction: typed("For the home page"),
  owner: OwnerSchema,
  isOffered: Type.Boolean({ description: "False if `languages` of the appearance leaves it out" }),
  translated: Type.Integer({ description: "Valid texts that differ from the built-in ones" }),
  total: Type.Integer({ description: "Texts of all pages" }),
  problems: Type.Array(Type.String(), { description: "Texts that are not used, each with its key and its mistake" }),
  unknownKeys: Type.Array(Type.String(), { description: "Keys that this version does not have" }),
});

function viewOf(needs: FeatureNeeds, language: string): ValueOf<typeof ViewSchema> {
  const { value, owner } = entryOf(needs, KIND, language);
  const { catalog: _catalog, ...texts } = value;
  const { added, problems, unknownKeys } = translationOf(value);
  const { languages } = shownAppearance(needs.settings.list("appearance"), needs.settings.list("translations"));
  const counts = { translated: added.messages.size, total: messageKeys().length };
  return { ...texts, owner, isOffered: languages.includes(added.language), ...counts, problems, unknownKeys };
}

/** A chosen language without a translation would be reported as a problem. */
async function dropFromChosen({ settings }: FeatureNeeds, removed: string, author: string): Promise<void> {
  const entry = settings.get("appearance", "languages");
  const chosen = entry?.value.languages ?? [];
  if (entry?.owner !== "user" || !unknownLanguages(settings, chosen).includes(removed)) return;
  const languages = chosen.filter((tag) => tag !== removed);
  if (languages.length === 0) await settings.remove("appearance", "languages", author);
  else await settings.save("appearance", { languages }, author);
}

export const TRANSLATION_OPERATIONS = {
  "translation-list": operation.readOnly({
    summary: "The languages that were added to the pages",
    output: Type.Array(ViewSchema),
    run: async (needs) => needs.settings.entries("translations").map(({ key }) => viewOf(needs, key)),
    http: { route: "GET /api/v1/translations", list: { name: "translations", keyOf: ({ language }) => language } },
  }),
  "translation-export": operation.readOnly({
    summary: "The catalog of a language, with built-in texts where it has none",
    input: Type.Object({
      ...Tagged.properties,
      readers: Type.Optional(Type.Boolean({ description: "Leave out untranslated texts of the pages for staff" })),
    }),
    output: Type.Object({ catalog: Type.String({ description: "The content of an ARB file" }) }),
    run: async ({ settings }, { language, readers = false }) => ({
      catalog: exportedCatalog(settings.get("translations", language)?.value ?? { language }, readers),
    }),
    http: "GET /api/v1/translations/:language/catalog",
  }),
  "translation-set": operation({
    summary: "Add a language to the pages, or change it",
    description: "An absent field stays, and an empty one is reset. Nothing is saved if a text has a mistake.",
    input: Type.Object({
      ...Type.Pick(ViewSchema, ["language", "name", "introduction"]).properties,
      catalog: typed("The content of an ARB file. It replaces all texts of the language"),
    }),
    maxInputBytes: 4 * CATALOG_LIMITS.bytes,
    output: ViewSchema,
    run: async (needs, { language, ...given }, { author }) => {
      const { settings } = needs;
      const before = settings.get("translations", language)?.value;
      if (before === undefined && settings.list("translations").length >= APPEARANCE_LIMITS.languages) {
        const problem = `at most ${APPEARANCE_LIMITS.languages} are allowed`;
        throw new SettingsError("INVALID", { kind: "translations", path: "", problem });
      }
      const changed = { ...given, catalog: given.catalog && storedCatalog(language, given.catalog) };
      const fields = (["name", "introduction", "catalog"] as const).flatMap((field) => {
        const value = changed[field]?.trim() ?? before?.[field];
        return value ? [[field, value] as const] : [];
      });
      await settings.save("translations", { ...Object.fromEntries(fields), language }, author);
      return viewOf(needs, language);
    },
    audit: ({ language }) => ({ action: "save-translation", subject: language }),
    http: "PATCH /api/v1/translations/:language",
  }),
  "translation-remove": operation({
    summary: "Remove an added language",
    input: Tagged,
    run: async (needs, { language }, { author }) => {
      await needs.settings.remove("translations", entryOf(needs, KIND, language).key, author);
      await dropFromChosen(needs, language, author);
      return null;
    },
    preview: async (needs, { language }) => {
      needs.settings.checkOwner("translations", entryOf(needs, KIND, language).key);
      return entryRemoved(language);
    },
    audit: ({ language }) => ({ action: "remove-translation", subject: language }),
    http: { route: "DELETE /api/v1/translations/:language", status: 204 },
  }),
};
