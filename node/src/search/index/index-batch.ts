/**
 * Turns the captures of a blob into batches for the index. It reads only texts that the index does not hold yet, and
 * keeps batches small, so that commits are frequent.
 */

import type { DocumentText } from "../documents/document-text.ts";
import { isDocument } from "../documents/document-types.ts";
import { DEFAULT_CAPS } from "../text/extraction-caps.ts";
import { extractText, type PageText, pageOfDocument } from "../text/text-extractor.ts";
import { DOCUMENT_CAP_BYTES, isDocumentFile, isSearchable, PAYLOAD_CAP_BYTES, readBody } from "./capture-body.ts";
import { makeDocument } from "./document.ts";
import type { BatchEntry, KnownText } from "./index-writer.ts";
import type { LongPayload, SourceBlob, SourceCapture } from "./source.ts";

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
