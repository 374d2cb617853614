/**
 * Reads the head of an archived HTTP message, as old servers and recorders wrote it: with interim responses and empty
 * lines before it, any line ends, and any version. Pure.
 */
import { headerLength, headerText, MAX_HEADER_BYTES, parseFields } from "./headers.ts";
import type { HttpHead } from "./record.ts";

const CR = 0x0d;
const LF = 0x0a;
/** At most this many interim heads are skipped before the final one. */
const MAX_INTERIM = 8;
const START_LINE_BYTES = 64;
/** Room for `HTTP/` and a few empty lines before it. */
const NEXT_START_BYTES = 12;
const HTTP_START = /^[\r\n]*HTTP\//i;
/**
 * Heads that are followed by another: every 1xx status except 101, which switches protocols, and a proxy's response to
 * CONNECT.
 */
const INTERIM = /^HTTP\/\d\S*[ \t]+(?:1(?!01)\d\d(?!\d)|200 connection established)/i;
const RESPONSE = /^HTTP(?:\/[\d.]*)?\s+(\d{3})(?!\d)/i;
/** The end of a head whose empty line contains blanks, or whose lines end with carriage returns alone. */
const ODD_END = /\n[ \t]+\r*\n|\r\r(?!\n)/;

/** Where the final head starts, and where it ends. */
interface HeadSpan {
  readonly start: number;
  readonly end: number;
}

/** @param from - where the previous search ended, so that no byte of a growing buffer is searched twice */
function headSpan(bytes: Uint8Array, from: number): HeadSpan | undefined {
  let start = afterEmptyLines(bytes, 0);
  for (let interim = 0; ; interim++) {
    // Nearly all heads start at the first byte. For them, making a view would cost more than the search.
    const length = headerLength(start === 0 ? bytes : bytes.subarray(start), Math.max(0, from - start));
    if (length === undefined) return undefined;
    const end = start + length;
    if (interim === MAX_INTERIM || !isInterim(bytes, start)) return { start, end };
    if (bytes.length < end + NEXT_START_BYTES) return undefined;
    if (!HTTP_START.test(latin1(bytes.subarray(end, end + NEXT_START_BYTES)))) return { start, end };
    start = afterEmptyLines(bytes, end);
  }
}

/** Skips empty lines, but only before `HTTP/`: anything else that begins with an empty line is a body. */
function afterEmptyLines(bytes: Uint8Array, from: number): number {
  let at = from;
  while (bytes[at] === CR || bytes[at] === LF) at++;
  return at > from && HTTP_START.test(latin1(bytes.subarray(from, at + NEXT_START_BYTES))) ? at : from;
}

function latin1(bytes: Uint8Array): string {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength).toString("latin1");
}

/**
 * Two bytes rule out most heads before the regular expression runs: an interim head has a status that begins with 1, or
 * a reason that begins with C (`200 Connection established`).
 */
function isInterim(bytes: Uint8Array, start: number): boolean {
  const space = bytes.indexOf(0x20, start);
  const mayBe = bytes[space + 1] === 0x31 || ((bytes[space + 5] ?? 0) | 0x20) === 0x63;
  return space > start && mayBe && INTERIM.test(latin1(bytes.subarray(start, start + START_LINE_BYTES)));
}

/** Length of the HTTP head at the start of a block, interim responses included; `undefined` without its end. */
export function httpHeadLength(bytes: Uint8Array, from = 0): number | undefined {
  return headSpan(bytes, from)?.end;
}

/** Finds the head of a complete block in which `headSpan` found no end. */
function oddSpan(bytes: Uint8Array): HeadSpan {
  const start = afterEmptyLines(bytes, 0);
  const usual = headerLength(bytes.subarray(start));
  if (usual !== undefined) return { start, end: start + usual };
  const odd = ODD_END.exec(latin1(bytes.subarray(start, start + MAX_HEADER_BYTES)));
  return { start, end: odd === null ? bytes.length : start + odd.index + odd[0].length };
}

/**
 * Reads the final HTTP head at the start of a block.
 *
 * @returns `undefined` when the bytes do not start like HTTP, or when the head is longer than `MAX_HEADER_BYTES`
 */
export function parseHttpHead(bytes: Uint8Array): HttpHead | undefined {
  const { start, end: length } = headSpan(bytes, 0) ?? oddSpan(bytes);
  if (length > MAX_HEADER_BYTES) return undefined;
  const text = headerText(bytes.subarray(start, length));
  const { startLine, fields } = parseFields(text.includes("\n") ? text : text.replaceAll("\r", "\n"));
  const status = RESPONSE.exec(startLine)?.[1];
  if (status !== undefined || HTTP_START.test(startLine)) {
    return { startLine, headers: fields, length, status: Number(status ?? 0), method: undefined };
  }
  const method = /^([A-Z]+) \S/.exec(startLine)?.[1];
  return method === undefined ? undefined : { startLine, headers: fields, length, status: 0, method };
}
