/**
 * Decodes the bytes of an archived text. The charset comes from the first of: byte order mark (as in browsers), HTTP
 * header, XML declaration, `meta` element, detection. A declaration that the bytes prove wrong is ignored. A browser
 * would follow it, but the resulting text would be unsearchable. Never throws: bytes that do not fit become U+FFFD.
 *
 * A charset's name means what it means to a browser (see the Encoding Standard, which Node's own decoder follows).
 * iconv-lite adds charsets that browsers have dropped, such as UTF-7 and the code pages of DOS.
 */
import { isAscii, isUtf8 as isWholeUtf8 } from "node:buffer";
import { TextDecoder } from "node:util";
import chardet from "chardet";
import sniffHtmlEncoding from "html-encoding-sniffer";
import iconv from "iconv-lite";

export interface DecodedText {
  readonly text: string;
  readonly charset: string;
}

/** Bytes examined when no charset is declared; more costs time and does not change the result. */
const DETECTION_BYTES = 16 * 1024;

const BYTE_ORDER_MARKS: readonly (readonly [string, readonly number[]])[] = [
  ["utf-8", [0xef, 0xbb, 0xbf]],
  ["utf-16be", [0xfe, 0xff]],
  ["utf-16le", [0xff, 0xfe]],
];

/** The library knows these, but they are no charsets, and it cannot encode every text in them. */
const BYTE_CODINGS = /^(?:binary|hex|base64)(?:\d{4})?$/i;

function isKnown(name: string): boolean {
  if (BYTE_CODINGS.test(name.replace(/[^\da-z]/gi, ""))) return false;
  return standardDecoder(name) !== undefined || iconv.encodingExists(name);
}

function standardDecoder(name: string): TextDecoder | undefined {
  try {
    return new TextDecoder(name);
  } catch {
    return undefined;
  }
}

/** The `charset` parameter of a Content-Type value, lower case; `undefined` when absent or unknown to the decoder. */
export function declaredCharset(contentType: string | undefined): string | undefined {
  const name = /;\s*charset\s*=\s*"?\s*([^\s";]+)/i.exec(contentType ?? "")?.[1]?.toLowerCase();
  return name !== undefined && isKnown(name) ? name : undefined;
}

function markedCharset(bytes: Uint8Array): string | undefined {
  return BYTE_ORDER_MARKS.find(([, mark]) => mark.every((byte, index) => bytes[index] === byte))?.[0];
}

function isUtf8(bytes: Uint8Array): boolean {
  try {
    // `stream` tolerates a character cut off at the end of the sample.
    new TextDecoder("utf-8", { fatal: true }).decode(bytes, { stream: true });
    return true;
  } catch {
    return false;
  }
}

/** Begins a change of character set in encodings such as ISO-2022-JP. Their bytes are also valid UTF-8. */
const ESCAPE = 0x1b;

/** The bytes that tell charsets apart. Long scripts and styles in plain ASCII may precede them. */
function sampleOf(bytes: Uint8Array): Uint8Array {
  let start = 0;
  while (start < bytes.length && isAscii(bytes.subarray(start, start + DETECTION_BYTES))) start += DETECTION_BYTES;
  if (start >= bytes.length) return bytes.subarray(0, DETECTION_BYTES);
  const first = start + bytes.subarray(start).findIndex((byte) => byte > 0x7f);
  const from = first < DETECTION_BYTES / 2 ? 0 : first - CONTEXT_BYTES;
  return bytes.subarray(from, from + DETECTION_BYTES);
}
/** Statistics of Western languages need the ASCII letters around the others. */
const CONTEXT_BYTES = 512;

/** Detected charset: UTF-8 when the bytes are valid UTF-8 (chance agreement is negligible), else by statistics. */
function detectCharset(bytes: Uint8Array): string {
  const head = sampleOf(bytes);
  const valid = isUtf8(head);
  if (valid && !head.includes(ESCAPE)) return "utf-8";
  const guess = chardet.detect(head)?.toLowerCase();
  if (valid) return guess?.startsWith("iso-2022") === true && isKnown(guess) ? guess : "utf-8";
  return guess !== undefined && isKnown(guess) ? guess : "windows-1252";
}

/** The charset that a `meta` element declares. Without one, the sniffer returns its default as it is. */
function metaCharset(bytes: Uint8Array, maxPrescanBytes: number): string | undefined {
  const name = sniffHtmlEncoding(bytes, { defaultEncoding: "", maxPrescanBytes }).toLowerCase();
  return name !== "" && isKnown(name) ? name : undefined;
}

/** The HTML standard requires the declaration within this many bytes. */
const PRESCAN_BYTES = 1024;
const MAX_HEAD_BYTES = 64 * 1024;
/** Markup in these is only text. An unclosed one matches to the end, so that nothing is searched twice. */
const NOT_MARKUP = /<!--.*?(?:-->|$)|<(script|style|title)\b.*?(?:<\/\1>|$)/gis;

/** Browsers also follow a declaration that comes later in the head, as after long keywords or scripts. */
function lateMetaCharset(bytes: Uint8Array): string | undefined {
  const start = Buffer.from(bytes.buffer, bytes.byteOffset, Math.min(bytes.length, MAX_HEAD_BYTES)).toString("latin1");
  if (!/charset/i.test(start)) return undefined;
  const [head = ""] = start.replace(NOT_MARKUP, "").split(/<\/head>|<body\b/i, 1);
  return metaCharset(Buffer.from(head, "latin1"), MAX_HEAD_BYTES);
}

