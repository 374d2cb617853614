/** Builds documents for tests: small PDFs, and the ZIP files of office programs. */
import { buffer } from "node:stream/consumers";
import { ZipFile } from "yazl";

export interface PdfLine {
  readonly text: string;
  /** Font size; default 12. */
  readonly size?: number;
}

export interface PdfSpec {
  readonly pages: readonly (readonly (string | PdfLine | { readonly operators: string })[])[];
  readonly title?: string;
  readonly language?: string;
  /** Titles of the table of contents. */
  readonly chapters?: readonly string[];
  /** Unreferenced data between the pages, in place of the images of a print file. */
  readonly picture?: Uint8Array;
  /** A file that is pinned to each page, in place of `picture`. */
  readonly pinned?: Uint8Array;
  /** The actions of links on each page, such as `/S /URI /URI (a.pdf)`. */
  readonly links?: readonly string[];
  /** The action of each chapter, in place of its destination. */
  readonly chapterAction?: string;
  /** Replaces the content stream of the first page: deflate-compressed bytes. */
  readonly packedContent?: Uint8Array;
}

const LINE_HEIGHT = 20;
const TOP = 780;

/** A PDF string. Supports only characters that are in both Windows-1252 and Latin-1. */
const literal = (text: string): string => `(${text.replace(/[\\()]/g, "\\$&")})`;

function contentOf(lines: PdfSpec["pages"][number]): Buffer {
  const shown = lines.map((line, at) => {
    if (typeof line !== "string" && "operators" in line) return line.operators;
    const { text, size = 12 } = typeof line === "string" ? { text: line } : line;
    return `BT /F1 ${size} Tf 50 ${TOP - at * LINE_HEIGHT} Td ${literal(text)} Tj ET`;
  });
  return Buffer.from(shown.join("\n"), "latin1");
}

const filterOf = (packed: Uint8Array | undefined): string => (packed === undefined ? "" : "/Filter /FlateDecode");

const pinOf = (file: Uint8Array | undefined, object: number): string =>
  file
    ? `/Annots [<< /Subtype /FileAttachment /Rect [0 0 9 9] /FS << /F (file) /EF << /F ${object} 0 R >> >> >>] `
    : "";

const linksOf = (actions: readonly string[]): string =>
  actions.length === 0
    ? ""
    : `/Annots [${actions.map((action) => `<< /Subtype /Link /Rect [0 0 9 9] /A << ${action} >> >>`).join(" ")}] `;

export function pdfFile({
  pages,
  title,
  language,
  chapters = [],
  pinned,
  picture = pinned ?? new Uint8Array(),
  packedContent,
  links = [],
  chapterAction,
}: PdfSpec): Buffer {
  const objects: Buffer[] = [];
  const add = (...parts: readonly (string | Uint8Array)[]): number =>
    objects.push(Buffer.concat(parts.map((part) => (typeof part === "string" ? Buffer.from(part, "latin1") : part))));
  // The numbers of the first objects are known before they are written.
  const catalog = 1;
  const tree = 2;
  const outline = 3;
  const firstPage = 6 + chapters.length;
  add(
    `<< /Type /Catalog /Pages ${tree} 0 R ${chapters.length > 0 ? `/Outlines ${outline} 0 R` : ""} ${language === undefined ? "" : `/Lang ${literal(language)}`} >>`,
  );
  const kids = pages.map((_page, at) => `${firstPage + at * 2} 0 R`);
  add(`<< /Type /Pages /Count ${pages.length} /Kids [${kids.join(" ")}] >>`);
  const lastChapter = 5 + chapters.length;
  add(`<< /Type /Outlines /Count ${chapters.length} /First 6 0 R /Last ${lastChapter} 0 R >>`);
  const info = add(title === undefined ? "<< >>" : `<< /Title ${literal(title)} >>`);
  const font = add("<< /Type /Font /Subtype /Type1 /BaseFont /Helvetica /Encoding /WinAnsiEncoding >>");
  const target = chapterAction === undefined ? `/Dest [${firstPage} 0 R /Fit]` : `/A << ${chapterAction} >>`;
  for (const [at, chapter] of chapters.entries()) {
    const next = at + 1 < chapters.length ? `/Next ${7 + at} 0 R` : "";
    add(`<< /Title ${literal(chapter)} /Parent ${outline} 0 R ${next} ${target} >>`);
  }
  const pin = pinOf(pinned, firstPage + pages.length * 2) + linksOf(links);
  for (const [at, lines] of pages.entries()) {
    const number = firstPage + at * 2;
    add(
      `<< /Type /Page ${pin}/Parent ${tree} 0 R /MediaBox [0 0 595 842] /Contents ${number + 1} 0 R /Resources << /Font << /F1 ${font} 0 R >> >> >>`,
    );
    const packed = at === 0 ? packedContent : undefined;
    const content = packed ?? contentOf(lines);
    add(`<< /Length ${content.length} ${filterOf(packed)} >>\nstream\n`, content, "\nendstream");
  }
  add(`<< /Length ${picture.length} >>\nstream\n`, picture, "\nendstream");
  return written(objects, `/Root ${catalog} 0 R /Info ${info} 0 R`);
}

function written(objects: readonly Buffer[], trailer: string): Buffer {
  const parts = [Buffer.from("%PDF-1.7\n")];
  const offsets: number[] = [];
  let length = parts[0]?.length ?? 0;
  for (const [at, object] of objects.entries()) {
    offsets.push(length);
    const whole = Buffer.concat([Buffer.from(`${at + 1} 0 obj\n`), object, Buffer.from("\nendobj\n")]);
    parts.push(whole);
    length += whole.length;
  }
  const lines = offsets.map((offset) => `${String(offset).padStart(10, "0")} 00000 n \n`).join("");
  const table = `xref\n0 ${objects.length + 1}\n0000000000 65535 f \n${lines}`;
  const end = `trailer\n<< /Size ${objects.length + 1} ${trailer} >>\nstartxref\n${length}\n%%EOF\n`;
  return Buffer.concat([...parts, Buffer.from(table + end)]);
}

/** @param parts - by path, such as `word/document.xml` */
export async function officeFile(
  parts: Readonly<Record<string, string | Uint8Array>>,
  { isPacked = true, forceZip64Format = false } = {},
): Promise<Buffer> {
  const zip = new ZipFile();
  // Equal contents give equal bytes, as seeds of the fuzzer must.
  const mtime = new Date(2026, 0, 2);
  for (const [path, content] of Object.entries(parts))
    zip.addBuffer(Buffer.from(content), path, { compress: isPacked, mtime, forceZip64Format });
  zip.end({ forceZip64Format, comment: "" });
  return buffer(zip.outputStream);
}
