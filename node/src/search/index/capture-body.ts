/** Decides which captures have text, and reads as much of their bodies as the text needs. */
import { isDocument } from "../../archive/captures/document-formats.ts";
import { documentTypeOf, isCompoundFile, isMhtml, isPdf, isRtf, isZip } from "../documents/document-types.ts";
import { isUntyped, mediaTypeOf } from "../text/media-type.ts";
import { hasReadableBody } from "../text/text-extractor.ts";
import type { SourceCapture, SourcePayload } from "./source.ts";

/** Searchable URLs. Crawlers also store records under other schemes, such as `metadata:`, `dns:` or `urn:`. */
export const PAGE_URL = /^(?:https?|ftp):/i;
/** The rendered text of a page, which Browsertrix records after loading and again after interacting with it. */
export const RENDERED_TEXT_URL = /^urn:text(?:final)?:(https?:.+)$/is;
/** At most this many bytes are read of a payload: as much text as `DEFAULT_CAPS` allows, with its markup. */
export const PAYLOAD_CAP_BYTES = 8 * 1024 * 1024;
/** The limit for documents, which are mostly images. Larger ones are read from a file. */
export const DOCUMENT_CAP_BYTES = 32 * 1024 * 1024;
/**
 * Media types of page resources, which would only clutter the results. JSON is indexed, because APIs and data sets hold
 * text that is found nowhere else; `-type:json` excludes it from the results.
 */
const NEVER_PAGES =
  /^(text\/(css|javascript)|application\/(javascript|x-javascript|octet-stream)|font\/|application\/font)/;

/** Whether a capture belongs in the index. */
export function isSearchable(capture: Pick<SourceCapture, "mime" | "revisit" | "isNote">): boolean {
  if (capture.isNote === true) return false;
  return capture.revisit || isUntyped(capture.mime) || !NEVER_PAGES.test(capture.mime);
}

/** Types that servers do not put on pages or documents. Most bytes of an archive have them, so they are not examined. */
const MEDIA = /^(?:image|audio|video)\//;

const declaredType = (mime: string): string => mime.split(",", 1)[0] ?? "";

/** Whether only the URL of a capture has words, so that its payload is not read. */
export function isMedia({ url, mime }: Pick<SourceCapture, "url" | "mime">): boolean {
  const declared = declaredType(mime);
  return MEDIA.test(declared) && !hasReadableBody(declared) && documentTypeOf(url) === undefined;
}

interface FoundBody extends SourcePayload {
  readonly mime: string;
}

/**
 * Reads the body of a capture as far as it may have text, and determines its media type. If several types are declared,
 * the first one counts.
 */
export async function readBody(
  capture: Pick<SourceCapture, "url" | "mime" | "identifiedMime" | "payload">,
): Promise<FoundBody | undefined> {
  const declared = declaredType(capture.mime);
  if (isMedia(capture)) {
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
export const isDocumentFile = (start: Uint8Array): boolean =>
  isPdf(start) || isZip(start) || isCompoundFile(start) || isRtf(start) || isMhtml(start);
