/** Reads as much of an opened capture as its text needs. */
import { isDocument } from "../../archive/captures/document-formats.ts";
import type { RawCapture } from "../../archive/services/raw-capture-service.ts";
import { decodeContent } from "../../archive/warc/index.ts";
import { fieldOf } from "../../model/captures/header-field.ts";
import { isTruncated } from "../../model/captures/truncation.ts";
import { isSearchable, readBody } from "../../search/index/capture-body.ts";
import { type ExtractionInput, hasReadableBody } from "../../search/text/text-extractor.ts";

export interface TextBody {
  readonly input: ExtractionInput;
  readonly status: number;
  /** Whether it exceeds the size that is read. */
  readonly isLong: boolean;
  readonly isRecordedInPart: boolean;
}

/** `undefined` for a capture that is not a page or a document. The caller disposes of the capture. */
export async function textBodyOf(raw: RawCapture, url: string): Promise<TextBody | undefined> {
  const contentType = fieldOf(raw.headers, "content-type");
  // The index does not have the type of a revisit.
  const mime = contentType?.split(";", 1)[0]?.trim().toLowerCase() ?? "";
  if (!isSearchable({ mime, revisit: false })) return undefined;
  let isLong = false;
  let isRecordedInPart = isTruncated(raw);
  const payload = async (capBytes: number) => {
    const start = await startOf(raw, capBytes, () => {
      isRecordedInPart = true;
    });
    isLong = start.length > capBytes;
    return { contentType, body: start.subarray(0, capBytes) };
  };
  const found = await readBody({ url, mime, payload });
  if (found === undefined) return undefined;
  const input = { url, mime: found.mime, contentType, body: found.body };
  return { input, status: raw.status, isLong, isRecordedInPart };
}

export const hasText = ({ input }: TextBody): boolean => hasReadableBody(input.mime) || isDocument(input.mime);

/** Stops after the first chunk that exceeds the cap. */
async function startOf(raw: RawCapture, capBytes: number, onCut: () => void): Promise<Buffer> {
  const chunks: Uint8Array[] = [];
  let bytes = 0;
  for await (const chunk of decodeContent({ ...raw, http: raw }, Number.POSITIVE_INFINITY, onCut)) {
    chunks.push(chunk);
    bytes += chunk.length;
    if (bytes > capBytes) break;
  }
  return Buffer.concat(chunks);
}
