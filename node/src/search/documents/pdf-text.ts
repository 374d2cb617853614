/**
 * Extracts the text of a PDF page by page. The title comes from the metadata, or else from the largest text on the
 * first page. Headings come from the table of contents. Comments, filled forms and attached documents are read too.
 */
import { hash } from "node:crypto";
import { open } from "node:fs/promises";
import type { DocumentDraft } from "./document-draft.ts";
import { type DocumentProperties, usefulTitle } from "./document-text.ts";
import { DocumentError, omissionOf } from "./errors.ts";
import { MAX_PAGES, PdfDocument, type PdfSource, sourceOfBytes, sourceOfFile } from "./pdf-document.ts";
import { largestLetters, pageText } from "./pdf-layout.ts";
import { runsOf } from "./pdf-runs.ts";
import { hasOwnText, isPicture } from "./pdf-scans.ts";

/**
 * @param document - its bytes, or the path of a file, of which only the needed parts are read
 * @throws when it is not a PDF, is corrupt, needs a password, or takes too much memory
 */
export async function pdfText(document: Uint8Array | string, draft: DocumentDraft): Promise<DocumentProperties> {
  if (typeof document !== "string") {
    const bytes = Buffer.from(document.buffer, document.byteOffset, document.length);
    return openInMemory(bytes, draft).read();
  }
  await using file = await open(document);
  return await new PdfReading(await sourceOfFile(file), draft).read();
}

/** Crawlers cut long files. The library finds the objects that are left, if a trailer names the catalog. */
function openInMemory(file: Buffer, draft: DocumentDraft): PdfReading {
  const reading = (bytes: Buffer) => new PdfReading(sourceOfBytes(bytes), draft);
  try {
    return reading(file);
  } catch (error) {
    const start = file.lastIndexOf(" obj", Math.max(0, file.lastIndexOf("/Catalog")));
    const catalog = /\d+\s+\d+$/.exec(file.toString("latin1", start - 20, start))?.[0];
    if (error instanceof DocumentError || catalog === undefined) throw error;
    draft.omit("damaged");
    const trailer = Buffer.from(`endobj\ntrailer << /Root ${catalog} R >>\n`);
    return reading(Buffer.concat([file.subarray(0, file.lastIndexOf("endobj")), trailer]));
  }
}

class PdfReading {
  readonly #source: PdfSource;
  readonly #draft: DocumentDraft;
  readonly #pagesWithFiles: number[] = [];
  /** A file may be pinned to many pages. */
  readonly #fileHashes = new Set<string>();
  #document: PdfDocument;
  #largest = "";
  #lastText = "";
  #hasText = false;
  #hasScan = false;

  constructor(source: PdfSource, draft: DocumentDraft) {
    this.#source = source;
    this.#draft = draft;
    this.#document = new PdfDocument(source);
  }

  async read(): Promise<DocumentProperties> {
    const draft = this.#draft;
    const { titleChars, headingChars } = draft.limits;
    const { title, language, pageCount } = this.#document;
    draft.addHeading(this.#document.headings(headingChars));
    try {
      // Loading the library counts as time, too, and must not leave a document without any text.
      for (let index = 0; index < Math.min(pageCount, MAX_PAGES) && (index === 0 || !draft.isDone()); index += 1)
        this.#tryPage(index);
      if (pageCount > MAX_PAGES) draft.omit("too-long");
      await this.#addAttachments();
    } catch (error) {
      if (draft.isEmpty) throw error;
      draft.omit(omissionOf(error));
    }
    if (this.#hasScan || !this.#hasText) draft.omit("no-text");
    return { title: usefulTitle(title, titleChars) || usefulTitle(this.#largest, titleChars), language };
  }

  /** A corrupt page does not affect the others. */
  #tryPage(index: number): void {
    if (index > 0) this.#document.pdfium.stopWhen(this.#draft.limits.isLate);
    try {
      const text = this.#document.withPage(index, (page) => this.#addPage(page, index));
      if (text === undefined) this.#draft.omit("damaged");
      this.#lastText = text ?? "";
    } catch (error) {
      if (error instanceof DocumentError) throw error;
      this.#draft.omit("damaged");
      this.#document = new PdfDocument(this.#source);
    }
  }

  #addPage(page: number, index: number): string {
    const draft = this.#draft;
    const { pdfium } = this.#document;
    const runs = runsOf(pdfium, page);
    const text = pageText(runs);
    draft.add(text);
    if (index === 0) this.#largest = largestLetters(runs);
    this.#hasText ||= text.trim() !== "";
    this.#hasScan ||= !hasOwnText(text, this.#lastText) && isPicture(pdfium, page);
    if (this.#document.readAnnotations(page, (note) => draft.add(note)).length > 0) this.#pagesWithFiles.push(index);
    return text;
  }

  async #addAttachments(): Promise<void> {
    const document = this.#document;
    await this.#addFiles(document.attachedFiles());
    for (const index of this.#pagesWithFiles) {
      if (this.#draft.isDone()) return;
      await this.#addFiles(document.withPage(index, (page) => document.readAnnotations(page, () => {})) ?? []);
    }
  }

  async #addFiles(files: Iterable<number>): Promise<void> {
    for (const file of files) {
      if (this.#draft.isDone()) return;
      await this.#draft.readEmbedded(async () => {
        const content = this.#document.contentOf(file);
        const key = hash("sha256", content);
        if (this.#fileHashes.has(key)) return;
        this.#fileHashes.add(key);
        await this.#draft.addFile(content);
      });
    }
  }
}
