/** Recognises sitemaps and feeds by their bytes, and decodes them. Servers often declare a wrong type or charset. */
import { isUtf8 } from "node:buffer";
import { Readable } from "node:stream";
import { pipeline } from "node:stream/promises";
import { createGunzip } from "node:zlib";
import { peek } from "../../../archive/warc/index.ts";
import { declaredCharset, decodeText } from "../../../search/text/charset.ts";

/** What sitemaps.org allows for one file, decompressed. */
const MAX_BYTES = 50 * 1024 ** 2;
/** Room for comments and style sheet instructions before the root element. */
const HEAD_BYTES = 8_192;

const ROOT = /<(?:[\w.-]{1,40}:)?(urlset|sitemapindex|rss|rdf|feed)[\s>]/i;
const PAGE = /<(?:!doctype\s+html|html|head|body|svg|script|pre|textarea)[\s>]/i;
const LINES = /^\s*https?:\/\/\S+(?:\s|$)/i;
const JSON_FEED = /^\s*\{[\s\S]*"https?:\\?\/\\?\/jsonfeed\.org\\?\/version/;
/** Servers declare these by default, so the bytes decide. */
const WESTERN = /^(?:utf|ucs|unicode|iso-?8859-1$|latin-?1$|windows-1252|cp1252|(?:us-)?ascii)/;

export type ListFormat = "xml" | "json" | "lines";

export interface ListText {
  readonly format: ListFormat;
  /** For XML, it begins with the root element. */
  readonly text: string;
  /** False if the file is too large or damaged; the text is then its beginning. */
  readonly isWhole: boolean;
}

export interface ListHints {
  /** The declared type. Its charset counts only if the bytes do not tell. */
  readonly contentType?: string | undefined;
  /** Whether plain text that begins with a URL is a sitemap. */
  readonly mayBeLines?: boolean;
}

/** @returns `undefined` if it is something else; only its beginning is read then */
export async function listTextOf(body: AsyncIterable<Uint8Array>, hints: ListHints): Promise<ListText | undefined> {
  const parts: Uint8Array[] = [];
  let size = 0;
  let format: ListFormat | undefined;
  let isWhole = true;
  const examine = () =>
    formatOf(decodeText(Buffer.concat(parts, Math.min(size, HEAD_BYTES)), ";charset=latin1", false).text, hints);
  try {
    for await (const part of decompressed(body)) {
      parts.push(part);
      size += part.length;
      if (size < HEAD_BYTES) continue;
      format ??= examine();
      if (format === undefined) return undefined;
      isWhole = size <= MAX_BYTES;
      if (!isWhole) break;
    }
  } catch {
    isWhole = false;
  }
  format ??= examine();
  if (format === undefined) return undefined;
  const text = decoded(Buffer.concat(parts), hints.contentType);
  return { format, text: format === "xml" ? text.slice(rootAt(text)) : text, isWhole };
}

function formatOf(head: string, { mayBeLines = true }: ListHints): ListFormat | undefined {
  if (JSON_FEED.test(head)) return "json";
  if (rootAt(head) !== -1) return "xml";
  return mayBeLines && LINES.test(head) ? "lines" : undefined;
}

/** Scripts print warnings before a feed, so text may precede its XML declaration. */
function rootAt(text: string): number {
  const head = text.slice(0, HEAD_BYTES).replace(/<!--[\s\S]*?(?:-->|$)/g, (comment) => " ".repeat(comment.length));
  const at = head.search(ROOT);
  const before = head.slice(0, Math.max(0, at));
  const declaration = before.indexOf("<?xml");
  const isFirst = !/<[a-z]/i.test(before.slice(Math.max(0, declaration)));
  return isFirst && !PAGE.test(before) && (declaration !== -1 || /^\s*(?:<|$)/.test(before)) ? at : -1;
}

function decoded(bytes: Buffer, contentType: string | undefined): string {
  const inner = /<\?xml[^>]*\sencoding\s*=\s*["']([\w-]+)/i.exec(bytes.toString("latin1", 0, 1_024))?.[1];
  const declared = [declaredCharset(`;charset=${inner ?? ""}`), declaredCharset(contentType)];
  const legacy = declared.find((name) => name !== undefined && !WESTERN.test(name));
  return decodeText(bytes, legacy === undefined || isUtf8(bytes) ? undefined : `;charset=${legacy}`, false).text;
}

/** Sitemaps are often gzip files, independently of any content coding. */
async function* decompressed(body: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array, void> {
  const { first, whole } = await peek(body, 2);
  if (first[0] !== 0x1f || first[1] !== 0x8b) {
    yield* whole;
    return;
  }
  const gunzip = createGunzip();
  // The reader below gets its error.
  pipeline(Readable.from(whole), gunzip).catch(() => undefined);
  yield* gunzip as AsyncIterable<Uint8Array>;
}
