/** Extracts the text of an EPUB 2 or 3 book: a ZIP file with XHTML pages and a list of their reading order. */
import { posix } from "node:path";
import { extractHtml } from "../text/html-text.ts";
import { type DocumentText, type ReadingLimits, usefulTitle } from "./document-text.ts";
import { visitXml } from "./visit-xml.ts";
import type { ZipParts } from "./zip-parts.ts";

const CONTAINER = "META-INF/container.xml";
/** Maximum nesting depth; deeper markup is malicious. */
const MAX_DEPTH = 2_000;

/**
 * @returns `undefined` for a ZIP file of another kind
 * @throws when a part is corrupt
 */
export async function epubText(zip: ZipParts, limits: ReadingLimits): Promise<DocumentText | undefined> {
  if (!zip.names.includes(CONTAINER)) return undefined;
  let packagePath = "";
  visitXml(await zip.text(CONTAINER), {
    open: (name, attributes) => {
      if (name === "rootfile") packagePath ||= attributes["full-path"] ?? "";
    },
    isDone: limits.isLate,
  });
  const book = readPackage(await zip.text(packagePath), limits);
  const pages = [];
  let chars = 0;
  for (const href of book.pages) {
    if (chars >= limits.bodyChars || limits.isLate()) break;
    const html = await zip.text(posix.join(posix.dirname(packagePath), href));
    // The caller tracks the time: this clock stays at 0 until the deadline passes.
    const caps = { ...limits, timeMs: 0, depth: MAX_DEPTH };
    const page = extractHtml(html, caps, () => Number(limits.isLate()), "xhtml");
    pages.push(page);
    chars += page.body.length;
  }
  return {
    title: usefulTitle(book.title, limits.titleChars),
    language: book.language === "" ? undefined : book.language,
    body: pages
      .map(({ body }) => body)
      .join("\n")
      .slice(0, limits.bodyChars),
    headings: pages
      .map(({ headings }) => headings)
      .join("\n")
      .slice(0, limits.headingChars)
      .trim(),
  };
}

function readPackage(xml: string, { isLate, titleChars }: ReadingLimits) {
  const paths = new Map<string, string>();
  const pages: string[] = [];
  const metadata = { title: "", language: "" };
  let open = "";
  visitXml(xml, {
    open: (name, { id = "", href = "", idref = "" }) => {
      open = name;
      if (name === "item") paths.set(id, href);
      // The manifest comes before the reading order.
      const path = name === "itemref" ? paths.get(idref) : undefined;
      if (path !== undefined) pages.push(decoded(path));
    },
    close: (name) => {
      open = "";
      // A book can have further titles, such as that of its series.
      if (name === "title" && metadata.title.trim() !== "") metadata.title = `${metadata.title.trim()}\0`;
    },
    text: (text) => {
      if (open === "title" && !metadata.title.endsWith("\0"))
        metadata.title = (metadata.title + text).slice(0, titleChars);
      if (open === "language") metadata.language ||= text.trim();
    },
    isDone: isLate,
  });
  return { pages, title: metadata.title, language: metadata.language };
}

function decoded(path: string): string {
  try {
    return decodeURIComponent(path);
  } catch {
    return path;
  }
}
