/**
 * Extracts the text of a PDF page by page. The title comes from the metadata, or else from the largest text on the
 * first page. Headings come from the table of contents. Comments, filled forms and attached documents are read too.
 */

import { type FileHandle, open } from "node:fs/promises";
import { createRequire } from "node:module";
import { dirname, join } from "node:path";
import { pathToFileURL } from "node:url";
import { LEVEL, RAISED } from "../text/raised-text.ts";
import type { DocumentDraft } from "./document-draft.ts";
import { type DocumentProperties, usefulTitle } from "./document-text.ts";
import { encrypted } from "./errors.ts";
import { hasScannedPage } from "./pdf-scans.ts";

type Pdfjs = typeof import("pdfjs-dist/legacy/build/pdf.min.mjs");
type PdfDocument = Awaited<ReturnType<Pdfjs["getDocument"]>["promise"]>;
type TextItem = Awaited<ReturnType<Awaited<ReturnType<PdfDocument["getPage"]>>["getTextContent"]>>["items"][number];

const FOLDER = dirname(createRequire(import.meta.url).resolve("pdfjs-dist/package.json"));
/** The library's parser. In Node it runs in the thread that loads it. */
const PARSER = pathToFileURL(join(FOLDER, "legacy/build/pdf.worker.min.mjs")).href;
/** Far longer than any book. */
const MAX_PAGES = 10_000;
/** Minimum ratio of a title's font size to the page's usual font size. */
const LARGER = 1.15;
/** Tolerance for rounding when font sizes are compared. */
const SAME_SIZE = 0.95;
/** A superscript is at most this large, and at least this far above the line, relative to the text beside it. */
const SUPERSCRIPT = { size: 0.85, rise: 0.15 } as const;
const TITLE_CHARS = { min: 4, max: 300 } as const;
/** A word hyphenated at a line break. */
const HYPHENATED_WORD = /(?<=\p{L})[-\u00ad\u2010]\n(?=\p{Ll})/gu;

/** Loads the library, which warns on the console that it cannot render. */
async function loadPdfjs(): Promise<Pdfjs> {
  const { warn } = console;
  console.warn = () => {};
  try {
    const pdfjs = await import("pdfjs-dist/legacy/build/pdf.min.mjs");
    pdfjs.GlobalWorkerOptions.workerSrc = PARSER;
    process.on("unhandledRejection", ignorePagesReadAhead);
    return pdfjs;
  } finally {
    console.warn = warn;
  }
}
let loaded: Promise<Pdfjs> | undefined;

/**
 * The parser prefetches all pages and abandons those after a missing one. If such a page is corrupt, its rejection is
 * unhandled and Node would terminate the thread.
 */
function ignorePagesReadAhead(reason: unknown): void {
  const error = reason instanceof Error ? reason : new Error(String(reason));
  if (!error.stack?.includes(PARSER)) throw error;
}

/**
 * @param document - its bytes, which the library takes ownership of, or a file path
 * @throws what the library throws: it is not a PDF, is corrupt, or needs a password
 */
export async function pdfText(document: Uint8Array | string, draft: DocumentDraft): Promise<DocumentProperties> {
  loaded ??= loadPdfjs();
  const pdfjs = await loaded;
  await using file = typeof document === "string" ? await open(document) : undefined;
  const task = pdfjs.getDocument({
    ...(file === undefined ? { data: document as Uint8Array } : await partsOf(file, pdfjs)),
    verbosity: 0,
    // Chinese, Japanese and Korean documents that reference a CMap are unreadable without these tables.
    cMapUrl: `${join(FOLDER, "cmaps")}/`,
    cMapPacked: true,
    useSystemFonts: false,
    disableFontFace: true,
    useWasm: false,
    // No picture is ever decoded.
    maxImageSize: 0,
  });
  try {
    return await textOf(await task.promise, draft, pdfjs);
  } catch (error) {
    throw error instanceof Error && error.name === "PasswordException" ? encrypted() : error;
  } finally {
    await task.destroy();
  }
}

/** Lets the library read only the ranges it needs: large files are mostly images. */
async function partsOf(file: FileHandle, { PDFDataRangeTransport }: Pdfjs) {
  const { size } = await file.stat();
  const range = new PDFDataRangeTransport(size, undefined);
  range.requestDataRange = (begin, end) => {
    file.read(new Uint8Array(end - begin), 0, end - begin, begin).then(
      ({ buffer, bytesRead }) => range.onDataRange(begin, buffer.subarray(0, bytesRead)),
      // The document has been closed, because its time was up.
      () => undefined,
    );
  };
  return { range, disableAutoFetch: true, disableStream: true };
}

