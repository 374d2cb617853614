/** Runs the script rewriter, which browsers use too (`in-page-script.js`), in the node. Pure. */
import { readFileSync } from "node:fs";
import { compileFunction } from "node:vm";
import type { PageAddresses } from "./archived-addresses.ts";

interface ScriptRules {
  readonly members: readonly string[];
  readonly modules?: { readonly base: string; readonly addressOf: (specifier: string) => string | undefined };
  readonly callFor?: (member: string, from: number, to: number) => string | undefined;
  readonly callForName?: (name: string, from: number) => string | undefined;
}

const source = ["tokens", "script"]
  .map((part) => readFileSync(new URL(`./in-page-${part}.js`, import.meta.url), "utf8"))
  .join("");
type Rewriter = (text: string, rules: ScriptRules) => string;
export const rewrittenScript = (compileFunction(`"use strict";${source}return rewrittenScript`) as () => Rewriter)();

/** The members that `archivedOwner` of a rewritten page replaces. */
export const PLACE_MEMBERS: readonly string[] = ["location", "postMessage", "document"];
/** Relative specifiers need no rewriting, and bare ones are resolved by the import map. */
const ABSOLUTE = /^(?:https?:|\/)/i;
const UNSAFE_IN_SCRIPT = /[^\x20-\x7e]|</g;
const unicodeEscape = (char: string): string => `\\u${char.charCodeAt(0).toString(16).padStart(4, "0")}`;
const URL_LIKE = /^(?:https?:|\.{0,2}\/)/i;

/** @param base - URL of the script; empty for one in a page */
export function rewriteScript(script: string, addresses: Pick<PageAddresses, "of">, base = ""): string {
  const addressOf = (specifier: string) => (ABSOLUTE.test(specifier) ? addresses.of(specifier, "js") : undefined);
  return rewrittenScript(script, { members: PLACE_MEMBERS, modules: { base, addressOf } });
}

/** Rewrites the URLs of an import map, and drops its digests, which rewritten modules do not match. */
export function rewriteImportMap(json: string, addresses: PageAddresses): string {
  const address = (text: string) => (URL_LIKE.test(text) ? addresses.of(text, "js") : undefined) ?? text;
  const revive = (key: string, value: unknown): unknown => {
    if (typeof value === "string") return address(value);
    if (typeof value !== "object" || value === null) return value;
    const entries = Object.entries(value).filter(([name]) => key !== "" || name !== "integrity");
    return Object.fromEntries(entries.map(([name, member]) => [address(name), member]));
  };
  try {
    return JSON.stringify(JSON.parse(json, revive)).replace(UNSAFE_IN_SCRIPT, unicodeEscape);
  } catch {
    // Browsers ignore it too.
    return json;
  }
}
