/**
 * Reads archive files: WARC 0.17 to 1.1 and ARC 1, plain, gzipped in any way, or compressed with zstd. It reads stored
 * bytes by position, and yields the records in order and the byte ranges that could not be read. Damage is never thrown
 * as an error; errors of the source are.
 *
 * Memory is limited by the window and one block of at most `MAX_MEMORY_BLOCK`, whatever the file holds.
 */

import { chunksFrom, SourceWindow } from "./byte-source.ts";
import { MemberSearch, nextPlainRecord, SearchCosts } from "./damage-search.ts";
import { DecodedStream, fillFor } from "./decoded-stream.ts";
import { WarcError } from "./errors.ts";
import { gzipCodec } from "./gzip-members.ts";
import { blockIfLarge, type Points } from "./large-block.ts";
import { MemberChain } from "./member-chain.ts";
import { readMemberRecords, type WantedRange } from "./member-records.ts";
import { type MemberCodec, MemberDamage, MemberTruncated, ONE_RECORD, WHOLE_FILE } from "./members.ts";
import { openBlock, openRecord, type PendingPlace, recordOf } from "./open-record.ts";
import { readPlainRecords } from "./plain-records.ts";
import type { ArchiveEntry, ArchiveRecord, ByteSource, Compression, RecordPlace } from "./record.ts";
import { readHead, START_BYTES, startsRecord, startsRecordHere } from "./record-head.ts";
import { looksLikeZstd, zstdCodec } from "./zstd-frames.ts";

/** Four members of the largest size that is decoded in one call. */
const WINDOW_BYTES = 4 * WHOLE_FILE.stored;
/**
 * More bytes than any end mark has. Asking for them after a record makes the decoder reach the end of the member and
 * check its checksum.
 */
const END_BYTES = 16;

/**
 * Yields every record of a file in stored order, with the damage between them.
 *
 * Read a record's block before you ask for the next entry. Ending the loop early closes everything.
 *
 * @param wanted - what the caller needs next. Gzip members before it may be left out, and none after it is decoded early
 */
export async function* readArchive(
  source: ByteSource,
  signal?: AbortSignal,
  wanted?: () => WantedRange,
): AsyncGenerator<ArchiveEntry, void> {
  for await (const group of readEntryGroups(source, wanted)) {
    for (const entry of group) {
      signal?.throwIfAborted();
      yield entry;
    }
  }
}

/** The same in groups that can be iterated synchronously, for callers that read millions of small records. */
export async function* readEntryGroups(
  source: ByteSource,
  wanted?: () => WantedRange,
): AsyncGenerator<Iterable<ArchiveEntry>, void> {
  const window = new SourceWindow(source, WINDOW_BYTES);
  let compression = await compressionOf(window, 0);
  let codec: MemberCodec | undefined;
  const costs = new SearchCosts();
  for (let offset = 0; ;) {
    if (compression !== "none" && codec?.name !== compression) codec = codecOf(compression);
    offset =
      compression === "none" || codec === undefined
        ? yield* readPlainRecords(window, offset, costs)
        : yield* readMemberRecords(window, codec, offset, {
            costs,
            wanted: codec === gzipCodec ? wanted : undefined,
          });
    if (offset >= window.size) return;
    compression = await compressionOf(window, offset);
  }
}

/** Detects a file's compression from its content. A damaged start does not hide what follows. */
export async function detectCompression(source: ByteSource): Promise<Compression> {
  return compressionOf(new SourceWindow(source, START_BYTES), 0);
}

async function compressionOf(window: SourceWindow, offset: number): Promise<Compression> {
  const first = await window.view(offset, START_BYTES);
  if (gzipCodec.startsAt(first)) return "gzip";
  if (looksLikeZstd(first)) return "zstd";
  if (startsRecord(first)) return "none";
  const starts: [Compression, number][] = [
    ["none", await nextPlainRecord(window, offset)],
    ["gzip", await new MemberSearch(window, gzipCodec).from(offset)],
    ["zstd", await new MemberSearch(window, zstdCodec()).from(offset)],
  ];
  const [earliest] = starts.toSorted(([, a], [, b]) => a - b);
  return earliest?.[0] ?? "none";
}

function codecOf(compression: Exclude<Compression, "none">): MemberCodec {
  return compression === "gzip" ? gzipCodec : zstdCodec();
}

/** A record that was opened by its place. Dispose of it when done: its block is read from the source. */
export interface OpenedRecord extends AsyncDisposable {
  readonly record: ArchiveRecord;
}

/**
 * Opens one record where an index says it is.
 *
 * To reach a record deep inside a member with many others, all that come before it (`place.skip`) are decoded.
 *
 * @param place - for an uncompressed record, `length` decides where it ends, whatever its header says
 * @param signal - ends the search for the record; its block can still be read afterwards
 * @throws {WarcError} `NO_RECORD` when none can be read there
 */
