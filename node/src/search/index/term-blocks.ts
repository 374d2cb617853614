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

/**
 * @param entries - ascending; each is read before the next is requested
 * @returns blocks, each valid until the next is requested
 */
export function* packBlocks(entries: Iterable<TermPostings>): Generator<TermBlock> {
  const writer = new ByteWriter(2 * BLOCK_BYTES);
  let first = "";
  for (const { term, count, docs, positions, isApart } of entries) {
    const size = HEAD_BYTES + Buffer.byteLength(term, "utf8") + docs.length + positions.length;
    if (writer.length > 0 && writer.length + size > BLOCK_BYTES) {
      yield { first, bytes: writer.view() };
      writer.clear();
    }
    if (writer.length === 0) first = term;
    writer.text(term);
    writer.integer(count);
    writer.integer(docs.length);
    writer.integer(positions.length * 2 + Number(isApart));
    writer.append(docs);
    writer.append(positions);
  }
  if (writer.length > 0) yield { first, bytes: writer.view() };
}

class BlockReader extends ByteReader {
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
