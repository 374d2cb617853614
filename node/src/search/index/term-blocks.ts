/**
 * Packs the terms of a segment, with their postings, into blocks of about one database page. Most terms occur in only
 * one document, and a row for each would take more space than its content. A block has its terms in ascending order,
 * each followed by its lists.
 */
import { ByteReader } from "./byte-reader.ts";
import { ByteWriter } from "./byte-writer.ts";
import type { PostingLists } from "./postings.ts";

export interface TermPostings extends PostingLists {
  readonly term: string;
  /** Number of documents with the term. */
  readonly count: number;
}

/** Bytes that fit in a page of the database beside what SQLite stores there. A longer entry is a block by itself. */
const BLOCK_BYTES = 4_000;
/** Space for the four numbers of an entry, bytes. */
const HEAD_BYTES = 20;

/**
 * Compares terms as SQLite does, by their bytes in UTF-8. JavaScript compares UTF-16 units, which makes a difference
 * only for characters beyond U+FFFF.
 */
export function compareTerms(a: string, b: string): number {
  if (a === b) return 0;
  const length = Math.min(a.length, b.length);
  let at = 0;
  while (at < length && a.charCodeAt(at) === b.charCodeAt(at)) at += 1;
  if (at === length) return a.length - b.length;
  return order(a.charCodeAt(at)) - order(b.charCodeAt(at));
}

const isSurrogate = (unit: number): boolean => unit >= 0xd800 && unit <= 0xdfff;
const order = (unit: number): number => (isSurrogate(unit) ? unit + 0x10000 : unit);

interface TermBlock {
  /** The first term. */
  readonly first: string;
  readonly bytes: Uint8Array;
}

/** A term and its lists as offsets in a buffer. One object serves many terms, because a segment has so many. */
export class BlockEntry {
  bytes: Uint8Array;
  term = 0;
  termEnd = 0;
  /** The documents end where the positions begin. */
  docs = 0;
  positions = 0;
  end = 0;
  count = 0;
  isApart = false;

  constructor(bytes: Uint8Array) {
    this.bytes = bytes;
  }
}

type TermBytes = Pick<BlockEntry, "bytes" | "term" | "termEnd">;

/** The same order as {@link compareTerms}. */
export function compareBytes(a: TermBytes, b: TermBytes): number {
  const length = Math.min(a.termEnd - a.term, b.termEnd - b.term);
  for (let at = 0; at < length; at += 1) {
    const difference = (a.bytes[a.term + at] ?? 0) - (b.bytes[b.term + at] ?? 0);
    if (difference !== 0) return difference;
  }
  return a.termEnd - a.term - (b.termEnd - b.term);
}

export function toBlockEntry({ term, count, docs, positions, isApart }: TermPostings): BlockEntry {
  const name = Buffer.from(term, "utf8");
  const entry = new BlockEntry(new Uint8Array(name.length + docs.length + positions.length));
  entry.termEnd = name.length;
  entry.docs = name.length;
  entry.positions = name.length + docs.length;
  entry.end = entry.bytes.length;
  entry.count = count;
  entry.isApart = isApart;
  entry.bytes.set(name);
  entry.bytes.set(docs, entry.docs);
  entry.bytes.set(positions, entry.positions);
  return entry;
}

export function termOfEntry({ bytes, term, termEnd }: TermBytes): string {
  return Buffer.from(bytes.buffer, bytes.byteOffset + term, termEnd - term).toString("utf8");
}

/**
 * @param entries - ascending; each is read before the next is requested
 * @returns blocks, each valid until the next is requested
 */
export function* packBlocks(entries: Iterable<BlockEntry>): Generator<TermBlock> {
  const writer = new ByteWriter(2 * BLOCK_BYTES);
  let first = "";
  for (const entry of entries) {
    const size = HEAD_BYTES + entry.termEnd - entry.term + entry.end - entry.docs;
    if (writer.length > 0 && writer.length + size > BLOCK_BYTES) {
      yield { first, bytes: writer.view() };
      writer.clear();
    }
    if (writer.length === 0) first = termOfEntry(entry);
    writeEntry(entry, writer);
  }
  if (writer.length > 0) yield { first, bytes: writer.view() };
}

function writeEntry(
  { bytes, term, termEnd, docs, positions, end, count, isApart }: BlockEntry,
  into: ByteWriter,
): void {
  into.integer(termEnd - term);
  into.copy(bytes, term, termEnd);
  into.integer(count);
  into.integer(positions - docs);
  into.integer((end - positions) * 2 + Number(isApart));
  into.copy(bytes, docs, end);
}

/** All entries of some blocks, each valid until the next is requested. */
export function* readEntries(blocks: Iterable<Uint8Array>): Generator<BlockEntry, void> {
  for (const block of blocks) {
    const entry = new BlockEntry(block);
    for (const reader = new BlockReader(block); !reader.isAtEnd;) {
      reader.readInto(entry);
      yield entry;
    }
  }
}

class BlockReader extends ByteReader {
  readInto(entry: BlockEntry): void {
    const length = this.integer();
    entry.term = this.at;
    this.at += length;
    entry.termEnd = this.at;
    entry.count = this.integer();
    const docs = this.integer();
    const positions = this.integer();
    entry.docs = this.at;
    entry.positions = this.at + docs;
    entry.end = entry.positions + (positions >>> 1);
    entry.isApart = (positions & 1) === 1;
    this.at = entry.end;
  }

  /** The lists that follow an entry's name. */
  lists(): Omit<TermPostings, "term"> {
    const count = this.integer();
    const docs = this.integer();
    const positions = this.integer();
    return { count, docs: this.take(docs), positions: this.take(positions >>> 1), isApart: (positions & 1) === 1 };
  }

  /** @returns the number of documents */
  skipLists(): number {
    const count = this.integer();
    const docs = this.integer();
    const positions = this.integer();
    this.at += docs + (positions >>> 1);
    return count;
  }
}

/** All entries of a block. */
export function* readBlock(bytes: Uint8Array): Generator<TermPostings> {
  const reader = new BlockReader(bytes);
  const names = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  while (!reader.isAtEnd) {
    const length = reader.integer();
    const term = names.toString("utf8", reader.at, reader.at + length);
    reader.at += length;
    yield { term, ...reader.lists() };
  }
}

/** The terms of a block with their numbers of documents. */
export function* readCounts(bytes: Uint8Array): Generator<Pick<TermPostings, "term" | "count">> {
  const reader = new BlockReader(bytes);
  const names = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  while (!reader.isAtEnd) {
    const length = reader.integer();
    const term = names.toString("utf8", reader.at, reader.at + length);
    reader.at += length;
    yield { term, count: reader.skipLists() };
  }
}

/**
 * Finds the entry of one term.
 *
 * @param name - the term in UTF-8
 */
export function findInBlock(bytes: Uint8Array, name: Uint8Array): Omit<TermPostings, "term"> | undefined {
  const reader = new BlockReader(bytes);
  while (!reader.isAtEnd) {
    const length = reader.integer();
    const start = reader.at;
    reader.at += length;
    if (length === name.length && isAt(bytes, start, name)) return reader.lists();
    reader.skipLists();
  }
  return undefined;
}

/** Compares from the end, because neighbours in a block share prefixes. */
function isAt(bytes: Uint8Array, start: number, name: Uint8Array): boolean {
  let at = name.length - 1;
  while (at >= 0 && bytes[start + at] === name[at]) at -= 1;
  return at < 0;
}
