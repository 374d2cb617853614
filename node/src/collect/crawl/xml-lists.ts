/** Reads lists of pages: sitemaps (sitemaps.org, as XML or with one URL a line), their indexes, and feeds (RSS, Atom). */

import { Readable } from "node:stream";
import { pipeline } from "node:stream/promises";
import { createGunzip } from "node:zlib";
import { Parser } from "htmlparser2";
import { prepend } from "../../archive/warc/peek.ts";
import { LinkSet } from "./link-set.ts";

/** What sitemaps.org allows for one file, decompressed. The rest is left out. */
const MAX_BYTES = 50 * 1024 ** 2;
const MAX_URLS = 50_000;
const MAX_URL_CHARS = 4_096;
/** Maximum nesting depth. Lists need six. */
const MAX_DEPTH = 50;
const BEGIN_OF_LINES = /^\s*https?:\/\/\S+\s/i;

export interface PageList {
  /** `undefined`: it is something else. */
  readonly kind: "sitemap" | "feed" | undefined;
  readonly pages: readonly string[];
  /** Sitemaps listed in an index. */
  readonly sitemaps: readonly string[];
  /** Audio and video of feed entries. */
  readonly embedded: readonly string[];
}

const ROOTS: Readonly<Record<string, "sitemap" | "feed">> = {
  urlset: "sitemap",
  sitemapindex: "sitemap",
  rss: "feed",
  rdf: "feed",
  feed: "feed",
};

/** @param url - of the list @param body - without content codings; compressed files are decompressed */
export async function readPageList(body: AsyncIterable<Uint8Array>, url: string): Promise<PageList> {
  let reader: ListReader | LineReader | undefined;
  const decoder = new TextDecoder();
  let bytes = 0;
  try {
    for await (const part of decompressed(body)) {
      bytes += part.length;
      const text = decoder.decode(part, { stream: true });
      reader ??= BEGIN_OF_LINES.test(text) ? new LineReader(url) : new ListReader(url);
      reader.write(text);
      if (bytes > MAX_BYTES || reader.isOver) break;
    }
  } catch {
    // Keep what was decompressed so far.
  }
  return (reader ?? new ListReader(url)).result();
}

/** Sitemaps are often gzip files, independently of any content coding. */
async function* decompressed(body: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array, void> {
  const parts = body[Symbol.asyncIterator]();
  const first = await parts.next();
  if (first.done === true) return;
  const whole = prepend(first.value, parts);
  if (first.value[0] !== 0x1f || first.value[1] !== 0x8b) {
    yield* whole;
    return;
  }
  const gunzip = createGunzip();
  // The reader below gets its error.
  pipeline(Readable.from(whole), gunzip).catch(() => undefined);
  yield* gunzip as AsyncIterable<Uint8Array>;
}

/** A text file with URLs. */
class LineReader {
  readonly isOver = false;
  readonly #url: string;
  readonly #pages = new LinkSet(MAX_URLS);
  #line = "";

  constructor(url: string) {
    this.#url = url;
  }

  write(text: string): void {
    const lines = text.split(/[\r\n]+/);
    lines[0] = `${this.#line}${lines[0] ?? ""}`;
    this.#line = (lines.pop() ?? "").slice(0, MAX_URL_CHARS);
    for (const line of lines) this.#add(line);
  }

  result(): PageList {
    this.#add(this.#line);
    return { kind: "sitemap", pages: this.#pages.list, sitemaps: [], embedded: [] };
  }

  #add(line: string): void {
    if (line.trim() !== "") this.#pages.add(line, this.#url);
  }
}

class ListReader {
  readonly #url: string;
  readonly #parser: Parser;
  readonly #pages = new LinkSet(MAX_URLS);
  readonly #sitemaps = new LinkSet(MAX_URLS);
  readonly #embedded = new LinkSet();
  /** Names without prefixes. */
  readonly #open: string[] = [];
  #kind: PageList["kind"];
  #text = "";
  isOver = false;

  constructor(url: string) {
    this.#url = url;
    this.#parser = new Parser(
      {
        onopentag: (name, attributes) => this.#begin(plainName(name), attributes),
        ontext: (text) => {
          if (this.#text.length < MAX_URL_CHARS) this.#text += text;
        },
        onclosetag: () => this.#end(),
      },
      { xmlMode: true, lowerCaseTags: true },
    );
  }

  write(text: string): void {
    if (!this.isOver) this.#parser.write(text);
  }

  result(): PageList {
    const { list: pages } = this.#pages;
    return { kind: this.#kind, pages, sitemaps: this.#sitemaps.list, embedded: this.#embedded.list };
  }

  #begin(name: string, attributes: Readonly<Record<string, string>>): void {
    if (this.#open.length === 0) this.#kind = ROOTS[name];
    const parent = this.#open.at(-1);
    this.#open.push(name);
    this.#text = "";
    if (this.#kind === undefined || this.#open.length > MAX_DEPTH) {
      this.isOver = true;
      return;
    }
    const { href = "", rel = "alternate", url = "" } = attributes;
    // Links of Atom entries, and of a page's translations in a sitemap.
    const isPage = name === "link" && rel === "alternate" && (parent === "entry" || parent === "url");
    if (isPage && href !== "") this.#pages.add(href, this.#url);
    if (name === "enclosure" && parent === "item" && url !== "") this.#embedded.add(url, this.#url);
  }

  #end(): void {
    const name = this.#open.pop();
    const parent = this.#open.at(-1);
    const text = this.#text.trim();
    this.#text = "";
    if (text === "" || text.length > MAX_URL_CHARS) return;
    const path = `${parent}/${name}`;
    if (path === "url/loc" || path === "item/link") this.#pages.add(text, this.#url);
    if (path === "sitemap/loc") this.#sitemaps.add(text, this.#url);
  }
}

const plainName = (name: string): string => name.slice(name.indexOf(":") + 1);
