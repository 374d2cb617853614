/** Reads stored bytes by position: from an open file, or through a sliding window over any source. */

import { type FileHandle, open } from "node:fs/promises";
import { EXACT, type ExactStats, exactStats } from "../../platform/files/exact-stats.ts";
import type { ByteSource, RecordPlace } from "./record.ts";

/** Bytes read from a source at a time: few system calls, and far below the memory target. */
export const READ_BYTES = 1 << 20;

/** Size of each of the two buffers used to send a file. */
const SENT_BYTES = 1 << 18;

export interface FileSource extends ByteSource, AsyncDisposable {
  readonly path: string;
  /** Of a file on the volume: its `fileVersion` when it was opened. Of a file in place: present if it may have changed. */
  readonly version?: string;
  /** Several readers can use it at once. */
  readonly isReusable?: boolean;
  /** Of a remote file: forgets the ranges that are in memory, so that the next reads reach its server. */
  readonly dropCache?: () => void;
}

/** Changes whenever a file is written or replaced. */
export function fileVersion({ ino, size, mtimeMs, ctimeMs }: ExactStats): string {
  return `${ino} ${size} ${mtimeMs} ${ctimeMs}`;
}

/** @throws the system's error (`ENOENT`, `EACCES`, `EISDIR`, …) when the file cannot be opened */
export async function openFileSource(path: string): Promise<FileSource> {
  const handle = await open(path, "r");
  try {
    const stats = exactStats(await handle.stat(EXACT));
    return { ...fileSource(path, handle, stats.size), version: fileVersion(stats) };
  } catch (error) {
    await handle.close();
    throw error;
  }
}

/** Closing the source closes the handle. */
function fileSource(path: string, handle: FileHandle, size: number): FileSource & Required<ByteSource> {
  return {
    path,
    size,
    isReusable: true,
    async read(position, length) {
      const wanted = Math.max(0, Math.min(length, size - position));
      const buffer = Buffer.allocUnsafeSlow(wanted);
      const { bytesRead } = await handle.read(buffer, 0, wanted, position);
      return buffer.subarray(0, bytesRead);
    },
    async readInto(position, buffer) {
      const wanted = Math.max(0, Math.min(buffer.length, size - position));
      return (await handle.read(buffer, 0, wanted, position)).bytesRead;
    },
    [Symbol.asyncDispose]: () => handle.close(),
  };
}

/** Gzip, a Zstandard frame, or the skippable frame that holds a Zstandard dictionary. */
export function isCompressed(start: Uint8Array): boolean {
  return /^(?:1f8b|28b52ffd|5d2a4d18)/.test(Buffer.from(start).toString("hex"));
}

/** A source over bytes that are already in memory. */
export function memorySource(bytes: Uint8Array): ByteSource {
  return {
    size: bytes.length,
    read: async (position, length) => bytes.subarray(position, position + length),
  };
}

/** Ends a file after a record whose length is known. The reader would otherwise read far ahead. */
export function endingWith(source: ByteSource, { offset, length, skip }: RecordPlace): ByteSource {
  if (length === 0 || skip > 0) return source;
  const size = Math.min(source.size, offset + length);
  return {
    size,
    read: (position, wanted) => source.read(position, Math.max(0, Math.min(wanted, size - position))),
    ...(source.readInto && { readInto: source.readInto.bind(source) }),
  };
}

/**
 * A sliding window over a source, which reads more only when a view extends beyond it. A view is valid only until the
 * next one is requested, because the memory is reused.
 */
export class SourceWindow {
  readonly source: ByteSource;
  readonly #windowBytes: number;
  #memory: Uint8Array = new Uint8Array(0);
  #bytes: Uint8Array = this.#memory;
  #start = 0;

  constructor(source: ByteSource, windowBytes: number) {
    this.source = source;
    this.#windowBytes = windowBytes;
  }

  get size(): number {
    return this.source.size;
  }

