/**
 * Reads objects of a bucket by position, as if they were files. Ranges that were read in the last minute are kept in
 * memory, because the captures of a page are often neighbours. Sequential reads get increasing read-ahead.
 */

import { messageOf } from "../../contract/coded-error.ts";
import type { Bucket } from "../bucket/bucket.ts";
import { BucketError } from "../bucket/errors.ts";
import { StorageError } from "../storage/errors.ts";
import type { FileSource } from "../warc/index.ts";
import type { OffloadMark } from "./offload-mark.ts";

/** A capture is a few kilobytes, and its reader requests this much at first. */
const BLOCK_BYTES = 1 << 18;
const MAX_AHEAD = 15;
/** In memory: 32 MiB. */
const HELD_BLOCKS = 128;
/** This long after the last read, the memory is freed and the next reader sees any changes to the objects. */
const HELD_MS = 60_000;
/** Timeouts for small reads that a user may be waiting for, and for sequential reads. */
const READ_MS = { urgent: 15_000, other: 60_000 };

export class BucketFiles implements AsyncDisposable {
  readonly #bucket: Pick<Bucket, "readPart"> & AsyncDisposable;
  /** By key, version and block number, most recently used last. */
  readonly #held = new Map<string, Promise<Buffer>>();
  readonly #missed: (hash: string) => void;
  #leaving: NodeJS.Timeout | undefined;

  /** @param missed - called when a read finds that a file's object was deleted or replaced */
  constructor(bucket: Pick<Bucket, "readPart"> & AsyncDisposable, missed: (hash: string) => void = () => undefined) {
    this.#bucket = bucket;
    this.#missed = missed;
  }

  /** Its reads throw {StorageError} `BUCKET_LOST` when the object was deleted or replaced, `BUCKET_FAILED`. */
  open(hash: string, mark: OffloadMark): FileSource {
    return this.openObject(mark, (error) => {
      const failure = storageError(error, hash);
      if (failure.code === "BUCKET_LOST") this.#missed(hash);
      return failure;
    });
  }

  /** @param errorOf - what a failed read throws */
  openObject(mark: OffloadMark, errorOf: (error: unknown) => Error): FileSource {
    const { key, size } = mark;
    let expected = 0;
    let ahead = 0;
    return {
      path: key,
      size,
      read: async (position, length) => {
        const end = Math.min(size, position + length);
        if (position >= end) return Buffer.alloc(0);
        ahead = position === expected ? Math.min(MAX_AHEAD, ahead * 2 + 1) : 0;
        expected = end;
        const first = Math.floor(position / BLOCK_BYTES);
        const last = Math.floor((end - 1) / BLOCK_BYTES);
        try {
          const blocks = await Promise.all(this.#blocks(mark, { first, last, ahead }));
          const wanted = blocks.map((block, at) => {
            const start = (first + at) * BLOCK_BYTES;
            return block.subarray(Math.max(0, position - start), end - start);
          });
          return Buffer.concat(wanted);
        } catch (error) {
          throw errorOf(error);
        }
      },
      dropCache: () => {
        for (const name of this.#held.keys()) if (name.startsWith(`${key} ${mark.etag} `)) this.#held.delete(name);
      },
      [Symbol.asyncDispose]: async () => undefined,
    };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    clearTimeout(this.#leaving);
    await this.#bucket[Symbol.asyncDispose]();
  }

  /** Fetches the missing blocks and some read-ahead in one request. */
  #blocks(object: OffloadMark, wanted: { first: number; last: number; ahead: number }): Promise<Buffer>[] {
    this.#leaving ??= setTimeout(() => this.#held.clear(), HELD_MS).unref();
    this.#leaving.refresh();
    const numbers = Array.from({ length: wanted.last - wanted.first + 1 }, (_none, at) => wanted.first + at);
    const missing = numbers.find((number) => !this.#held.has(`${object.key} ${object.etag} ${number}`));
    if (missing !== undefined) {
      const last = wanted.last + Math.min(wanted.ahead, this.#maxReadAhead());
      this.#load(object, { first: missing, last, isUrgent: wanted.ahead === 0 });
    }
    const blocks = numbers.map((number) => this.#use(`${object.key} ${object.etag} ${number}`));
    for (const oldest of this.#held.keys()) {
      if (this.#held.size <= HELD_BLOCKS) break;
      this.#held.delete(oldest);
    }
    return blocks;
  }

  /** Concurrent reads share the cache, so one file's read-ahead could evict another's. */
  #maxReadAhead(): number {
    const objects = new Set([...this.#held.keys()].map((name) => name.slice(0, name.lastIndexOf(" "))));
    return Math.floor(HELD_BLOCKS / 2 / Math.max(1, objects.size));
  }

  #use(name: string): Promise<Buffer> {
    const block = this.#held.get(name);
    if (block === undefined) throw new RangeError(`block ${name} was not loaded`);
    this.#held.delete(name);
    this.#held.set(name, block);
    return block;
  }

  #load(
    { key, size, etag }: OffloadMark,
    { first, last, isUrgent }: { first: number; last: number; isUrgent: boolean },
  ): void {
    const start = first * BLOCK_BYTES;
    const end = Math.min(size, (last + 1) * BLOCK_BYTES) - 1;
    const signal = AbortSignal.timeout(isUrgent ? READ_MS.urgent : READ_MS.other);
    const loading = this.#bucket.readPart({ key, etag }, { start, end }, isUrgent, signal);
    for (let number = first; number * BLOCK_BYTES <= end; number += 1) {
      const name = `${key} ${etag} ${number}`;
      const from = number * BLOCK_BYTES - start;
      const block = loading.then((bytes) => bytes.subarray(from, from + BLOCK_BYTES));
      this.#held.set(name, block);
      // The next read retries.
      block.catch(() => this.#held.get(name) === block && this.#held.delete(name));
    }
  }
}

function storageError(error: unknown, hash: string): StorageError {
  if (error instanceof BucketError && error.code === "CHANGED") {
    return new StorageError("BUCKET_LOST", { hash }, { cause: error });
  }
  const reason = messageOf(error);
  return new StorageError("BUCKET_FAILED", { hash, reason }, { cause: error });
}
