/** Extracts the text of office documents: ZIP files that contain XML (Office Open XML and OpenDocument). */
import { type DocumentText, type ReadingLimits, usefulTitle } from "./document-text.ts";
import { visitXml } from "./visit-xml.ts";
import type { ZipParts } from "./zip-parts.ts";

/** The parts that contain text, by application. A file has the parts of only one. */
const TEXTS = [
  // The body comes before the footnotes.
  /^word\/(?:document|endnotes|footnotes)\d*\.xml$/,
  /^ppt\/(?:slides|notesSlides)\/[^/]+\.xml$/,
  /^xl\/(?:sharedStrings|workbook|worksheets\/[^/]+)\.xml$/,
  /^content\.xml$/,
] as const;
const PROPERTIES = /^(?:docProps\/core|meta)\.xml$/;

/** Elements that hold text: `t` in Open XML, paragraphs and headings in OpenDocument. */
const OPEN_XML: ReadonlySet<string> = new Set(["t"]);
const OPEN_DOCUMENT: ReadonlySet<string> = new Set(["p", "h"]);
/** Elements that end a line: paragraphs, headings and cell texts. */
const LINES: ReadonlySet<string> = new Set(["p", "h", "si", "is"]);
const GAPS: ReadonlySet<string> = new Set(["br", "cr", "tab", "s", "line-break"]);
/** Phonetic guides, tracked deletions, and fallback content for drawings. */
const SKIPPED: ReadonlySet<string> = new Set(["rPh", "tracked-changes", "Fallback"]);
/** Word names its styles in the author's language. */
const HEADING_STYLE = /^(?:heading|title|subtitle|berschrift|titel|untertitel|titre|ttulo|titolo|kop)\d*$/i;

/**
 * @returns `undefined` for a ZIP file of another kind
 * @throws when a part is corrupt
 */
export async function officeText(zip: ZipParts, limits: ReadingLimits): Promise<DocumentText | undefined> {
  const texts = TEXTS.find((parts) => zip.names.some((name) => parts.test(name)));
  if (texts === undefined) return undefined;
  const written = zip.names.includes("content.xml") ? OPEN_DOCUMENT : OPEN_XML;
  const collector = new Collector(written, limits);
  for (const name of zip.names.filter((part) => texts.test(part)).toSorted(byNumber)) {
    if (!collector.isDone()) visitXml(await zip.text(name), collector);
  }
  const { title, language } = await propertiesOf(zip, limits);
  return { ...collector.result(), title: usefulTitle(title, limits.titleChars), language };
}

/** Sorts slide 10 after slide 9. */
function byNumber(one: string, other: string): number {
  return one.localeCompare(other, "en", { numeric: true });
}

async function propertiesOf(zip: ZipParts, { titleChars, isLate }: ReadingLimits) {
  const found: { title?: string; language?: string } = {};
  const name = zip.names.find((part) => PROPERTIES.test(part));
  let open = "";
  visitXml(name === undefined ? "" : await zip.text(name), {
    open: (element) => {
      open = element;
    },
    close: () => {
      open = "";
    },
    text: (text) => {
      if (open === "title" || open === "language") found[open] = ((found[open] ?? "") + text).slice(0, titleChars);
    },
    isDone: isLate,
  });
  return { title: found.title, language: found.language };
}

/** Collects the text of the parts of one file. */
class Collector {
  readonly #written: ReadonlySet<string>;
  readonly #limits: ReadingLimits;
  readonly #body: string[] = [];
  readonly #headings: string[] = [];
  #bodyChars = 0;
  #headingChars = 0;
  /** Number of open text elements and of open skipped elements. */
  #writtenDepth = 0;
  #skippedDepth = 0;
  /** The element whose end tag ends the current heading. */
  #heading: string | undefined;

  constructor(written: ReadonlySet<string>, limits: ReadingLimits) {
    this.#written = written;
    this.#limits = limits;
  }

  readonly isDone = (): boolean => this.#bodyChars >= this.#limits.bodyChars || this.#limits.isLate();

  readonly open = (name: string, attributes: Readonly<Record<string, string>>): void => {
    if (SKIPPED.has(name)) this.#skippedDepth += 1;
    if (this.#written.has(name)) this.#writtenDepth += 1;
    if (GAPS.has(name)) this.#add(" ");
    if (name === "sheet") this.#add(`${attributes["name"] ?? ""}\n`);
    this.#heading ??= headingBegins(name, attributes);
  };

  readonly close = (name: string): void => {
    if (SKIPPED.has(name)) this.#skippedDepth -= 1;
    if (this.#written.has(name)) this.#writtenDepth -= 1;
    if (LINES.has(name)) this.#add("\n");
    if (name === this.#heading) this.#heading = undefined;
  };

  readonly text = (text: string): void => {
    if (this.#writtenDepth > 0 && this.#skippedDepth === 0) this.#add(text);
  };

  result(): Pick<DocumentText, "headings" | "body"> {
    const tidy = (parts: readonly string[], chars: number) =>
      parts
        .join("")
        .replace(/\n\s*\n/g, "\n")
        .slice(0, chars)
        .trim();
    return {
      body: tidy(this.#body, this.#limits.bodyChars),
      headings: tidy(this.#headings, this.#limits.headingChars),
    };
  }

  #add(text: string): void {
    this.#body.push(text);
    this.#bodyChars += text.length;
    if (this.#heading === undefined || this.#headingChars >= this.#limits.headingChars) return;
    this.#headings.push(text);
    this.#headingChars += text.length;
  }
}

/** @returns the element that ends the heading that begins here */
function headingBegins(name: string, attributes: Readonly<Record<string, string>>): string | undefined {
  if (name === "h") return "h";
  if (name === "pStyle" && HEADING_STYLE.test(attributes["val"] ?? "")) return "p";
  if (name === "ph" && /^(?:ctrT|t)itle$/.test(attributes["type"] ?? "")) return "sp";
  return name === "frame" && attributes["class"] === "title" ? "frame" : undefined;
}