  /** The bytes in memory from `position` on, at most `length` of them; none when `position` is outside. */
  held(position: number, length: number): Uint8Array {
    const from = position - this.#start;
    if (from < 0 || from >= this.#bytes.length) return this.#bytes.subarray(0, 0);
    return this.#bytes.subarray(from, from + length);
  }

  /** For streams: it copies what is held, and does not move the window. */
  async read(position: number, length: number): Promise<Uint8Array> {
    const held = this.held(position, length);
    return held.length > 0 ? held.slice() : this.source.read(position, length);
  }

  /** `length` bytes from `position` on, fewer only at the end of the source. */
  async view(position: number, length: number): Promise<Uint8Array> {
    const wanted = Math.max(0, Math.min(length, this.size - position));
    const held = this.held(position, wanted);
    if (held.length >= wanted) return held;
    await this.#load(position, Math.max(wanted, this.#windowBytes));
    return this.held(position, wanted);
  }

  /** Keeps what is held from `position` on, and reads the rest. */
  async #load(position: number, length: number): Promise<void> {
    const wanted = Math.min(length, this.size - position);
    const kept = this.held(position, wanted);
    if (this.#memory.length < wanted) {
      this.#memory = new Uint8Array(wanted);
    }
    this.#memory.set(kept);
    let have = kept.length;
    // NOTE: a read that fails half-way must not leave a window that is neither the old nor the new one.
    this.#bytes = this.#memory.subarray(0, have);
    this.#start = position;
    while (have < wanted) {
      const read = await readInto(this.source, position + have, this.#memory.subarray(have, wanted));
      if (read === 0) break;
      have += read;
    }
    this.#bytes = this.#memory.subarray(0, have);
  }
}

/**
 * Bytes per chunk of a stream. Chunks are small because they become garbage at once, and the garbage collector counts
 * objects rather than the memory that they hold (`warc check` of a 512 MB record takes up to 151 MB with chunks of 1
 * MiB, and about 105 MB with these).
 */
export const STREAM_BYTES = 1 << 17;

/** The source from `position` to its end, in order. */
export async function* chunksFrom(source: ByteSource, position: number): AsyncGenerator<Uint8Array> {
  for (let at = position; at < source.size;) {
    const chunk = await source.read(at, STREAM_BYTES);
    if (chunk.length === 0) return;
    at += chunk.length;
    yield chunk;
  }
}

/** Bytes from `start` to `end`, both inclusive; closes the file at the end, or when the consumer stops. */
export async function* chunksBetween(source: FileSource, start: number, end: number): AsyncGenerator<Uint8Array, void> {
  try {
    for (let at = start; at <= end;) {
      const chunk = await source.read(at, Math.min(READ_BYTES, end - at + 1));
      if (chunk.length === 0) return;
      at += chunk.length;
      yield chunk;
    }
  } finally {
    await source[Symbol.asyncDispose]();
  }
}

/**
 * Like `chunksBetween`, but **each chunk is valid only until the next iteration**: two buffers alternate, and one is
 * filled while the consumer has the other. With a new buffer per chunk, garbage collection takes a third of the CPU
 * time of sending a file.
 *
 * @param memory - its halves are the buffers
 */
export async function* reusedChunks(
  source: FileSource,
  start: number,
  end: number,
  memory?: Buffer,
): AsyncGenerator<Uint8Array, void> {
  const bufferBytes = memory === undefined ? Math.min(SENT_BYTES, end + 1 - start) : memory.length / 2;
  const half = (at: number): Buffer => memory?.subarray(at, at + bufferBytes) ?? Buffer.allocUnsafeSlow(bufferBytes);
  const read = (at: number, buffer: Uint8Array) => {
    const reading = readInto(source, at, buffer.subarray(0, Math.max(0, end + 1 - at)));
    // The error is thrown when the promise is awaited.
    reading.catch(() => undefined);
    return reading;
  };
  let [buffer, spare]: readonly [Buffer, Buffer] = [half(0), half(bufferBytes)];
  let next = read(start, buffer);
  try {
    for (let at = start; at <= end;) {
      const length = await next;
      if (length === 0) return;
      at += length;
      next = read(at, spare);
      yield buffer.subarray(0, length);
      [buffer, spare] = [spare, buffer];
    }
  } finally {
    await next.catch(() => undefined);
    await source[Symbol.asyncDispose]();
  }
}

export async function readInto(source: ByteSource, position: number, buffer: Uint8Array): Promise<number> {
  if (source.readInto !== undefined) return source.readInto(position, buffer);
  const part = await source.read(position, buffer.length);
  buffer.set(part);
  return part.length;
}
