/**
 * Divides what a reader sees of a page into headings, paragraphs and list items, in the order of its markup, and notes its
 * links. Unlike the search index, it keeps navigation and folded sections in their place. Pure.
 */
import type { BlockKind, ComparedText, PageLink, TextBlock } from "../../archive/services/capture-text-service.ts";
import { jointOf, lengthInFlow } from "../../model/search/text-words.ts";
import { decodeText } from "../../search/text/charset.ts";
import { isInline } from "../../search/text/elements.ts";
import { DEFAULT_CAPS } from "../../search/text/extraction-caps.ts";
import type { Markup } from "../../search/text/html-text.ts";
import { type ExtractionInput, hasReadableBody, markupOf } from "../../search/text/text-extractor.ts";
import { targetOf } from "./link-targets.ts";
import { type Attributes, type PageVisitor, treeOf, type Vocabulary } from "./page-tree.ts";
import { addressOf, framedDocumentOf, type InlineFile, labelOf } from "./shown-attributes.ts";
import { PageSight, type Sight } from "./unseen-elements.ts";

/** A comparison shows two such texts on one page. */
const MAX_CHARS = 500_000;
const MAX_BLOCKS = 10_000;
const MAX_LINKS = 30_000;
const MAX_LINK_CHARS = 2_000_000;
/** The text of a frame is parsed again for each one around it. */
const MAX_FRAME_DEPTH = 4;

/**
 * Characters without a shape, such as soft hyphens and marks of direction. A non-joiner shapes Arabic and Indic letters,
 * and the right-to-left override reverses what follows.
 */
const INVISIBLE =
  /[[\p{Default_Ignorable_Code_Point}\p{Cc}]--[\s\u200c\u202e]]|\ufeff|(?<![\p{sc=Arabic}\p{M}])\u200c/gv;
const visible = (text: string): string => text.replaceAll("\u0085", " ").replace(INVISIBLE, "");

/** Their content is never shown. Titles and the like describe a drawing. */
const SKIPPED: Readonly<Record<Vocabulary, ReadonlySet<string>>> = {
  html: new Set(["template", "iframe", "audio", "video"]),
  svg: new Set(["script", "style", "title", "desc", "metadata"]),
  other: new Set(),
};
/** They do not interrupt a line. */
const UNBROKEN: ReadonlySet<string> = new Set(
  "script style template iframe datalist audio video noembed noframes noscript".split(" "),
);
/** Struck text no longer applies. It is marked as in Markdown. */
const STRUCK: ReadonlySet<string> = new Set(["s", "del", "strike"]);
const STRUCK_MARK = "~~";
const FOREIGN: ReadonlySet<string> = new Set(["svg", "math"]);
/** They separate words, but do not begin a block. */
const SPACED: ReadonlySet<string> = new Set(
  "img picture source input label button rt rp svg select option optgroup".split(" "),
);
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

export function blocksOfPage({ url, mime, contentType, body }: ExtractionInput): ComparedText {
  const markup = markupOf(mime);
  const { text } = decodeText(body, contentType, markup !== undefined);
  if (markup === undefined) return blocksOfLines(text, "lines");
  const collector = new BlockCollector(url);
  collector.read(text, markup);
  return collector.result();
}

export function blocksOfLines(text: string, layout: "lines" | "printed"): ComparedText {
  const list = new BlockList();
  for (const [line] of text.matchAll(/.+/g)) {
    list.add("paragraph", visible(line));
    if (list.isCut) break;
  }
  return { blocks: list.blocks, links: [], layout, isCut: list.isCut };
}

function spaceOf(space: string, at: number, text: string): string {
  const end = at + space.length;
  return space.includes("\n") ? jointOf(text.slice(Math.max(0, at - 2), at), text.slice(end, end + 2)) : " ";
}

class BlockList {
  readonly blocks: TextBlock[] = [];
  isCut = false;
  #chars = 0;

