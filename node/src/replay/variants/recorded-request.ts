/** Reads the request for which a capture was recorded. Tools write it right after the response, or right before. */

import { WarcError } from "../../archive/warc/errors.ts";
import {
  type ArchiveRecord,
  type ByteSource,
  endingWith,
  type HeaderField,
  openPayload,
  type RecordPlace,
  readRecordAt,
} from "../../archive/warc/index.ts";
import { fieldOf } from "../../model/captures/header-field.ts";

/** Stored bytes of a request with many cookies. */
const REQUEST_BYTES = 32 * 1024;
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
  const before = await recordBefore(file, place, signal);
  if (pairing(response, before) === "linked") return before;
  return [after, before].find((other) => pairing(response, other) === "adjacent");
}

function pairing(response: Neighbour, other: Neighbour | undefined): "linked" | "adjacent" | undefined {
  if (other?.request === undefined || other.targetUri !== response.targetUri) return undefined;
  const linkOf = ({ headers }: Neighbour) => fieldOf(headers, "warc-concurrent-to");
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

async function recordBefore(file: ByteSource, { offset: end }: RecordPlace, signal: AbortSignal) {
  const from = Math.max(0, end - REQUEST_BYTES);
  let text = "";
  while (from + text.length < end) {
    const part = await file.read(from + text.length, end - from - text.length);
    if (part.length === 0) return undefined;
    text += Buffer.from(part).toString("latin1");
  }
  for (const { index } of [...text.matchAll(STARTS)].slice(-MAX_STARTS).reverse()) {
    const found = await recordAt(file, { offset: from + index, length: text.length - index, skip: 0 }, signal);
    if (found !== undefined) return found;
  }
  return undefined;
}

/** @param place - its length is the most that is read */
async function recordAt(file: ByteSource, place: RecordPlace, signal: AbortSignal): Promise<Neighbour | undefined> {
  try {
    await using opened = await readRecordAt(endingWith(file, place), { offset: place.offset, skip: 0 }, signal);
    const { type, headers, targetUri } = opened.record;
    const request = type === "request" ? (await openPayload(opened.record)).http?.headers : undefined;
    return { headers, targetUri, request, offset: place.offset };
  } catch (error) {
    if (error instanceof WarcError) return undefined;
    throw error;
  }
}
