/** Extracts the text of one capture, or takes it from an index file. */
import { isDocument } from "../../archive/captures/document-formats.ts";
import type { DocumentText } from "../documents/document-text.ts";
import { DEFAULT_CAPS } from "../text/extraction-caps.ts";
import { extractText, pageOfDocument } from "../text/text-extractor.ts";
import { DOCUMENT_CAP_BYTES, isDocumentFile, isSearchable, PAYLOAD_CAP_BYTES, readBody } from "./capture-body.ts";
import type { LongPayload, SourceCapture, TypedText } from "./source.ts";

export interface TextDeps {
  /** The clock that limits the parsing time of a page. */
  readonly nowMs: () => number;
  /**
   * Reads a PDF or office document, and disposes of a long payload.
   *
   * @returns `undefined` if it has no readable text
   */
  readonly readDocument: (body: Uint8Array | LongPayload, url: string) => Promise<DocumentText | undefined>;
}

/** A text, or a pending one of a document that is read in the background. `undefined` if it is not indexed. */
type BegunText =
  | { readonly found: TypedText | undefined; readonly later?: never }
  | { readonly later: Promise<TypedText>; readonly bytes: number; readonly found?: never };

/** The bytes of the capture have been read when this resolves. */
export async function beginText(capture: SourceCapture, deps: TextDeps): Promise<BegunText> {
  if (capture.extracted !== undefined) return { found: await capture.extracted() };
  if (capture.isShownText === true) return { found: await renderedText(capture, deps) };
  const found = await readBody(capture);
  if (found === undefined) return { found: undefined };
  const { url } = capture;
  const { mime, body, long } = found;
  if (!isDocument(mime) || !isDocumentFile(body)) {
    await long?.[Symbol.asyncDispose]();
    return { found: { mime, text: extractText({ url, ...found }, DEFAULT_CAPS, deps.nowMs) } };
  }
  const later = deps.readDocument(long ?? body, url).then((text) => {
    const page = pageOfDocument(url, text);
    return { mime, text: { ...page, omission: page.omission ?? found.omission } };
  });
  // This exceeds the limit for pending documents, so the next document waits until this one is read.
  return { later, bytes: long === undefined ? body.length : DOCUMENT_CAP_BYTES + 1 };
}

/** However long that takes. `undefined` for revisits, and for what is not indexed. */
export async function readText(capture: SourceCapture, deps: TextDeps): Promise<TypedText | undefined> {
  if (capture.revisit || !isSearchable(capture)) return undefined;
  const begun = await beginText(capture, deps);
  return begun.later ?? begun.found;
}

async function renderedText({ url, payload }: SourceCapture, { nowMs }: TextDeps): Promise<TypedText> {
  const { contentType = "text/plain", body, omission } = await payload(PAYLOAD_CAP_BYTES);
  const mime = contentType.split(";", 1)[0]?.trim().toLowerCase() ?? "";
  return { mime, text: extractText({ url, mime, contentType, body, omission }, DEFAULT_CAPS, nowMs) };
}
