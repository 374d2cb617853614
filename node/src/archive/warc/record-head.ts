/** Finds and reads the next record header in decoded bytes, and says what is wrong with an invalid one. */
import type { DecodedStream, Steps } from "./decoded-stream.ts";
import {
  type HeadOutcome,
  headerLength,
  headerText,
  MAX_HEADER_BYTES,
  parseArcLine,
  parseWarcHead,
} from "./headers.ts";

const LF = 0x0a;
const SLASH = 0x2f;
const DASH = 0x2d;
/** Longest ARC record line: a URL of 16 KiB and its fields. Bytes. */
const MAX_ARC_LINE_BYTES = 1 << 15;
/** Bytes examined when deciding whether a record starts here. */
export const START_BYTES = 512;

/** Skips the empty lines between records. */
export function* skipEndMark(stream: DecodedStream): Steps<void> {
  for (;;) {
    stream.skipBlank();
    if (stream.aheadBytes > 0 || stream.ended) return;
    yield 1;
  }
}

/** Reads the header at the stream's position. The stream advances past the header only if it is valid. */
export function* readHead(stream: DecodedStream): Steps<HeadOutcome> {
  if (stream.lacks(START_BYTES)) yield START_BYTES;
  const { ahead } = stream;
  const isWarc = startsWithWarc(ahead) || startsWithField(ahead);
  const outcome = isWarc ? yield* readWarcHead(stream) : yield* readArcHead(stream);
  if ("head" in outcome) stream.skip(outcome.head.length);
  return outcome;
}

function* readWarcHead(stream: DecodedStream): Steps<HeadOutcome> {
  let scanned = 0;
  for (;;) {
    const ahead = stream.aheadBytes > MAX_HEADER_BYTES ? stream.ahead.subarray(0, MAX_HEADER_BYTES) : stream.ahead;
    const length = headerLength(ahead, scanned);
    if (length !== undefined) {
      const outcome = parseWarcHead(ahead.subarray(0, length));
      return "head" in outcome ? outcome : { ...outcome, scannedBytes: length };
    }
    scanned = ahead.length;
    if (scanned === MAX_HEADER_BYTES) return { reason: "header too long", scannedBytes: scanned };
    if (stream.ended) return { reason: "header cut off", scannedBytes: scanned, isCutOff: true };
    yield ahead.length * 2 + START_BYTES;
  }
}

function* readArcHead(stream: DecodedStream): Steps<HeadOutcome> {
  let end = stream.ahead.indexOf(LF);
  if (end === -1 && !stream.ended) {
    if (stream.lacks(MAX_ARC_LINE_BYTES)) yield MAX_ARC_LINE_BYTES;
    end = stream.ahead.subarray(0, MAX_ARC_LINE_BYTES).indexOf(LF);
  }
  if (end === -1) return { reason: "not a record header" };
  return parseArcLine(headerText(stream.ahead.subarray(0, end)), end + 1);
}

/** True for `WARC/` and a digit, with which every version starts; some writers use lower case. */
export function startsWithWarc(bytes: Uint8Array): boolean {
  const digit = bytes[5] ?? 0;
  return bytes[4] === SLASH && digit >= 0x30 && digit <= 0x39 && startsWithName(bytes);
}

/**
 * True for a field such as `WARC-Type:`, with which a record without a version line begins. Pages may contain one, too.
 */
function startsWithField(bytes: Uint8Array): boolean {
  return bytes[4] === DASH && startsWithName(bytes) && FIRST_FIELD.test(headerText(bytes.subarray(0, FIELD_BYTES)));
}
const FIRST_FIELD = /^WARC-[a-z-]{2,}[ \t]*:/i;
const FIELD_BYTES = 64;

function startsWithName(bytes: Uint8Array): boolean {
  return isLetter(bytes[0], 0x77) && isLetter(bytes[1], 0x61) && isLetter(bytes[2], 0x72) && isLetter(bytes[3], 0x63);
}

