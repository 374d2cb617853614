/**
 * Reads the block of a large record, such as a film, from any position and with little memory. In a gzip member, decoding begins at
 * the nearest restart point that an earlier reading has left. It uses pako, because the state of Node's zlib cannot be copied.
 */

import { setImmediate as nextTurn } from "node:timers/promises";
import { crc32 } from "node:zlib";
import type { ZStream } from "pako";
import { RecentValues } from "../../platform/limits/recent-values.ts";
import { MAX_MEMORY_BLOCK, SHORT_BYTES } from "./block-length.ts";
import { readInto } from "./byte-source.ts";
import { WarcError } from "./errors.ts";
import { CUT, DAMAGED, gzipHeaderLength, TRAILER_BYTES, trailerFits } from "./gzip-members.ts";
import type { RecordHead } from "./headers.ts";
import { BLOCK_TRUNCATED } from "./open-record.ts";
import type { ByteSource, Compression, RecordBlock, RecordPlace } from "./record.ts";

const CHUNK_BYTES = 64 * 1024;
/** Decoded bytes between two restart points. */
const POINT_DISTANCE = 4 * 1024 ** 2;
/** A point has the last 32 KiB of content, and the decoder's tables. */
const POINT_BYTES = 44 * 1024;
/** Enough for 6 GB of films. */
const KEPT = { bytes: 64 * 1024 ** 2, idleMs: 30 * 60_000 } as const;
const NOTHING = new Uint8Array(0);

interface RestartPoint {
  readonly decoder: ZStream;
  /** Position in the file of the next byte to decode. */
  readonly stored: number;
  /** Of all that was decoded before. */
  readonly crc: number;
}

export class RestartPoints {
  #points: RecentValues<RestartPoint> | undefined;
  #timer: NodeJS.Timeout | undefined;

  /** @param file - changes with the bytes of the file */
  of(file: string): Points {
    return {
      get: (key) => this.#used().get(`${file} ${key}`),
      set: (key, point) => this.#used().set(`${file} ${key}`, point, POINT_BYTES),
    };
  }

  clear(): void {
    clearTimeout(this.#timer);
    this.#timer = undefined;
    this.#points = undefined;
  }

  #used(): RecentValues<RestartPoint> {
    this.#timer = this.#timer?.refresh() ?? setTimeout(() => this.clear(), KEPT.idleMs).unref();
    this.#points ??= new RecentValues(KEPT.bytes);
    return this.#points;
  }
}

export interface Points {
  readonly get: (key: string) => RestartPoint | undefined;
  readonly set: (key: string, point: RestartPoint) => void;
}

interface LargeRecord {
  readonly source: ByteSource;
  readonly storage: Compression;
  readonly points: Points | undefined;
  /** Of the record, or of the gzip member that has only this record. */
  readonly offset: number;
  /** Decoded bytes before the block. */
  readonly headBytes: number;
  readonly length: number;
}

/** @param place - has a length only if the member holds the whole record. That of an uncompressed record overrides its header */
export function blockIfLarge(
  file: Pick<LargeRecord, "source" | "storage" | "points">,
  { offset, skip, length: storedBytes = 0 }: Pick<RecordPlace, "offset" | "skip"> & { readonly length?: number },
  head: RecordHead,
): RecordBlock | undefined {
  const length = file.storage === "none" ? storedBytes - head.length : head.contentLength;
  if (file.storage === "zstd" || skip > 0 || Math.min(storedBytes, length) <= MAX_MEMORY_BLOCK) return undefined;
  const record = { ...file, offset, headBytes: head.length, length };
  const chunksFrom = (position: number) => blockFrom(record, position);
  return { length: record.length, bytes: undefined, chunks: () => chunksFrom(0), chunksFrom };
}

async function* blockFrom(record: LargeRecord, position: number): AsyncGenerator<Uint8Array, void> {
  let left = record.length - position;
  for await (const chunk of (record.storage === "gzip" ? inflated : stored)(record, record.headBytes + position)) {
    if (left > 0) yield chunk.subarray(0, left);
    left -= chunk.length;
    // The checksum of a member with further records would not show which one is damaged.
    if (left < -SHORT_BYTES) return;
  }
  if (left > SHORT_BYTES) throw damage(record, BLOCK_TRUNCATED);
}

const damage = ({ offset }: LargeRecord, reason: string): WarcError =>
  new WarcError("BLOCK_DAMAGED", { offset, reason });

