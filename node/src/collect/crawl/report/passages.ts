/**
 * Divides a document into passages: paragraphs, table rows, pictures and files. A page is new to a crawl if one of its passages is. A
 * passage is known by a checksum of its words, so a row is the same in HTML and in CSV. Clocks and tokens are left out. Pure.
 */

import { crc32 } from "node:zlib";
import type { LinkObserver, PageLinks } from "../links/links.ts";
import { isOwnAddress } from "./address-forms.ts";
import { RANDOM } from "./page-identity.ts";

/** What is known of a document. One without passages counts as new, unless it is an exact copy. */
export interface Contents {
  readonly passages?: readonly number[] | undefined;
  /** Of a page that offers other formats, or of a text that may be one. */
  readonly vocabulary?: Vocabulary | undefined;
}

/** Checksums of distinct words. */
export type Vocabulary = Readonly<Record<"words" | "numbers", readonly number[]>>;

const MAX_PASSAGES = 20_000;
/** A longer text is not divided into words. */
const MAX_CHARS = 128 * 1024;

const BLOCKS: ReadonlySet<string> = new Set(
  `address article aside blockquote body br caption div dl dt fieldset figcaption footer form h1 h2 h3 h4 h5 h6 header hr li
   main nav ol option p pre script section table title ul`.split(/\s+/),
);
const WORD = /-?\p{N}+|[\p{L}\p{M}\p{S}]+/gu;
const LETTER = /\p{L}/u;
const DIGIT = /\d/;
const AGE = /\b\d{1,3} (?:second|minute|hour)s? ago/gi;
/** Trackers omit "ago" in an element whose `title` or `datetime` has the time. Anywhere else, seconds are a measurement. */
const SECONDS = /\b\d\d? seconds?\b(?: ago)?/gi;
/** How long the request took. In a table row it is data, unless the row matches `FOOTER`. */
const DURATION = /(?<=\b(?:in|took):? )\d{1,4}(?:[.,]\d{1,9})? ?(?:ms|s|secs?|seconds)\b/gi;
const FOOTER = /\bpage (?:was )?(?:generated|rendered|served|created|processed) in\b/i;
const TIME = /(?<!\d)\d?\d:\d\d(?::\d\d(?:[.,]\d{1,9})?)?/g;
/** Time zones differ by multiples of it. */
const ZONE_SECONDS = 900;
const SKEW_SECONDS = 5;
/** Seconds or milliseconds since 1970. */
const EPOCH = /\b1\d{9}(?:\d{3})?\b/g;
/** With the ending of a file's name, if it has one. */
const LONG_WORD = /[\w+/-]{16,256}(\.[a-z])?/g;
const AGAINST_CACHES =
  /(?<=[?&](?:_|cb|nocache|r|rand|random|t|time|timestamp|ts)=)(?:[01][\d.]{9,}|(?=\d*[a-f])[\da-f]{10,})(?=&|$)/g;
/** Each format has its own way to write these. */
const MARKUP_OR_DATE = anyOf(
  /(?:<|&lt;)\/?[a-z?][^<>]{0,300}?(?:>|&gt;)|&#?\w{1,8};|https?:\/\/[^\s<>"]{1,500}/,
  /\d{1,4}[-/.]\d\d?[-/.]\d{1,4}t?|\d\d?:\d\d(?::\d\d)?z?|\d\d? [a-z]{3} \d{4}/,
);
const FILE = /\.(?!s?html?|php|aspx?|jsp|cgi|pl|cfm)[a-z]\w{1,3}$/i;

function anyOf(...patterns: readonly RegExp[]): RegExp {
  return new RegExp(patterns.map(({ source }) => source).join("|"), "gi");
}

/** Base64 changes between small letters, capitals and digits every few characters. */
const isToken = (word: string): boolean =>
  RANDOM.test(word) || (/[A-Z]/.test(word) && 3 * (word.match(/[a-z]+|[A-Z]+|\d+/g)?.length ?? 0) >= word.length);

function isNow(time: string, now: Date | undefined): boolean {
  const [, minutes = 0, seconds] = time.split(":").map((part) => Number.parseInt(part, 10));
  if (now === undefined || seconds === undefined) return false;
  return (Math.floor(now.getTime() / 1_000) + SKEW_SECONDS - 60 * minutes - seconds) % ZONE_SECONDS <= 2 * SKEW_SECONDS;
}

/** Several times are a timetable. In a table row, tokens are data too, and so is any time but the present one. */
function withoutVolatile(text: string, isRow: boolean, now: Date | undefined): string {
  const [time = "", second] = text.match(TIME) ?? [];
  const isClock = isRow ? isNow(time, now) : second === undefined;
  const timeless = (isClock ? text.replace(time, "") : text).replace(AGE, "");
  if (isRow) return FOOTER.test(text) ? timeless.replace(DURATION, "") : timeless;
  return timeless
    .replace(DURATION, "")
    .replace(EPOCH, "")
    .replace(LONG_WORD, (word, ending) => (!ending && isToken(word) ? "" : word));
}

