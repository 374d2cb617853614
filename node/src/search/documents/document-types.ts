/** Identifies PDFs and office documents by file name or magic bytes. Pure. */

import { isDocument } from "../../archive/captures/document-formats.ts";
import { DOCUMENT_SUFFIXES } from "../../protocol/file-suffixes.ts";

const LEGACY_TYPES: ReadonlyMap<string, string> = new Map([
  ["doc", "application/msword"],
  ["xls", "application/vnd.ms-excel"],
  ["ppt", "application/vnd.ms-powerpoint"],
  ["pps", "application/vnd.ms-powerpoint"],
  ["rtf", "application/rtf"],
  ["sxw", "application/vnd.sun.xml.writer"],
  ["sxc", "application/vnd.sun.xml.calc"],
  ["sxi", "application/vnd.sun.xml.impress"],
  ["wpd", "application/vnd.wordperfect"],
  ["wps", "application/vnd.ms-works"],
]);

/** The media type implied by the file name; `undefined` if it is not a document. */
export function documentTypeOf(url: string): string | undefined {
  const suffix = /\.([a-z]{3,4})(?:$|[?#])/i.exec(url)?.[1]?.toLowerCase();
  return suffix === undefined ? undefined : (DOCUMENT_SUFFIXES.get(suffix) ?? LEGACY_TYPES.get(suffix));
}

/** PDF readers accept a header at a small offset. */
const PDF_HEADER_WITHIN = 1_024;
const ZIP_HEADER = Buffer.of(0x50, 0x4b, 3, 4);

function startOf(body: Uint8Array, bytes: number): Buffer {
  return Buffer.from(body.buffer, body.byteOffset, Math.min(body.length, bytes));
}

export function isPdf(body: Uint8Array): boolean {
  return startOf(body, PDF_HEADER_WITHIN).includes("%PDF-");
}

export function isZip(body: Uint8Array): boolean {
  return startOf(body, ZIP_HEADER.length).equals(ZIP_HEADER);
}

export function isRtf(body: Uint8Array): boolean {
  return startOf(body, 5).toString("latin1") === "{\\rtf";
}

/** The container of office files from before 2007, and of later ones that are encrypted. */
export function isCompoundFile(body: Uint8Array): boolean {
  return startOf(body, 8).toString("hex") === "d0cf11e0a1b11ae1";
}

/** The main stream of each kind of compound file, as an entry of its directory names it. */
const MAIN_STREAMS = [
  ["PowerPoint Document", "ppt"],
  ["WordDocument", "doc"],
  ["Workbook", "xls"],
  ["Book", "xls"],
] as const;
const ENTRY_BYTES = 128;

/**
 * The media type of a compound file. Entries of embedded documents usually come after that of the file's own.
 *
 * @returns `undefined` for one of another kind, or if its directory is not among the bytes
 */
export function compoundDocumentType(body: Uint8Array): string | undefined {
  const bytes = startOf(body, body.length);
  const found = MAIN_STREAMS.flatMap(([stream, suffix]) => {
    const name = Buffer.from(`${stream}\0`, "utf16le");
    let at = bytes.indexOf(name);
    while (at >= 0 && at % ENTRY_BYTES !== 0) at = bytes.indexOf(name, at + ENTRY_BYTES - (at % ENTRY_BYTES));
    return at < 0 ? [] : [{ at, suffix }];
  });
  return LEGACY_TYPES.get(found.toSorted((one, other) => one.at - other.at)[0]?.suffix ?? "");
}

/** The folder that holds the parts of each kind of Office Open XML file. */
const OPEN_XML_FOLDERS = [
  ["word/", "docx"],
  ["ppt/", "pptx"],
  ["xl/", "xlsx"],
] as const;
/** The signatures of a ZIP file's local and central headers, each with the offset of the file name. */
const NAME_OFFSETS = [
  ["PK\x03\x04", 30],
  ["PK\x01\x02", 46],
] as const;
const ZIP_ENDS_BYTES = 64 * 1_024;

/**
 * The media type of an office document or EPUB book, by the names at the start and the end of its ZIP file.
 *
 * @returns `undefined` for a ZIP file of another kind
 */
export function zippedDocumentType(body: Uint8Array): string | undefined {
  const ends = Buffer.concat([body.subarray(0, ZIP_ENDS_BYTES), body.subarray(-ZIP_ENDS_BYTES)]).toString("latin1");
  // OpenDocument and EPUB begin with an uncompressed file that holds the type.
  const stated = /^[\s\S]{30}mimetype(application\/[a-z.+-]+)/.exec(ends)?.[1];
  if (stated !== undefined) return isDocument(stated) ? stated : undefined;
  const names = NAME_OFFSETS.flatMap(([signature, offset]) =>
    ends.split(signature).map((header) => header.slice(offset - signature.length)),
  );
  const found = OPEN_XML_FOLDERS.find(([folder]) => names.some((name) => name.startsWith(folder)));
  return found && DOCUMENT_SUFFIXES.get(found[1]);
}

/** It begins like an e-mail. */
export function isMhtml(bytes: Uint8Array): boolean {
  const start = startOf(bytes, 4_096).toString("latin1");
  if (!/^(?:\xef\xbb\xbf)?\s*[\w-]+:/.test(start)) return false;
  const [head = ""] = start.trimStart().split(/\n\r?\n/, 1);
  return /mime-version:/i.test(head) && /^content-type:\s*(?:multipart\/related|text\/html)/im.test(head);
}
