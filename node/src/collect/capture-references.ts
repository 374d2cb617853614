/** Reads the links of a capture, the resources that it needs, or the target of its redirect. */
import type { RawCapture } from "../archive/services/raw-capture-service.ts";
import { WarcError } from "../archive/warc/errors.ts";
import { decodeContent } from "../archive/warc/index.ts";
import { fieldOf } from "../model/captures/header-field.ts";
import { decodeText } from "../search/text/charset.ts";
import { type PageLinks, readHtml, styleLinks } from "./crawl/links/links.ts";
import { crawlableUrl } from "./crawl/scope/scope.ts";

export const HAS_REFERENCES = /^(?:text\/html|application\/xhtml\+xml|text\/css)/i;

type Response = Pick<RawCapture, "url" | "status" | "headers" | "body" | "length">;

interface References extends PageLinks {
  readonly readBytes: number;
  /** Whether the text has more than was read. */
  readonly isCut: boolean;
}

const NONE: References = { pages: [], embedded: [], readBytes: 0, isCut: false };

/** The target of a redirect counts as a resource. */
export async function referencesOf(capture: Response, maxBytes: number): Promise<References> {
  const { status, headers, url } = capture;
  const location = status >= 300 && status < 400 ? fieldOf(headers, "location") : undefined;
  if (location !== undefined) {
    const target = crawlableUrl(location, url);
    return target === undefined ? NONE : { ...NONE, embedded: [target] };
  }
  const type = fieldOf(headers, "content-type") ?? "";
  if (!HAS_REFERENCES.test(type.trim())) return NONE;
  const isStyle = /css/i.test(type);
  const { bytes, isCut } = await readPrefix(capture, maxBytes);
  const { text, charset } = decodeText(bytes, type, !isStyle);
  const { pages, embedded } = isStyle ? { pages: [], embedded: styleLinks(text, url) } : readHtml(text, url, charset);
  return { pages, embedded, readBytes: bytes.length, isCut };
}

/** A damaged remainder is ignored, as in browsers. */
export async function readPrefix(
  { status, headers, body, length }: Response,
  maxBytes: number,
): Promise<{ readonly bytes: Buffer; readonly isCut: boolean }> {
  const http = { startLine: "", status, method: undefined, headers, length: 0 };
  const parts: Uint8Array[] = [];
  let isCut = false;
  try {
    for await (const part of decodeContent({ http, body, length }, maxBytes)) parts.push(part);
  } catch (error) {
    // Keep what was decoded so far.
    isCut = error instanceof WarcError && error.code === "TOO_LARGE";
  }
  return { bytes: Buffer.concat(parts), isCut };
}
