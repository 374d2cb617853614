/**
 * Finds the tags and texts of an HTML page by the rules of the HTML Standard. The tokenizer of htmlparser2 steps
 * through every character with a state machine, which took half of the indexing time. This one has a short loop for each
 * part of a tag, and does not copy attributes that are irrelevant to the text.
 */
import { endianness } from "node:os";
import { decodeHTML, decodeHTMLAttribute } from "entities";
import { elementAt, elementNamed, type MarkupElement, RAW_ELEMENTS } from "./elements.ts";

const AMPERSAND = 0x26;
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
/** The patterns that find the ends of raw text elements. Nothing ends `plaintext`. */
const RAW_ENDS: ReadonlyMap<string, RegExp> = new Map(
  RAW_ELEMENTS.filter((name) => name !== "plaintext").map((name) => [name, new RegExp(`</${name}(?=[\\s/>])`, "gi")]),
);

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

/** @param also - a further character that ends the name */
function endOfName(codes: Uint16Array, start: number, also: number): number {
  for (let at = start; ; at += 1) {
    const code = codes[at] ?? END;
    if (code <= END && (code === END || code === also || code === SLASH || isSpace(code))) return at;
  }
}

function endOfSpaces(codes: Uint16Array, from: number): number {
  let at = from;
  while (isSpace(codes[at] ?? END)) at += 1;
  return at;
}

/** V8 reads an array several times as fast as a string. This one serves the pages that fit, one at a time. */
let spareCodes: Uint16Array | undefined;
const SPARE_CODES = 128 * 1024;
/** Beyond the end of the page, all tags count as closed. */
const PADDING = ">>";
const IS_BIG_ENDIAN = endianness() === "BE";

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
    element: MarkupElement,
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
  const length = html.length + PADDING.length;
  const codes = length > SPARE_CODES ? new Uint16Array(length) : (spareCodes ?? new Uint16Array(SPARE_CODES));
  if (codes === spareCodes) spareCodes = undefined;
  const bytes = Buffer.from(codes.buffer, 0, 2 * length);
  bytes.write(PADDING, bytes.write(html, "utf16le"), "utf16le");
  if (IS_BIG_ENDIAN) bytes.swap16();
  new Tokenizer(html, codes, visitor).run();
  if (codes.length === SPARE_CODES) spareCodes = codes;
}

class Tokenizer {
  readonly #html: string;
  readonly #codes: Uint16Array;
  readonly #visitor: MarkupVisitor;
  /** Attributes of the current tag. */
  #attributes: Record<string, string> = NO_ATTRIBUTES;

  constructor(html: string, codes: Uint16Array, visitor: MarkupVisitor) {
    this.#html = html;
    this.#codes = codes;
    this.#visitor = visitor;
  }

  run(): void {
    const { length } = this.#html;
    const visitor = this.#visitor;
    for (let at = 0, steps = 0; at < length; steps += 1) {
      if (steps % STEPS_PER_CHECK === 0 && visitor.isDone()) return;
      at = this.#readText(visitor.skip?.(at) ?? at, length);
      if (at < length) at = this.#readMarkup(at);
    }
  }