export class PassageReader implements LinkObserver {
  readonly #passages = new Set<number>();
  #text = "";
  #hasLetter = false;
  /** How many table rows are open. */
  #rows = 0;
  #isStyle = false;
  #isDated = false;
  readonly #fetchedAt: Date | undefined;
  readonly #query: string;
  /** Of a page that is no item itself. */
  readonly #parameters: ReadonlySet<string>;

  /** @param url - of the page, whose scripts and links to files may repeat its query */
  constructor(url?: string, fetchedAt?: Date) {
    this.#fetchedAt = fetchedAt;
    this.#query = url === undefined ? "" : new URL(url).search;
    this.#parameters = new Set(url === undefined || isOwnAddress(url) ? [] : this.#query.split(/[?&]/));
  }

  open(element: string, attributes: Readonly<Record<string, string | undefined>> = {}): void {
    const { src, d, points, readonly, value, datetime, title = "" } = attributes;
    this.#pass(element, 1);
    this.#isDated = datetime !== undefined || title.search(TIME) >= 0;
    const drawing = src?.startsWith("data:") === true ? src : (d ?? points);
    if (drawing !== undefined) this.#add(drawing);
    if (readonly !== undefined) this.text(value ?? "");
  }

  text(text: string): void {
    if (this.#isStyle) return;
    this.#text += this.#isDated ? text.replace(SECONDS, "") : text;
    this.#hasLetter ||= LETTER.test(text);
  }

  close(element: string): void {
    this.#pass(element, -1);
  }

  /** @returns `undefined` if there are none, or too many */
  result({ embedded, pages }: PageLinks = { embedded: [], pages: [] }): readonly number[] | undefined {
    this.#end();
    for (const url of embedded) this.#add(url.replace(AGAINST_CACHES, ""));
    for (const url of pages) {
      if (!FILE.test(url.split("?", 1).join())) continue;
      this.#add(
        url
          .split(/[?&]/)
          .filter((part) => !this.#parameters.has(part))
          .join(),
      );
    }
    const { size } = this.#passages;
    return size === 0 || size > MAX_PASSAGES ? undefined : [...this.#passages];
  }

  #pass(element: string, step: number): void {
    this.#isDated = false;
    this.#isStyle = element === "style" && step > 0;
    // A number alone says nothing, so it joins the next block.
    if (element === "tr" || (this.#rows === 0 && this.#hasLetter && BLOCKS.has(element))) this.#end();
    else if (this.#text !== "") this.#text += " ";
    if (element === "tr") this.#rows += step;
  }

  #end(): void {
    const text = this.#query === "" ? this.#text : this.#text.replaceAll(this.#query, "");
    const words = text.length > MAX_CHARS ? [text] : withoutVolatile(text, this.#rows > 0, this.#fetchedAt).match(WORD);
    if (words !== null) this.#add(words.join(" "));
    this.#text = "";
    this.#hasLetter = false;
  }

  #add(passage: string): void {
    if (this.#passages.size <= MAX_PASSAGES) this.#passages.add(crc32(passage));
  }
}

/** What divides the passages of a text that is no page. */
const SEPARATORS = { table: /\n/, text: /\n\r?\n/, feed: /<\/?(?:item|entry)[\s>]/ } as const;

export function passagesOfText(text: string, kind: keyof typeof SEPARATORS): readonly number[] | undefined {
  const parts = text.split(SEPARATORS[kind], MAX_PASSAGES + 1);
  if (parts.length > MAX_PASSAGES) return undefined;
  const reader = new PassageReader();
  // The head of a feed names its own address.
  for (const part of parts.slice(kind === "feed" ? 1 : 0)) {
    reader.open("tr");
    reader.text(part);
    reader.close("tr");
  }
  return reader.result();
}

export function vocabularyOf(text: string): Vocabulary | undefined {
  if (text.length > MAX_CHARS) return undefined;
  const all = new Set(text.toLowerCase().replace(MARKUP_OR_DATE, " ").match(WORD));
  const { words = [], numbers = [] } = Object.groupBy(all, (word) => (DIGIT.test(word) ? "numbers" : "words"));
  return { words: words.map((word) => crc32(word)), numbers: numbers.map((number) => crc32(number)) };
}

/** @param payloads - digests of what the page has loaded */
export function renderedContents(source: Contents | undefined, text: string, payloads: readonly string[]): Contents {
  const shown = passagesOfText(text, "table");
  const loaded = payloads.map((digest) => crc32(digest));
  return { ...source, passages: source?.passages && shown && [...new Set([...source.passages, ...shown, ...loaded])] };
}
