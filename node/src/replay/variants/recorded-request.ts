/** Reads the request for which a capture was recorded. Tools write it right after the response, or right before. */

import { WarcError } from "../../archive/warc/errors.ts";
import {
  type ArchiveRecord,
  type ByteSource,
  endingWith,
  type HeaderField,
  memorySource,
  openPayload,
  type RecordPlace,
  readRecordAt,
  recordStart,
  SourceWindow,
} from "../../archive/warc/index.ts";
import { fieldOf } from "../../model/captures/header-field.ts";

/** Stored bytes of a request with many cookies. */
const REQUEST_BYTES = 32 * 1024;
/** Stored bytes in which heads are searched for, until they are found. */
const STEPS = [640, 1_536, 4_096, REQUEST_BYTES];
/** The head of any record but a request, or both heads of a request. */
const HEADS = /^(?:(?![\w-]+-Type:[^\r]*request)[^\r\n]+\r\n)+\r\n|\r\n\r\n.*?\r\n\r\n/is;
/** Of an uncompressed record, a gzip member, and a Zstandard frame. */
const STARTS = new RegExp(["WARC/[01]\\.", "\x1f\x8b\x08", "\\(\xb5/\xfd"].join("|"), "g");
/** Other data may look like the start of a record. */
const MAX_STARTS = 3;

interface Neighbour extends Pick<ArchiveRecord, "headers" | "targetUri"> {
  readonly offset: number;
  /** Set for a request. */
  readonly request: readonly HeaderField[] | undefined;
}

/** @returns its headers; `undefined` if there is none, or if the response shares a compressed member with others */
export async function recordedRequest(
  file: ByteSource,
  place: RecordPlace,
  signal: AbortSignal,
): Promise<readonly HeaderField[] | undefined> {
  return (await requestRecord(file, place, signal))?.request;
}

/** The same with the position of the request's record. */
export async function requestRecord(
  file: ByteSource,
  place: RecordPlace,
  signal: AbortSignal,
): Promise<Neighbour | undefined> {
  if (place.length === 0 || place.skip > 0) return undefined;
  const response = await recordAt(file, place, signal);
  if (response === undefined) return undefined;
  const after = await recordAfter(file, place, signal);
  if (pairing(response, after) === "linked") return after;
  // Tools that write the request first name it in the response.
  const steps = linkOf(response) === undefined ? STEPS.slice(0, -1) : STEPS;
  const before = await recordBefore(file, place, steps, signal);
  if (pairing(response, before) === "linked") return before;
  return [after, before].find((other) => pairing(response, other) === "adjacent");
}

const linkOf = ({ headers }: Neighbour): string | undefined => fieldOf(headers, "warc-concurrent-to");

function pairing(response: Neighbour, other: Neighbour | undefined): "linked" | "adjacent" | undefined {
  if (other?.request === undefined || other.targetUri !== response.targetUri) return undefined;
  const idOf = ({ headers }: Neighbour) => fieldOf(headers, "warc-record-id") ?? "";
  if (linkOf(other) === idOf(response) || linkOf(response) === idOf(other)) return "linked";
  return linkOf(other) === undefined && linkOf(response) === undefined ? "adjacent" : undefined;
}

async function recordAfter(file: ByteSource, { offset, length }: RecordPlace, signal: AbortSignal) {
  // The length of an uncompressed record leaves out the line breaks that end it.
  const gap = (await file.read(offset + length, 8)).findIndex((byte) => byte !== 0x0d && byte !== 0x0a);
  return gap < 0
    ? undefined
    : recordAt(file, { offset: offset + length + gap, length: REQUEST_BYTES, skip: 0 }, signal);
}

async function recordBefore(
  file: ByteSource,
  { offset: end }: RecordPlace,
  steps: readonly number[],
  signal: AbortSignal,
) {
  for (const bytes of steps) {
    const from = Math.max(0, end - bytes);
    const text = (await bytesAt(file, from, end - from)).toString("latin1");
    for (const { index } of [...text.matchAll(STARTS)].slice(-MAX_STARTS).reverse()) {
      const found = await recordAt(file, { offset: from + index, length: text.length - index, skip: 0 }, signal);
      if (found !== undefined) return found;
    }
  }
  return undefined;
}

/** @param place - its length is the most that is read */
async function recordAt(file: ByteSource, place: RecordPlace, signal: AbortSignal): Promise<Neighbour | undefined> {
  const { offset } = place;
  const heads = await headsAt(file, place);
  try {
    await using opened = await (heads === undefined
      ? readRecordAt(endingWith(file, place), { offset, skip: 0 }, signal)
      : readRecordAt(memorySource(heads), { offset: 0, skip: 0, length: heads.length }, signal));
    const { type, headers, targetUri } = opened.record;
    const request = type === "request" ? (await openPayload(opened.record)).http?.headers : undefined;
    return { headers, targetUri, request, offset };
  } catch (error) {
    if (error instanceof WarcError) return undefined;
    throw error;
  }
}

/** The record up to the end of its heads, decoded. `undefined` if only the full reader can tell. */
async function headsAt(file: ByteSource, { offset, length }: RecordPlace): Promise<Buffer | undefined> {
  for (const bytes of STEPS) {
    const start = recordStart(await bytesAt(file, offset, Math.min(bytes, length)));
    if (start === undefined) return undefined;
    const heads = HEADS.exec(start.toString("latin1", 0, REQUEST_BYTES));
    // One more byte, so that a record without a request has a block too.
    if (heads !== null) return start.subarray(0, heads.index + heads[0].length + 1);
  }
  return undefined;
}

async function bytesAt(file: ByteSource, offset: number, length: number): Promise<Buffer> {
  return Buffer.from(await new SourceWindow(file, 0).view(offset, length));
}
