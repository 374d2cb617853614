/**
 * Parses a hand-written configuration file: JSON, also with comments and trailing commas, or YAML, in UTF-8
 * or UTF-16. Enum values are case-insensitive. Generated files are plain JSON and take the fast path.
 */

import type { TSchema } from "typebox";
import { decodeLeniently } from "../../contract/input/saved-text.ts";
import { parseBoolean } from "./boolean-input.ts";

/** Matches strings, which are kept, and JavaScript comments. */
const STRING_OR_COMMENT = /"(?:\\.|[^"\\])*"|\/\/[^\r\n]*|\/\*.*?\*\//gs;

/** @throws a syntax error with the line number */
export async function parseConfigText(bytes: Uint8Array): Promise<unknown> {
  const text = decodeLeniently(bytes);
  try {
    return JSON.parse(text) as unknown;
  } catch {
    const isJson = /^\s*(?:\/[/*]|[{[])/.test(text);
    return parseYaml(isJson ? text.replace(STRING_OR_COMMENT, withoutComment).replaceAll("\t", " ") : text);
  }
}

async function parseYaml(text: string): Promise<unknown> {
  // Loaded lazily: only hand-written files need this parser.
  const { readYaml } = await import("./read-yaml.ts");
  return readYaml(text).toJS() as unknown;
}

/** Preserves line breaks, so that errors report the right line. */
function withoutComment(part: string): string {
  return part.startsWith('"') ? part : part.replace(/[^\n]/g, " ");
}

/** A schema as plain data. */
interface Shape {
  readonly type?: string;
  readonly const?: unknown;
  readonly enum?: readonly unknown[];
  readonly anyOf?: readonly Shape[];
  readonly items?: Shape;
  readonly properties?: Readonly<Record<string, Shape>>;
  readonly default?: unknown;
}

/** Coerces values to the types of the schema. Values that cannot be coerced are left for validation to reject. */
export function coerceToSchema(schema: TSchema, value: unknown): unknown {
  return coerced(schema as unknown as Shape, value);
}

function coerced(shape: Shape, value: unknown): unknown {
  if (shape.anyOf !== undefined) return coercedUnion(shape.anyOf, value);
  if (shape.const !== undefined || shape.enum !== undefined) return enumValue(shape.enum ?? [shape.const], value);
  if (shape.type === "array") return value === null ? [] : list(shape.items ?? {}, value);
  if (shape.type === "object") return members(shape.properties ?? {}, value);
  return scalar(shape.type, value);
}

/** YAML parses an unquoted 2024 as a number, and `yes` as a string. */
function scalar(type: string | undefined, value: unknown): unknown {
  if (type === "string") return typeof value === "number" ? String(value) : value;
  if (typeof value !== "string") return value;
  if (type === "boolean") return parseBoolean(value) ?? value;
  return type === "integer" && /^\s*\d+\s*$/.test(value) ? Number(value) : value;
}

function coercedUnion(shapes: readonly Shape[], value: unknown): unknown {
  const words = shapes.flatMap((shape) => (shape.const === undefined ? [] : [shape.const]));
  if (words.length === shapes.length) return enumValue(words, value);
  // In a union of objects, use the variant that has all the given fields, apart from unknown ones.
  const isKnown = (name: string) => shapes.some(({ properties = {} }) => name in properties);
  const isObject = typeof value === "object" && !Array.isArray(value);
  const names = Object.keys((value ?? {}) as object).filter((name) => !isObject || isKnown(name));
  const fitting = shapes.find(
    ({ properties }) => properties !== undefined && names.every((name) => name in properties),
  );
  return fitting === undefined ? value : coerced(fitting, value);
}

function enumValue(known: readonly unknown[], value: unknown): unknown {
  const wanted = String(value).trim().toLowerCase();
  return known.find((one) => String(one).toLowerCase() === wanted) ?? value;
}

function list(items: Shape, value: unknown): unknown {
  return Array.isArray(value) ? value.map((item: unknown) => coerced(items, item)) : value;
}

function members(properties: Readonly<Record<string, Shape>>, value: unknown): unknown {
  if (typeof value !== "object" || value === null || Array.isArray(value)) return value;
  const given = Object.entries(value).map(([name, member]: [string, unknown]) => {
    const shape = Object.hasOwn(properties, name) ? properties[name] : undefined;
    return [name, shape === undefined ? member : coerced(shape, member)];
  });
  const absent = Object.entries(properties).filter(([name, shape]) => shape.default !== undefined && !(name in value));
  return Object.fromEntries([...given, ...absent.map(([name, shape]) => [name, shape.default])]);
}
