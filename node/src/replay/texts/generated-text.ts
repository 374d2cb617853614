/** Finds the text that style sheets add to a page. Where they add it is not worked out. Pure. */
import { unescaped } from "./hiding-styles.ts";

const STRING = String.raw`"[^"\\]*(?:\\.[^"\\]*)*"?|'[^'\\]*(?:\\.[^'\\]*)*'?`;
const TOKENS = new RegExp(
  String.raw`/\*.*?(?:\*/|$)|${STRING}|url\([^)]*\)?|[;{}:]|(?:[^;{}:"'/\\u]+|\\.|u(?!rl\())+|/`,
  "gis",
);
const SHOWING = /^(?:content|quotes|list-style(?:-type)?|(?:additive-)?symbols|prefix|suffix)$/;
/** Icons and ornaments have none. */
const WORD = /[\p{L}\p{N}]/u;

export class GeneratedText {
  /** The attributes whose values rules show. */
  readonly attributes = new Set<string>();
  readonly #texts = new Set<string>();
  readonly #ofVariables = new Set<string>();
  #showsVariables = false;

  get texts(): readonly string[] {
    return [...new Set([...this.#texts, ...(this.#showsVariables ? this.#ofVariables : [])])];
  }

  /** @param css - a sheet, or declarations */
  add(css: string): void {
    let [name, property] = ["", ""];
    for (const [token] of css.matchAll(TOKENS)) {
      if (/^[;{}]/.test(token)) [name, property] = ["", ""];
      else if (token === ":") property ||= unescaped(name.trim()).toLowerCase();
      else if (token.startsWith("/*")) continue;
      else if (property === "") name += token;
      else if (SHOWING.test(property) || property.startsWith("--")) this.#addValue(token, SHOWING.test(property));
    }
  }

  #addValue(token: string, isShown: boolean): void {
    const text = unescaped(token);
    if (/^["']/.test(token)) {
      if (WORD.test(text)) (isShown ? this.#texts : this.#ofVariables).add(text.slice(1).replace(/["']$/, ""));
      return;
    }
    this.#showsVariables ||= isShown && /var\(/i.test(text);
    for (const [, name = ""] of text.matchAll(/attr\(\s*([^\s,)]+)/gi)) this.attributes.add(name.toLowerCase());
    // Sheets for printing show the targets of links, which are compared by rules of their own.
    this.attributes.delete("href");
  }
}
