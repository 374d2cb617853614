/**
 * Extracts title, headings and body text from HTML and XML. No tree is built, so nesting costs nothing. Scripts and styles are left
 * out; block elements break lines so that words never run together.
 */
import { Parser } from "htmlparser2";
import type { Omission } from "../../model/search/text-omissions.ts";
import { isConcealed } from "./concealment.ts";
import type { ExtractionCaps } from "./extraction-caps.ts";
import { NO_ATTRIBUTES, visitMarkup } from "./html-tokenizer.ts";
import { CONTAINERS, landmarkOf } from "./landmarks.ts";
import { PageBody } from "./page-body.ts";
import { isWordCharacter, LEVEL, LOWERED, levelText, RAISED } from "./raised-text.ts";

export interface HtmlText {
  readonly title: string;
  /** Set if the page has no title of its own, and this one is from a `meta` element. */
  readonly isMetaTitle?: true;
  readonly headings: string;
  /** The main text, and then the menus. */
  readonly body: string;
  /** Length of the main text. */
  readonly mainChars: number;
  /** Text that is hidden, initially or always. */
  readonly concealed: string;
  /** Other readings of words (`raised-text.ts`). */
  readonly variants: string;
  /** `lang` of the root element, primary subtag, lower case. */
  readonly declaredLanguage: string | undefined;
  /** False when a cap cut the text short. */
  readonly complete: boolean;
  /** Which cap that was. */
  readonly omission: Omission | undefined;
}

/** How an element affects its text. All but those in `OWN` are inherited by descendants. */
const BLOCK = 1;
const SKIPPED = 2;
const BOILERPLATE = 4;
const HEADING = 8;
const TITLE = 16;
const CONCEALED = 32;
const FOREIGN = 64;
const LINK = 128;
const MAIN = 256;
/** A part of the main text, whose header is not that of the site. */
const SECTION = 512;
/** Probably boilerplate. Its headings keep their weight, because peers check each other's scores. */
const MENU = 1_024;
const SUPERSCRIPT = 2_048;
const SUBSCRIPT = 4_096;
const OWN = BLOCK | MAIN | SUPERSCRIPT | SUBSCRIPT;

const kindsOf = (names: string, kinds: number) => names.split(" ").map((name) => [name, kinds] as const);
/** All others are blocks. */
const KINDS: ReadonlyMap<string, number> = new Map([
  ...kindsOf(
    "abbr acronym b bdi bdo big cite code data del dfn em font i ins kbd mark q s samp small span strong time tt u var wbr",
    0,
  ),
  ["a", LINK],
  ["sup", SUPERSCRIPT],
  ["sub", SUBSCRIPT],
  ["main", BLOCK | MAIN | SECTION],
  ...kindsOf("article section", BLOCK | SECTION),
  ...kindsOf("script style template iframe", BLOCK | SKIPPED),
  // These repeat on every page of a site, or replace something else. Their words can be found, but are stored after
  // those of the page.
  ...kindsOf("nav footer object select", BLOCK | BOILERPLATE),
  ...kindsOf("svg math", BLOCK | BOILERPLATE | FOREIGN),
  ...kindsOf("h1 h2 h3 h4 h5 h6", BLOCK | HEADING),
]);
/** Limit for attribute text that is shown in place of an image or in page listings. The rest counts as hidden. */
const ATTRIBUTE_CHARS = 300;
/** Names of `meta` elements that have the title: Open Graph, Twitter cards, Dublin Core, Highwire Press. */
const META_TITLE = /^(?:og:|twitter:|dc\.|dcterms\.|citation_)?title$/i;
/** The text of a frame is parsed again for each one around it. */
const MAX_FRAME_DEPTH = 4;
const PARSE_CHUNK_CHARS = 32 * 1024;

/** Repeated or unusual spaces. */
const UNTIDY_SPACES = /(?: [^\S\n\ufeff]|[^\S\n\ufeff ])[^\S\n\ufeff]*/g;
/** Repeated line breaks, or ones with adjacent spaces. */
const UNTIDY_LINES = / \n[\n ]*|\n[\n ]+/g;