  add(kind: BlockKind, written: string): void {
    const whole = written.replace(/\s+/g, spaceOf).trim();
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
  readonly isInShadow: boolean;
  readonly isStruck: boolean;
  readonly sight: Sight;
  readonly href: string | undefined;
  /** The length of the text before it. */
  readonly from: number;
}

const ROOT: OpenElement = {
  name: "",
  kind: "paragraph",
  isSkipped: false,
  isForeign: false,
  isInShadow: false,
  isStruck: false,
  sight: "seen",
  href: undefined,
  from: 0,
};

/** The page, or a frame whose content it contains. */
interface OpenDocument {
  readonly sight: PageSight | undefined;
  readonly base: string;
  readonly runsScripts: boolean;
  readonly depth: number;
}

/** A refresh also takes effect in a hidden element. */
const isActiveMeta = (name: string, outer: OpenElement): boolean => name === "meta" && outer.name !== "template";
const isCell = (name: string): boolean => name === "td" || name === "th";
const isBlock = (name: string): boolean => !isInline(name) && !SPACED.has(name) && !isCell(name) && !UNBROKEN.has(name);

class BlockCollector implements PageVisitor {
  readonly #url: string;
  readonly #list = new BlockList();
  readonly #open: OpenElement[] = [];
  readonly #links: PageLink[] = [];
  #document: OpenDocument;
  #linkChars = 0;
  #isCut = false;
  #lacksFrame = false;
  /** Of all text so far, by `lengthInFlow`. */
  #length = 0;
  #text = "";
  /** The kind of the block that is being read; absent until it has a visible character. */
  #kind: BlockKind | undefined;
  #separator = "";
  /** Whether a mark is open. It begins with the first text, because empty `s` elements serve as icons. */
  #isStruck = false;

  constructor(url: string) {
    this.#url = url;
    this.#document = { sight: undefined, base: url, runsScripts: true, depth: 0 };
  }

  get #current(): OpenElement {
    return this.#open.at(-1) ?? ROOT;
  }

  get isFull(): boolean {
    const hasAllLinks = this.#links.length <= MAX_LINKS && this.#linkChars <= MAX_LINK_CHARS;
    return this.#isCut || this.#list.isCut || this.#open.length > DEFAULT_CAPS.depth || !hasAllLinks;
  }

  /** Adds a document. The text that its style sheets add follows its own. */
  read(page: string, markup: Markup, runsScripts = true): void {
    const [outer, level] = [this.#document, this.#open.length];
    const tree = treeOf(page, markup, runsScripts);
    // Attributes of other XML vocabularies say nothing about what is shown.
    const sight = markup === "xml" ? undefined : new PageSight(tree);
    const base = URL.parse(sight?.base ?? "", outer.base)?.href ?? outer.base;
    this.#document = { sight, base, runsScripts, depth: outer.depth + 1 };
    this.#open.push(ROOT);
    tree.visit(this);
    this.#isCut ||= tree.isCut || this.isFull;
    while (this.#open.length > level + 1) this.close();
    this.#endBlock();
    for (const text of this.#isCut ? [] : (sight?.generated.texts ?? [])) {
      this.#append(text);
      this.#endBlock();
    }
    this.#open.pop();
    this.#document = outer;
  }

  open(name: string, attributes: Attributes, vocabulary: Vocabulary): void {
    const outer = this.#current;
    const { sight: page, runsScripts } = this.#document;
    const isFallback = name === "noscript" && vocabulary === "html" && runsScripts;
    const placed = { name, attributes, vocabulary, isInShadow: outer.isInShadow };
    const sight = isFallback ? "hidden" : (page?.of(placed, outer.sight) ?? "seen");
    const isHidden = outer.isSkipped || sight === "hidden";
    // Such a template is the content of its parent.
    const isShadow = name === "template" && attributes["shadowrootmode"] !== undefined;
    this.#open.push({
      name,
      kind: this.#kindOf(name),
      isSkipped: isHidden || (SKIPPED[vocabulary].has(name) && !isShadow),
      isForeign: outer.isForeign || FOREIGN.has(name),
      isInShadow: outer.isInShadow || isShadow,
      isStruck: this.#strikes(name),
      sight,
      href: !isHidden || isActiveMeta(name, outer) ? addressOf(name, attributes) : undefined,
      from: this.#length,
    });
    if (isHidden) return;
    this.#begin(name, outer.isForeign);
    this.#readAttributes(name, attributes);
  }

