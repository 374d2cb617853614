/**
 * Hashes records while their files are written into a package, and keeps the digests until the index is written. The index
 * is ordered by URL, so reading the records again would take a request for almost each one in a bucket.
 */
import type { StoredCapture } from "../../archive/catalog/stored-capture.ts";
import { type RecordFacts, RecordProbe } from "./record-facts.ts";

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

/** A row of a file's table has the offset of a record, its length, and its `RecordFacts`. */
const NUMBER_BYTES = 6;
const DIGEST_AT = 2 * NUMBER_BYTES;
const TIME_AT = DIGEST_AT + 32;
const OPENS_AT = TIME_AT + 2;
const NAMED_AT = OPENS_AT + 1;
const ROW_BYTES = NAMED_AT + 4;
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

  /** @returns `undefined` if they were not kept */
  of({ hash, place }: Pick<StoredCapture, "hash" | "place">): RecordFacts | undefined {
    const table = this.#tables.get(hash);
    if (table === undefined) return undefined;
    for (let low = 0, high = table.length / ROW_BYTES; low < high;) {
      const middle = Math.floor((low + high) / 2);
      const at = middle * ROW_BYTES;
      const { start, end } = rangeAt(table, at);
      if (start < place.offset) low = middle + 1;
      else if (start > place.offset) high = middle;
      else return end - start === place.length ? factsAt(table, at) : undefined;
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
  let probe = new RecordProbe();
  for await (const chunk of content) {
    for (; at < table.length; at += ROW_BYTES) {
      const { start, end } = rangeAt(table, at);
      probe.update(chunk.subarray(Math.max(0, start - position), end - position));
      if (end > position + chunk.length) break;
      writeFacts(table, at, probe.facts());
      probe = new RecordProbe();
    }
    position += chunk.length;
    yield chunk;
  }
  // The last record of a truncated file.
  if (at < table.length) writeFacts(table, at, probe.facts());
}

function writeFacts(table: Buffer, at: number, { digest, milliseconds, opens, named }: RecordFacts): void {
  table.write(digest, at + DIGEST_AT, "hex");
  table.writeUInt16BE(milliseconds, at + TIME_AT);
  table[at + OPENS_AT] = Number(opens);
  table.writeUInt32BE(named, at + NAMED_AT);
}

function factsAt(table: Buffer, at: number): RecordFacts {
  return {
    digest: table.toString("hex", at + DIGEST_AT, at + TIME_AT),
    milliseconds: table.readUInt16BE(at + TIME_AT),
    opens: table[at + OPENS_AT] === 1,
    named: table.readUInt32BE(at + NAMED_AT),
  };
}

function rangeAt(table: Buffer, at: number): { readonly start: number; readonly end: number } {
  const start = table.readUIntBE(at, NUMBER_BYTES);
  return { start, end: start + table.readUIntBE(at + NUMBER_BYTES, NUMBER_BYTES) };
}
