/**
 * Finds the tags and texts of an HTML page by the rules of the HTML Standard. The tokenizer of htmlparser2 steps
 * through every character, which took half of the indexing time. This one searches for the next significant character
 * and does not copy attributes that are irrelevant to the text.
 */
import { decodeHTML, decodeHTMLAttribute } from "entities";
import { CONTAINERS } from "./landmarks.ts";
import { nameAt } from "./markup-names.ts";

const START = 0x3c;
const END = 0x3e;
const SLASH = 0x2f;
const EQUALS = 0x3d;
const DOUBLE_QUOTE = 0x22;
const SINGLE_QUOTE = 0x27;
const DECLARATION = 0x21;
const INSTRUCTION = 0x3f;

/** Comments and the like, up to their end or that of the page. */
const SKIPPED = /<(?:!--(?:-?>|.*?(?:--!?>|$))|!\[CDATA\[.*?(?:\]\]>|$)|[^>]*(?:>|$))/sy;
/** Raw text elements, with the pattern that finds their end. Nothing ends `plaintext`. */
const RAW: ReadonlyMap<string, RegExp | undefined> = new Map([
  ..."iframe noembed noframes script style textarea title xmp"
    .split(" ")
    .map((name) => [name, new RegExp(`</${name}(?=[\\s/>])`, "gi")] as const),
  ["plaintext", undefined],
]);
export const RAW_ELEMENTS: readonly string[] = [...RAW.keys()];

/** Entities are still decoded in these. */
const DECODED = new Set(["textarea", "title"]);

/** Attributes are distinguished by length and first letter. */
const shapeOf = (length: number, first: number): number => length * 128 + (first | 0x20);
/** Attributes that are relevant to the text. A few others have the same shape, which is harmless. */
const RELEVANT = "alt content hidden lang name open property shadowrootmode srcdoc style";
/** A table with 1 for each shape. */
function shapesOf(names: string): Uint8Array {
  const shapes = new Uint8Array(shapeOf(15, 0));
  for (const name of names.split(" ")) shapes[shapeOf(name.length, name.charCodeAt(0))] = 1;
  return shapes;
}
const RELEVANT_ATTRIBUTES = shapesOf(RELEVANT);
const CONTAINER_ATTRIBUTES = shapesOf(`${RELEVANT} class id role`);

const isSpace = (code: number): boolean => code === 0x20 || (code >= 0x09 && code <= 0x0d && code !== 0x0b);
const isLetter = (code: number): boolean => (code | 0x20) >= 0x61 && (code | 0x20) <= 0x7a;
const isNameEnd = (code: number): boolean => code === END || code === SLASH || isSpace(code);

/** @param also - a further character that ends the name */
function endOfName(html: string, start: number, also: number): number {
  let at = start;
  for (; at < html.length; at += 1) {
    const code = html.charCodeAt(at);
    if (code <= END && (code === also || isNameEnd(code))) break;
  }
  return at;
}

/** Tags between calls of `isDone`. */
const STEPS_PER_CHECK = 256;

export const NO_ATTRIBUTES: Record<string, string> = Object.freeze({});

export interface MarkupVisitor {
  /** Polled periodically; returns true to stop. */
  readonly isDone: () => boolean;
  /**
   * @param name - lower case
   * @param attributes - those relevant to the text
   * @param hasSlash - whether the tag ends with one
   * @param from - where the tag begins
   * @param to - where what follows it begins
   * @returns whether what follows is inside this element
   */
  readonly open: (
    name: string,
    attributes: Readonly<Record<string, string>>,
    hasSlash: boolean,
    from: number,
    to: number,
  ) => boolean;
  readonly close: (name: string) => void;
  /** @param from - where it begins */
  readonly text: (text: string, from: number) => void;
  /** `open` then gets the irrelevant attributes too. */
  readonly wantsAllAttributes?: boolean;
  /** Optional callback with the position of each attribute, called before its tag is opened. */
  readonly attribute?: (place: AttributeOffsets) => void;
  /** Returns where to go on. What lies before that is not visited, and must consist of texts and whole tags. */
  readonly skip?: (from: number) => number;
}

/** Offsets in the page. The value includes its quotes; without one, it is empty. */
export interface AttributeOffsets {
  readonly name: number;
  readonly nameEnd: number;
  readonly value: number;
  readonly end: number;
}

/** Visits a page from its start to its end. */
export function visitMarkup(html: string, visitor: MarkupVisitor): void {
  new Tokenizer(html, visitor).run();
}

class Tokenizer {
  readonly #html: string;
  readonly #visitor: MarkupVisitor;
  /** Attributes of the current tag. */
  #attributes: Record<string, string> = NO_ATTRIBUTES;
  #relevant = RELEVANT_ATTRIBUTES;
  /** Where the next entity may begin. Most texts have none, so one search serves many. */
  #entity = -1;

  constructor(html: string, visitor: MarkupVisitor) {
    this.#html = html;
    this.#visitor = visitor;
  }

  run(): void {
    let steps = 0;
    for (let at = 0; at < this.#html.length; steps += 1) {
      if (steps % STEPS_PER_CHECK === 0 && this.#visitor.isDone()) return;
      at = this.#visitor.skip?.(at) ?? at;
      const markup = this.#nextMarkup(at);
      if (markup > at) this.#readText(at, markup);
      at = markup < this.#html.length ? this.#readMarkup(markup) : markup;
    }
  }

  #readText(from: number, to: number): void {
    if (this.#entity < from) {
      const at = this.#html.indexOf("&", from);
      this.#entity = at < 0 ? this.#html.length : at;
    }
    const text = this.#html.slice(from, to);
    this.#visitor.text(this.#entity < to ? decodeHTML(text) : text, from);
  }

