/**
 * Copies an undamaged archive file without some of its records. The remaining records normally keep their stored bytes. The
 * exception is a member (a unit of compression: a gzip member or zstd frame) that has both omitted and remaining records. It is
 * decompressed, and each remaining record is compressed by itself.
 */
import { gzipSync, zstdCompressSync } from "node:zlib";
import { chunksFrom, SourceWindow } from "./byte-source.ts";
import { gzipCodec } from "./gzip-members.ts";
import { type MemberCodec, type MemberOutcome, WHOLE_FILE } from "./members.ts";
import type { ByteSource, RecordPlace } from "./record.ts";
import { looksLikeZstd, zstdCodec } from "./zstd-frames.ts";

export interface MarkedRecord extends Pick<RecordPlace, "offset" | "skip"> {
  readonly isOmitted: boolean;
}

/**
 * A byte range of the file that can be copied or dropped without decompressing it. It usually has one record, but several if
 * they were compressed together.
 */
interface Segment {
  readonly start: number;
  readonly end: number;
  readonly records: MarkedRecord[];
}

/** Limits the size of a record that has to be compressed again, because it is held in memory. */
const MAX_RECORD_MIB = 256;
const MAGIC_BYTES = 4;

/**
 * Whether the file begins with a zstd compression dictionary. Records cannot be erased from such a file, because the dictionary
 * may contain pieces of any record, and the remaining records need it.
 */
export async function hasDictionary(source: ByteSource): Promise<boolean> {
  const start = await new SourceWindow(source, MAGIC_BYTES).view(0, MAGIC_BYTES);
  return looksLikeZstd(start) && !zstdCodec().startsAt(start);
}

/**
 * Yields the bytes of the file without the records that are marked `isOmitted`.
 *
 * @param records - all records of the file, in stored order
 * @param isPadded - appends an empty compressed block or an empty line, which readers skip. The copy then cannot be identical
 *   to an earlier, shorter version of a file that has grown
 */
export async function* withoutRecords(
  source: ByteSource,
  records: readonly MarkedRecord[],
  isPadded: boolean,
): AsyncIterable<Uint8Array> {
  let keptFrom = 0;
  for (const segment of segmentsOf(records, source.size)) {
    if (!segment.records.some(({ isOmitted }) => isOmitted)) continue;
    yield* storedBytes(source, keptFrom, segment.start);
    if (!segment.records.every(({ isOmitted }) => isOmitted)) yield* compressedAgain(source, segment);
    keptFrom = segment.end;
  }
  yield* storedBytes(source, keptFrom, source.size);
  if (isPadded) yield await paddingOf(source);
}

async function paddingOf(source: ByteSource): Promise<Uint8Array> {
  const start = await new SourceWindow(source, MAGIC_BYTES).view(0, MAGIC_BYTES);
  if (gzipCodec.startsAt(start)) return gzipSync("");
  return looksLikeZstd(start) ? zstdCompressSync("") : Buffer.from("\n");
}

function* segmentsOf(records: readonly MarkedRecord[], size: number): Iterable<Segment> {
  let segment: Segment | undefined;
  for (const record of records) {
    if (segment !== undefined && record.skip === 0) yield { ...segment, end: record.offset };
    if (segment === undefined || record.skip === 0) segment = { start: record.offset, end: size, records: [] };
    segment.records.push(record);
  }
  if (segment !== undefined) yield segment;
}

function storedBytes(source: ByteSource, start: number, end: number): AsyncIterable<Uint8Array> {
  return chunksFrom({ size: end, read: (at, length) => source.read(at, Math.min(length, end - at)) }, start);
}

async function* compressedAgain(source: ByteSource, segment: Segment): AsyncIterable<Uint8Array> {
  const window = new SourceWindow(source, WHOLE_FILE.stored);
  const isGzip = gzipCodec.startsAt(await window.view(segment.start, MAGIC_BYTES));
  const [codec, compress] = isGzip ? [gzipCodec, gzipSync] : [zstdCodec(), zstdCompressSync];
  const parts: Uint8Array[] = [];
  let [current, heldBytes] = [-1, 0];
  for await (const { index, bytes } of recordParts(window, codec, segment)) {
    if (segment.records[index]?.isOmitted !== false) continue;
    if (index !== current && parts.length > 0) yield compress(Buffer.concat(parts.splice(0)));
    heldBytes = bytes.length + (index === current ? heldBytes : 0);
    current = index;
    if (heldBytes > MAX_RECORD_MIB * 1024 ** 2)
      throw new RangeError(`a record of more than ${MAX_RECORD_MIB} MiB is compressed together with others`);
    parts.push(Buffer.from(bytes));
  }
  yield compress(Buffer.concat(parts));
}

/**
 * Decompresses a range of the file, and yields it in parts that each belong to one record, with that record's index in
 * `segment.records`. Line ends before the first record get the index -1.
 */
async function* recordParts(window: SourceWindow, codec: MemberCodec, segment: Segment) {
  let index = -1;
  for await (const { offset, skip, bytes } of decodedChunks(window, codec, segment)) {
    let from = 0;
    for (let next = segment.records[index + 1]; next?.offset === offset && next.skip < skip + bytes.length;) {
      yield { index, bytes: bytes.subarray(from, next.skip - skip) };
      from = next.skip - skip;
      index += 1;
      next = segment.records[index + 1];
    }
    yield { index, bytes: bytes.subarray(from) };
  }
}

async function* decodedChunks(window: SourceWindow, codec: MemberCodec, { start, end }: Segment) {
  for (let offset = start; offset < end;) {
    const member = await codec.open(window, offset, WHOLE_FILE);
    if (member.kind === "whole") yield { offset, skip: 0, bytes: member.bytes };
    let skip = 0;
    for await (const bytes of member.kind === "streamed" ? member.chunks : []) {
      yield { offset, skip, bytes };
      skip += bytes.length;
    }
    offset += storedLength(member);
  }
}

/**
 * How many bytes a member (a gzip member or zstd frame) takes in the file. The file is known to be undamaged, so "damaged" can
 * only mean a line end between two members, which is skipped one byte at a time.
 */
function storedLength(member: MemberOutcome): number {
  if (member.kind === "damaged") return 1;
  return member.kind === "streamed" ? member.member.length : member.length;
}