/** The charset that an XML declaration names. */
function xmlCharset(bytes: Uint8Array): string | undefined {
  const start = Buffer.from(bytes.buffer, bytes.byteOffset, Math.min(bytes.length, 200)).toString("latin1");
  const name = /^\s*<\?xml[^>]*\sencoding\s*=\s*["']([^"']+)/i.exec(start)?.[1]?.toLowerCase();
  return name !== undefined && isKnown(name) ? name : undefined;
}

/** Markup and Western text in UTF-16 has a zero in every pair of bytes, always on the same side. */
function wideCharset(bytes: Uint8Array): string | undefined {
  const zeros = [0, 0];
  const examined = Math.min(bytes.length, WIDE_BYTES) & ~1;
  for (let at = 0; at < examined; at++) if (bytes[at] === 0) zeros[at % 2] = (zeros[at % 2] ?? 0) + 1;
  const [high = 0, low = 0] = zeros;
  if (Math.max(high, low) * 4 < examined || Math.min(high, low) * 8 > Math.max(high, low) || examined === 0)
    return undefined;
  return high > low ? "utf-16be" : "utf-16le";
}
const WIDE_BYTES = 256;

/** Charsets that are often declared by default. Text beyond ASCII that really uses them is hardly ever valid UTF-8. */
const COMMON_DEFAULTS = /^(?:iso-?8859|windows-125|cp125|latin|us-ascii|ascii|x-user-defined|utf-?16|ucs-?2|unicode$)/;

/** What servers send when nobody has configured them. */
const WESTERN = /^(?:iso-?8859-1|windows-1252|cp1252|latin-?1|us-ascii|ascii)$/;
/** With fewer bytes beyond ASCII, text in another charset can be valid UTF-8 by chance. */
const CONVINCING_BYTES = 24;

/**
 * The declared charset, unless the bytes prove it wrong.
 *
 * @param inner - reads the charset that the text itself declares
 */
function corrected(declared: string, bytes: Uint8Array, inner: () => string | undefined): string {
  if (/^utf-?8$/.test(declared)) return declared;
  const head = sampleOf(bytes);
  if (/^(?:utf-?16|ucs-?2|unicode$)/.test(declared)) return isUtf8(head) ? "utf-8" : declared;
  if (isAscii(head)) return declared;
  const runs =
    Buffer.from(head)
      .toString("latin1")
      .match(/[\x80-\xff]+/g) ?? [];
  const beyondAscii = runs.join("").length;
  if (isUtf8(head) && (COMMON_DEFAULTS.test(declared) || beyondAscii >= CONVINCING_BYTES)) return "utf-8";
  return WESTERN.test(declared) ? (otherThanWestern(bytes, runs, inner()) ?? declared) : declared;
}

/**
 * @param runs - of bytes beyond ASCII
 * @param inner - the charset that the text itself declares
 */
function otherThanWestern(bytes: Uint8Array, runs: readonly string[], inner: string | undefined): string | undefined {
  if (inner !== undefined && !WESTERN.test(inner) && !inner.startsWith("utf")) return inner;
  // Western words have single letters beyond ASCII, not whole runs of different ones. Parts in UTF-8 have such runs too.
  const words = runs.filter((run) => new Set(run).size > 2 && !isWholeUtf8(Buffer.from(run, "latin1"))).join("");
  return words.length >= CONVINCING_BYTES && words.length * 2 > runs.join("").length ? detectCharset(bytes) : undefined;
}

/** The share of the characters beyond ASCII that could not be decoded. */
function errorShare(text: string): number {
  if (!text.includes("\ufffd")) return 0;
  const beyondAscii = text.replace(/[\0-\x7f]+/g, "");
  return 1 - beyondAscii.replaceAll("\ufffd", "").length / beyondAscii.length;
}
/** Below this share, the charset is right, and the page includes some text in another one. */
const MAX_ERROR_SHARE = 0.5;

/** @param charset - a name that the decoder knows */
export function decodeAs(bytes: Uint8Array, charset: string): string {
  return (
    standardDecoder(charset)?.decode(bytes) ??
    iconv.decode(Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength), charset)
  );
}

/** The reverse, for a charset that the decoder knows. Characters that it lacks become question marks. */
export const encodeAs = (text: string, charset: string): Buffer => iconv.encode(text, charset);

/** The charset that the text itself declares. */
function innerCharset(markup: Uint8Array): string | undefined {
  return xmlCharset(markup) ?? metaCharset(markup, PRESCAN_BYTES) ?? lateMetaCharset(markup);
}

/** The charset in which a browser reads a page, even when the bytes prove it wrong; detected when nothing declares it. */
export function shownCharset(page: Uint8Array, contentType: string | undefined): string {
  return markedCharset(page) ?? declaredCharset(contentType) ?? innerCharset(page) ?? detectCharset(page);
}

/**
 * Decodes an archived text.
 *
 * @param contentType - the recorded HTTP Content-Type, if any
 * @param markup - whether the text itself may declare the charset
 */
export function decodeText(bytes: Uint8Array, contentType: string | undefined, markup: boolean): DecodedText {
  const sure = markedCharset(bytes) ?? wideCharset(bytes);
  if (sure !== undefined) return { text: decodeAs(bytes, sure), charset: sure };
  const inner = (): string | undefined => (markup ? innerCharset(bytes) : undefined);
  const declared = declaredCharset(contentType) ?? inner();
  const decoded = (charset: string): DecodedText => ({ text: decodeAs(bytes, charset), charset });
  if (declared === undefined) return decoded(detectCharset(bytes));
  const first = decoded(corrected(declared, bytes, inner));
  if (errorShare(first.text) <= MAX_ERROR_SHARE) return first;
  // The declaration is wrong: many pages claim to be UTF-8.
  const second = decoded(inner() ?? first.charset);
  return errorShare(second.text) <= MAX_ERROR_SHARE ? second : decoded(detectCharset(bytes));
}
