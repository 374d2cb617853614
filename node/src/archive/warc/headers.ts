/**
 * Header lines of WARC 0.17 to 1.1, ARC 1 and HTTP: bytes in, fields out. Pure.
 *
 * Lenient where archives require it: any case, folded and repeated fields, bare LF, names without a colon skipped.
 * Strict where a wrong guess would lose other records: a length is digits only and a safe integer.
 * @see https://iipc.github.io/warc-specifications/specifications/warc-format/warc-1.1/
 */

import { isIP } from "node:net";
import { fieldOf } from "../../model/captures/header-field.ts";
import { lacksScheme } from "../../model/captures/target-uri.ts";
import type { HeaderField } from "./record.ts";

/** Maximum header length, bytes. Real ones stay below 64 KiB; longer ones are hostile or not headers. */
export const MAX_HEADER_BYTES = 1 << 20;

const CR = 0x0d;
const LF = 0x0a;

/** Carriage returns that are accepted before the line feed of an empty line, because old servers double them. */
const MAX_RETURNS = 3;

/**
 * Length of the header at the start of `bytes`, empty line included.
 *
 * @param from - where the previous search ended, so that no byte of a growing buffer is searched twice
 * @returns `undefined` when the empty line is not there (yet)
 */
export function headerLength(bytes: Uint8Array, from = 0): number | undefined {
  const start = Math.max(0, from - 1 - MAX_RETURNS);
  // Lines are so short that a loop is faster than a call of `indexOf` for each.
  for (let at = start, end = bytes.length; at < end; at++) {
    if (bytes[at] !== LF) continue;
    let next = at + 1;
    while (bytes[next] === CR && next <= at + MAX_RETURNS) next++;
    if (bytes[next] === LF) return next + 1;
  }
  return undefined;
}

/**
 * Reads header bytes as UTF-8 (WARC 1.0, 4.1) if they are valid UTF-8, else as Latin-1, so that no byte is lost.
 * Servers mix the two, so each line is then decoded separately.
 */
export function headerText(bytes: Uint8Array): string {
  const buffer = Buffer.isBuffer(bytes) ? bytes : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  const text = buffer.toString();
  if (!text.includes(UNREADABLE)) return text;
  return buffer.toString("latin1").replace(NOT_ASCII_LINE, (line) => {
    const read = Buffer.from(line, "latin1").toString("utf8");
    return read.includes(UNREADABLE) ? line : read;
  });
}
const UNREADABLE = "\ufffd";
/** From the first such byte to the end of its line. */
const NOT_ASCII_LINE = /[\u0080-\u00ff][^\n]*/g;

/** First line and fields of a header's text. */
export function parseFields(text: string): { readonly startLine: string; readonly fields: readonly HeaderField[] } {
  const fields: [string, string][] = [];
  const firstEnd = endOfLine(text, 0);
  let colon = firstEnd;
  for (let start = firstEnd + 1; start < text.length;) {
    const end = endOfLine(text, start);
    const last = isFold(text.charCodeAt(start)) ? fields.at(-1) : undefined;
    // NOTE: search for the next colon only once the previous one is passed. Otherwise a header of only line ends takes
    // quadratic time.
    if (colon < start) colon = indexOr(text.indexOf(":", start), text.length);
    if (last !== undefined) {
      last[1] = folded(last[1], trimmed(text, start, end));
    } else if (colon > start && colon < end) {
      fields.push([trimmedEnd(text, start, colon), trimmed(text, colon + 1, end)]);
    }
    start = end + 1;
  }
  return { startLine: text.slice(0, firstEnd).trimEnd(), fields };
}

/**
 * Joins a folded line to the value of its field; both are trimmed already. The result must not be inspected here: V8
 * concatenates strings without copying until they are read, so a header of only folded lines would be copied once per
 * line.
 */
function folded(value: string, more: string): string {
  if (more === "") return value;
  return value === "" ? more : `${value} ${more}`;
}

function endOfLine(text: string, from: number): number {
  return indexOr(text.indexOf("\n", from), text.length);
}

function indexOr(index: number, otherwise: number): number {
  return index === -1 ? otherwise : index;
}

/** `slice` and `trim` in one step: every value has a blank before it, and most have a carriage return after it. */
function trimmed(text: string, start: number, end: number): string {
  let from = start;
  let to = end;
  while (from < to && isBlank(text.charCodeAt(from))) from++;
  while (to > from && isBlank(text.charCodeAt(to - 1))) to--;
  if (from === to) return "";
  const value = text.slice(from, to);
  return isVisible(text.charCodeAt(from)) && isVisible(text.charCodeAt(to - 1)) ? value : value.trim();
}

function trimmedEnd(text: string, start: number, end: number): string {
  const value = text.slice(start, end);
  return isVisible(text.charCodeAt(end - 1)) ? value : value.trimEnd();
}

function isVisible(code: number): boolean {
  return code > 0x20 && code < 0x7f;
}

function isFold(code: number): boolean {
  return code === 0x20 || code === 0x09;
}

function isBlank(code: number): boolean {
  return isFold(code) || code === CR;
}