  #readAttributes(name: string, attributes: Attributes): void {
    const generated = this.#document.sight?.generated.attributes;
    const shown = Object.entries(attributes).flatMap(([one, value]) => (generated?.has(one) ? value : []));
    const label = [labelOf(name, attributes), ...shown].join(" ");
    if (label !== "" || SPACED.has(name)) this.text(` ${label} `);
    const framed = this.#current.sight === "seen" ? framedDocumentOf(name, attributes) : undefined;
    if (framed !== undefined) this.#readFrame(framed, attributes["sandbox"]);
  }

  #strikes(name: string): boolean {
    return this.#current.isStruck || (STRUCK.has(name) && this.#document.sight !== undefined);
  }

  #endStruck(): void {
    if (!this.#isStruck) return;
    this.#isStruck = false;
    this.#length += lengthInFlow(STRUCK_MARK);
    this.#text += STRUCK_MARK;
  }

  close(): void {
    const { name, sight, href, from } = this.#open.pop() ?? ROOT;
    if (!this.#current.isStruck) this.#endStruck();
    const isSeen = sight === "seen" || name === "meta" || this.#length > from;
    const link = href !== undefined && isSeen ? targetOf(href, this.#url, this.#document.base) : undefined;
    if (link !== undefined) this.#links.push({ ...link, at: this.#length });
    this.#linkChars += link?.target.length ?? 0;
    if (this.#current.isSkipped || sight === "hidden") return;
    if (isBlock(name) && !this.#current.isForeign) this.#endBlock();
    else if (SPACED.has(name)) this.text(" ");
  }

  text(text: string): void {
    const { kind, sight } = this.#current;
    if (this.#current.isSkipped || sight !== "seen") return;
    if (kind !== "code") {
      this.#append(text);
      return;
    }
    for (const [line] of text.matchAll(/[^\n]+|\n+/g)) {
      if (line.startsWith("\n")) this.#endBlock();
      else this.#append(line);
    }
  }

  result(): ComparedText {
    return {
      blocks: this.#list.blocks,
      links: this.#links,
      layout: "elements",
      isCut: this.isFull || this.#lacksFrame,
    };
  }

  /** A drawing or a formula is part of its line. */
  #begin(name: string, isForeign: boolean): void {
    if (isForeign) this.text(name === "tspan" ? "" : " ");
    else if (isBlock(name)) this.#endBlock();
    else if (isCell(name)) this.#separator = " | ";
  }

  /** A document of another type, such as a PDF file, makes the text incomplete. Pictures and sounds have none. */
  #readFrame({ mime, text }: InlineFile, sandbox = "allow-scripts"): void {
    const markup = markupOf(mime);
    const { depth, runsScripts } = this.#document;
    if (markup === undefined && /^(?:image|audio|video)\//.test(mime)) return;
    this.#endBlock();
    if (markup !== undefined && depth <= MAX_FRAME_DEPTH)
      this.read(text, markup, runsScripts && /(?:^|\s)allow-scripts(?:\s|$)/i.test(sandbox));
    else if (markup === undefined && hasReadableBody(mime)) this.#append(text);
    else this.#lacksFrame = true;
    this.#endBlock();
  }

  /** A feed has a title for each entry, and a table that lays out a page has paragraphs in its cells. */
  #kindOf(name: string): BlockKind {
    const { kind } = this.#current;
    if (name === "title" && this.#list.blocks.length > 0) return "h2";
    return KINDS.get(name) ?? (kind === "row" && isBlock(name) ? "paragraph" : kind);
  }

  #append(written: string): void {
    let text = visible(written);
    if (/\S/.test(text)) {
      if (this.#current.isStruck && !this.#isStruck) text = text.replace(/\S/, `${STRUCK_MARK}$&`);
      this.#isStruck = this.#current.isStruck;
      if (this.#kind !== undefined) text = this.#separator + text;
      this.#kind ??= this.#current.kind;
      this.#separator = "";
      this.#length += lengthInFlow(text);
    }
    this.#text += text;
  }

  #endBlock(): void {
    this.#endStruck();
    if (this.#kind !== undefined) this.#list.add(this.#kind, this.#text);
    this.#text = "";
    this.#kind = undefined;
  }
}
