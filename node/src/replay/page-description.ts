/** Reads the title, the authors and the date of an HTML page from the start of its recorded body. */
import type { PageDescription } from "../archive/services/page-service.ts";
import type { RawCapture } from "../archive/services/raw-capture-service.ts";
import { WarcError } from "../archive/warc/errors.ts";
import { decodeContent } from "../archive/warc/index.ts";
import { fieldOf } from "../model/captures/header-field.ts";
import { threadCpuMs } from "../search/index/thread-time.ts";
import { decodeText } from "../search/text/charset.ts";
import { DEFAULT_CAPS } from "../search/text/extraction-caps.ts";
import { extractHtml } from "../search/text/html-text.ts";
import { beginsAsHtml } from "../search/text/sniff-html.ts";
import { bylineOf } from "./byline.ts";

/** They are parsed on the main thread. */
const MAX_DECODED_BYTES = 256 * 1024;
const CAPS = { ...DEFAULT_CAPS, bodyChars: 2_000 };

const NOTHING: PageDescription = { title: "", authors: [], published: undefined };

export async function describePage(headers: RawCapture["headers"], start: Uint8Array): Promise<PageDescription> {
  const contentType = fieldOf(headers, "content-type");
  if (contentType && !/html/i.test(contentType)) return NOTHING;
  const bytes = await decodedStart(headers, start);
  if (!contentType && !beginsAsHtml(bytes)) return NOTHING;
  const { text } = decodeText(bytes, contentType, true);
  return { title: extractHtml(text, CAPS, threadCpuMs).title, ...bylineOf(text) };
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