  /** @returns where the next tag or comment begins. A `<` before anything else is text */
  #readText(from: number, length: number): number {
    const codes = this.#codes;
    let hasEntity = false;
    let at = from;
    for (; at < length; at += 1) {
      const code = codes[at];
      if (code === AMPERSAND) hasEntity = true;
      if (code !== START) continue;
      const next = codes[at + 1] ?? END;
      if (isLetter(next) || next === SLASH || next === DECLARATION || next === INSTRUCTION) break;
    }
    if (at === from) return at;
    const text = this.#html.slice(from, at);
    this.#visitor.text(hasEntity ? decodeHTML(text) : text, from);
    return at;
  }

  /** @returns where the text after it begins */
  #readMarkup(at: number): number {
    const codes = this.#codes;
    const isEndTag = codes[at + 1] === SLASH;
    const start = isEndTag ? at + 2 : at + 1;
    if (!isLetter(codes[start] ?? END)) {
      SKIPPED.lastIndex = at;
      SKIPPED.test(this.#html);
      return SKIPPED.lastIndex;
    }
    const nameEnd = endOfName(codes, start, END);
    const element = elementAt(codes, start, nameEnd) ?? elementNamed(this.#html.slice(start, nameEnd).toLowerCase());
    this.#attributes = NO_ATTRIBUTES;
    // The attributes of an end tag mean nothing, but a `>` in their quotes does not end it.
    const end = codes[nameEnd] === END ? nameEnd : this.#readAttributes(nameEnd, isEndTag ? undefined : element);
    if (isEndTag) this.#visitor.close(element.name);
    // An unterminated tag is ignored.
    if (isEndTag || end >= this.#html.length) return end + 1;
    const isOpen = this.#visitor.open(element.name, this.#attributes, codes[end - 1] === SLASH, at, end + 1, element);
    return isOpen && element.isRaw ? this.#readRaw(element.name, end + 1) : end + 1;
  }

  /**
   * @param element - absent if the attributes are not visited
   * @returns where the tag ends
   */
  #readAttributes(from: number, element: MarkupElement | undefined): number {
    const codes = this.#codes;
    for (let at = from; ;) {
      const code = codes[at] ?? END;
      if (code === END) return at;
      at = code === SLASH || isSpace(code) ? at + 1 : this.#readAttribute(at, element);
    }
  }

  /** @returns where it ends */
  #readAttribute(start: number, element: MarkupElement | undefined): number {
    const codes = this.#codes;
    // A name can begin with an equals sign.
    const nameEnd = endOfName(codes, start + 1, EQUALS);
    const equals = endOfSpaces(codes, nameEnd);
    const hasValue = codes[equals] === EQUALS;
    const value = hasValue ? endOfSpaces(codes, equals + 1) : equals;
    const end = hasValue ? this.#endOfValue(value) : equals;
    if (element === undefined) return end;
    this.#visitor.attribute?.({ name: start, nameEnd, value, end });
    const relevant = element.isContainer ? CONTAINER_ATTRIBUTES : RELEVANT_ATTRIBUTES;
    if (relevant[shapeOf(nameEnd - start, codes[start] ?? 0)] === 1 || this.#visitor.wantsAllAttributes) {
      if (this.#attributes === NO_ATTRIBUTES) this.#attributes = {};
      this.#attributes[this.#html.slice(start, nameEnd).toLowerCase()] ??= hasValue ? this.#valueAt(value, end) : "";
    }
    return end;
  }

  #valueAt(start: number, end: number): string {
    const quote = this.#codes[start];
    const margin = quote === DOUBLE_QUOTE || quote === SINGLE_QUOTE ? 1 : 0;
    const text = this.#html.slice(start + margin, end - margin);
    return text.includes("&") ? decodeHTMLAttribute(text) : text;
  }

  /** Where a value ends, with its quotes. */
  #endOfValue(start: number): number {
    const codes = this.#codes;
    const { length } = this.#html;
    const quote = codes[start];
    let at = start;
    if (quote === DOUBLE_QUOTE || quote === SINGLE_QUOTE) {
      for (at += 1; at < length; at += 1) if (codes[at] === quote) return at + 1;
      return length;
    }
    while (codes[at] !== END && !isSpace(codes[at] ?? END)) at += 1;
    return at;
  }

  /**
   * Visits the text of a raw text element.
   *
   * @returns where its end tag begins
   */
  #readRaw(name: string, from: number): number {
    const endTag = RAW_ENDS.get(name);
    if (endTag !== undefined) endTag.lastIndex = from;
    const end = endTag?.test(this.#html) === true ? endTag.lastIndex - name.length - 2 : this.#html.length;
    const text = this.#html.slice(from, end);
    if (end > from) this.#visitor.text(DECODED.has(name) ? decodeHTML(text) : text, from);
    return end;
  }
}