async function textOf(document: PdfDocument, draft: DocumentDraft, pdfjs: Pdfjs): Promise<DocumentProperties> {
  const { info } = await document.getMetadata().catch(() => ({ info: {} as Readonly<Record<string, unknown>> }));
  const { titleChars, headingChars } = draft.limits;
  let largest = "";
  const attached = new Set<string>();
  const pages: string[] = [];
  for (let number = 1; number <= Math.min(document.numPages, MAX_PAGES); number += 1) {
    // Loading the parser counts as time, too, and must not leave a document without any text.
    if (number > 1 && draft.isDone()) break;
    const items = await addPage(document, number, draft, attached);
    pages.push(items.map(({ str }) => str).join(""));
    if (number === 1) largest = largestLetters(items);
  }
  if (document.numPages > MAX_PAGES) draft.omit("too-long");
  draft.addHeading(await headingsOf(document, headingChars));
  await addAttachments(document, attached, draft);
  if (await hasScannedPage(document, pages, pdfjs, draft)) draft.omit("no-text");
  const language = info["Language"];
  return {
    title: usefulTitle(info["Title"], titleChars) || usefulTitle(largest, titleChars),
    language: typeof language === "string" ? language : undefined,
  };
}

/**
 * A corrupt page does not affect the others.
 *
 * @param attached - receives the ids of the files that are pinned to the page
 */
async function addPage(
  document: PdfDocument,
  number: number,
  draft: DocumentDraft,
  attached: Set<string>,
): Promise<readonly TextItem[]> {
  try {
    const page = await document.getPage(number);
    const { items } = await page.getTextContent();
    draft.add(
      linesOf(items.map((item, at) => (isRaised(items, at) ? { ...item, str: RAISED + item.str + LEVEL } : item))),
    );
    for (const { subtype, contentsObj, fieldValue, fileId } of await page.getAnnotations()) {
      if (subtype === "FileAttachment" && fileId) attached.add(fileId);
      // A pop-up repeats the comment that it belongs to.
      if (subtype !== "Popup" && subtype !== "Link") draft.add(contentsObj?.str ?? "");
      if (fieldValue !== "Off") draft.add([fieldValue ?? []].flat().join(" "));
    }
    page.cleanup();
    return items;
  } catch {
    draft.omit("damaged");
    return [];
  }
}

async function addAttachments(document: PdfDocument, ofPages: Set<string>, draft: DocumentDraft): Promise<void> {
  const listed = await document.getAttachments().catch(() => {
    draft.omit("damaged");
    return null;
  });
  for (const id of new Set([...(listed?.keys() ?? []), ...ofPages])) {
    const content = listed?.get(id)?.content;
    await draft.addEmbedded(async () => content ?? (await document.getAttachmentContent(id)) ?? new Uint8Array());
  }
}

function isRaised(items: readonly TextItem[], at: number): boolean {
  const [before, item, after] = [items[at - 1], items[at], items[at + 1]];
  const isAbove = (other: TextItem | undefined): boolean => {
    if (item === undefined || other === undefined || item.height > other.height * SUPERSCRIPT.size) return false;
    const rise = item.transform[5] - other.transform[5];
    return item.str.trim() !== "" && rise > other.height * SUPERSCRIPT.rise && rise < other.height;
  };
  return isAbove(before) || isAbove(after);
}

function linesOf(items: readonly TextItem[]): string {
  return items
    .map(({ str, hasEOL }) => (hasEOL ? `${str}\n` : str))
    .join("")
    .replace(HYPHENATED_WORD, "");
}

/** The first text in the page's largest font, unless most of the page uses that size. */
function largestLetters(items: readonly TextItem[]): string {
  const written = items.filter(({ str }) => /\p{L}/u.test(str));
  const heights = written.map(({ height }) => height).toSorted((a, b) => a - b);
  const maxHeight = heights.at(-1) ?? 0;
  if (maxHeight < (heights[heights.length >> 1] ?? 0) * LARGER) return "";
  const isLarge = ({ height, str }: TextItem) => height >= maxHeight * SAME_SIZE || str.trim() === "";
  const start = items.findIndex(({ height, str }) => height >= maxHeight * SAME_SIZE && /\p{L}/u.test(str));
  const end = items.findIndex((item, at) => at > start && !isLarge(item));
  const title = linesOf(items.slice(start, end < 0 ? undefined : end)).trim();
  return title.length >= TITLE_CHARS.min && title.length <= TITLE_CHARS.max ? title : "";
}

async function headingsOf(document: PdfDocument, maxChars: number): Promise<string> {
  const waiting = [...((await document.getOutline().catch(() => null)) ?? [])].toReversed();
  let headings = "";
  for (let chapter = waiting.pop(); chapter !== undefined && headings.length < maxChars; chapter = waiting.pop()) {
    headings += `${chapter.title}\n`;
    waiting.push(...chapter.items.toReversed());
  }
  return headings.slice(0, maxChars).trim();
}
