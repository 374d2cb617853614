/**
 * Turns the captures of a blob into batches for the index. It reads only texts that the index does not hold yet, and
 * keeps batches small, so that commits are frequent.
 */

import type { DocumentText } from "../documents/document-text.ts";
import { documentTypeOf, isDocument, isPdf, isZip } from "../documents/document-types.ts";
import { DEFAULT_CAPS } from "../text/extraction-caps.ts";
import { isUntyped, mediaTypeOf } from "../text/media-type.ts";
import { extractText, hasReadableBody, type PageText, pageOfDocument } from "../text/text-extractor.ts";
import { makeDocument } from "./document.ts";
import type { BatchEntry, KnownText } from "./index-writer.ts";
import type { LongPayload, SourceBlob, SourceCapture, SourcePayload } from "./source.ts";

/** At most this many bytes are read of a payload: as much text as `DEFAULT_CAPS` allows, with its markup. */
const PAYLOAD_CAP_BYTES = 8 * 1024 * 1024;
/** The limit for documents, which are mostly images. Larger ones are read from a file. */
export const DOCUMENT_CAP_BYTES = 32 * 1024 * 1024;
/**
 * Media types of page resources, which would only clutter the results. JSON is indexed, because APIs and data sets hold
 * text that is found nowhere else; `-type:json` excludes it from the results.
 */
const NEVER_PAGES =
  /^(text\/(css|javascript)|application\/(javascript|x-javascript|octet-stream)|font\/|application\/font)/;

export interface BatchDeps {
  /** Whether this text of this page is already indexed. */
  readonly holds: (collection: string, urlkey: string, digest: string) => boolean;
  /** The latest text of a page that the index has. */
  readonly latest: (collection: string, urlkey: string) => KnownText | undefined;
  /** The clock that limits the parsing time of a page. */
  readonly nowMs: () => number;
  /**
   * Reads a PDF or office document, and disposes of a long payload.
   *
   * @returns `undefined` if it has no readable text
   */
  readonly readDocument: (body: Uint8Array | LongPayload, url: string) => Promise<DocumentText | undefined>;
}

/** Whether a capture belongs in the index. */
function isSearchable(capture: SourceCapture): boolean {
  return capture.revisit || isUntyped(capture.mime) || !NEVER_PAGES.test(capture.mime);
}

/** Types that servers do not put on pages or documents. Most bytes of an archive have them, so they are not examined. */
const MEDIA = /^(?:image|audio|video)\//;

interface FoundBody extends SourcePayload {
  readonly mime: string;
}

/**
 * Reads the body of a capture as far as it may have text, and determines its media type. If several types are declared,
 * the first one counts.
 */
async function readBody(capture: SourceCapture): Promise<FoundBody | undefined> {
  const declared = capture.mime.split(",", 1)[0] ?? "";
  if (MEDIA.test(declared) && !hasReadableBody(declared) && documentTypeOf(capture.url) === undefined) {
    return { contentType: undefined, body: new Uint8Array(), mime: declared };
  }
  const hints = { url: capture.url, declared, identified: capture.identifiedMime };
  const isExpected = isDocument(declared) || documentTypeOf(capture.url) !== undefined;
  const payload = await capture.payload(
    isExpected ? DOCUMENT_CAP_BYTES : PAYLOAD_CAP_BYTES,
    (start) => isDocumentFile(start) && isDocument(mediaTypeOf(start, hints)),
  );
  const mime = mediaTypeOf(payload.body, hints);
  return mime === "" || (mime !== declared && NEVER_PAGES.test(mime)) ? undefined : { ...payload, mime };
}

/** Most document formats cannot be read if truncated. */
const isDocumentFile = (start: Uint8Array): boolean => isPdf(start) || isZip(start);

/** An entry, or a pending one for a document that is read in the background. `undefined` if not indexed. */
export type BegunEntry =
  | { readonly entry: BatchEntry | undefined; readonly later?: never }
  | { readonly later: Promise<BatchEntry>; readonly bytes: number; readonly entry?: never };

/** Starts to turn a capture into an entry. Its bytes have been read when this resolves. */
export async function beginEntry(capture: SourceCapture, blob: SourceBlob, deps: BatchDeps): Promise<BegunEntry> {
  if (!isSearchable(capture)) return { entry: undefined };
  const { url, urlkey, timestamp, digest } = capture;
  if (capture.revisit || deps.holds(blob.collection, urlkey, digest)) {
    const { revisit, refersTo } = capture;
    const other = revisit && refersTo !== undefined && refersTo !== urlkey && { url, target: refersTo };
    return { entry: { urlkey, timestamp, digest, bringsText: !revisit, document: undefined, ...(other && { other }) } };
  }
  if (capture.isShownText === true) return { entry: await renderedText(capture, blob, deps) };
  const found = await readBody(capture);
  if (found === undefined) return { entry: undefined };
  const { mime, body, long } = found;
  const entryOf = (text: PageText): BatchEntry => {
    const document = makeDocument({ ...capture, mime }, text);
    return { urlkey, timestamp, digest, bringsText: true, document };
  };
  if (!isDocument(mime) || !isDocumentFile(body)) {
    await long?.[Symbol.asyncDispose]();
    return { entry: entryOf(extractText({ url, ...found }, DEFAULT_CAPS, deps.nowMs)) };
  }
  const later = deps.readDocument(long ?? body, url).then((text) => entryOf(pageOfDocument(url, text)));
  // This exceeds the limit for pending documents, so the next document waits until this one is read.
  return { later, bytes: long === undefined ? body.length : DOCUMENT_CAP_BYTES + 1 };
}

/** Minimum ratio of rendered words to the page's own words. Below it, the rendered text adds nothing. */
const MIN_RENDERED_RATIO = 1.1;

/**
 * The browser-rendered text of a page is indexed as another version of that page. It is skipped if it adds nothing to
 * the page's own text.
 */
async function renderedText(
  capture: SourceCapture,
  blob: SourceBlob,
  deps: BatchDeps,
): Promise<BatchEntry | undefined> {
  const { url, urlkey, timestamp, digest } = capture;
  const { contentType = "text/plain", body } = await capture.payload(PAYLOAD_CAP_BYTES);
  const mime = contentType.split(";", 1)[0]?.trim().toLowerCase() ?? "";
  const text = extractText({ url, mime, contentType, body }, DEFAULT_CAPS, deps.nowMs);
  const page = deps.latest(blob.collection, urlkey);
  const isTitled = mime === "text/html";
  const document = makeDocument(capture, isTitled || page === undefined ? text : { ...text, title: page.title });
  if (document.words.body.length <= (page?.length ?? 0) * MIN_RENDERED_RATIO) return undefined;
  return { urlkey, timestamp, digest, bringsText: true, isShownText: true, document };
}

/** Turns a capture into an entry, however long that takes; `undefined` for what is not indexed. */
export async function toEntry(
  capture: SourceCapture,
  blob: SourceBlob,
  deps: BatchDeps,
): Promise<BatchEntry | undefined> {
  const begun = await beginEntry(capture, blob, deps);
  return begun.later === undefined ? begun.entry : begun.later;
}
