/** Reads the title of captured pages, and whether they have text. A file is opened once for all its captures. */

import { indexTextOf, isIndexRecord } from "../../archive/captures/index-records.ts";
import type { FileLocations } from "../../archive/locations/file-locations.ts";
import { WarcError } from "../../archive/warc/errors.ts";
import {
  decodeContent,
  type FileSource,
  looksLikeZstd,
  memorySource,
  ONE_RECORD,
  type OpenedRecord,
  openPayload,
  type RecordPlace,
  readRecordAt,
} from "../../archive/warc/index.ts";
import { fieldOf } from "../../model/captures/header-field.ts";
import { LOGIN_TEXT } from "../../model/captures/login-pages.ts";
import type { IndexedText } from "../../protocol/file-index.ts";
import { threadCpuMs } from "../index/thread-time.ts";
import { decodeText } from "../text/charset.ts";
import { DEFAULT_CAPS } from "../text/extraction-caps.ts";
import { extractHtml } from "../text/html-text.ts";

export interface PageStart {
  readonly title: string;
  readonly hasText: boolean;
  /** It only sends the browser to another page. */
  readonly isRedirect: boolean;
  /** The address of that page as it is written, if it is known. */
  readonly target?: string | undefined;
  readonly isLogin?: boolean;
}

export type PageFiles = Pick<FileLocations, "open">;

export interface StoredPage {
  readonly hash: string;
  readonly place: RecordPlace;
}

const START_BYTES = 256 * 1024;
const READ_MS = 10_000;
const CAPS = { ...DEFAULT_CAPS, bodyChars: 200 };
const TITLE_CHARS = 200;
/** Longer pages have content of their own, and redirect only some readers. */
const MAX_REDIRECT_CHARS = 2_000;
const REDIRECT = /http-equiv=["']?refresh\b|\blocation(?:\.href)?\s*=\s*["']|\blocation\.replace\(/i;
const REFRESH_TAG = /<meta\s[^<>]*http-equiv=["']?refresh\b[^<>]*>/i;
const REFRESH_TARGET = /\bcontent\s*=\s*["']?\s*[\d.]+\s*[;,]\s*(?:url\s*=\s*)?["']?([^"'>\s]+)/i;
const SCRIPT_TARGET = /\blocation(?:(?:\.href)?\s*=|\.replace\()\s*["']([^"']+)["'](?!\s*\+)/i;
const PASSWORD_FIELD = /\btype=["']?password\b/i;

export class PageStarts implements AsyncDisposable {
  readonly #files: PageFiles;
  readonly #opened = new Map<string, Promise<FileSource>>();

  constructor(files: PageFiles) {
    this.#files = files;
  }

  /** @returns `undefined` if the page cannot be read. Missing and damaged files are reported elsewhere. */
  async read(page: StoredPage | undefined): Promise<PageStart | undefined> {
    return page && (await this.#read(page).catch(() => undefined));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.allSettled([...this.#opened.values()].map(async (source) => (await source)[Symbol.asyncDispose]()));
  }

  async #read({ hash, place }: StoredPage): Promise<PageStart> {
    const source = this.#opened.get(hash) ?? this.#files.open(hash);
    this.#opened.set(hash, source);
    await using opened = await recordAt(await source, place);
    if (isIndexRecord(opened.record)) return { ...titleAndText(await indexTextOf(opened.record)), isRedirect: false };
    const payload = await openPayload(opened.record);
    const type = payload.http === undefined ? opened.record.contentType : fieldOf(payload.http.headers, "content-type");
    const bytes = await startOf(decodeContent(payload, Number.MAX_SAFE_INTEGER));
    const { text } = decodeText(bytes, type, true);
    const start = titleAndText(extractHtml(text, CAPS, threadCpuMs));
    const isRedirect = text.length <= MAX_REDIRECT_CHARS && REDIRECT.test(text);
    const isLogin = LOGIN_TEXT.test(start.title) && PASSWORD_FIELD.test(text);
    return { ...start, isRedirect, target: isRedirect ? targetIn(text) : undefined, isLogin };
  }
}

function targetIn(text: string): string | undefined {
  const refresh = REFRESH_TARGET.exec(REFRESH_TAG.exec(text)?.[0] ?? "")?.[1];
  return refresh?.replaceAll("&amp;", "&") ?? SCRIPT_TARGET.exec(text)?.[1];
}

function titleAndText({
  title: own = "",
  shown_title: title = own,
  headings = "",
  body = "",
}: Partial<Pick<IndexedText, "title" | "shown_title" | "headings" | "body">> = {}): Pick<
  PageStart,
  "title" | "hasText"
> {
  return { title: title.slice(0, TITLE_CHARS).toWellFormed(), hasText: /[\p{L}\p{N}]{3}/u.test(`${headings} ${body}`) };
}

/** Of a small record, only its own bytes are read, which is much less than the reader's window. */
async function recordAt(source: FileSource, place: RecordPlace): Promise<OpenedRecord> {
  if (place.skip === 0 && place.length > 0 && place.length <= ONE_RECORD.stored) {
    const bytes = await source.read(place.offset, place.length);
    // A zstd frame may need the dictionary at the start of its file.
    if (!looksLikeZstd(bytes)) return readRecordAt(memorySource(bytes), { ...place, offset: 0 });
  }
  return readRecordAt(source, place, AbortSignal.timeout(READ_MS));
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