const tidy = (text: string): string => text.replace(UNTIDY_SPACES, " ").replace(UNTIDY_LINES, "\n").trim();

/** Whether an element is part of a line of text. */
export const isInline = (name: string): boolean => ((KINDS.get(name) ?? BLOCK) & BLOCK) === 0;

function ownKinds(name: string, attributes: Readonly<Record<string, string>>): number {
  const isShadow = name === "template" && attributes["shadowrootmode"] !== undefined;
  return isShadow ? BLOCK | CONCEALED | BOILERPLATE : (KINDS.get(name) ?? BLOCK);
}

/** Keeps track of the open elements of a page. */
export type ElementVisitor = Pick<TextCollector, "isForeign" | "closeInnermost" | "open" | "close" | "text"> & {
  readonly wantsAllAttributes?: boolean;
};

/** Collects text by its enclosing element. One instance per page. */
class TextCollector {
  readonly #caps: ExtractionCaps;
  /** The open elements, and the kinds of each. */
  readonly #names: string[] = [];
  readonly #kinds: number[] = [];
  /** Kinds of the innermost open element. */
  #current = 0;
  readonly #body: PageBody;
  readonly #headings: string[] = [];
  readonly #concealed: string[] = [];
  #concealedChars = 0;
  #description = "";
  #title = "";
  #metaTitle = "";
  #language: string | undefined;
  #headingChars = 0;
  /** Whether the page has marked its main text. All other text is then boilerplate. */
  #hasMain = false;
  #openMains = 0;
  /** The last text of the current line, and the kinds of the inline elements that have begun or ended since. */
  #last = "";
  #opened: number | undefined;
  #closed = 0;
  /** Whether a text has the marks of `raised-text.ts`. */
  #hasMarks = false;
  /** The pages of frames (`srcdoc`) that have not been read. */
  readonly frames: string[] = [];

  constructor(caps: ExtractionCaps) {
    this.#caps = caps;
    this.#body = new PageBody(caps.bodyChars);
  }

