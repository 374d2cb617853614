/**
 * The digest file, which lies beside the journal and reveals damage to it. For each journal line it has one record, with the
 * line's range of bytes and its digest (a hash). A record is written after its line is flushed, and removed before its line is.
 * So a crash can leave a line without a digest, which merely cannot be verified, but never a digest that would make an intact
 * line look damaged. Records have a fixed size and their own checksum, so a damaged record counts as a missing one.
 */
import { hash } from "node:crypto";
import { closeSync, constants, fstatSync, fsyncSync, ftruncateSync, openSync, readSync, writeSync } from "node:fs";
import { crc32 } from "node:zlib";

/** `start` is included, and `end` is not. */
export interface ByteRange {
  readonly start: number;
  readonly end: number;
}

export interface DigestRecord extends ByteRange {
  /** The number of this record in the digest file, counted from 0. */
  readonly index: number;
  readonly digest: string;
  /**
   * Set if the digest was computed some time after the line was written, as for a line of an earlier release. Such a digest
   * reveals later changes, but not damage that the line had already.
   */
  readonly isLate: boolean;
}

/** The byte offset of each field within a record of the digest file. Numbers are big-endian. */
const AT = { start: 0, length: 6, isLate: 11, digest: 12, checksum: 28 } as const;
const RECORD_BYTES = 32;
const RECORDS_PER_READ = 512;

export const digestsPath = (journal: string): string => `${journal}.digests`;

/** The first half of SHA-256, in hex. */
export const lineDigest = (bytes: Uint8Array): string => hash("sha256", bytes).slice(0, 32);

/**
 * Computes a digest record for each of these consecutive journal lines.
 *
 * @param first - `start` is the first line's offset in the journal, and `index` the number of its record in the digest file.
 *   `isLate` (the lines were not written just now) is copied to all records.
 */
export function recordsOf(lines: Uint8Array, first: Pick<DigestRecord, "start" | "index" | "isLate">): DigestRecord[] {
  const records: DigestRecord[] = [];
  for (let from = 0, to = 0; from < lines.length; from = to) {
    to = lines.indexOf(10, from) + 1 || lines.length;
    records.push({
      index: first.index + records.length,
      start: first.start + from,
      end: first.start + to,
      digest: lineDigest(lines.subarray(from, to)),
      isLate: first.isLate,
    });
  }
  return records;
}

/** Reads a range of a file. Bytes that the file lacks, or that the disk cannot read, are returned as zeros. */
export function readRange(file: number, { start, end }: ByteRange): Buffer {
  const bytes = Buffer.alloc(end - start);
  try {
    for (let at = 0, read = 1; at < bytes.length && read > 0; at += read)
      read = readSync(file, bytes, at, bytes.length - at, start + at);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "EIO") throw error;
  }
  return bytes;
}

export function writeAt(file: number, bytes: Uint8Array, position: number): void {
  for (let at = 0; at < bytes.length;) at += writeSync(file, bytes, at, bytes.length - at, position + at);
}

/**
 * Reads and writes the file that has a digest (a hash) of each journal line. Create a new instance for each task: an instance
 * keeps the file open for reading, and would not notice that it was deleted or created since.
 */
export class JournalDigests implements Disposable {
  readonly #path: string;
  readonly #file: number | undefined;