/** Reads a length from a header field. It is `undefined` when missing, signed, fractional, or 2^53 and more. */
export function parseLength(value: string | undefined): number | undefined {
  if (value === undefined || !/^\d{1,16}$/.test(value)) return undefined;
  const length = Number(value);
  return Number.isSafeInteger(length) ? length : undefined;
}

/** A parsed record header. */
export interface RecordHead {
  readonly format: "warc" | "arc";
  readonly version: string;
  readonly fields: readonly HeaderField[];
  /** Bytes of the header. */
  readonly length: number;
  /** Bytes of the block; 0 when `lengthProblem` says why they are not known. */
  readonly contentLength: number;
  readonly lengthProblem?: string | undefined;
}

/** Identifies a lost record by the URI in its header, if the header could be read. */
export function lostRecord(head: RecordHead | undefined): { readonly uri?: string } {
  const uri = head === undefined ? undefined : (fieldOf(head.fields, "warc-target-uri") ?? fieldOf(head.fields, "uri"));
  return uri === undefined ? {} : { uri };
}

export interface InvalidHead {
  readonly reason: string;
  /** Bytes that were searched for the end of a WARC header. */
  readonly scannedBytes?: number;
  /** The data ended inside the header. */
  readonly isCutOff?: true;
}

export type HeadOutcome = { readonly head: RecordHead } | InvalidHead;

const WARC_LINE = /^WARC\/(\d[\d.]{0,8})$/i;
/** The version of a record that states none. */
export const NO_VERSION = "";

/** @param bytes - exactly one WARC header, as measured by `headerLength`; one without its version line begins with a field */
export function parseWarcHead(bytes: Uint8Array): HeadOutcome {
  const text = headerText(bytes);
  const hasVersion = text.startsWith("/", 4);
  const { startLine, fields } = parseFields(hasVersion ? text : `\n${text}`);
  const version = hasVersion ? WARC_LINE.exec(startLine)?.[1] : NO_VERSION;
  if (version === undefined) return { reason: "not a record header" };
  const stated = warcContentLength(fields);
  const { length } = bytes;
  // Without a version line, only a `WARC-Type` distinguishes a header from the remainder of a truncated one.
  const isTyped = fieldOf(fields, "warc-type") !== undefined;
  if (!hasVersion && !isTyped) return { reason: "not a record header" };
  if (typeof stated === "number") return { head: { format: "warc", version, fields, length, contentLength: stated } };
  if (!isTyped) return { reason: stated };
  return { head: { format: "warc", version, fields, length, contentLength: 0, lengthProblem: stated } };
}

/** Repeated lengths are fine while they agree; which of two different ones is right cannot be known. */
function warcContentLength(fields: readonly HeaderField[]): number | string {
  let length: number | undefined;
  for (const [name, value] of fields) {
    if (name.length !== 14 || name.toLowerCase() !== "content-length") continue;
    const stated = parseLength(value);
    if (stated === undefined || (length !== undefined && stated !== length)) return "content-length not a number";
    length = stated;
  }
  return length ?? "content-length missing";
}

const ARC_DATE = /^(?:\d{8}|\d{10}|\d{12}|\d{14,18})$/;

/**
 * Reads the record line of ARC 1 (five fields) or ARC 2 (ten). URLs and media types may contain spaces, so the line is
 * split at the IP address and the date. What follows an address is treated as the date even when it is malformed.
 * @see https://archive.org/web/researcher/ArcFileFormat.php
 */
export function parseArcLine(line: string, lengthBytes: number): HeadOutcome {
  const words = line.trimEnd().split(" ");
  const contentLength = parseLength(words.at(-1));
  const [first = "", second = ""] = words;
  const isAddress = ARC_URI.test(first) || (isIP(second) !== 0 && lacksScheme(first));
  if (contentLength === undefined || !isAddress) return { reason: "not a record header" };
  const dateAt = arcDateAt(words);
  const uri = words.slice(0, Math.max(0, dateAt - 1)).join(" ");
  if (dateAt < 2 || dateAt > words.length - 3) return { reason: "not a record header" };
  const fields: HeaderField[] = [
    ["uri", uri],
    ["ip-address", words[dateAt - 1] ?? ""],
    ["archive-date", words[dateAt] ?? ""],
    ["content-type", words.slice(dateAt + 1, words.length > dateAt + 6 ? dateAt + 2 : -1).join(" ")],
    ["length", words.at(-1) ?? ""],
  ];
  return { head: { format: "arc", version: "1", fields, length: lengthBytes, contentLength } };
}

function arcDateAt(words: readonly string[]): number {
  const isAddress = (word: string | undefined): boolean => isIP(word ?? "") !== 0;
  const isDate = (word: string, index: number): boolean => index >= 2 && ARC_DATE.test(word);
  const both = words.findIndex((word, index) => isDate(word, index) && isAddress(words[index - 1]));
  if (both !== -1) return both;
  const afterAddress = words.findIndex((_word, index) => index >= 2 && isAddress(words[index - 1]));
  return afterAddress === -1 ? words.findIndex(isDate) : afterAddress;
}

const ARC_URI = /^[a-z][a-z0-9+.-]{1,20}:\S/i;
