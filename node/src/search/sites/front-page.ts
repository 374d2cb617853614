/** Decides whether a host is a site or only supplies parts of other sites, and finds its front page and title. */
import type { FileLocations } from "../../archive/locations/file-locations.ts";
import { WarcError } from "../../archive/warc/errors.ts";
import { decodeContent, openPayload } from "../../archive/warc/payload.ts";
import type { RecordPlace } from "../../archive/warc/record.ts";
import { readRecordAt } from "../../archive/warc/record-reader.ts";
import { fieldOf } from "../../contract/header-field.ts";
import { decodeText } from "../text/charset.ts";
import { DEFAULT_CAPS } from "../text/extraction-caps.ts";
import { extractHtml } from "../text/html-text.ts";
import { isRoot, type SiteTally, type TalliedCapture } from "./site-tally.ts";

export interface FrontPage {
  /** Position among the main pages. */
  readonly at: number;
  readonly title: string;
  readonly isSite: boolean;
  /** The captures that this was read from; empty if one of them could not be read. */
  readonly basis: string;
}

export interface PageStart {
  readonly title: string;
  readonly hasText: boolean;
  /** It only sends the browser to another page. */
  readonly isRedirect: boolean;
}

const CANDIDATES = 3;
/** Scripts write the text of some sites. Frames of trackers have no text either, but there are few on one host. */
const PAGES_OF_APPLICATION = 10;
const START_BYTES = 256 * 1024;
const READ_MS = 10_000;
const CAPS = { ...DEFAULT_CAPS, bodyChars: 200 };
const TITLE_CHARS = 200;
/** Longer pages have content of their own, and redirect only some readers. */
const MAX_REDIRECT_CHARS = 2_000;
const REDIRECT = /http-equiv=["']?refresh\b|\blocation(?:\.href)?\s*=\s*["']|\blocation\.replace\(/i;

/** @param read - gives `undefined` for a capture that cannot be read */
export async function frontPageOf(
  { mainPages, pages }: SiteTally,
  known: FrontPage | undefined,
  read: (capture: TalliedCapture) => Promise<PageStart | undefined>,
): Promise<FrontPage> {
  const candidates = mainPages.slice(0, CANDIDATES).map(({ latest }) => latest);
  const isLarge = pages >= PAGES_OF_APPLICATION;
  const basis = JSON.stringify([isLarge, ...candidates.map(({ id, digest }) => (digest === "-" ? id : digest))]);
  if (known?.basis === basis) return known;
  let redirect: FrontPage | undefined;
  for (const [at, capture] of candidates.entries()) {
    const start = await read(capture);
    const isTitleEnough = isLarge || isRoot(capture.urlkey);
    if (start === undefined) return { at, title: "", isSite: isTitleEnough, ...redirect, basis: "" };
    if (!hasContent(start, isTitleEnough)) continue;
    const front = { at, title: start.title, isSite: true, basis };
    if (!start.isRedirect) return front;
    redirect ??= front;
  }
  return redirect ?? { at: 0, title: "", isSite: false, basis };
}

function hasContent({ hasText, title }: PageStart, isTitleEnough: boolean): boolean {
  return hasText || (isTitleEnough && title !== "");
}

/** @throws whatever reading the file throws */
export async function readPageStart(files: FileLocations, hash: string, place: RecordPlace): Promise<PageStart> {
  await using source = await files.open(hash);
  await using opened = await readRecordAt(source, place, AbortSignal.timeout(READ_MS));
  const payload = await openPayload(opened.record);
  const type = payload.http === undefined ? opened.record.contentType : fieldOf(payload.http.headers, "content-type");
  const bytes = await startOf(decodeContent(payload, Number.MAX_SAFE_INTEGER));
  const { text } = decodeText(bytes, type, true);
  const { title, body, headings } = extractHtml(text, CAPS, () => performance.now());
  return {
    title: title.slice(0, TITLE_CHARS).toWellFormed(),
    hasText: /[\p{L}\p{N}]{3}/u.test(`${headings} ${body}`),
    isRedirect: text.length <= MAX_REDIRECT_CHARS && REDIRECT.test(text),
  };
}

async function startOf(chunks: AsyncIterable<Uint8Array>): Promise<Uint8Array> {
  const parts: Uint8Array[] = [];
  let length = 0;
  try {
    for await (const part of chunks) {
      parts.push(Buffer.from(part));
      length += part.length;
      if (length >= START_BYTES) break;
    }
  } catch (error) {
    // The part before the damage usually has the title.
    if (!(error instanceof WarcError)) throw error;
  }
  return Buffer.concat(parts, Math.min(length, START_BYTES));
}