  constructor(journal: string) {
    this.#path = digestsPath(journal);
    try {
      this.#file = openSync(this.#path, "r");
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== "ENOENT") throw error;
    }
  }

  get #count(): number {
    return this.#file === undefined ? 0 : Math.floor(fstatSync(this.#file).size / RECORD_BYTES);
  }

  /** Reads `count` records from `index` on, and leaves out the damaged ones. */
  read(index: number, count: number): DigestRecord[] {
    if (this.#file === undefined) return [];
    const bytes = readRange(this.#file, { start: index * RECORD_BYTES, end: (index + count) * RECORD_BYTES });
    const records: DigestRecord[] = [];
    for (let at = 0; at < count; at += 1) {
      const record = decode(bytes.subarray(at * RECORD_BYTES, (at + 1) * RECORD_BYTES), index + at);
      if (record !== undefined) records.push(record);
    }
    return records;
  }

  /** The last undamaged digest record whose line lies completely within the first `bytes` bytes of the journal. */
  lastWithin(bytes: number): DigestRecord | undefined {
    let found: DigestRecord | undefined;
    // A binary search that tries the last record first, because that is nearly always the answer.
    for (let low = 0, high = this.#count - 1, middle = high; low <= high; middle = Math.floor((low + high) / 2)) {
      let record: DigestRecord | undefined;
      for (let at = middle; at >= low && record === undefined; at -= 1) [record] = this.read(at, 1);
      if (record !== undefined && record.end > bytes) high = record.index - 1;
      else [found, low] = [record ?? found, middle + 1];
    }
    return found;
  }

  /** The undamaged digest records of the lines that overlap this byte range of the journal. */
  *overlapping({ start, end }: ByteRange): Generator<DigestRecord, void> {
    const count = this.#count;
    for (let index = indexAfter(this.lastWithin(start)); index < count; index += RECORDS_PER_READ) {
      for (const record of this.read(index, Math.min(RECORDS_PER_READ, count - index))) {
        if (record.start >= end) return;
        yield record;
      }
    }
  }

  /**
   * Writes records to the digest file, at the position that the first one's `index` gives.
   *
   * @param records - records with consecutive indexes
   * @param isFlushed - also flush the file to disk. Required when undamaged records are overwritten, because a crash could
   *   otherwise bring back the old digests, and their lines would look damaged.
   */
  write(records: readonly DigestRecord[], isFlushed = false): void {
    const [first] = records;
    if (first === undefined) return;
    this.#changing((file) => writeAt(file, Buffer.concat(records.map(encode)), first.index * RECORD_BYTES), isFlushed);
  }

  /**
   * Removes the records of all lines that end after the first `bytes` bytes of the journal, and flushes that change to disk.
   *
   * @returns the last record that stays
   */
  truncate(bytes: number): DigestRecord | undefined {
    const last = this.lastWithin(bytes);
    const count = indexAfter(last);
    if (count < this.#count) this.#changing((file) => ftruncateSync(file, count * RECORD_BYTES), true);
    return last;
  }

  #changing(change: (file: number) => void, isFlushed: boolean): void {
    using opened = new DisposableStack();
    const file = opened.adopt(openSync(this.#path, constants.O_WRONLY | constants.O_CREAT), closeSync);
    change(file);
    if (isFlushed) fsyncSync(file);
  }

  [Symbol.dispose](): void {
    if (this.#file !== undefined) closeSync(this.#file);
  }
}

export const indexAfter = (record: DigestRecord | undefined): number => (record?.index ?? -1) + 1;

/**
 * Removes the digests of the lines after `bytes`. Call this before you cut the journal to that length, and with 0 before
 * you replace the journal.
 */
export function truncateDigests(journal: string, bytes: number): void {
  using digests = new JournalDigests(journal);
  digests.truncate(bytes);
}

/** The checksum includes the record's index, so that a block which the disk has written to the wrong place is not accepted. */
const checksumOf = (record: Buffer, index: number): number => crc32(record.subarray(0, AT.checksum), index);

function encode({ index, start, end, digest, isLate }: DigestRecord): Buffer {
  const bytes = Buffer.allocUnsafe(RECORD_BYTES);
  bytes.writeUIntBE(start, AT.start, 6);
  bytes.writeUIntBE(end - start, AT.length, 5);
  bytes.writeUInt8(Number(isLate), AT.isLate);
  bytes.write(digest, AT.digest, "hex");
  bytes.writeUInt32BE(checksumOf(bytes, index), AT.checksum);
  return bytes;
}

function decode(bytes: Buffer, index: number): DigestRecord | undefined {
  if (bytes.readUInt32BE(AT.checksum) !== checksumOf(bytes, index)) return undefined;
  const start = bytes.readUIntBE(AT.start, 6);
  const digest = bytes.toString("hex", AT.digest, AT.checksum);
  return { index, start, end: start + bytes.readUIntBE(AT.length, 5), digest, isLate: bytes[AT.isLate] === 1 };
}
