/**
 * Divides a page into headings, paragraphs and list items, in the order of its markup. Unlike the search index, it keeps
 * navigation and hidden sections in their place: a text that moves into a folded section has not disappeared. Pure.
 */
import type { BlockKind, TextBlock } from "../../archive/services/capture-text-service.ts";
import { decodeText } from "../../search/text/charset.ts";
import { DEFAULT_CAPS } from "../../search/text/extraction-caps.ts";
import { type ElementVisitor, isInline, visitElements } from "../../search/text/html-text.ts";
import { type ExtractionInput, markupOf } from "../../search/text/text-extractor.ts";
import { withoutInvisible } from "../../search/text/tokens.ts";

export interface PageBlocks {
  readonly blocks: readonly TextBlock[];
  readonly isCut: boolean;
}

/** A comparison shows two such texts on one page. */
const MAX_CHARS = 500_000;
const MAX_BLOCKS = 10_000;
const ALT_CHARS = 300;

const SKIPPED: ReadonlySet<string> = new Set("script style template iframe svg select noembed noframes".split(" "));
const FOREIGN: ReadonlySet<string> = new Set(["svg", "math"]);
/** They separate words, but do not begin a block. */
const SPACED: ReadonlySet<string> = new Set("img picture source input label button rt rp".split(" "));
const KINDS: ReadonlyMap<string, BlockKind> = new Map([
  ["title", "title"],
  ["h1", "h1"],
  ["h2", "h2"],
  ["h3", "h3"],
  ["h4", "h3"],
  ["h5", "h3"],
  ["h6", "h3"],
  ["li", "item"],
  ["blockquote", "quote"],
  ["tr", "row"],
  ["pre", "code"],
]);

export function blocksOfPage({ mime, contentType, body }: ExtractionInput): PageBlocks {
  const markup = markupOf(mime);
  const { text } = decodeText(body, contentType, markup !== undefined);
  if (markup === undefined) return blocksOfLines(text);
  const collector = new BlockCollector();
  visitElements(text, markup, collector, () => collector.isFull);
  return collector.result();
}

export function blocksOfLines(text: string): PageBlocks {
  const list = new BlockList();
  for (const [line] of text.matchAll(/.+/g)) {
    list.add("paragraph", line);
    if (list.isCut) break;
  }
  return { blocks: list.blocks, isCut: list.isCut };
}

class BlockList {
  readonly blocks: TextBlock[] = [];
  isCut = false;
  #chars = 0;

  add(kind: BlockKind, written: string): void {
    const whole = withoutInvisible(written).replace(/\s+/g, " ").trim();
    if (whole === "" || this.isCut) return;
    const text = whole.slice(0, this.blocks.length < MAX_BLOCKS ? Math.max(0, MAX_CHARS - this.#chars) : 0);
    this.isCut = text.length < whole.length;
    this.#chars += text.length;
    if (text !== "") this.blocks.push({ kind, text: text.toWellFormed().normalize("NFC") });
  }
}

interface OpenElement {
  readonly name: string;
  readonly kind: BlockKind;
  readonly isSkipped: boolean;
  readonly isForeign: boolean;
}

const ROOT: OpenElement = { name: "", kind: "paragraph", isSkipped: false, isForeign: false };
const isCell = (name: string): boolean => name === "td" || name === "th";
const isBlock = (name: string): boolean => !isInline(name) && !SPACED.has(name) && !isCell(name) && !SKIPPED.has(name);

class BlockCollector implements ElementVisitor {
  readonly #list = new BlockList();
  readonly #open: OpenElement[] = [];
  #text = "";
  /** The kind of the block that is being read; absent until it has a visible character. */
  #kind: BlockKind | undefined;
  #separator = "";

  get #current(): OpenElement {
    return this.#open.at(-1) ?? ROOT;
  }

  get isForeign(): boolean {
    return this.#current.isForeign;
  }

  get isFull(): boolean {
    return this.#list.isCut || this.#open.length > DEFAULT_CAPS.depth;
  }

  closeInnermost(names: ReadonlySet<string>): void {
    while (names.has(this.#current.name)) this.close(this.#current.name);
  }

  open(name: string, attributes: Readonly<Record<string, string>>): void {
    const outer = this.#current;
    this.#open.push({
      name,
      kind: this.#kindOf(name),
      isSkipped: outer.isSkipped || SKIPPED.has(name),
      isForeign: outer.isForeign || FOREIGN.has(name),
    });
    if (outer.isSkipped) return;
    if (isBlock(name)) this.#endBlock();
    else if (isCell(name)) this.#separator = " | ";
    else if (SPACED.has(name)) this.text(` ${name === "img" ? (attributes["alt"] ?? "").slice(0, ALT_CHARS) : ""} `);
  }

  close(name: string): void {
    const at = this.#open.findLastIndex((element) => element.name === name);
    if (at < 0) return;
    this.#open.length = at;
    if (this.#current.isSkipped) return;
    if (isBlock(name)) this.#endBlock();
    else if (SPACED.has(name)) this.text(" ");
  }

  text(text: string): void {
    const { isSkipped, kind } = this.#current;
    if (isSkipped) return;
    if (kind !== "code") {
      this.#append(text);
      return;
    }
    for (const [at, line] of text.split("\n", MAX_CHARS).entries()) {
      if (at > 0) this.#endBlock();
      this.#append(line);
    }
  }

  result(): PageBlocks {
    this.#endBlock();
    return { blocks: this.#list.blocks, isCut: this.isFull };
  }

  /** A feed has a title for each entry, and a table that lays out a page has paragraphs in its cells. */
  #kindOf(name: string): BlockKind {
    const { kind } = this.#current;
    if (name === "title" && this.#list.blocks.length > 0) return "h2";
    return KINDS.get(name) ?? (kind === "row" && isBlock(name) ? "paragraph" : kind);
  }

  #append(text: string): void {
    if (/\S/.test(text)) {
      if (this.#kind !== undefined) this.#text += this.#separator;
      this.#kind ??= this.#current.kind;
      this.#separator = "";
    }
    this.#text += text;
  }

  #endBlock(): void {
    if (this.#kind !== undefined) this.#list.add(this.#kind, this.#text);
    this.#text = "";
    this.#kind = undefined;
  }
}
