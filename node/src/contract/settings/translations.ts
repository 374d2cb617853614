/** Entries of the kind `translations`: the texts of the pages in a further language, or changes to a built-in one. */
import { gunzipSync, gzipSync } from "node:zlib";
import Type, { type Static } from "typebox";
import { messageOf } from "../coded-error.ts";
import { APPEARANCE_LIMITS, LANGUAGE_TAG, nameProblem } from "./appearance.ts";
import type { EntryKind, FieldProblem } from "./entry-kind.ts";

/** A complete catalog has about 300 kB, and a third of that when it is packed. A packed one fits into a journal line. */
export const CATALOG_LIMITS = { bytes: 1024 ** 2, packedChars: 240_000 } as const;
/** The start of a gzip file, in base64. */
const PACKED = "H4sI";

const text = (maxLength: number, description: string, absent: string) =>
  Type.Optional(Type.String({ minLength: 1, maxLength, description, "x-absent": absent }));

export const TranslationSchema = Type.Object({
  language: Type.String({ ...LANGUAGE_TAG, description: "Such as `fr` or `pt-BR`." }),
  name: text(APPEARANCE_LIMITS.name, "The name of the archive in this language.", "`appearance.name`"),
  introduction: text(APPEARANCE_LIMITS.introduction, "The introduction in this language.", "`appearance.introduction`"),
  catalogFile: text(4_096, "An ARB file, relative to this file. It is read whenever this file is.", "`catalog`"),
  catalog: text(CATALOG_LIMITS.bytes, "The content of an ARB file, as text or as gzip in base64.", "no texts"),
});
export type TranslationSetting = Static<typeof TranslationSchema>;

export const TRANSLATIONS: EntryKind<TranslationSetting> = {
  schema: TranslationSchema,
  editKind: "translation",
  keyOf: ({ language }) => language,
  keyField: "language",
  problemOf,
};

function problemOf({ name, catalog, catalogFile }: TranslationSetting): FieldProblem | undefined {
  // The reader of the configuration file has replaced each file that it could read.
  if (catalogFile !== undefined) return { path: "/catalogFile", problem: `${catalogFile} cannot be read` };
  try {
    readCatalog(catalog);
  } catch (error) {
    return { path: "/catalog", problem: messageOf(error) };
  }
  return name === undefined ? undefined : nameProblem("/name", name);
}

export function packCatalog(content: string | Uint8Array): string {
  return gzipSync(content).toString("base64");
}

/**
 * @returns the messages by key, without metadata and empty ones. Their syntax is not checked
 * @throws with the cause as its message
 */
export function readCatalog(catalog = "{}"): ReadonlyMap<string, string> {
  const content = catalog.startsWith(PACKED)
    ? gunzipSync(Buffer.from(catalog, "base64"), { maxOutputLength: CATALOG_LIMITS.bytes }).toString()
    : catalog;
  if (content.includes("\ufffd")) throw new SyntaxError("save the file in the encoding UTF-8");
  if (!content.trimStart().startsWith("{")) throw new SyntaxError("use an ARB file, which is a JSON object");
  const members = Object.entries(JSON.parse(content.replace(/^\ufeff/, "")) as Readonly<Record<string, unknown>>);
  const messages = new Map<string, string>();
  for (const [key, message] of members.filter(([name]) => !name.startsWith("@"))) {
    if (typeof message !== "string") throw new SyntaxError(`${key.slice(0, 100)}: write a text in double quotes`);
    if (message.trim() !== "") messages.set(key, message);
  }
  return messages;
}
