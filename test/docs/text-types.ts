/** The types of the texts of pages, from the English catalog. */
import { declarationOf, messageKeys, nested, type Placeholder } from "../../node/src/web/ui/texts/messages.ts";

const TYPES: Readonly<Record<Placeholder["type"], string>> = {
  string: "string",
  number: "number",
  boolean: "boolean",
  size: "number",
  html: "Part",
  link: "string",
  download: "string",
};

export function textTypes(): string {
  return `/** Generated from \`en.arb\` by \`npm run generate\`. */
import type { Html, Part } from "../html.ts";

export interface Texts ${written(nested(messageKeys().map((key) => [key, typeOf(key)])), "")}
`;
}

function typeOf(key: string): string {
  const { placeholders, "x-kind": kind } = declarationOf(key);
  const result = kind === "html" ? "Html" : "string";
  if (placeholders === undefined || kind === "script") return result;
  const parameters = Object.entries(placeholders).map(
    ([name, { type, "x-optional": isOptional }]) => `${name}${isOptional ? "?" : ""}: ${TYPES[type]}`,
  );
  return `(${parameters.join(", ")}) => ${result}`;
}

function written(type: unknown, indent: string): string {
  if (typeof type === "string") return type;
  if (Array.isArray(type)) return `readonly [${type.map((item) => written(item, indent)).join(", ")}]`;
  const members = Object.entries(type as object).map(
    ([name, member]) =>
      `${indent}  readonly ${/^[a-z]\w*$/i.test(name) ? name : `"${name}"`}: ${written(member, `${indent}  `)};\n`,
  );
  return `{\n${members.join("")}${indent}}`;
}
