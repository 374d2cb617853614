/**
 * Hashes records while their files are written into a package, and keeps the digests until the index is written. The index
 * is ordered by URL, so reading the records again would take a request for almost each one in a bucket.
 */
import { createHash } from "node:crypto";
import type { StoredCapture } from "../../archive/catalog/stored-capture.ts";

type Captures = readonly Pick<StoredCapture, "place">[];

/** Memory that all running exports share. */
export interface DigestMemory {
  leftBytes: number;
}

export interface FileWithRecords {
  readonly hash: string;
  /** The number of its captures. */
  readonly captures: number;
  /** In the order of the file. */
  readonly batches: () => AsyncIterable<Captures>;
}

/** A row of a file's table has the offset of a record, its length, and its SHA-256. */
const NUMBER_BYTES = 6;
const DIGEST_AT = 2 * NUMBER_BYTES;
const ROW_BYTES = DIGEST_AT + 32;
/** Estimated memory of an empty table. */
const TABLE_BYTES = 300;

export class KeptDigests implements Disposable {
  readonly #memory: DigestMemory;
  /** By the hash of the file; rows are ordered by offset. */
  readonly #tables = new Map<string, Buffer>();
  #usedBytes = 0;

  constructor(memory: DigestMemory) {
    this.#memory = memory;
  }

  /** Passes on the content of a file. Its digests are kept if there is memory for them, and it is read to its end. */
  async *noting(file: FileWithRecords, content: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array, void> {
    const bytes = TABLE_BYTES + file.captures * ROW_BYTES;
    if (file.captures === 0 || bytes > this.#memory.leftBytes) {
      yield* content;
      return;
    }
    this.#memory.leftBytes -= bytes;
    this.#usedBytes += bytes;
    const table = await tableOf(file);
    yield* withDigests(table, content);
    this.#tables.set(file.hash, table);
  }

  /** @returns hex; `undefined` if it was not kept */
  of({ hash, place }: Pick<StoredCapture, "hash" | "place">): string | undefined {
    const table = this.#tables.get(hash);
    if (table === undefined) return undefined;
    for (let low = 0, high = table.length / ROW_BYTES; low < high;) {
      const middle = Math.floor((low + high) / 2);
      const at = middle * ROW_BYTES;
      const { start, end } = rangeAt(table, at);
      if (start < place.offset) low = middle + 1;
      else if (start > place.offset) high = middle;
      else return end - start === place.length ? table.toString("hex", at + DIGEST_AT, at + ROW_BYTES) : undefined;
    }
    return undefined;
  }

  [Symbol.dispose](): void {
    this.#memory.leftBytes += this.#usedBytes;
    this.#usedBytes = 0;
    this.#tables.clear();
  }
}

/** Without digests. Records that overlap an earlier one are left out. */
async function tableOf({ captures, batches }: FileWithRecords): Promise<Buffer> {
  const table = Buffer.alloc(captures * ROW_BYTES);
  let at = 0;
  let end = 0;
  for await (const batch of batches()) {
    for (const { place } of batch) {
      if (place.skip !== 0 || place.length <= 0 || place.offset < end || at === table.length) continue;
      table.writeUIntBE(place.offset, at, NUMBER_BYTES);
      table.writeUIntBE(place.length, at + NUMBER_BYTES, NUMBER_BYTES);
      at += ROW_BYTES;
      end = place.offset + place.length;
    }
  }
  return table.subarray(0, at);
}

/** Passes on the content, and writes the digests into the table. */
async function* withDigests(table: Buffer, content: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array, void> {
  let at = 0;
  let position = 0;
  let digest = createHash("sha256");
  for await (const chunk of content) {
    for (; at < table.length; at += ROW_BYTES) {
      const { start, end } = rangeAt(table, at);
      digest.update(chunk.subarray(Math.max(0, start - position), end - position));
      if (end > position + chunk.length) break;
      digest.digest().copy(table, at + DIGEST_AT);
      digest = createHash("sha256");
    }
    position += chunk.length;
    yield chunk;
  }
  // The last record of a truncated file.
  if (at < table.length) digest.digest().copy(table, at + DIGEST_AT);
}

function rangeAt(table: Buffer, at: number): { readonly start: number; readonly end: number } {
  const start = table.readUIntBE(at, NUMBER_BYTES);
  return { start, end: start + table.readUIntBE(at + NUMBER_BYTES, NUMBER_BYTES) };
}