/** Into a buffer of its own: a bucket returns parts of larger ones. */
async function read(source: ByteSource, position: number, into = Buffer.allocUnsafeSlow(CHUNK_BYTES)): Promise<Buffer> {
  return into.subarray(0, await readInto(source, position, into.subarray(0, Math.max(0, source.size - position))));
}

async function* stored({ source, offset }: LargeRecord, from: number): AsyncGenerator<Uint8Array, void> {
  for (let at = offset + from; at < source.size;) {
    const chunk = await read(source, at);
    if (chunk.length === 0) return;
    at += chunk.length;
    yield chunk;
  }
}

/** Yields empty chunks on the way to `from`, so that its consumer can give up. */
async function* inflated(record: LargeRecord, from: number): AsyncGenerator<Uint8Array, void> {
  const member = new MemberReader(record, await import("pako"), await pointBefore(record, from));
  for (let chunk = await member.next(); chunk !== undefined; chunk = await member.next()) {
    const wanted = member.position - from;
    if (wanted > 0) yield chunk.subarray(Math.max(0, chunk.length - wanted));
    if (chunk.length === 0 || member.position % POINT_DISTANCE !== 0 || member.hasEnded) continue;
    record.points?.set(`${record.offset} ${member.position}`, member.point());
    await nextTurn();
    if (wanted <= 0) yield NOTHING;
  }
}

class MemberReader {
  readonly #record: LargeRecord;
  readonly #pako: typeof import("pako");
  readonly #decoder: ZStream;
  readonly #input = Buffer.allocUnsafeSlow(CHUNK_BYTES / 2);
  #readUpTo: number;
  #crc: number;
  hasEnded = false;

  constructor(record: LargeRecord, pako: typeof import("pako"), { decoder, stored, crc }: RestartPoint) {
    this.#record = record;
    this.#pako = pako;
    this.#decoder = structuredClone(decoder);
    this.#readUpTo = stored;
    this.#crc = crc;
  }

  /** Decoded bytes so far. */
  get position(): number {
    return this.#decoder.total_out;
  }

  /** @returns bytes that never span a restart point; `undefined` at the end of the member or the file */
  async next(): Promise<Uint8Array | undefined> {
    const [decoder, { zlibInflate, Z_NO_FLUSH, Z_STREAM_END, Z_BUF_ERROR }] = [this.#decoder, this.#pako];
    if (this.hasEnded) return this.#checkTrailer();
    if (decoder.avail_in === 0) {
      const input = await read(this.#record.source, this.#readUpTo, this.#input);
      Object.assign(decoder, { input, next_in: 0, avail_in: input.length });
      this.#readUpTo += input.length;
    }
    const output = Buffer.allocUnsafeSlow(CHUNK_BYTES - (this.position % CHUNK_BYTES));
    Object.assign(decoder, { output, next_out: 0, avail_out: output.length });
    const status = zlibInflate(decoder, Z_NO_FLUSH);
    if (status === Z_BUF_ERROR) return undefined;
    if (status < 0) throw damage(this.#record, DAMAGED);
    this.hasEnded = status === Z_STREAM_END;
    const chunk = output.subarray(0, decoder.next_out);
    this.#crc = crc32(chunk, this.#crc);
    return chunk;
  }

  point(): RestartPoint {
    return { decoder: withoutBuffers(this.#decoder), stored: this.#readUpTo - this.#decoder.avail_in, crc: this.#crc };
  }

  async #checkTrailer(): Promise<undefined> {
    const trailer = await read(this.#record.source, this.#readUpTo - this.#decoder.avail_in, this.#input);
    if (trailer.length >= TRAILER_BYTES && !trailerFits(trailer, this.#crc, this.position))
      throw damage(this.#record, DAMAGED);
  }
}

function withoutBuffers(decoder: ZStream): ZStream {
  const { input, output, avail_in } = decoder;
  const copy = structuredClone(Object.assign(decoder, { input: NOTHING, output: NOTHING, avail_in: 0 }));
  Object.assign(decoder, { input, output, avail_in });
  return copy;
}

async function pointBefore(record: LargeRecord, position: number): Promise<RestartPoint> {
  const { source, offset, points } = record;
  for (let at = position - (position % POINT_DISTANCE); at > 0; at -= POINT_DISTANCE) {
    const point = points?.get(`${offset} ${at}`);
    if (point !== undefined) return point;
  }
  const head = gzipHeaderLength(await read(source, offset));
  if (head === undefined) throw damage(record, CUT);
  const { ZStream, zlibInflateInit2 } = await import("pako");
  const decoder = new ZStream();
  zlibInflateInit2(decoder, -15);
  return { decoder, stored: offset + head, crc: 0 };
}
