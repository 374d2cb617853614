/**
 * Extracts title, headings and body text from HTML and XML. No tree is built, so nesting costs nothing. Scripts and styles are left
 * out; block elements break lines so that words never run together.
 */
import { Parser } from "htmlparser2";
import type { Omission } from "../../model/search/text-omissions.ts";
import { isConcealed } from "./concealment.ts";
import {
  BLOCK,
  BOILERPLATE,
  CONCEALED,
  elementNamed,
  FOREIGN,
  HEADING,
  LINK,
  MAIN,
  type MarkupElement,
  MENU,
  SECTION,
  SKIPPED,
  SUBSCRIPT,
  SUPERSCRIPT,
  TITLE,
} from "./elements.ts";
import type { ExtractionCaps } from "./extraction-caps.ts";
import { type MarkupVisitor, NO_ATTRIBUTES, visitMarkup } from "./html-tokenizer.ts";
import { landmarkOf } from "./landmarks.ts";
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

/** The kinds of an element that its descendants do not inherit. */
const OWN = BLOCK | MAIN | SUPERSCRIPT | SUBSCRIPT;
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

function ownKinds({ name, kinds }: MarkupElement, attributes: Readonly<Record<string, string>>): number {
  return name === "template" && attributes["shadowrootmode"] !== undefined ? BLOCK | CONCEALED | BOILERPLATE : kinds;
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
  closeInnermost(names: readonly string[]): void {
    for (let last = this.#names.at(-1); last !== undefined && names.includes(last); last = this.#names.at(-1)) {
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

  open(name: string, attributes: Readonly<Record<string, string>>, element: MarkupElement): void {
    const own = ownKinds(element, attributes);
    let kinds = (this.#current & ~OWN) | own;
    // Most elements have no attribute that matters.
    const isPlain = attributes === NO_ATTRIBUTES && name !== "dialog";
    if (!isPlain && (kinds & CONCEALED) === 0 && isConcealed(name, attributes)) kinds |= CONCEALED;
    if ((own & BLOCK) !== 0) kinds = this.#ofBlock(element, attributes, kinds);
    else if (own === LINK && !isPlain && attributes["name"] !== undefined) kinds &= ~LINK;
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
    let closed = at < 0 ? elementNamed(name).kinds : 0;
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
    return this.#body.isFull || this.#isTooDeep();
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
    if (this.#isTooDeep()) return "too-deep";
    return this.#body.isFull ? "too-long" : "too-slow";
  }

  #isTooDeep(): boolean {
    return this.#names.length > this.#caps.depth;
  }

  #ofBlock(
    { name, isContainer }: MarkupElement,
    attributes: Readonly<Record<string, string>>,
    inherited: number,
  ): number {
    // Only the first title counts: a feed has one for each entry, and pictures have titles of their own.
    if (name === "title" && (inherited & (BOILERPLATE | SKIPPED)) === 0 && this.#title.trim() === "") {
      return inherited | TITLE;
    }
    if ((name === "header" || name === "aside") && (inherited & SECTION) === 0) return inherited | MENU;
    const landmark = attributes !== NO_ATTRIBUTES && isContainer ? landmarkOf(attributes) : undefined;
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

  #isBoilerplate(): boolean {
    return (this.#current & (BOILERPLATE | MENU)) !== 0 || (this.#hasMain && this.#openMains === 0);
  }

  #breakLine(): void {
    this.#last = "";
    if ((this.#current & SKIPPED) !== 0) return;
    if ((this.#current & CONCEALED) !== 0) this.#conceal("\n");
    else if (this.#isBoilerplate()) this.#body.addMenu("\n");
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
    if (this.#isBoilerplate()) this.#body.addMenu(text);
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
      visitElements(frame, "html", collector, isDone);
    }
  }
  return collector.result(isCut);
}

/** Also closes the elements whose end tags may be omitted. */
export function visitElements(html: string, markup: Markup, visitor: ElementVisitor, isDone: () => boolean): void {
  if (markup === "html") visitMarkup(html, new ElementEnds(visitor, isDone));
  else readXml(html, visitor, { isDone, xmlMode: markup === "xml" });
}

/** A class, because V8 discards the tokenizer's compiled code when it meets a new closure. */
class ElementEnds implements MarkupVisitor {
  readonly #visitor: ElementVisitor;
  readonly isDone: () => boolean;
  readonly wantsAllAttributes: boolean;

  constructor(visitor: ElementVisitor, isDone: () => boolean) {
    this.#visitor = visitor;
    this.isDone = isDone;
    this.wantsAllAttributes = visitor.wantsAllAttributes === true;
  }

  open(
    name: string,
    attributes: Readonly<Record<string, string>>,
    hasSlash: boolean,
    _from: number,
    _to: number,
    element: MarkupElement,
  ): boolean {
    const visitor = this.#visitor;
    if (element.ends.length > 0) visitor.closeInnermost(element.ends);
    visitor.open(name, attributes, element);
    const isOpen = !element.isVoid && !(hasSlash && visitor.isForeign);
    if (!isOpen) visitor.close(name);
    return isOpen;
  }

  close(name: string): void {
    this.#visitor.close(name);
  }

  text(text: string): void {
    this.#visitor.text(text);
  }
}

interface XmlRules {
  readonly isDone: () => boolean;
  readonly xmlMode: boolean;
}

function readXml(text: string, collector: ElementVisitor, { isDone, xmlMode }: XmlRules): void {
  const parser = new Parser(
    {
      onopentag: (name, attributes) => collector.open(name, attributes, elementNamed(name)),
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
