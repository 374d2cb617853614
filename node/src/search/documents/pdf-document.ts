/** An open PDF: its pages, properties, table of contents, links, comments, form fields and attached files. */
import { readSync } from "node:fs";
import type { FileHandle } from "node:fs/promises";
import { encrypted } from "./errors.ts";
import { Pdfium } from "./pdfium.ts";

/** `FPDF_ERR_PASSWORD` and `FPDF_ERR_SECURITY`. */
const LOCKED = new Set([4, 5]);
const ANNOTATION = { link: 2, popup: 16, file: 17, widget: 20 } as const;
/** The library leaves these at the end of a printed address. */
const CLOSING = /[’”“»«›‹.,;:!?]{1,4}$/;
const SCHEME = /^https?:\/\//i;
/** Without `mailto:`, it would pass for a relative address. */
const MAIL = /^[^/?#@]+@[^/]+$/;
/** Endings that are no top-level domains, as in `paper@v2.pdf`. */
const FILE = /^[^?#]*\.(?:pdf|x?html?|php|docx?|xlsx?|pptx?|od[pst]|rtf|txt|csv|xml|png|jpe?g|gif|svg)(?:$|[?#])/i;
/** Of a file on the author's computer. */
const ABSOLUTE_PATH = /^[/\\]/;
/** So much of the next line shows whether a printed address goes on there. */
const WRAPPED_CHARS = 20;
/** Far longer than any book. */
export const MAX_PAGES = 10_000;
/** The library keeps what it has read, pictures too, until the document is closed. */
const REOPEN_AFTER_BYTES = 32 * 1_024 * 1_024;

export interface PdfSource {
  readonly sizeBytes: number;
  /** @returns the number of bytes read */
  readonly read: (into: Buffer, position: number) => number;
}

export function sourceOfBytes({ buffer, byteOffset, length }: Uint8Array): PdfSource {
  const bytes = Buffer.from(buffer, byteOffset, length);
  return { sizeBytes: length, read: (into, at) => bytes.copy(into, 0, at) };
}

export async function sourceOfFile(file: FileHandle): Promise<PdfSource> {
  return { sizeBytes: (await file.stat()).size, read: (into, position) => readSync(file.fd, into, { position }) };
}

/** Needs no closing: its memory is collected with it. */
export class PdfDocument {
  readonly pdfium = new Pdfium();
  readonly #api = this.pdfium.api;
  readonly #access: number;
  #handle = 0;
  #form = 0;
  #readBytes = 0;

  /** @throws when it is corrupt or needs a password */
  constructor({ sizeBytes, read }: PdfSource) {
    this.#access = this.pdfium.fileAccess(sizeBytes, (into, position) => {
      this.#readBytes += into.length;
      return read(into, position) === into.length;
    });
    this.#open();
  }

  get pageCount(): number {
    return this.#api.FPDF_GetPageCount(this.#handle);
  }

  get title(): string {
    return this.pdfium.string(this.#api.FPDF_GetMetaText, this.#handle, this.pdfium.name("Title"));
  }

  get language(): string | undefined {
    return this.pdfium.string(this.#api.FPDFCatalog_GetLanguage, this.#handle) || undefined;
  }

  /** @returns `undefined` if the page is missing */
  withPage<T>(index: number, use: (page: number) => T): T | undefined {
    if (this.#readBytes > REOPEN_AFTER_BYTES) this.#open();
    const page = this.#api.FPDF_LoadPage(this.#handle, index);
    if (page === 0) return undefined;
    const result = use(page);
    this.#api.FPDF_ClosePage(page);
    return result;
  }

  headings(maxChars: number): string {
    let headings = "";
    for (const chapter of this.#chapters()) {
      if (headings.length >= maxChars) break;
      headings += `${this.pdfium.string(this.#api.FPDFBookmark_GetTitle, chapter)}\n`;
    }
    return headings.slice(0, maxChars).trim();
  }

  /** @param add - receives the address of each chapter, which is empty for one within the document */
  readChapterLinks(add: (link: string) => void): void {
    for (const chapter of this.#chapters()) add(this.#addressOf(this.#api.FPDFBookmark_GetAction(chapter)));
  }

  /** The same for the links of a page, and the addresses in its text. */
  readLinks(page: number, add: (link: string) => void): void {
    const [api, { pdfium }] = [this.#api, this];
    const [position, link] = [pdfium.out, pdfium.out + 4];
    pdfium.bytes.writeInt32LE(0, position);
    const linked = new Set<string>();
    while (api.FPDFLink_Enumerate(page, position, link) !== 0) {
      const address = this.#addressOf(api.FPDFLink_GetAction(pdfium.bytes.readUInt32LE(link)));
      add(address);
      linked.add(address.replace(SCHEME, ""));
    }
    const text = api.FPDFText_LoadPage(page);
    const printed = api.FPDFLink_LoadWebLinks(text);
    // This function counts characters instead of bytes.
    const urlOf = (at = 0, to = 0, size = 0) => 2 * api.FPDFLink_GetURL(printed, at, to, size / 2);
    for (let at = 0, count = api.FPDFLink_CountWebLinks(printed); at < count; at += 1) {
      const address = pdfium.string(urlOf, at).replace(CLOSING, "");
      const start = address.replace(SCHEME, "");
      // The text of a link may go on in the next line.
      const shown = this.#printedAt(text, printed, at, address.length + 2 * WRAPPED_CHARS).replace(SCHEME, "");
      const isShown = (whole: string) => shown.startsWith(whole.slice(0, start.length + WRAPPED_CHARS));
      if (!linked.has(start) && !linked.values().some((whole) => whole.startsWith(start) && isShown(whole)))
        add(address);
    }
    api.FPDFLink_CloseWebLinks(printed);
    api.FPDFText_ClosePage(text);
  }

  /**
   * @param add - receives comments and the values of fields
   * @returns the files that are pinned to the page, valid until the next page is opened
   */
  readAnnotations(page: number, add: (text: string) => void): readonly number[] {
    const api = this.#api;
    const files: number[] = [];
    for (let at = 0, count = api.FPDFPage_GetAnnotCount(page); at < count; at += 1) {
      const annotation = api.FPDFPage_GetAnnot(page, at);
      const type = api.FPDFAnnot_GetSubtype(annotation);
      // A pop-up repeats the comment that it belongs to.
      if (type !== ANNOTATION.popup && type !== ANNOTATION.link) add(this.#entry(annotation, "Contents"));
      if (type === ANNOTATION.widget) add(this.#valueOf(annotation));
      if (type === ANNOTATION.file) files.push(api.FPDFAnnot_GetFileAttachment(annotation));
      api.FPDFPage_CloseAnnot(annotation);
    }
    return files;
  }

  *attachedFiles(): Generator<number, void> {
    for (let at = 0, count = this.#api.FPDFDoc_GetAttachmentCount(this.#handle); at < count; at += 1)
      yield this.#api.FPDFDoc_GetAttachment(this.#handle, at);
  }

  /** Empty for a reference to an outside file. */
  contentOf(file: number): Uint8Array {
    const { pdfium } = this;
    if (this.#api.FPDFAttachment_GetFile(file, 0, 0, pdfium.out) === 0) return new Uint8Array();
    const size = pdfium.bytes.readUInt32LE(pdfium.out);
    const address = this.#api.malloc(size);
    this.#api.FPDFAttachment_GetFile(file, address, size, pdfium.out);
    const content = new Uint8Array(pdfium.bytes.subarray(address, address + size));
    this.#api.free(address);
    return content;
  }

  *#chapters(): Generator<number, void> {
    const api = this.#api;
    const waiting = [api.FPDFBookmark_GetFirstChild(this.#handle, 0)];
    // Chapters may form a cycle.
    const seen = new Set([0]);
    for (let chapter = waiting.pop(); chapter !== undefined; chapter = waiting.pop()) {
      if (seen.has(chapter)) continue;
      seen.add(chapter);
      yield chapter;
      waiting.push(
        api.FPDFBookmark_GetNextSibling(this.#handle, chapter),
        api.FPDFBookmark_GetFirstChild(this.#handle, chapter),
      );
    }
  }

  /** The text from the start of a printed address on, without line breaks. */
  #printedAt(text: number, printed: number, at: number, length: number): string {
    const [api, { pdfium }] = [this.#api, this];
    api.FPDFLink_GetTextRange(printed, at, pdfium.out, pdfium.out + 4);
    const first = pdfium.bytes.readInt32LE(pdfium.out);
    const chars = Array.from({ length }, (_, step) =>
      api.FPDFText_IsHyphen(text, first + step) === 1
        ? "-"
        : String.fromCharCode(api.FPDFText_GetUnicode(text, first + step)),
    );
    return chars.join("").replace(/ ?[\r\n]+ ?/g, "");
  }

  #addressOf(action: number): string {
    const uri = this.pdfium.byteString(this.#api.FPDFAction_GetURIPath, this.#handle, action);
    const path = this.pdfium.byteString(this.#api.FPDFAction_GetFilePath, action);
    return (MAIL.test(uri) && !FILE.test(uri)) || ABSOLUTE_PATH.test(path) ? "" : uri || path;
  }

  #entry(annotation: number, key: string): string {
    return this.pdfium.string(this.#api.FPDFAnnot_GetStringValue, annotation, this.pdfium.name(key));
  }

  #valueOf(field: number): string {
    const api = this.#api;
    this.#form ||= api.FPDFDOC_InitFormFillEnvironment(this.#handle, api.PDFiumExt_OpenFormFillInfo());
    const form = this.#form;
    const values = new Set([
      this.#entry(field, "V") || this.pdfium.string(api.FPDFAnnot_GetFormFieldValue, form, field),
    ]);
    for (let at = 0, count = api.FPDFAnnot_GetOptionCount(form, field); at < count; at += 1) {
      if (api.FPDFAnnot_IsOptionSelected(form, field, at) !== 0)
        values.add(this.pdfium.string(api.FPDFAnnot_GetOptionLabel, form, field, at));
    }
    values.delete("Off");
    return [...values].join(" ");
  }

  #open(): void {
    const api = this.#api;
    api.FPDFDOC_ExitFormFillEnvironment(this.#form);
    api.FPDF_CloseDocument(this.#handle);
    this.#form = 0;
    this.#handle = api.FPDF_LoadCustomDocument(this.#access, 0);
    this.#readBytes = 0;
    if (this.#handle === 0) throw LOCKED.has(api.FPDF_GetLastError()) ? encrypted() : new Error("the PDF is corrupt");
  }
}
