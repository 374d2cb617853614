/**
 * Finds where a record's block ends when the `Content-Length` in its header is missing or wrong. Some writers count
 * characters instead of bytes, some include the end mark (the empty lines after every record), and some write no
 * length. A record that is complete is kept and gets its real length.
 */

import { fieldOf } from "../../model/captures/header-field.ts";
import type { DecodedStream, Steps } from "./decoded-stream.ts";
import { digestOf, parseDigest } from "./digest.ts";
import { headerLength, parseLength, type RecordHead } from "./headers.ts";
import { httpHeadLength, parseHttpHead } from "./http-head.ts";
import { recordStartAhead, START_BYTES, startsRecord } from "./record-head.ts";

/**
 * Blocks up to this many bytes are held in memory as one piece, and their stated length is checked against the data.
 */
export const MAX_MEMORY_BLOCK = 1 << 20;
/** A block that ends at most this many bytes before its stated length counts as complete, but with a wrong length. */
export const SHORT_BYTES = 16;

export interface BlockLength {
  readonly bytes: number;
  /** What is wrong with the length in the header. */
  readonly problem?: string | undefined;
}

/** The data after a record's header, as far as they were read. */
interface BufferedData {
  readonly ahead: Uint8Array;
  /** True when the data may end early because the file is unfinished. A compressed member's checksum rules that out. */
  readonly mayBeCut: boolean;
}

const CR = 0x0d;
const LF = 0x0a;
const END_MARK = Buffer.from("\r\n\r\n");
/**
 * A stated length is accepted if this many bytes of line ends follow it. Without a limit, many wrong lengths that point
 * into one run of line ends would take quadratic time.
 */
const MAX_BLANK_BYTES = 4_096;

/**
 * Decides how long the block after a header is.
 *
 * @returns `undefined` when part of the block is missing
 */
export function* blockLength(
  stream: DecodedStream,
  head: RecordHead,
  mayBeCut: boolean,
): Steps<BlockLength | undefined> {
  const { contentLength: stated, lengthProblem } = head;
  const isHeld = lengthProblem === undefined && stated <= MAX_MEMORY_BLOCK;
  if (isHeld && stream.lacks(stated + END_MARK.length)) yield stated + START_BYTES;
  if (isHeld && hasEndMark(stream.ahead, head)) return { bytes: stated };
  if (!(isHeld && isFollowed(stream.ahead, stated))) yield* lookFurther(stream, isHeld ? stated : 0);
  const isLarge = lengthProblem === undefined && !isHeld;
  if (isLarge && !stream.ended) return { bytes: stated };
  return trueLength(head, stream, mayBeCut);
}

function* lookFurther(stream: DecodedStream, from: number): Steps<void> {
  const wanted = from + MAX_MEMORY_BLOCK;
  if (stream.lacks(wanted)) yield wanted;
}

/** True when the end mark immediately follows the stated length. This cheap check settles most records. */
function hasEndMark(ahead: Uint8Array, { contentLength: at, format }: RecordHead): boolean {
  if (format === "arc") return ahead[at] === LF;
  return ahead[at] === CR && ahead[at + 1] === LF && ahead[at + 2] === CR && ahead[at + 3] === LF;
}

function isFollowed(ahead: Uint8Array, stated: number): boolean {
  const next = afterBlank(ahead, stated);
  return next < ahead.length && startsRecord(ahead.subarray(next, next + START_BYTES));
}

function afterBlank(ahead: Uint8Array, from: number): number {
  let at = from;
  while (at < from + MAX_BLANK_BYTES && (ahead[at] === CR || ahead[at] === LF)) at++;
  return at;
}

/**
 * The stated length, unless the data contradict it; then the length up to the end mark before the next record.
 *
 * @returns `undefined` when part of the block is missing
 */
export function trueLength(head: RecordHead, stream: DecodedStream, mayBeCut: boolean): BlockLength | undefined {
  const { ahead } = stream;
  const stated = head.lengthProblem === undefined ? head.contentLength : undefined;
  if (stated !== undefined && afterBlank(ahead, stated) - stated === MAX_BLANK_BYTES) return { bytes: stated };
  const next = nextStart(stream, stated);
  if (next === undefined) {
    return stated !== undefined && stated <= ahead.length ? { bytes: stated } : undefined;
  }
  const end = next - markBefore(ahead, next, head);
  if (stated === undefined) return { bytes: end, problem: head.lengthProblem };
  if (stated > next) return tooLong(head, { ahead, mayBeCut }, { next, end });
  const isRight =
    stated >= end ? !countsMark(head, ahead, { next, end }) : !continuesAfterStatedLength(head, ahead, { next, end });
  if (isRight) return { bytes: stated };
  return { bytes: end, problem: stated > end ? "content-length counts the end mark" : "content-length too small" };
}

