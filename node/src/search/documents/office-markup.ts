/** Turns the elements of one part of an office document into lines of text. */
import { LEVEL, RAISED } from "../text/raised-text.ts";
import type { DocumentDraft } from "./document-draft.ts";
import type { XmlVisitor } from "./visit-xml.ts";

type Attributes = Readonly<Record<string, string>>;
type PartVisitor = XmlVisitor & { readonly end: () => void };

const namesOf = (names: string): ReadonlySet<string> => new Set(names.split(" "));

interface Line {
  text: string;
  /** The depth of its element. */
  readonly depth: number;
}

/** Notes, comments and text boxes are inside of a paragraph. Their lines follow it, so that they split no word or phrase. */
class Lines {
  readonly #draft: DocumentDraft;
  readonly #open: Line[] = [];
  #inner: string[] = [];
  #depth = 0;
  /** The depths of the element that is being skipped, and of the one that holds a heading. */
  #skipped: number | undefined;
  #heading: number | undefined;

  constructor(draft: DocumentDraft) {
    this.#draft = draft;
  }

  get depth(): number {
    return this.#depth;
  }

  enter(isLine: boolean): void {
    this.#depth += 1;
    if (isLine) this.#open.push({ text: "", depth: this.#depth });
  }

  leave(): void {
    if (this.#open.at(-1)?.depth === this.#depth) this.#endLine();
    if (this.#skipped === this.#depth) this.#skipped = undefined;
    if (this.#heading === this.#depth) this.#heading = undefined;
    this.#depth -= 1;
  }

  /** Leaves out the rest of the open element at this depth. */
  skip(depth = this.#depth): void {
    this.#skipped ??= depth;
  }

  /** The lines of the open element at this depth are headings. By default, that is the current line. */
  markHeading(depth = this.#open.at(-1)?.depth): void {
    this.#heading ??= depth;
  }

  write(text: string): void {
    const line = this.#open.at(-1);
    if (line !== undefined && this.#skipped === undefined) line.text += text;
  }

  /** Adds a line that an attribute holds. */
  writeApart(text: string | undefined): void {
    if (text === undefined || this.#skipped !== undefined) return;
    if (this.#open.length === 0) this.#draft.add(text);
    else this.#inner.push(text);
  }

  /** Changes the text of the current line. */
  rewrite(change: (text: string) => string): void {
    const line = this.#open.at(-1);
    if (line !== undefined) line.text = change(line.text);
  }

  readonly end = (): void => {
    while (this.#open.length > 0) this.#endLine();
  };

  #endLine(): void {
    const text = this.#open.pop()?.text.replace(/ {2,}/g, " ") ?? "";
    if (this.#heading !== undefined && (this.#open.at(-1)?.depth ?? 0) < this.#heading) this.#draft.addHeading(text);
    if (this.#open.length > 0) {
      this.#inner.push(text);
      return;
    }
    for (const line of [text, ...this.#inner]) this.#draft.add(line);
    this.#inner = [];
  }
}

/** Removes the codes for position, font, colour and page number from the header or footer of a sheet. */
export function sheetMarginText(coded: string): string {
  const plain = (code: string): string => (code === "&&" ? "&" : /^&[LCRPNDTAFZG]$/.test(code) ? " " : "");
  return coded.replace(/&(?:"[^"]{0,100}"|K[\dA-Fa-f+-]{6}|\d{1,3}|.)/g, plain);
}

const MARGINS = namesOf("oddHeader oddFooter evenHeader evenFooter firstHeader firstFooter");
/** Paragraphs, texts of cells, values of cells and charts, comments, and phonetic guides. */
const OPEN_XML_LINES = namesOf(`p si is v text rt ${[...MARGINS].join(" ")}`);
const OPEN_XML_TEXTS = namesOf(`t v text ${[...MARGINS].join(" ")}`);
const OPEN_XML_GAPS = namesOf("br cr tab ptab sym footnoteReference endnoteReference");
/** Phonetic guides of cells, the former places of moved text, and fallback content for drawings. */
const OPEN_XML_SKIPPED = namesOf("rPh moveFrom Fallback");
/** Names of sheets, decorative text, and descriptions of pictures. */
const TEXT_ATTRIBUTES: ReadonlyMap<string, string> = new Map([
  ["sheet", "name"],
  ["textpath", "string"],
  ["docPr", "descr"],
  ["cNvPr", "descr"],
]);
/** Word names its styles in the author's language. */
const HEADING_STYLE = /^(?:heading|title|subtitle|berschrift|titel|untertitel|titre|ttulo|titolo|kop)\d*$/i;

/** @param isLayout - whether placeholders hold prompts */
export function openXmlVisitor(draft: DocumentDraft, isLayout: boolean): PartVisitor {
  const lines = new Lines(draft);
  let isText = false;
  let isRaised = false;
  let shape = 0;
  /** Whether the value of the cell is the number of a shared string, a truth value or an error. */
  let isCoded = false;
  const notePlace = (name: string, { t = "" }: Attributes): void => {
    if (name === "sp") shape = lines.depth;
    if (name === "c") isCoded = /^[sbe]$/.test(t);
  };
  const notePlaceholder = (type: string): void => {
    if (isLayout) lines.skip(shape || undefined);
    else if (/^(?:ctrT|t)itle$/.test(type)) lines.markHeading(shape || undefined);
  };
  const noteFormat = (name: string, { val = "", type = "", baseline = "" }: Attributes): void => {
    if (name === "pStyle" && HEADING_STYLE.test(val)) lines.markHeading();
    if (name === "ph") notePlaceholder(type);
    if (name === "r" || name === "rPr") isRaised = Number.parseInt(baseline, 10) > 0;
    if (name === "vertAlign") isRaised = val === "superscript";
  };
  return {
    open: (name, attributes) => {
      lines.enter(OPEN_XML_LINES.has(name));
      isText = OPEN_XML_TEXTS.has(name);
      notePlace(name, attributes);
      noteFormat(name, attributes);
      if (OPEN_XML_SKIPPED.has(name) || (name === "v" && isCoded)) lines.skip();
      if (OPEN_XML_GAPS.has(name)) lines.write(" ");
      if (name === "noBreakHyphen") lines.write("-");
      lines.writeApart(attributes[TEXT_ATTRIBUTES.get(name) ?? ""]);
    },
    close: (name) => {
      if (MARGINS.has(name)) lines.rewrite(sheetMarginText);
      if (name === "r") isRaised = false;
      if (name === "sp") shape = 0;
      isText = false;
      lines.leave();
    },
    text: (text) => {
      if (isText) lines.write(isRaised ? RAISED + text + LEVEL : text);
    },
    isDone: draft.isDone,
    end: lines.end,
  };
}

/** Paragraphs, headings, descriptions of pictures, phonetic guides, formulas, and the headers and footers of slides. */
const OPEN_DOCUMENT_LINES = namesOf("p h title desc ruby-text math header-decl footer-decl");
/** Here and below, some names are those of OpenOffice.org 1, from which the format derives. */
const OPEN_DOCUMENT_GAPS = namesOf("tab tab-stop s line-break note footnote endnote mi mn mo mtext");
const PLACEHOLDERS = namesOf("sheet-name date time");
/** Deleted text, data about notes and comments, pictures, and page numbers. */
const OPEN_DOCUMENT_SKIPPED = namesOf(
  "tracked-changes note-citation footnote-citation endnote-citation creator creator-initials sender-initials date-string binary-data page-number page-count",
);

/** @param isLayout - whether placeholders hold prompts */
export function openDocumentVisitor(draft: DocumentDraft, isLayout: boolean): PartVisitor {
  const lines = new Lines(draft);
  const raisedStyles = new Set<string>();
  let style = "";
  let raised: number | undefined;
  let comment: number | undefined;
  let isSpreadsheet = false;
  const noteFormat = (name: string, attributes: Attributes): void => {
    const { "text-position": position = "", "style-name": used = "", class: kind } = attributes;
    if (name === "style") style = attributes["name"] ?? "";
    if (/^(?:text-)?properties$/.test(name) && /^(?:super|[1-9])/.test(position)) raisedStyles.add(style);
    if (name === "span" && raisedStyles.has(used)) raised ??= lines.depth;
    if (name === "h" || kind === "title") lines.markHeading(lines.depth);
  };
  const isSkipped = (name: string, attributes: Attributes): boolean => {
    if (OPEN_DOCUMENT_SKIPPED.has(name) || (name === "date" && comment === lines.depth - 1)) return true;
    // The source of a formula.
    if (name === "annotation" && "encoding" in attributes) return true;
    return isLayout && (/^(?:frame|text-box)$/.test(name) ? "class" in attributes : PLACEHOLDERS.has(name));
  };
  return {
    open: (name, attributes) => {
      lines.enter(OPEN_DOCUMENT_LINES.has(name));
      noteFormat(name, attributes);
      if (name === "annotation") comment = lines.depth;
      isSpreadsheet ||= [name, attributes["class"]].includes("spreadsheet");
      if (isSkipped(name, attributes)) lines.skip();
      if (OPEN_DOCUMENT_GAPS.has(name)) lines.write(" ");
      if (name === "table" && isSpreadsheet) lines.writeApart(attributes["name"]);
    },
    close: () => {
      if (raised === lines.depth) raised = undefined;
      if (comment === lines.depth) comment = undefined;
      lines.leave();
    },
    text: (text) => lines.write(raised === undefined ? text : RAISED + text + LEVEL),
    isDone: draft.isDone,
    end: lines.end,
  };
}
