/**
 * Decides the media type under which a body is indexed. Servers often declare a wrong one, so the bytes count first,
 * then the declared type, then what the crawler identified, then the file name. Pure.
 */
import { isDocument } from "../../archive/captures/document-formats.ts";
import {
  compoundDocumentType,
  documentTypeOf,
  isCompoundFile,
  isMhtml,
  isPdf,
  isRtf,
  isZip,
  zippedDocumentType,
} from "../documents/document-types.ts";
import { decodeText } from "./charset.ts";
import { beginsAsHtml } from "./sniff-html.ts";
import { hasReadableBody } from "./text-extractor.ts";

export interface TypeHints {
  readonly url: string;
  /** Without parameters, lower case; empty when unknown. */
  readonly declared: string;
  /** What the crawler found in the payload. */
  readonly identified: string | undefined;
}

const GENERIC_TYPES =
  /unknown|download|octet-?stream|^\*|^text\/(?:htm|xhtml|html\/)$|^application\/(?:html?|x-httpd-php)$/;

/** True for generic media types and for misspelt HTML types. */
export function isUntyped(mime: string): boolean {
  return !mime.includes("/") || GENERIC_TYPES.test(mime);
}

/** @param body - the payload, or at least its start */
export function mediaTypeOf(body: Uint8Array, { url, declared, identified }: TypeHints): string {
  const hints = isUntyped(declared) ? [identified, documentTypeOf(url)] : [declared];
  const expected = hints.find((hint) => hint !== undefined && !isUntyped(hint));
  const bytes = Buffer.from(body.buffer, body.byteOffset, body.length);
  return binaryTypeOf(bytes, expected) ?? textTypeOf(bytes, expected, url) ?? expected ?? declared;
}

/** Formats without text. Their bytes would be indexed as meaningless words. */
const SIGNATURES: readonly (readonly [start: string, mime: string])[] = [
  ["\x89PNG\r\n", "image/png"],
  ["\xff\xd8\xff", "image/jpeg"],
  ["GIF87a", "image/gif"],
  ["GIF89a", "image/gif"],
  ["PK\x03\x04", "application/zip"],
  ["\x1f\x8b\x08", "application/gzip"],
  ["\xd0\xcf\x11\xe0", "application/x-ole-storage"],
];
const EXAMINED_BYTES = 4_096;

function documentTypeIn(bytes: Buffer, expected: string | undefined): string | undefined {
  const type = expected ?? "";
  const stated = isDocument(type) ? type : undefined;
  if (isZip(bytes)) return zippedDocumentType(bytes);
  if (isCompoundFile(bytes)) return stated ?? compoundDocumentType(bytes);
  if (isRtf(bytes)) return stated ?? "application/rtf";
  if (!hasReadableBody(type) && isMhtml(bytes)) return stated ?? "application/x-mimearchive";
  return isPdf(bytes) && isWholePdf(bytes, expected) ? "application/pdf" : undefined;
}

function binaryTypeOf(bytes: Buffer, expected: string | undefined): string | undefined {
  const document = documentTypeIn(bytes, expected);
  if (document !== undefined) return document;
  if (expected === undefined || !hasReadableBody(expected)) return undefined;
  const start = bytes.toString("latin1", 0, 8);
  return SIGNATURES.find(([signature]) => start.startsWith(signature))?.[1];
}

/** A server's warnings may precede the header of a PDF, but a page may also just mention that header. */
function isWholePdf(bytes: Buffer, expected: string | undefined): boolean {
  if (/^(?:\xef\xbb\xbf)?\s*%PDF-\d/.test(bytes.toString("latin1", 0, EXAMINED_BYTES))) return true;
  if (bytes.subarray(-32).toString("latin1").trimEnd().endsWith("%%EOF")) return true;
  return (expected === undefined || isDocument(expected)) && !beginsAsHtml(bytes);
}

/** Comments and an XML declaration may precede the first tag. */
const PROLOG = /<\?xml[^>]*>|<!--[\s\S]*?(?:-->|$)/g;
/** Stricter than a browser's test for a body without a type: Markdown, too, may begin with `<p>` or a comment. */
const PAGE_START = /^\s*<(?:!doctype\s+html|html|head|body|title|meta)[\s>]/i;
const TEXT_FILE = /\.(?:txt|text|md|csv|tsv|srt|vtt)(?:$|[?#])/i;

function textTypeOf(bytes: Buffer, expected: string | undefined, url: string): string | undefined {
  if (expected === "text/html" || expected?.endsWith("xhtml+xml") === true) return undefined;
  const isText = expected !== undefined && hasReadableBody(expected);
  if (!isText && beginsAsHtml(bytes)) return "text/html";
  // Only markup is looked for, so any charset will do unless the text is in UTF-16.
  const { text } = decodeText(bytes.subarray(0, EXAMINED_BYTES), "text/plain; charset=macintosh", false);
  if (PAGE_START.test(text.replace(PROLOG, ""))) return "text/html";
  if (expected !== undefined && expected !== "text/plain") return undefined;
  if (/^\s*<\?xml\s/.test(text)) return "application/xml";
  return expected === undefined && TEXT_FILE.test(url) && !text.includes("\0") ? "text/plain" : undefined;
}