/**
 * Positions after a block, counted from its start: `next` is that of the next record or the end of the data, and `end`
 * is that of the end mark before it.
 */
interface Borders {
  readonly next: number;
  readonly end: number;
}

function nextStart(stream: DecodedStream, stated: number | undefined): number | undefined {
  const { ahead, ended } = stream;
  if (stated !== undefined && stated <= ahead.length) {
    const afterEndMark = afterBlank(ahead, stated);
    if ((afterEndMark === ahead.length && ended) || isFollowed(ahead, stated)) return afterEndMark;
  }
  return recordStartAhead(stream) ?? (ended ? ahead.length : undefined);
}

function markBefore(ahead: Uint8Array, next: number, { format }: RecordHead): number {
  if (format === "arc") return ahead[next - 1] === LF ? 1 : 0;
  if (END_MARK.equals(ahead.subarray(Math.max(0, next - END_MARK.length), next))) return END_MARK.length;
  return ahead[next - 1] === LF && ahead[next - 2] === LF ? 2 : 0;
}

function tooLong(head: RecordHead, view: BufferedData, { next, end }: Borders): BlockLength | undefined {
  const isLast = next === view.ahead.length;
  const block = view.ahead.subarray(0, end);
  const isWhole =
    (next > 0 && head.contentLength - next <= SHORT_BYTES) ||
    (end < next && !(isLast && view.mayBeCut)) ||
    (digestFits(head, block) ?? isBlockComplete(head, block, { bytes: end, markBytes: next - end }));
  if (!isWhole) return undefined;
  const beyond = isLast ? (view.mayBeCut ? "end of file" : "end of data") : "next record";
  return { bytes: end, problem: `content-length beyond ${beyond}` };
}

/** The bytes present of a block and of its end mark. */
interface Present {
  readonly bytes: number;
  readonly markBytes: number;
}

/**
 * True when a block is complete, as far as that can be determined without a digest. An HTTP message must be as long as
 * its own `Content-Length` says; any other block must be followed by an end mark. A file that was cut right after an
 * empty line of a page looks complete, too; the record carries a `lengthProblem` in both cases.
 *
 * @param start - first bytes of the block, with its HTTP head if it has one
 */
export function isBlockComplete(
  { format, fields }: RecordHead,
  start: Uint8Array,
  { bytes, markBytes }: Present,
): boolean {
  const isMarked = markBytes === END_MARK.length;
  const isHttp = format === "arc" || /^application\/http/i.test(fieldOf(fields, "content-type") ?? "");
  if (!isHttp) return isMarked;
  // Without an empty line in the block, what looks like the end mark is the end of the HTTP head: the body is missing.
  if (httpHeadLength(start) === undefined) return false;
  const http = parseHttpHead(start);
  const stated = parseLength(fieldOf(http?.headers ?? [], "content-length"));
  const bodyBytes = bytes - (http?.length ?? 0);
  // Responses to HEAD and 304 responses declare the length of a body that they do not have.
  return stated === undefined || stated < bodyBytes || bodyBytes === 0 ? isMarked : stated === bodyBytes;
}

/**
 * True when the stated length wrongly includes part of the end mark. A block digest decides, if there is one. Without a
 * digest, a block that would otherwise lack the empty line after its HTTP head keeps the extra line ends.
 */
function countsMark(head: RecordHead, ahead: Uint8Array, { next, end }: Borders): boolean {
  const stated = head.contentLength;
  if (head.format === "arc" || stated === end || next - end !== END_MARK.length) return false;
  const fits = digestFits(head, ahead.subarray(0, end));
  if (fits !== undefined) return fits;
  return headerLength(ahead.subarray(0, end)) !== undefined || headerLength(ahead.subarray(0, stated)) === undefined;
}

/**
 * True when the bytes after the stated length still belong to the block: no end mark comes first, but one comes last.
 */
function continuesAfterStatedLength(head: RecordHead, ahead: Uint8Array, { next, end }: Borders): boolean {
  if (end === next || hasEndMark(ahead, head)) return false;
  return digestFits(head, ahead.subarray(0, head.contentLength)) !== true;
}

/** @returns `undefined` for a record whose header has no digest that can be computed */
function digestFits({ fields }: RecordHead, block: Uint8Array): boolean | undefined {
  const declared = parseDigest(fieldOf(fields, "warc-block-digest") ?? "");
  return declared === undefined ? undefined : digestOf(declared.algorithm, [block]).equals(declared.bytes);
}
