/** Reads what the index needs of a capture, so that its file can be read further before the capture's turn comes. */
import { isDocument } from "../../archive/captures/document-formats.ts";
import { DOCUMENT_CAP_BYTES, isDocumentFile, PAYLOAD_CAP_BYTES, readBody } from "./capture-body.ts";
import { ownCopy } from "./own-copy.ts";
import { type PageJob, type PagePool, sizeOf } from "./page-pool.ts";
import type { PageInput } from "./prepare-page.ts";
import type { LongPayload, SourceCapture, SourcePayload, TypedText } from "./source.ts";

export interface ReadCapture {
  /** Does not refer to the file. If there is a job, it has no payload. */
  readonly capture: SourceCapture;
  /** Absent for PDFs, office documents and rendered texts, and where there is no text. */
  readonly job?: PageJob;
  /** Approximate memory that it holds. */
  readonly bytes: number;
  /** To be disposed of if the capture is not indexed. */
  readonly long?: LongPayload | undefined;
}

/** The objects of a capture and of its document. */
const CAPTURE_BYTES = 1_024;

/** A capture whose payload is not needed. */
export function withoutPayload(capture: SourceCapture): ReadCapture {
  return detached(capture, undefined, undefined);
}

export async function readCapture(capture: SourceCapture, pages: Pick<PagePool, "submit">): Promise<ReadCapture> {
  const { url, isShownText } = capture;
  if (capture.extracted !== undefined) {
    const text = await capture.extracted();
    if (text === undefined || isShownText === true) return detached(capture, undefined, text);
    return submitted(capture, { url, ...text }, pages);
  }
  if (isShownText === true) return detached(capture, await capture.payload(PAYLOAD_CAP_BYTES), undefined);
  const found = await readBody(capture);
  if (found === undefined) return withoutPayload(capture);
  const { mime, contentType, body, long, omission } = found;
  if (isDocument(mime) && isDocumentFile(body)) return detached(capture, found, undefined);
  await long?.[Symbol.asyncDispose]();
  return submitted(capture, { url, mime: ownCopy(mime), contentType: copied(contentType), body, omission }, pages);
}

function submitted(source: SourceCapture, page: PageInput, pages: Pick<PagePool, "submit">): ReadCapture {
  const { capture, bytes } = withoutPayload(source);
  return { capture, bytes: bytes + sizeOf(page), job: pages.submit(page) };
}

const NO_PAYLOAD: SourcePayload = { contentType: undefined, body: new Uint8Array() };
/** Values of headers are copied, because a header may have a megabyte. */
const copied = (value: string | undefined): string | undefined => value && ownCopy(value);

/** With neither payload nor text, the capture has no text. */
function detached(source: SourceCapture, read: SourcePayload | undefined, text: TypedText | undefined): ReadCapture {
  const { url, urlkey, timestamp, mime, digest, revisit, status, isNote, isShownText = false } = source;
  const { body, long, omission } = read ?? NO_PAYLOAD;
  const contentType = copied(read?.contentType);
  const refersTo = copied(source.refersTo);
  const identifiedMime = read && copied(source.identifiedMime);
  const payload = async (): Promise<SourcePayload> => ({ contentType, body, omission, ...(long && { long }) });
  const extracted = read === undefined ? async () => text : undefined;
  let bytes = CAPTURE_BYTES + (long === undefined ? body.length : DOCUMENT_CAP_BYTES);
  for (const value of [url, urlkey, mime, digest, contentType, refersTo, identifiedMime]) bytes += value?.length ?? 0;
  if (text !== undefined) bytes += sizeOf({ url, ...text });
  const capture = {
    url,
    urlkey,
    timestamp,
    mime,
    digest,
    revisit,
    status,
    isNote,
    isShownText,
    refersTo,
    identifiedMime,
    payload,
    extracted,
  };
  return { capture, bytes, long };
}
