/**
 * Records of an uncompressed file. Only `Content-Length` says where a record ends, so it is checked against the
 * following bytes: a wrong length affects only its own record.
 */
import {
  type BlockLength,
  blockLength,
  isBlockComplete,
  MAX_MEMORY_BLOCK,
  SHORT_BYTES,
  trueLength,
} from "./block-length.ts";
import { chunksFrom, type SourceWindow } from "./byte-source.ts";
import { type InvalidHeads, nextPlainRecord, type SearchCosts } from "./damage-search.ts";
import { DecodedStream, fillFor } from "./decoded-stream.ts";
import { gzipCodec } from "./gzip-members.ts";
import { type HeadOutcome, lostRecord, type RecordHead } from "./headers.ts";
import { openBlock } from "./open-record.ts";
import type { ArchiveEntry } from "./record.ts";
import { readHead, START_BYTES, skipEndMark, startsRecordHere } from "./record-head.ts";
import { looksLikeZstd } from "./zstd-frames.ts";

const CR = 0x0d;
const LF = 0x0a;
const END_MARK = Buffer.from("\r\n\r\n");

/** How long a block is, where the next record starts, and what is wrong with the bytes in between. */
interface Extent {
  readonly next: number;
  /** `undefined` when the record is incomplete. */
  readonly block: BlockLength | undefined;
  readonly reason: string | undefined;
}

/**
 * @param from - where a record starts
 * @returns where a compressed member follows a record; the file's size if none does
 */
export async function* readPlainRecords(
  window: SourceWindow,
  from: number,
  { invalidHeads }: SearchCosts,
): AsyncGenerator<Iterable<ArchiveEntry>, number> {
  let stream = streamFrom(window, from);
  try {
    for (;;) {
      await fillFor(stream, skipEndMark(stream));
      const offset = stream.position;
      if (offset >= window.size || (offset > from && startsMember(stream.ahead))) return offset;
      const outcome = await fillFor(stream, readHead(stream));
      const head = "head" in outcome ? outcome.head : undefined;
      const extent = await extentAt(window, stream, outcome, invalidHeads);
      const damagedFrom = damageStart(extent, stream.position, offset);
      if (head !== undefined) yield* deliver(stream, head, extent, offset);
      if (extent.reason === undefined) continue;
      yield [damage(damagedFrom, extent.next - damagedFrom, extent.reason, lostIn(extent, head))];
      stream = await movedTo(extent.next, stream, window);
    }
  } finally {
    await stream.close();
  }
}

async function extentAt(
  window: SourceWindow,
  stream: DecodedStream,
  outcome: HeadOutcome,
  invalidHeads: InvalidHeads,
): Promise<Extent> {
  if ("head" in outcome) return extentOf(window, stream, outcome.head);
  const from = stream.position + invalidHeads.skipAt(stream.position, outcome);
  return { next: await nextPlainRecord(window, from), block: undefined, reason: outcome.reason };
}

/**
 * Damage starts after a complete record. If the record is incomplete or has a wrong length, it starts with the record.
 */
function damageStart({ block }: Extent, blockStart: number, offset: number): number {
  return block === undefined || block.problem !== undefined ? offset : blockStart + block.bytes;
}

function lostIn({ block }: Extent, head: RecordHead | undefined): { readonly uri?: string } {
  return block === undefined ? lostRecord(head) : {};
}

/**
 * Keeps the bytes that are already buffered. Reading them again for each record would take hours in a file whose
 * lengths are all wrong.
 */
async function movedTo(position: number, stream: DecodedStream, window: SourceWindow): Promise<DecodedStream> {
  const distance = position - stream.position;
  if (distance >= 0 && distance <= stream.aheadBytes) {
    stream.skip(distance);
    return stream;
  }
  await stream.close();
  return streamFrom(window, position);
}

function streamFrom(window: SourceWindow, position: number): DecodedStream {
  return DecodedStream.ofChunks(chunksFrom(window, position), position);
}

function damage(offset: number, length: number, reason: string, lost: { readonly uri?: string } = {}): ArchiveEntry {
  return { kind: "damage", damage: { offset, length, reason, ...lost } };
}

