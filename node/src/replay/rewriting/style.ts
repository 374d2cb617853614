/**
 * Rewrites the URLs in a style sheet to replay paths: `url()`, `@import`, `image-set()`. Comments and other strings stay as they are. Pure.
 * @see https://drafts.csswg.org/css-syntax/#tokenization
 */
import type { Purpose } from "../../contract/collections/replay-path.ts";
import { ORIGINAL_PREFIX } from "./address-attributes.ts";
import { EditedText } from "./edited-text.ts";

const TOKEN = /\/\*|["']|url\(|@import\b|image-set\(|\[(?:href|src|action)[~|^$*]?=/gi;
/** The rest of an attribute selector. */
const COMPARED = /(?:"[^"\n]{0,500}"|'[^'\n]{0,500}'|[^"'[\]\s]{1,500})(?: [is])?\]/y;
/**
 * An escape, or the end of an unquoted URL. A pattern for the URL itself can exhaust the stack on an inline image of many
 * megabytes, because V8 stops optimizing patterns in a process that has compiled many.
 */
const IN_UNQUOTED = /\\.|[)"'(\s\\]/gs;
const SPACES = /\s*/y;
const ESCAPE = /\\(?:([0-9a-f]{1,6})\s?|\r\n|(.))/gis;
const TYPE_CALL = "type(";

/** `undefined` means that the URL stays unchanged. */
export type StyleAddress = (address: string, purpose: Purpose) => string | undefined;

/**
 * @param addressOf - rewrites one URL
 * @param hasOriginals - the page keeps the text of rewritten attributes, with which selectors must be compared
 */
export function rewriteStyle(css: string, addressOf: StyleAddress, hasOriginals = false): string {
  return new StyleReader(css, addressOf, hasOriginals).rewritten();
}

class StyleReader {
  readonly #css: string;
  readonly #addressOf: StyleAddress;
  readonly #hasOriginals: boolean;
  readonly #edited: EditedText;
  /** A URL that starts at this offset is an imported style sheet. */
  #importAt = -1;
  /** Up to this offset, strings are image URLs. */
  #setEnd = 0;

  constructor(css: string, addressOf: StyleAddress, hasOriginals: boolean) {
    this.#hasOriginals = hasOriginals;
    this.#css = css;
    this.#addressOf = addressOf;
    this.#edited = new EditedText(css);
  }

  rewritten(): string {
    const tokens = new RegExp(TOKEN);
    for (let found = tokens.exec(this.#css); found !== null && !this.#edited.isFull; found = tokens.exec(this.#css)) {
      tokens.lastIndex = this.#read(found[0].toLowerCase(), found.index, tokens.lastIndex);
    }
    return this.#edited.toString();
  }

  /** @returns the offset at which to continue */
  #read(sign: string, from: number, to: number): number {
    if (sign === "/*") return this.#indexAfter("*/", to);
    if (sign.startsWith("[")) return this.#readSelector(from, to);
    if (sign === "@import") {
      this.#importAt = this.#match(SPACES, to);
      return to;
    }
    if (sign === "image-set(") {
      if (this.#setEnd < to) this.#setEnd = this.#indexAfter(";", to);
      return to;
    }
    return sign === "url(" ? this.#readUrl(to, this.#purposeAt(from)) : this.#readString(from);
  }

  /** `:where` keeps the specificity. An escaped bracket is part of a class name. */
  #readSelector(from: number, valueAt: number): number {
    const end = this.#hasOriginals && this.#css.charAt(from - 1) !== "\\" ? this.#match(COMPARED, valueAt) : 0;
    if (end === 0) return valueAt;
    const test = this.#css.slice(from + 1, end);
    const original = ORIGINAL_PREFIX + (/^\w+/.exec(test)?.[0] ?? "");
    this.#edited.replace(from, end, `:is([${ORIGINAL_PREFIX}${test},[${test}:where(:not([${original}])))`);
    return end;
  }

  #purposeAt(from: number): Purpose {
    return from === this.#importAt ? "cs" : "im";
  }

  #readUrl(from: number, purpose: Purpose): number {
    const start = this.#match(SPACES, from);
    if (/["']/.test(this.#css.charAt(start))) {
      const end = this.#endOfString(start);
      this.#replace(start + 1, end - 1, purpose);
      return end;
    }
    const end = this.#endOfUnquoted(start);
    this.#replace(start, end, purpose);
    return end;
  }

  #endOfUnquoted(from: number): number {
    IN_UNQUOTED.lastIndex = from;
    let found = IN_UNQUOTED.exec(this.#css);
    while (found?.[0].length === 2) found = IN_UNQUOTED.exec(this.#css);
    return found?.index ?? this.#css.length;
  }

  #readString(from: number): number {
    const end = this.#endOfString(from);
    const isImage = from < this.#setEnd && !this.#css.slice(from - TYPE_CALL.length, from).endsWith(TYPE_CALL);
    const purpose = this.#purposeAt(from);
    if (purpose === "cs" || isImage) this.#replace(from + 1, end - 1, purpose);
    return end;
  }

  /** The offset after the closing quote. A newline ends an unterminated string. */
  #endOfString(from: number): number {
    const quote = this.#css.charAt(from);
    for (let at = from + 1; at < this.#css.length; at += 1) {
      const next = this.#css.charAt(at);
      if (next === quote) return at + 1;
      if (next === "\n") return at + 1;
      if (next === "\\") at += 1;
    }
    return this.#css.length + 1;
  }

  #replace(from: number, to: number, purpose: Purpose): void {
    const archived = this.#addressOf(unescaped(this.#css.slice(from, to)), purpose);
    if (archived !== undefined) this.#edited.replace(from, to, escaped(archived));
  }

  #indexAfter(end: string, from: number): number {
    const at = this.#css.indexOf(end, from);
    return at < 0 ? this.#css.length : at + end.length;
  }

  #match(pattern: RegExp, from: number): number {
    pattern.lastIndex = from;
    pattern.test(this.#css);
    return pattern.lastIndex;
  }
}

function unescaped(text: string): string {
  if (!text.includes("\\")) return text;
  return text.replace(ESCAPE, (_all, code: string | undefined, sign: string | undefined) => {
    const point = code === undefined ? undefined : Number.parseInt(code, 16);
    if (point === undefined) return sign === undefined || sign === "\n" ? "" : sign;
    return point === 0 || point > 0x10ffff ? "\ufffd" : String.fromCodePoint(point);
  });
}

/** The result is valid with either kind of quotes, and without quotes. */
const escaped = (address: string): string => address.replace(/["'()\\\s]/g, "\\$&");
