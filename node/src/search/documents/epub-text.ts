/** Extracts the text of an EPUB 2 or 3 book: a ZIP file with XHTML pages and a list of their reading order. */
import { posix } from "node:path";
import { addMarkup } from "./attachment-text.ts";
import type { DocumentDraft } from "./document-draft.ts";
import { type DocumentProperties, usefulTitle } from "./document-text.ts";
import { visitXml } from "./visit-xml.ts";
import type { ZipParts } from "./zip-parts.ts";

const CONTAINER = "META-INF/container.xml";

/**
 * @returns `undefined` for a ZIP file of another kind
 * @throws when a part is corrupt
 */
export async function epubText(zip: ZipParts, draft: DocumentDraft): Promise<DocumentProperties | undefined> {
  if (!zip.names.includes(CONTAINER)) return undefined;
  const { limits } = draft;
  let packagePath = "";
  visitXml(await zip.text(CONTAINER), {
    open: (name, attributes) => {
      if (name === "rootfile") packagePath ||= attributes["full-path"] ?? "";
    },
    isDone: draft.isDone,
  });
  const book = readPackage(await zip.text(packagePath), draft);
  const locked = await encryptedParts(zip, draft);
  const names = new Set(zip.names);
  for (const href of book.pages) {
    if (draft.isDone()) break;
    const path = posix.join(posix.dirname(packagePath), href);
    if (locked.has(path) || !names.has(path)) {
      draft.omit(locked.has(path) ? "encrypted" : "damaged");
      continue;
    }
    addMarkup(await zip.text(path), draft, "xhtml");
  }
  return { title: usefulTitle(book.title, limits.titleChars), language: book.language || undefined };
}

async function encryptedParts(zip: ZipParts, { isDone }: DocumentDraft): Promise<ReadonlySet<string>> {
  const paths = new Set<string>();
  visitXml(await zip.text("META-INF/encryption.xml"), {
    open: (name, { URI = "" }) => {
      if (name === "CipherReference") paths.add(decoded(URI));
    },
    isDone,
  });
  return paths;
}

function readPackage(xml: string, { isDone, limits: { titleChars } }: DocumentDraft) {
  const paths = new Map<string, string>();
  const pages: string[] = [];
  /** Pages outside of the reading order, such as those with notes. */
  const others: string[] = [];
  const metadata = { title: "", language: "" };
  let open = "";
  visitXml(xml, {
    open: (name, { id = "", href = "", idref = "", "media-type": type }) => {
      open = name;
      if (name === "item") paths.set(id, href);
      if (name === "item" && type === "application/xhtml+xml") others.push(decoded(href));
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
    isDone,
  });
  return { pages: new Set([...pages, ...others]), title: metadata.title, language: metadata.language };
}

function decoded(path: string): string {
  try {
    return decodeURIComponent(path);
  } catch {
    return path;
  }
}
