/**
 * Decides what a record is, for replay, search, counts and lists of sites. The class follows from fields that the catalog
 * stores, so no file has to be read for it. Pure.
 */
import { isDocument, isUnreadDocument } from "./document-formats.ts";

/**
 * - `page`: a page or document that people read.
 * - `resource`: other content, such as images, scripts and data. The type of a revisit is unknown, so it is one too.
 * - `error`: what a server sent instead of content, including redirects.
 * - `note`: what a crawler wrote about a URL, filed under that URL. Only CDX and exports have it.
 */
export type RecordClass = "page" | "resource" | "error" | "note";

export interface ClassifiedFields {
  /** Of the WARC record. */
  readonly type: string;
  readonly url: string;
  readonly mime: string;
  /** `undefined` for a record without an HTTP response. */
  readonly status: number | undefined;
}

const WEB_URL = /^(?:http|ftp)/i;
const HTML = /^(?:text\/html|application\/xhtml\+xml)$/i;
/** Text for people, as opposed to text for programs. */
const READABLE_TEXT =
  /^(?:text\/(?!(?:x-)?(?:css|(?:java|ecma)script|js|json|xml|component|event-stream|cache-manifest|vtt)$)|application\/vnd\.wap\.xhtml\+xml$)/;
/** Crawlers and browsers request these from every host, and many servers answer with a page. */
const FOR_PROGRAMS = /^[^/]*\/\/[^/]*\/(?:robots\.txt|favicon\.ico|sitemap\.xml)(?:$|\?)/i;
/** The other codes of success acknowledge a request, such as that of a tracker or of a check for bots. */
const WITH_CONTENT: ReadonlySet<number> = new Set([200, 203, 206]);

export const isHtml = (mime: string): boolean => HTML.test(mime);

/** Logs and screenshots with a URL of their own (`metadata:`, `urn:`) hide no capture, and are resources. */
export function isNote({ type, url }: Pick<ClassifiedFields, "type" | "url">): boolean {
  return type === "metadata" && WEB_URL.test(url);
}

/** {@link isNote} for a row of the table `captures`. The index `captures_of_notes` needs a new name if this changes. */
export const IS_NOTE = "type = 'metadata' AND (url LIKE 'http%' OR url LIKE 'ftp%')";

/** The status of a record's content. A revisit with 304 stands for the content that it confirms. */
export function contentStatus({ type, status = 200 }: Pick<ClassifiedFields, "type" | "status">): number {
  return status === 304 && type === "revisit" ? 200 : status;
}

export function classOf(record: ClassifiedFields): RecordClass {
  if (isNote(record)) return "note";
  const status = contentStatus(record);
  if (status < 200 || status >= 300) return "error";
  const { url } = record;
  if (!WITH_CONTENT.has(status) || !WEB_URL.test(url) || FOR_PROGRAMS.test(url)) return "resource";
  const mime = record.mime.toLowerCase();
  return isHtml(mime) || READABLE_TEXT.test(mime) || isDocument(mime) || isUnreadDocument(mime) ? "page" : "resource";
}

/** Whether a record has, or confirms, the content of its URL. */
export function isContent(record: ClassifiedFields): boolean {
  const found = classOf(record);
  return found === "page" || found === "resource";
}

const LISTED_TYPES: ReadonlySet<string> = new Set(["response", "revisit", "resource", "metadata", "conversion"]);

/** Whether a record gets a row in the catalog. These are the records that the CDX indexes of other tools list. */
export function isListed({ type, contentType }: { type: string; contentType: string | undefined }): boolean {
  if (contentType === "application/warc-fields" && (type === "resource" || type === "metadata")) return false;
  return LISTED_TYPES.has(type);
}