  /** Where the next tag or comment begins. A `<` before anything else is text. */
  #nextMarkup(from: number): number {
    const first = this.#codeAt(from) === START ? from : this.#html.indexOf("<", from);
    for (let at = first; at >= 0; at = this.#html.indexOf("<", at + 1)) {
      const next = this.#codeAt(at + 1);
      if (isLetter(next) || next === SLASH || next === DECLARATION || next === INSTRUCTION) return at;
    }
    return this.#html.length;
  }

  /** Beyond the end of the page, all tags count as closed. */
  #codeAt(at: number): number {
    return at < this.#html.length ? this.#html.charCodeAt(at) : END;
  }

  /** @returns where the text after it begins */
  #readMarkup(at: number): number {
    const next = this.#codeAt(at + 1);
    if (isLetter(next)) return this.#readOpenTag(at + 1);
    if (next === SLASH && isLetter(this.#codeAt(at + 2))) return this.#readEndTag(at + 2);
    SKIPPED.lastIndex = at;
    SKIPPED.test(this.#html);
    return SKIPPED.lastIndex;
  }

  #readEndTag(start: number): number {
    const nameEnd = endOfName(this.#html, start, END);
    this.#visitor.close(nameAt(this.#html, start, nameEnd));
    // The attributes of an end tag mean nothing, but a `>` in their quotes does not end it.
    const end = this.#codeAt(nameEnd) === END ? nameEnd : this.#readAttributes(nameEnd, false);
    return Math.min(end + 1, this.#html.length);
  }

  #readOpenTag(start: number): number {
    const nameEnd = endOfName(this.#html, start, END);
    const name = nameAt(this.#html, start, nameEnd);
    this.#attributes = NO_ATTRIBUTES;
    const end = this.#codeAt(nameEnd) === END ? nameEnd : this.#readAttributesOf(name, nameEnd);
    // An unterminated tag is ignored.
    if (end >= this.#html.length) return end;
    const hasSlash = this.#codeAt(end - 1) === SLASH;
    const isOpen = this.#visitor.open(name, this.#attributes, hasSlash, start - 1, end + 1);
    return isOpen && RAW.has(name) ? this.#readRaw(name, end + 1) : end + 1;
  }

  #readAttributesOf(element: string, from: number): number {
    this.#relevant = CONTAINERS.has(element) ? CONTAINER_ATTRIBUTES : RELEVANT_ATTRIBUTES;
    return this.#readAttributes(from, true);
  }

  /** @returns where the tag ends */
  #readAttributes(from: number, areVisited: boolean): number {
    for (let at = from; ; at = this.#readAttribute(at, areVisited)) {
      let code = this.#codeAt(at);
      while (code === SLASH || isSpace(code)) {
        at += 1;
        code = this.#codeAt(at);
      }
      if (code === END) return at;
    }
  }

  /** @returns where it ends */
  #readAttribute(start: number, isVisited: boolean): number {
    // A name can begin with an equals sign.
    const nameEnd = endOfName(this.#html, start + 1, EQUALS);
    const equals = this.#skipSpaces(nameEnd);
    const hasValue = this.#codeAt(equals) === EQUALS;
    const value = hasValue ? this.#skipSpaces(equals + 1) : equals;
    const end = hasValue ? this.#endOfValue(value) : equals;
    if (!isVisited) return end;
    this.#visitor.attribute?.({ name: start, nameEnd, value, end });
    if (this.#relevant[shapeOf(nameEnd - start, this.#codeAt(start))] === 1 || this.#visitor.wantsAllAttributes) {
      if (this.#attributes === NO_ATTRIBUTES) this.#attributes = {};
      const name = nameAt(this.#html, start, nameEnd);
      this.#attributes[name] ??= hasValue ? this.#valueAt(value, end) : "";
    }
    return end;
  }

  #valueAt(start: number, end: number): string {
    const quote = this.#codeAt(start);
    const margin = quote === DOUBLE_QUOTE || quote === SINGLE_QUOTE ? 1 : 0;
    const text = this.#html.slice(start + margin, end - margin);
    return text.includes("&") ? decodeHTMLAttribute(text) : text;
  }

  #skipSpaces(from: number): number {
    let at = from;
    while (isSpace(this.#codeAt(at))) at += 1;
    return at;
  }

  /** Where a value ends, with its quotes. */
  #endOfValue(start: number): number {
    const quote = this.#codeAt(start);
    if (quote === DOUBLE_QUOTE || quote === SINGLE_QUOTE) {
      const end = this.#html.indexOf(quote === DOUBLE_QUOTE ? '"' : "'", start + 1);
      return end < 0 ? this.#html.length : end + 1;
    }
    let at = start;
    while (this.#codeAt(at) !== END && !isSpace(this.#codeAt(at))) at += 1;
    return at;
  }

  /**
   * Visits the text of a raw text element.
   *
   * @returns where its end tag begins
   */
  #readRaw(name: string, from: number): number {
    const endTag = RAW.get(name);
    if (endTag !== undefined) endTag.lastIndex = from;
    const end = endTag?.test(this.#html) === true ? endTag.lastIndex - name.length - 2 : this.#html.length;
    const text = this.#html.slice(from, end);
    if (end > from) this.#visitor.text(DECODED.has(name) ? decodeHTML(text) : text, from);
    return end;
  }
}
