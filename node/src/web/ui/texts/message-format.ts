/** Turns an ICU message into a text. Markup comes only from here: all that a catalog says is escaped. Pure. */
import { createRequire } from "node:module";
import type { Formatters, IntlMessageFormat } from "intl-messageformat";
import { type Html, html, type Part } from "../html.ts";
import type { Declaration, Placeholder } from "./messages.ts";

const require = createRequire(import.meta.url);
const library = () => require("intl-messageformat") as typeof import("intl-messageformat");

const TAGS: Readonly<Record<string, (content: Part) => Html>> = {
  b: (content) => html`<b>${content}</b>`,
  bdi: (content) => html`<bdi>${content}</bdi>`,
  code: (content) => html`<code>${content}</code>`,
  urlCode: (content) => html`<code class="url">${content}</code>`,
  urlText: (content) => html`<span class="url">${content}</span>`,
};

/** The library would create these for each message. */
const FORMATTERS = {
  getNumberFormat: cached((locale, options) => new Intl.NumberFormat(locale, options)),
  getDateTimeFormat: cached((locale, options) => new Intl.DateTimeFormat(locale, options)),
  getPluralRules: cached((locale, options) => new Intl.PluralRules(locale, options)),
} as Formatters;

function cached<T>(create: (locale: string, options?: object) => T): typeof create {
  const known = new Map<string, T>();
  return (locale, options) => {
    const key = locale + JSON.stringify(options);
    const formatter = known.get(key) ?? create(locale, options);
    known.set(key, formatter);
    return formatter;
  };
}

/** Most messages have no syntax, and need no library. */
export function isLiteral(message: string): boolean {
  return !/[{}<>]|''/.test(message);
}

/** @throws {SyntaxError} */
export function parseMessage(message: string, locale: string): IntlMessageFormat {
  return new (library().IntlMessageFormat)(message, locale, undefined, { formatters: FORMATTERS });
}

type SizeFormat = (bytes: number) => string;

/** @returns a string, `Html`, or a function that returns one of them, as declared */
export function textOf(message: string, locale: string, declaration: Declaration, size: SizeFormat): unknown {
  const { placeholders, "x-kind": kind } = declaration;
  if (kind !== "html" && isLiteral(message) && placeholders === undefined) return message;
  if (kind === "script") return message.replaceAll("''", "'");
  let parsed: IntlMessageFormat | undefined;
  const format = (...given: readonly unknown[]): string | Html => {
    parsed ??= parseMessage(message, locale);
    const result = parsed.format<unknown>(valuesOf(declaration, given, size));
    return kind === "html" ? html`${result as Part}` : (result as string);
  };
  return placeholders === undefined ? format() : format;
}

/** All that a message can name. Tags are functions. */
export function valuesOf(
  declaration: Declaration,
  given: readonly unknown[],
  size: SizeFormat,
): Record<string, unknown> {
  const { placeholders = {}, "x-links": links = {}, "x-kind": kind } = declaration;
  const values: Record<string, unknown> = kind === "html" ? { ...TAGS } : {};
  for (const [name, path] of Object.entries(links)) values[name] = placeholderValue("link", path, size);
  for (const [at, [name, { type, "x-optional": isOptional }]] of Object.entries(placeholders).entries()) {
    const value = given[at];
    values[name] = value === undefined ? value : placeholderValue(type, value, size);
    if (isOptional) values[`has${name.charAt(0).toUpperCase()}${name.slice(1)}`] = (value ?? "") !== "";
  }
  return values;
}

function placeholderValue(type: Placeholder["type"], value: unknown, size: SizeFormat): unknown {
  if (type === "size") return size(value as number);
  if (type === "link") return (content: Part) => html`<a href="${value as string}">${content}</a>`;
  if (type === "download") return (content: Part) => html`<a href="${value as string}" download>${content}</a>`;
  return value;
}
