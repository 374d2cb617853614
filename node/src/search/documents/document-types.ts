/** Identifies PDFs and office documents by media type, file name or magic bytes. Pure. */

const OPEN_XML = "application/vnd.openxmlformats-officedocument";
const OPEN_DOCUMENT = "application/vnd.oasis.opendocument";
const BY_SUFFIX: ReadonlyMap<string, string> = new Map([
  ["pdf", "application/pdf"],
  ["docx", `${OPEN_XML}.wordprocessingml.document`],
  ["pptx", `${OPEN_XML}.presentationml.presentation`],
  ["xlsx", `${OPEN_XML}.spreadsheetml.sheet`],
  ["odt", `${OPEN_DOCUMENT}.text`],
  ["odp", `${OPEN_DOCUMENT}.presentation`],
  ["ods", `${OPEN_DOCUMENT}.spreadsheet`],
  ["epub", "application/epub+zip"],
]);
/** Servers also send the new formats with the legacy Microsoft media types. */
const DOCUMENT =
  /^application\/(?:(?:x-)?pdf|epub\+zip|msword|vnd\.(?:openxmlformats-officedocument|oasis\.opendocument|ms-(?:word|excel|powerpoint))\b.*)$/;

export function isDocument(mime: string): boolean {
  return DOCUMENT.test(mime);
}

/** The media type implied by the file name; `undefined` if it is not a document. */
export function documentTypeOf(url: string): string | undefined {
  const suffix = /\.([a-z]{3,4})(?:$|[?#])/i.exec(url)?.[1]?.toLowerCase();
  return suffix === undefined ? undefined : BY_SUFFIX.get(suffix);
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