async function* deliver(
  stream: DecodedStream,
  head: RecordHead,
  { block }: Extent,
  offset: number,
): AsyncGenerator<Iterable<ArchiveEntry>, void> {
  if (block === undefined) return;
  const end = stream.position + block.bytes;
  const opened = await fillFor(stream, openBlock(stream, head, { offset, length: end - offset, skip: 0 }, block));
  if (opened !== undefined) yield [{ kind: "record", record: opened.record }];
  const complete = opened !== undefined && ((await opened.finish?.()) ?? true);
  // NOTE: false only when the file shrinks while it is read.
  if (!complete) yield [damage(offset, end - offset, "file changed while reading")];
}

async function extentOf(window: SourceWindow, stream: DecodedStream, head: RecordHead): Promise<Extent> {
  const start = stream.position;
  const block = await fillFor(stream, blockLength(stream, head, true));
  const isLarge = block !== undefined && block.bytes > MAX_MEMORY_BLOCK;
  if (block === undefined || (isLarge && start + block.bytes > window.size)) return cutExtent(window, stream, head);
  const end = start + block.bytes;
  const tail = await bytesAt(window, stream, block.bytes);
  const blank = endMarkLength(tail, end + tail.length >= window.size);
  if (blank !== undefined) return { next: end + blank, block, reason: block.problem };
  const next = await nextPlainRecord(window, isLarge ? start : end);
  if (next >= end) return { next, block, reason: "stray bytes after record" };
  const found = trueLength(head, stream, true);
  return { next, block: found?.problem === undefined ? undefined : found, reason: "content-length beyond next record" };
}

/** Determines how much is present of a block that ends, or seems to end, beyond the end of the file. */
async function cutExtent(window: SourceWindow, stream: DecodedStream, head: RecordHead): Promise<Extent> {
  const start = stream.position;
  const next = await nextPlainRecord(window, start);
  const missing = start + head.contentLength - window.size;
  if (missing <= 0 || next < window.size)
    return { next, block: undefined, reason: "content-length beyond next record" };
  const reason = "content-length beyond end of file";
  if (start >= window.size) return { next, block: undefined, reason };
  const from = Math.max(start, window.size - SHORT_BYTES);
  const bytes = from - start + withoutEndMark(await window.source.read(from, window.size - from));
  // A block that is buffered to the end of the file was already checked by `blockLength`.
  const isWhole =
    !stream.ended && isBlockComplete(head, stream.ahead, { bytes, markBytes: window.size - start - bytes });
  return { next, block: missing <= SHORT_BYTES || isWhole ? { bytes, problem: reason } : undefined, reason };
}

/** Length of what comes before the end mark, if the bytes end with one. */
function withoutEndMark(bytes: Uint8Array): number {
  const start = Math.max(0, bytes.length - END_MARK.length);
  return END_MARK.equals(bytes.subarray(start)) ? start : bytes.length;
}

/** The first bytes after a block: from the look-ahead when the block is small, by a separate read when it is not. */
async function bytesAt(window: SourceWindow, stream: DecodedStream, blockBytes: number): Promise<Uint8Array> {
  if (blockBytes > MAX_MEMORY_BLOCK) {
    return window.source.read(stream.position + blockBytes, START_BYTES);
  }
  await stream.fill(blockBytes + START_BYTES);
  return stream.ahead.subarray(blockBytes, blockBytes + START_BYTES);
}

/** Length of the end mark, if `tail` is one and a record or the end of the file follows. */
function endMarkLength(tail: Uint8Array, reachesEnd: boolean): number | undefined {
  let blank = 0;
  while (tail[blank] === CR || tail[blank] === LF) blank++;
  if (blank === tail.length) return reachesEnd || blank > 0 ? blank : undefined;
  const behind = tail.subarray(blank);
  return startsRecordHere(behind) || startsMember(behind) ? blank : undefined;
}

/** True when a compressed member with a record starts here, as in files that were joined from others. */
function startsMember(bytes: Uint8Array): boolean {
  return looksLikeZstd(bytes) || (gzipCodec.startsAt(bytes) && gzipCodec.probe(bytes));
}
