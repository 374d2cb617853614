/** Creates a record from a header and the stream after it. The block is held in memory when it fits, else streamed. */

import { fieldOf } from "../../model/captures/header-field.ts";
import { targetUriOf } from "../../model/captures/target-uri.ts";
import { type BlockLength, blockLength, MAX_MEMORY_BLOCK, SHORT_BYTES } from "./block-length.ts";
import { STREAM_BYTES } from "./byte-source.ts";
import type { DecodedStream, Steps } from "./decoded-stream.ts";
import { WarcError } from "./errors.ts";
import type { RecordHead } from "./headers.ts";
import { MemberDamage } from "./members.ts";
import type { ArchiveRecord, HeaderField, RecordBlock } from "./record.ts";

export const BLOCK_TRUNCATED = "content-length beyond end of data";
class BlockTruncated extends MemberDamage {}

/** A place whose length is filled in when the end of the member is known. */
export interface PendingPlace {
  readonly offset: number;
  length: number;
  readonly skip: number;
}

export interface OpenRecord {
  readonly record: ArchiveRecord;
  /**
   * Reads what the consumer has not read of the block; false when the block is incomplete. `undefined` when the whole
   * block is in memory. Rethrows `MemberDamage`.
   */
  readonly finish: (() => Promise<boolean>) | undefined;
}

/**
 * Opens the record whose header was just read.
 *
 * @param mayBeCut - whether the data may end before the record does, as in an unfinished file
 * @returns `undefined` when part of the block is missing
 */
export function* openRecord(
  stream: DecodedStream,
  head: RecordHead,
  place: PendingPlace,
  mayBeCut: boolean,
): Steps<OpenRecord | undefined> {
  const length = yield* blockLength(stream, head, mayBeCut);
  return length === undefined ? undefined : yield* openBlock(stream, head, place, length);
}

/** Opens a record whose block length is known. */
export function* openBlock(
  stream: DecodedStream,
  head: RecordHead,
  place: PendingPlace,
  { bytes, problem }: BlockLength,
): Steps<OpenRecord | undefined> {
  if (bytes <= MAX_MEMORY_BLOCK && stream.lacks(bytes)) yield bytes;
  const isStated = bytes === head.contentLength && problem === head.lengthProblem;
  const settled = isStated ? head : { ...head, contentLength: bytes, lengthProblem: problem };
  if (stream.aheadBytes >= bytes) return memoryRecord(stream, settled, place);
  return bytes <= MAX_MEMORY_BLOCK || stream.ended ? undefined : streamedRecord(stream, settled, place);
}

function memoryRecord(stream: DecodedStream, head: RecordHead, place: PendingPlace): OpenRecord {
  const bytes = stream.ahead.subarray(0, head.contentLength);
  stream.skip(head.contentLength);
  const block: RecordBlock = { length: bytes.length, bytes, chunks: () => asOneChunk(bytes) };
  return { record: recordOf(head, place, block), finish: undefined };
}

/** Not a closure: creating a generator function for each record is slow. */
export async function* asOneChunk(bytes: Uint8Array): AsyncGenerator<Uint8Array> {
  if (bytes.length > 0) yield bytes;
}

function streamedRecord(stream: DecodedStream, head: RecordHead, place: PendingPlace): OpenRecord {
  let left = head.contentLength;
  let failure: unknown;
  let isShort = false;
  const next = async (): Promise<Uint8Array | undefined> => {
    if (left === 0 || isShort || failure !== undefined) return undefined;
    try {
      const part = await stream.take(Math.min(left, STREAM_BYTES));
      if (part === undefined && left <= SHORT_BYTES) isShort = true;
      else if (part === undefined) failure = new BlockTruncated(BLOCK_TRUNCATED);
      left -= part?.length ?? 0;
      return part;
    } catch (error) {
      failure = error;
      return undefined;
    }
  };
  async function* chunks(): AsyncGenerator<Uint8Array> {
    for (let part = await next(); part !== undefined; part = await next()) yield part;
    if (failure instanceof MemberDamage) {
      throw new WarcError("BLOCK_DAMAGED", { offset: place.offset, reason: failure.message }, { cause: failure });
    }
    if (failure !== undefined) throw asError(failure);
  }
  const block: RecordBlock = { length: head.contentLength, bytes: undefined, chunks };
  return {
    record: recordOf(head, place, block),
    async finish() {
      while ((await next()) !== undefined);
      if (isShort || failure instanceof BlockTruncated) return false;
      if (failure !== undefined) throw asError(failure);
      return true;
    },
  };
}

function asError(failure: unknown): Error {
  return failure instanceof Error ? failure : new Error("read failed", { cause: failure });
}

export function recordOf(head: RecordHead, place: PendingPlace, block: RecordBlock): ArchiveRecord {
  return head.format === "warc" ? warcRecord(head, place, block) : arcRecord(head, place, block);
}

function warcRecord(head: RecordHead, place: PendingPlace, block: RecordBlock): ArchiveRecord {
  const type = typeOf(head.fields);
  return {
    format: "warc",
    version: head.version,
    type,
    headers: head.fields,
    targetUri: targetUriOf(fieldOf(head.fields, "warc-target-uri"), type, head.fields),
    date: fieldOf(head.fields, "warc-date"),
    contentType: fieldOf(head.fields, "content-type"),
    place,
    block,
    lengthProblem: head.lengthProblem,
  };
}

/** A record without `WARC-Type` takes its type from the `msgtype` of its content type, if there is one. */
function typeOf(fields: readonly HeaderField[]): string {
  const stated = fieldOf(fields, "warc-type") ?? /msgtype=(\w+)/i.exec(fieldOf(fields, "content-type") ?? "")?.[1];
  return stated?.toLowerCase() ?? "unknown";
}

/** ARC has no record types: the first record describes the file, and every other one is a response. */
function arcRecord(head: RecordHead, place: PendingPlace, block: RecordBlock): ArchiveRecord {
  const uri = fieldOf(head.fields, "uri");
  return {
    format: "arc",
    version: head.version,
    type: uri?.startsWith("filedesc:") === true ? "arc_header" : "response",
    headers: head.fields,
    targetUri: targetUriOf(uri, "response", head.fields),
    date: fieldOf(head.fields, "archive-date"),
    contentType: fieldOf(head.fields, "content-type"),
    place,
    block,
    lengthProblem: head.lengthProblem,
  };
}