function isLetter(byte: number | undefined, lower: number): boolean {
  return ((byte ?? 0) | 0x20) === lower;
}

/** True when a record of either format starts at the first byte. */
export function startsRecord(bytes: Uint8Array): boolean {
  return startsWithWarc(bytes) || startsWithArc(bytes);
}

/** The same at a place where a record must start; there, a record without its version line is accepted. */
export function startsRecordHere(bytes: Uint8Array): boolean {
  return startsRecord(bytes) || startsWithField(bytes);
}

function startsWithArc(bytes: Uint8Array): boolean {
  const end = bytes.indexOf(LF);
  const line = headerText(bytes.subarray(0, end === -1 ? bytes.length : end));
  if (end !== -1) return "head" in parseArcLine(line, end + 1);
  return bytes.length >= START_BYTES && /^[a-z][a-z0-9+.-]{1,20}:\/?\/?[^\s]{400,}$/i.test(line);
}

/** A version line with a field after it. It may follow padding or a byte order mark, and then does not start a line. */
const WARC_START = /^WARC\/\d[\d.]*[ \t]*\r*\n[\w-]+[ \t]*:/;
const WARC_MAGIC = Buffer.from("WARC/");
const WARC_START_BYTES = 64;
const FIRST_STEP_BYTES = 64;

/**
 * The first record that starts in `bytes`, before `last`.
 *
 * @param isLine - whether the first byte starts a line; a record that starts with it counts only then
 */
export function recordStartIn(bytes: Uint8Array, isLine: boolean, last: number): number | undefined {
  return isLine && startsRecord(bytes.subarray(0, START_BYTES)) ? 0 : recordStartBetween(bytes, 1, last);
}

/** The first record that starts in the buffered bytes. It resumes the previous search, to avoid quadratic time. */
export function recordStartAhead(stream: DecodedStream): number | undefined {
  const { ahead, position } = stream;
  if (startsRecord(ahead.subarray(0, START_BYTES))) return 0;
  const found = recordStartBetween(ahead, Math.max(1, stream.searchedTo - position), ahead.length);
  // A record near the end may be recognised only when more bytes are buffered.
  stream.searchedTo = position + (found ?? ahead.length - (stream.ended ? 0 : START_BYTES));
  return found;
}

function recordStartBetween(bytes: Uint8Array, first: number, last: number): number | undefined {
  // In growing steps, so that a start nearby is found without searching all bytes for the other kind of start.
  for (let from = first, step = FIRST_STEP_BYTES; from < last; from += step, step *= 2) {
    const to = Math.min(from + step, last);
    const elsewhere = warcStartIn(bytes, from, to);
    const found = lineStartIn(bytes, from, elsewhere ?? to) ?? elsewhere;
    if (found !== undefined) return found;
  }
  return undefined;
}

/** The first line that starts a record, at `from` or later and before `to`. */
function lineStartIn(bytes: Uint8Array, from: number, to: number): number | undefined {
  const searched = bytes.subarray(0, to - 1);
  for (let at = searched.indexOf(LF, from - 1); at !== -1; at = searched.indexOf(LF, at + 1)) {
    // There may be millions of lines, and most do not begin with a letter.
    const letter = (bytes[at + 1] ?? 0) | 0x20;
    if (letter >= 0x61 && letter <= 0x7a && startsRecord(bytes.subarray(at + 1, at + 1 + START_BYTES))) return at + 1;
  }
  return undefined;
}

function warcStartIn(bytes: Uint8Array, from: number, to: number): number | undefined {
  const buffer = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  const searched = buffer.subarray(0, to + WARC_MAGIC.length - 1);
  for (let at = searched.indexOf(WARC_MAGIC, from); at !== -1; at = searched.indexOf(WARC_MAGIC, at + 1)) {
    if (WARC_START.test(buffer.toString("latin1", at, at + WARC_START_BYTES))) return at;
  }
  return undefined;
}
