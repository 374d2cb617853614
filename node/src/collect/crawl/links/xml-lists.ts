/** Reads lists of pages: sitemaps (sitemaps.org, as XML or with one URL a line), their indexes, and feeds (RSS, Atom, JSON). */
import { Parser } from "htmlparser2";
import { type Omission, unread } from "../report/omissions.ts";
import { LinkSet } from "./link-set.ts";
import { type ListHints, listTextOf } from "./list-bytes.ts";

/** Five times what sitemaps.org allows: generators exceed it, and translations of a page count here. */
const MAX_URLS = 250_000;
/** Several lists may wait in memory at once. */
const MAX_CHARS = 10_000_000;
const MAX_SITEMAPS = 50_000;
const MAX_URL_CHARS = 4_096;
/** Maximum nesting depth. Lists need six. */
const MAX_DEPTH = 50;
/** A parsed document takes many times its size. */
const MAX_JSON_CHARS = 8 * 1024 ** 2;

export interface PageList {
  /** `undefined`: it is something else. */
  readonly kind: "sitemap" | "feed" | undefined;
  readonly pages: readonly string[];
  /** Sitemaps listed in an index. */
  readonly sitemaps: readonly string[];
  readonly omissions: readonly Omission[];
}

interface Links {
  readonly pages: LinkSet;
  readonly sitemaps: LinkSet;
}

/** @param url - of the list @param body - without content codings; compressed files are decompressed */
export async function readPageList(
  body: AsyncIterable<Uint8Array>,
  url: string,
  hints: ListHints = {},
): Promise<PageList> {
  const list = await listTextOf(body, hints);
  if (list === undefined) return { kind: undefined, pages: [], sitemaps: [], omissions: [] };
  const { format, text } = list;
  const isSitemap = format === "lines" || /^<(?:[\w.-]+:)?(?:urlset|sitemapindex)/i.test(text);
  const pages = new LinkSet(MAX_URLS, MAX_CHARS, isSitemap);
  const sitemaps = new LinkSet(MAX_SITEMAPS);
  const isRead = READERS[format](text, url, { pages, sitemaps });
  return {
    kind: isSitemap ? "sitemap" : "feed",
    pages: pages.list,
    sitemaps: sitemaps.list,
    omissions: [
      ...pages.omissions("list-entries"),
      ...sitemaps.omissions("list-entries"),
      ...unread("list-unread", !isRead || !list.isWhole),
    ],
  };
}

/** Each returns whether it could read the text to its end. */
const READERS = {
  xml: (text: string, url: string, links: Links): boolean => new XmlReader(url, links).read(text),
  lines: (text: string, url: string, { pages }: Links): boolean => {
    for (const [line] of text.matchAll(/\S[^\r\n]*/g)) pages.add(line, url);
    return true;
  },
  json: (text: string, url: string, { pages }: Links): boolean => {
    if (text.length > MAX_JSON_CHARS) return false;
    try {
      const { items } = JSON.parse(text) as { readonly items: readonly ({ readonly url?: unknown } | null)[] };
      for (const item of items) if (typeof item?.url === "string") pages.add(item.url, url);
      return true;
    } catch {
      return false;
    }
  },
};

interface OpenElement {
  /** Without prefix. */
  readonly name: string;
  /** For relative links in it. */
  readonly base: string;
  readonly attributes: Readonly<Record<string, string>>;
  /** These two are for an entry of a feed, whose permanent id is its address if it has no link. */
  hasLink?: boolean;
  permalink?: string;
}

const PARSE_CHUNK_CHARS = 32 * 1024;
const ENTRIES: ReadonlySet<string> = new Set(["item", "entry", "url"]);

class XmlReader {
  readonly #url: string;
  readonly #links: Links;
  readonly #open: OpenElement[] = [];
  #text = "";
  #isClosed = false;

  constructor(url: string, links: Links) {
    this.#url = url;
    this.#links = links;
  }

  read(xml: string): boolean {
    const parser = new Parser(
      {
        onopentag: (name, attributes) => this.#begin(name.slice(name.indexOf(":") + 1), attributes),
        ontext: (text) => {
          if (this.#text.length < MAX_URL_CHARS) this.#text += text;
        },
        onclosetag: () => this.#end(),
      },
      { xmlMode: true, lowerCaseTags: true, lowerCaseAttributeNames: true },
    );
    for (let at = 0; at < xml.length && this.#open.length <= MAX_DEPTH; at += PARSE_CHUNK_CHARS) {
      parser.write(xml.slice(at, at + PARSE_CHUNK_CHARS));
    }
    return this.#isClosed;
  }

  #begin(name: string, attributes: Readonly<Record<string, string>>): void {
    const parent = this.#open.at(-1);
    const outer = parent?.base ?? this.#url;
    const own = attributes["xml:base"];
    const base = (own === undefined ? undefined : URL.parse(own, outer)?.href.slice(0, MAX_URL_CHARS)) ?? outer;
    this.#open.push({ name, base, attributes });
    this.#text = "";
    const { href = "", rel = "alternate" } = attributes;
    // Links of Atom entries, and of a page's translations in a sitemap.
    if (name === "link" && rel === "alternate" && href !== "") this.#addPage(href, base, parent);
  }

  #end(): void {
    const element = this.#open.pop();
    const parent = this.#open.at(-1);
    const text = this.#text.trim();
    this.#text = "";
    this.#isClosed ||= parent === undefined;
    if (element === undefined || parent === undefined) return;
    const { name, base, attributes, hasLink, permalink = attributes["rdf:about"] } = element;
    if (hasLink !== true && permalink !== undefined && /^https?:/i.test(permalink))
      this.#addPage(permalink, base, element);
    if (text === "") return;
    if (name === "loc" && parent.name === "sitemap") this.#links.sitemaps.add(text, base);
    else if (name === "loc" || (name === "link" && attributes["href"] === undefined)) this.#addPage(text, base, parent);
    else if (name === "guid" && attributes["ispermalink"]?.toLowerCase() !== "false") parent.permalink = text;
  }

  #addPage(link: string, base: string, entry: OpenElement | undefined): void {
    if (entry === undefined || !ENTRIES.has(entry.name)) return;
    entry.hasLink = true;
    this.#links.pages.add(link, base);
  }
}
