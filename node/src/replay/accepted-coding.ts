/** Decodes a capture for a browser that would reject it. Over plain HTTP, browsers accept neither Brotli nor Zstandard. */
import type { RawCapture } from "../archive/services/raw-capture-service.ts";
import { decodeContent } from "../archive/warc/payload.ts";
import { fieldOf } from "../contract/header-field.ts";

/** A few compressed kilobytes can stand for gigabytes. */
const MAX_DECODED_BYTES = 128 * 1024 ** 2;

/** The content coding of a capture, if not every browser accepts it. */
export function optionalCoding({ headers }: RawCapture): string | undefined {
  return /\b(?:br|zstd)\b/.exec(fieldOf(headers, "content-encoding")?.toLowerCase() ?? "")?.[0];
}

/** @param accepted - the request's `Accept-Encoding` */
export function inAcceptedCoding(capture: RawCapture, accepted: string | undefined): RawCapture {
  const coding = optionalCoding(capture);
  if (coding === undefined || accepted === undefined || accepted.includes(coding) || capture.status === 206)
    return capture;
  const headers = capture.headers.filter(([name]) => name.toLowerCase() !== "content-encoding");
  return {
    ...capture,
    headers,
    length: undefined,
    body: decodeContent({ http: capture, body: capture.body }, MAX_DECODED_BYTES),
  };
}