  /** Whether the open elements are foreign content: an image or a formula, not HTML. */
  get isForeign(): boolean {
    return (this.#current & FOREIGN) !== 0;
  }

  /** Closes the innermost elements as long as they have one of these names. */
  closeInnermost(names: ReadonlySet<string>): void {
    for (let last = this.#names.at(-1); last !== undefined && names.has(last); last = this.#names.at(-1)) {
      this.close(last);
    }
  }

  /** Frames and shadow trees count as hidden text. Peers check each other's scores, and not all of them read these. */
  beginFrame(): void {
    while (this.#names.length > 0) this.#pop();
    this.#current = CONCEALED | BOILERPLATE;
    this.#names.push("");
    this.#kinds.push(this.#current);
    this.#breakLine();
  }

  open(name: string, attributes: Readonly<Record<string, string>>): void {
    const own = ownKinds(name, attributes);
    let kinds = (this.#current & ~OWN) | own;
    // Most elements are inline, and have no attribute that matters.
    const isPlain = (own & BLOCK) === 0 && attributes === NO_ATTRIBUTES;
    if (!isPlain && (kinds & CONCEALED) === 0 && isConcealed(name, attributes)) kinds |= CONCEALED;
    if ((own & BLOCK) !== 0) kinds = this.#ofBlock(name, attributes, kinds);
    else if (own === LINK && attributes["name"] !== undefined) kinds &= ~LINK;
    this.#names.push(name);
    this.#kinds.push(kinds);
    this.#current = kinds;
    if ((own & BLOCK) !== 0) this.#openBlock(name, attributes);
    else if ((own & (SUPERSCRIPT | SUBSCRIPT)) !== 0) this.#add(this.#mark(own === SUPERSCRIPT));
    else this.#opened = (this.#opened ?? 0) | own;
  }

  /**
   * Closes the innermost element of this name with everything open inside it. If there is none, the line still ends.
   */
  close(name: string): void {
    let at = this.#names.length - 1;
    while (at >= 0 && this.#names[at] !== name) at -= 1;
    let closed = at < 0 ? (KINDS.get(name) ?? BLOCK) : 0;
    // Setting the length of an array is much slower.
    while (at >= 0 && this.#names.length > at) closed |= this.#pop();
    if ((closed & BLOCK) !== 0) this.#breakLine();
    else this.#closed |= closed & ~this.#current;
    if ((closed & ~this.#current & HEADING) !== 0) this.#headings.push("\n");
  }

  text(text: string): void {
    if ((this.#current & TITLE) === 0) this.#add(this.#opened === undefined ? text : this.#afterTag(text));
    else if (this.#title.length <= this.#caps.bodyChars) this.#title += text;
  }

  get full(): boolean {
    return this.#body.isFull || this.#isTooDeep;
  }

  /** @param isStopped - whether the rest of the page was not read */
  result(isStopped: boolean): HtmlText {
    const { bodyChars, titleChars } = this.#caps;
    if (this.#title.length > titleChars) this.#conceal(`\n${this.#title}`);
    const parts = this.#body.result();
    const level = this.#hasMarks ? levelText : (text: string) => ({ text, variants: "" });
    const first = level(this.#description === "" ? parts.main : `${this.#description}\n${parts.main}`);
    const second = level(parts.menus);
    const concealed = level(this.#concealed.join(""));
    const [main, menus] = [tidy(first.text), tidy(second.text)];
    const body = main === "" || menus === "" ? main + menus : `${main}\n${menus}`;
    const isLong = body.length > bodyChars || this.#concealedChars > bodyChars || this.#body.isCut;
    const omission = this.#omission(isStopped, isLong);
    const title = tidy(this.#title.slice(0, titleChars));
    return {
      title: (title || this.#metaTitle).replace(/\n/g, " "),
      ...(title === "" && this.#metaTitle !== "" && { isMetaTitle: true }),
      headings: tidy(level(this.#headings.join("")).text),
      body: body.slice(0, bodyChars),
      mainChars: Math.min(main.length, bodyChars),
      concealed: tidy(concealed.text),
      variants: `${first.variants} ${second.variants} ${concealed.variants}`.trim(),
      declaredLanguage: this.#language,
      complete: omission === undefined,
      omission,
    };
  }

  /** Closes the innermost element. @returns its kinds */
  #pop(): number {
    this.#names.pop();
    const kinds = this.#kinds.pop() ?? 0;
    if ((kinds & (SUPERSCRIPT | SUBSCRIPT)) !== 0) this.#add(LEVEL);
    if ((kinds & MAIN) !== 0) this.#openMains -= 1;
    this.#current = this.#kinds.at(-1) ?? 0;
    return kinds;
  }

  #omission(isStopped: boolean, isLong: boolean): Omission | undefined {
    if (!isStopped && this.frames.length > 0) return "too-deep";
    if (!isStopped) return isLong ? "too-long" : undefined;
    if (this.#isTooDeep) return "too-deep";
    return this.#body.isFull ? "too-long" : "too-slow";
  }

  get #isTooDeep(): boolean {
    return this.#names.length > this.#caps.depth;
  }

  #ofBlock(name: string, attributes: Readonly<Record<string, string>>, inherited: number): number {
    // Only the first title counts: a feed has one for each entry, and pictures have titles of their own.
    if (name === "title" && (inherited & (BOILERPLATE | SKIPPED)) === 0 && this.#title.trim() === "") {
      return inherited | TITLE;
    }
    if ((name === "header" || name === "aside") && (inherited & SECTION) === 0) return inherited | MENU;
    const landmark = attributes !== NO_ATTRIBUTES && CONTAINERS.has(name) ? landmarkOf(attributes) : undefined;
    if (landmark === "menu") return inherited | MENU;
    if (landmark !== "main" && (inherited & MAIN) === 0) return inherited;
    return (inherited & (CONCEALED | SKIPPED)) === 0
      ? (inherited | MAIN | SECTION) & ~(BOILERPLATE | MENU)
      : inherited & ~MAIN;
  }

  #openBlock(name: string, attributes: Readonly<Record<string, string>>): void {
    if ((this.#current & MAIN) !== 0) {
      if (!this.#hasMain) this.#body.restart();
      this.#hasMain = true;
      this.#openMains += 1;
    }
    this.#readAttributes(name, attributes);
    this.#breakLine();
  }

  #readAttributes(name: string, attributes: Readonly<Record<string, string>>): void {
    if (name === "html" && this.#names[0] !== "") this.#language = attributes["lang"]?.split(/[-_]/)[0]?.toLowerCase();
    else if (name === "iframe") this.#noteFrame(attributes["srcdoc"]);
    else if (name === "img") this.#add(this.#shortened(attributes["alt"]));
    else if (name === "meta") this.#readMeta(attributes);
  }

  #readMeta({ name = "", property = "", content }: Readonly<Record<string, string>>): void {
    const isOfPage = (this.#current & (SKIPPED | CONCEALED)) === 0;
    if (name.toLowerCase() === "description") {
      const description = this.#shortened(content);
      if (this.#description === "" && isOfPage) this.#description = description;
      else this.#add(description);
    } else if (this.#metaTitle === "" && isOfPage && (META_TITLE.test(name) || META_TITLE.test(property))) {
      this.#metaTitle = tidy(content?.slice(0, this.#caps.titleChars) ?? "");
    }
  }

  #noteFrame(page: string | undefined): void {
    if (page !== undefined && ((this.#kinds.at(-2) ?? 0) & SKIPPED) === 0) this.frames.push(page);
  }

  /** Style sheets set links apart from each other, and raise the numbers of footnotes. */
  #afterTag(text: string): string {
    if (!isWordCharacter(text, 0) || !isWordCharacter(this.#last, this.#last.length - 1)) return text;
    const isLink = ((this.#opened ?? 0) & LINK) !== 0;
    if (isLink && (this.#closed & LINK) !== 0) return ` ${text}`;
    return /^\d{1,3}$/.test(text) ? this.#mark(isLink) + text + LEVEL : text;
  }

  #mark(isRaised: boolean): string {
    this.#hasMarks = true;
    return isRaised ? RAISED : LOWERED;
  }

  get #isBoilerplate(): boolean {
    return (this.#current & (BOILERPLATE | MENU)) !== 0 || (this.#hasMain && this.#openMains === 0);
  }

  #breakLine(): void {
    this.#last = "";
    if ((this.#current & SKIPPED) !== 0) return;
    if ((this.#current & CONCEALED) !== 0) this.#conceal("\n");
    else if (this.#isBoilerplate) this.#body.addMenu("\n");
    else this.#body.endLine();
  }

  #conceal(text: string): void {
    if (this.#concealedChars <= this.#caps.bodyChars) this.#concealed.push(text);
    this.#concealedChars += text.trim().length;
  }

  #shortened(text: string | undefined): string {
    if (text === undefined) return "";
    if (text.length <= ATTRIBUTE_CHARS) return ` ${text} `;
    if ((this.#current & SKIPPED) === 0) this.#conceal(`\n${text}\n`);
    return ` ${text.slice(0, ATTRIBUTE_CHARS)} `;
  }

  #add(text: string): void {
    const now = this.#current;
    if ((now & SKIPPED) !== 0) return;
    this.#last = text;
    this.#opened = undefined;
    this.#closed = 0;
    if ((now & CONCEALED) !== 0) {
      this.#conceal(text);
      return;
    }
    if (this.#isBoilerplate) this.#body.addMenu(text);
    else this.#body.add(text, (now & LINK) !== 0);
    if ((now & (HEADING | BOILERPLATE)) !== HEADING || this.#headingChars >= this.#caps.headingChars) return;
    this.#headings.push(text);
    this.#headingChars += text.length;
  }
}

/**
 * How the markup is parsed. In `xhtml`, any element can close itself, as in `<p/>`; browsers accept that only in pages
 * that are served as XHTML.
 */
export type Markup = "html" | "xhtml" | "xml";

/** Text of a page, under caps. */
export function extractHtml(
  html: string,
  caps: ExtractionCaps,
  nowMs: () => number,
  markup: Markup = "html",
): HtmlText {
  const collector = new TextCollector(caps);
  const deadlineMs = nowMs() + caps.timeMs;
  let isCut = false;
  const isDone = (): boolean => {
    isCut ||= collector.full || nowMs() > deadlineMs;
    return isCut;
  };
  visitElements(html, markup, collector, isDone);
  for (let depth = 0; depth < MAX_FRAME_DEPTH; depth += 1) {
    for (const frame of collector.frames.splice(0)) {
      if (isDone()) break;
      collector.beginFrame();
      readHtml(frame, collector, isDone);
    }
  }
  return collector.result(isCut);
}

/** Also closes the elements whose end tags may be omitted. */
export function visitElements(html: string, markup: Markup, visitor: ElementVisitor, isDone: () => boolean): void {
  if (markup === "html") readHtml(html, visitor, isDone);
  else readXml(html, visitor, { isDone, xmlMode: markup === "xml" });
}

function readHtml(html: string, collector: ElementVisitor, isDone: () => boolean): void {
  visitMarkup(html, {
    isDone,
    wantsAllAttributes: collector.wantsAllAttributes === true,
    open: (name, attributes, hasSlash) => {
      const ended = endedBy(name);
      if (ended !== undefined) collector.closeInnermost(ended);
      collector.open(name, attributes);
      const isOpen = !isVoid(name) && !(hasSlash && collector.isForeign);
      if (!isOpen) collector.close(name);
      return isOpen;
    },
    close: (name) => collector.close(name),
    text: (text) => collector.text(text),
  });
}

interface XmlRules {
  readonly isDone: () => boolean;
  readonly xmlMode: boolean;
}

function readXml(text: string, collector: ElementVisitor, { isDone, xmlMode }: XmlRules): void {
  const parser = new Parser(
    {
      onopentag: (name, attributes) => collector.open(name, attributes),
      onclosetag: (name) => collector.close(name),
      ontext: (part) => collector.text(part),
    },
    { xmlMode, lowerCaseTags: true, recognizeSelfClosing: true, recognizeCDATA: true },
  );
  for (let at = 0; at < text.length; at += PARSE_CHUNK_CHARS) {
    if (isDone()) return;
    parser.write(text.slice(at, at + PARSE_CHUNK_CHARS));
  }
  parser.end();
}

const VOID = new Set(
  "area base basefont bgsound br col embed frame hr img input keygen link meta param source track wbr".split(" "),
);

/** Whether an element cannot have content. */
const isVoid = (name: string): boolean => VOID.has(name);

const ending = (names: string, ended: string) => {
  const set: ReadonlySet<string> = new Set(ended.split(" "));
  return names.split(" ").map((name) => [name, set] as const);
};

const ENDED = new Map([
  ...ending(
    "address article aside blockquote center details dialog div dl fieldset figcaption figure footer form header hr main menu nav ol p pre section summary table ul",
    "p",
  ),
  ...ending("h1 h2 h3 h4 h5 h6", "p h1 h2 h3 h4 h5 h6"),
  ...ending("li", "p li"),
  ...ending("dt dd", "p dt dd"),
  ...ending("td th", "p td th"),
  ...ending("tr", "p td th tr"),
  ...ending("tbody tfoot", "p td th tr thead tbody tfoot"),
  ...ending("rt rp", "rt rp"),
  ...ending("a", "a"),
  ...ending("option", "option"),
  ...ending("optgroup", "option optgroup"),
  ...ending("button input select textarea", "option optgroup select"),
  ...ending("body", "head"),
]);

/** The elements that end when one of this name begins directly in them. */
const endedBy = (name: string): ReadonlySet<string> | undefined => ENDED.get(name);
