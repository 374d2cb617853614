/** Reads the title of an HTML page from the start of its recorded body. */
import { WarcError } from "../archive/warc/errors.ts";
import { decodeContent } from "../archive/warc/payload.ts";
import { fieldOf } from "../contract/header-field.ts";
import { threadCpuMs } from "../search/index/thread-time.ts";
import { decodeText } from "../search/text/charset.ts";
import { DEFAULT_CAPS } from "../search/text/extraction-caps.ts";
import { extractHtml } from "../search/text/html-text.ts";
import { beginsAsHtml } from "../search/text/sniff-html.ts";
import type { RawCapture } from "./raw-capture.ts";

/** They are parsed on the main thread. */
const MAX_DECODED_BYTES = 256 * 1024;
const CAPS = { ...DEFAULT_CAPS, bodyChars: 2_000 };

/** @returns an empty string if there is none */
export async function pageTitle(headers: RawCapture["headers"], start: Uint8Array): Promise<string> {
  const contentType = fieldOf(headers, "content-type");
  if (contentType && !/html/i.test(contentType)) return "";
  const bytes = await decodedStart(headers, start);
  if (!contentType && !beginsAsHtml(bytes)) return "";
  return extractHtml(decodeText(bytes, contentType, true).text, CAPS, threadCpuMs).title;
}

async function decodedStart(headers: RawCapture["headers"], start: Uint8Array): Promise<Uint8Array> {
  const body = (async function* () {
    yield start;
  })();
  const parts: Uint8Array[] = [];
  let length = 0;
  try {
    for await (const part of decodeContent({ http: { headers }, body }, Number.POSITIVE_INFINITY)) {
      parts.push(Buffer.from(part));
      length += part.length;
      if (length >= MAX_DECODED_BYTES) break;
    }
  } catch (error) {
    // The start of a compressed body ends in the middle of the stream.
    if (!(error instanceof WarcError)) throw error;
  }
  return Buffer.concat(parts, Math.min(length, MAX_DECODED_BYTES));
}
