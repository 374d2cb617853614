/**
 * The built-in catalogs, in the format ARB: JSON with an ICU message for each key. The English one declares the
 * parameters of a message under `@key`. Each is read when its first text is needed.
 */
import { readBuiltIn } from "./built-in.ts";

export interface Placeholder {
  /** A `size` is given in bytes. A `link` or a `download` is a path, which the message uses as a tag. */
  readonly type: "string" | "number" | "boolean" | "size" | "html" | "link" | "download";
  /** The message can select on `hasName`, which is false for an absent or empty `name`. */
  readonly "x-optional"?: true;
}

export interface Declaration {
  /** For translators. */
  readonly description?: string;
  /** The text is a function with these parameters, in this order. */
  readonly placeholders?: Readonly<Record<string, Placeholder>>;
  /** `html`: it may have tags. `script`: its placeholders stay in the text, for a script to fill. */
  readonly "x-kind"?: "html" | "script";
  /** Tags that link to fixed paths. */
  readonly "x-links"?: Readonly<Record<string, string>>;
}

const files: Partial<Record<"en" | "de", Readonly<Record<string, unknown>>>> = {};

function fileOf(tag: "en" | "de"): Readonly<Record<string, unknown>> {
  files[tag] ??= JSON.parse(readBuiltIn(tag)) as Readonly<Record<string, unknown>>;
  return files[tag];
}

export function builtInMessage(tag: "en" | "de", key: string): string | undefined {
  const message = fileOf(tag)[key];
  return typeof message === "string" && message !== "" ? message : undefined;
}

export function declarationOf(key: string): Declaration {
  return fileOf("en")[`@${key}`] ?? {};
}

let keys: readonly string[] | undefined;

export function messageKeys(): readonly string[] {
  keys ??= Object.keys(fileOf("en")).filter((key) => !key.startsWith("@"));
  return keys;
}

/** Nests values by the parts of their keys. Parts that count from 0 make an array. */
export function nested(entries: readonly (readonly [key: string, value: unknown])[]): Record<string, unknown> {
  const root: Record<string, unknown> = {};
  for (const [key, value] of entries) {
    const parts = key.split(".");
    let parent = root;
    for (const [at, part] of parts.slice(0, -1).entries()) {
      parent[part] ??= parts[at + 1] === "0" ? [] : {};
      parent = parent[part] as Record<string, unknown>;
    }
    parent[parts.at(-1) ?? ""] = value;
  }
  return root;
}