export async function readRecordAt(
  source: ByteSource,
  place: Pick<RecordPlace, "offset" | "skip"> & { readonly length?: number },
  signal?: AbortSignal,
  points?: Points,
): Promise<OpenedRecord> {
  const { stream, storage } = await streamAt(source, place.offset);
  const isPlain = storage === "none";
  try {
    await moveTo(stream, place.skip, signal);
    const outcome = await fillFor(stream, readHead(stream));
    if (!("head" in outcome)) throw new WarcError("NO_RECORD", { offset: place.offset, reason: outcome.reason });
    const found: PendingPlace = { offset: place.offset, length: 0, skip: place.skip };
    const { head } = outcome;
    const isMeasured = isPlain && place.length !== undefined && place.length > head.length;
    const block = blockIfLarge({ source, storage, points }, place, head);
    if (block !== undefined) {
      await stream.close();
      return { record: recordOf(head, found, block), [Symbol.asyncDispose]: closeNothing };
    }
    const steps = isMeasured
      ? openBlock(stream, head, found, { bytes: place.length - head.length })
      : openRecord(stream, head, found, isPlain);
    const opened = await fillFor(stream, steps);
    if (opened === undefined) {
      throw new WarcError("NO_RECORD", { offset: place.offset, reason: "content-length beyond end of data" });
    }
    const isHeld = opened.finish === undefined;
    if (isHeld) await checkSum(stream, found);
    const record = isHeld ? opened.record : withChecksumCheck(opened.record, stream);
    return { record, [Symbol.asyncDispose]: () => stream.close() };
  } catch (error) {
    await stream.close();
    if (error instanceof MemberDamage) {
      throw new WarcError("NO_RECORD", { offset: place.offset, reason: error.message }, { cause: error });
    }
    throw error;
  }
}

/** A closure would keep the buffers of the stream. */
const closeNothing = async (): Promise<void> => {};

/** Makes the streamed block of a record fail at its end when the checksum of its member is wrong. */
function withChecksumCheck(record: ArchiveRecord, stream: DecodedStream): ArchiveRecord {
  const { block, place } = record;
  async function* chunks(): AsyncGenerator<Uint8Array> {
    yield* block.chunks();
    try {
      await checkSum(stream, place);
    } catch (error) {
      if (!(error instanceof MemberDamage)) throw error;
      throw new WarcError("BLOCK_DAMAGED", { offset: place.offset, reason: error.message }, { cause: error });
    }
  }
  return { ...record, block: { ...block, chunks } };
}

/**
 * Reads to the end of a member with a single record, where the checksum is. In a member with several records, a wrong
 * checksum would not show which one is damaged. A member that is cut off has none.
 */
async function checkSum(stream: DecodedStream, { skip }: RecordPlace): Promise<void> {
  try {
    if (skip === 0) await stream.fill(END_BYTES);
  } catch (error) {
    if (!(error instanceof MemberTruncated)) throw error;
  }
}

async function moveTo(stream: DecodedStream, skip: number, signal: AbortSignal | undefined): Promise<void> {
  for (let left = skip; left > 0;) {
    signal?.throwIfAborted();
    const part = await stream.take(left);
    if (part === undefined) throw new MemberDamage("place beyond end of member");
    left -= part.length;
  }
}

interface StreamAt {
  readonly stream: DecodedStream;
  readonly storage: Compression;
}

async function streamAt(source: ByteSource, offset: number): Promise<StreamAt> {
  const window = new SourceWindow(source, ONE_RECORD.stored);
  const first = await window.view(offset, START_BYTES);
  const isGzip = gzipCodec.startsAt(first);
  if (!isGzip && startsRecordHere(first))
    return { stream: DecodedStream.ofChunks(chunksFrom(source, offset), offset), storage: "none" };
  const isZstd = looksLikeZstd(first);
  if (!isZstd && !isGzip) throw new WarcError("NO_RECORD", { offset, reason: "no record here" });
  const codec = isZstd ? await zstdWithDictionary(window) : gzipCodec;
  const member = await codec.open(window, offset, ONE_RECORD);
  // Most records are one short member, with which the source ends (`endingWith`).
  if (member.kind === "whole" && offset + member.length === source.size)
    return { stream: DecodedStream.ofBytes(member.bytes), storage: codec.name };
  const chain = new MemberChain(window, codec, offset, ONE_RECORD);
  return { stream: DecodedStream.ofChunks(chain.chunks(member), 0), storage: codec.name };
}

/** The dictionary, if any, is in the file's first frame. */
async function zstdWithDictionary(window: SourceWindow): Promise<MemberCodec> {
  const codec = zstdCodec();
  if (!codec.startsAt(await window.view(0, START_BYTES))) await codec.open(window, 0, ONE_RECORD);
  return codec;
}
