/**
 * Encodes a term's postings as bytes. For each document, `docs` has the id delta (for the first, the id) and the term's
 * impact in one byte. `positions` has the term's positions for the same documents in the same order. The lowest bit of a
 * position marks the document's last one; the other bits are the delta to the previous position.
 */
import { ByteReader } from "./byte-reader.ts";
import { ByteWriter } from "./byte-writer.ts";

/**
 * Positions count words. Each field has its own range followed by a gap, so that no phrase spans two fields. Headings
 * are part of the body.
 */
export const POSITIONS = {
  title: { from: 0, words: 126 },
  /** The position of terms that occur only beyond the stored words of each field. */
  nowhere: 127,
  url: { from: 128, words: 383 },
  body: { from: 512, words: 2 ** 28 },
} as const;

/** The postings of a term, by ascending document id. */
export interface PostingLists {
  readonly docs: Uint8Array;
  /** The packed positions, or the list of chunks that hold them. */
  readonly positions: Uint8Array;
  /** Whether `positions` is a list of chunks (`position-chunks.ts`). */
  readonly isApart: boolean;
}

const CONTINUES = 0x80;
/** Set in four bytes of a list unless they are two documents, each with a delta of one byte. */
const LONG_DELTAS = 0x0080_0080;

/**
 * Reads the documents of a list into arrays, from index `at` on. It is one plain loop because it runs for every word of
 * every query. Long lists have short deltas, and are read two documents at a time.
 *
 * @returns the index after the last document
 */
export function readDocs(
  packed: Uint8Array,
  into: { readonly docs: Uint32Array; readonly impacts: Uint8Array },
  at: number,
): number {
  const { docs, impacts } = into;
  let doc = 0;
  let next = at;
  const length = packed.length | 0;
  const view = new DataView(packed.buffer, packed.byteOffset, length);
  for (let index = 0; index < length;) {
    const pair = index + 4 <= length ? view.getInt32(index, true) : LONG_DELTAS;
    if ((pair & LONG_DELTAS) === 0) {
      doc = (doc + (pair & 0x7f)) | 0;
      docs[next] = doc;
      impacts[next] = pair >>> 8;
      doc = (doc + ((pair >>> 16) & 0x7f)) | 0;
      docs[next + 1] = doc;
      impacts[next + 1] = pair >>> 24;
      index += 4;
      next += 2;
      continue;
    }
    let byte = packed[index] ?? 0;
    let delta = byte & 0x7f;
    for (let shift = 7; byte >= CONTINUES; shift += 7) {
      index += 1;
      byte = packed[index] ?? 0;
      delta |= (byte & 0x7f) << shift;
    }
    doc = (doc + delta) | 0;
    docs[next] = doc;
    impacts[next] = packed[index + 1] ?? 0;
    index += 2;
    next += 1;
  }
  return next;
}

/**
 * Whether a list has a document whose flag is not 0. It is read only up to the first one.
 *
 * @param first - the document of the first flag
 */
export function hasAnyDoc(packed: Uint8Array, flags: ArrayLike<number>, first = 0): boolean {
  const reader = new ByteReader(packed);
  for (let doc = -first; !reader.isAtEnd; reader.at += 1) {
    doc += reader.integer();
    if ((flags[doc] ?? 0) !== 0) return true;
  }
  return false;
}

/**
 * Offset of a later document's positions. Branch-free, because the CPU cannot predict which position is a document's
 * last.
 *
 * @param documents - how many to skip
 */
export function skipPositions(positions: Uint8Array, start: number, documents = 1): number {
  let at = start;
  for (let left = documents; left > 0 && at < positions.length; at += 1) {
    let byte = positions[at] ?? 0;
    left -= byte & 1;
    while (byte >= CONTINUES) {
      at += 1;
      byte = positions[at] ?? 0;
    }
  }
  return at;
}

/** The lowest bit of each of four bytes. */
const LOW_BITS = 0x0101_0101;

/**
 * {@link skipPositions} for long distances: it counts the documents that end in four bytes at once.
 *
 * @param view - of `positions`
 */
export function skipFar(positions: Uint8Array, view: DataView, start: number, documents: number): number {
  let at = start;
  let left = documents;
  // 1 if the byte at `at` continues a number.
  let isInside = 0;
  for (const last = positions.length - 4; at <= last; at += 4) {
    const bytes = view.getInt32(at, true);
    const continuing = (bytes >>> 7) & LOW_BITS;
    const ends = Math.imul(bytes & ~((continuing << 8) | isInside) & LOW_BITS, LOW_BITS) >>> 24;
    if (ends >= left) break;
    left -= ends;
    isInside = continuing >>> 24;
  }
  for (; isInside === 1; at += 1) isInside = (positions[at] ?? 0) >>> 7;
  return skipPositions(positions, at, left);
}

/**
 * Positions of a term in one document, ascending. The object is reused, because a phrase reads thousands of documents.
 */
export class PositionBuffer {
  /** The first `count` entries are valid. */
  all = new Uint32Array(256);
  count = 0;

  add(position: number): void {
    if (this.count === this.all.length) this.grow();
    this.all[this.count] = position;
    this.count += 1;
  }

  /** Doubles the capacity, and returns the new `all`. */
  grow(): Uint32Array<ArrayBuffer> {
    const more = new Uint32Array(2 * this.all.length);
    more.set(this.all);
    this.all = more;
    return more;
  }
}

/**
 * Reads the positions of one document, at most `most` of them. A plain loop over local variables, because phrases of
 * common words read millions of positions.
 *
 * @returns the offset after what was read
 */
export function readPositions(packed: Uint8Array, start: number, into: PositionBuffer, most: number): number {
  let all = into.all;
  let count = 0;
  let position = 0;
  let at = start;
  for (let isLast = 0; isLast === 0 && at < packed.length && count < most; at += 1) {
    let byte = packed[at] ?? 0;
    isLast = byte & 1;
    let distance = (byte & 0x7f) >>> 1;
    for (let shift = 6; byte >= CONTINUES; shift += 7) {
      at += 1;
      byte = packed[at] ?? 0;
      distance |= (byte & 0x7f) << shift;
    }
    position += distance;
    if (count === all.length) all = into.grow();
    all[count] = position;
    count += 1;
  }
  into.count = count;
  return at;
}

/**
 * Appends the documents of a list to those of another. Only the distance to its first document has to be re-encoded.
 *
 * @param before - the last document of the other list, which has lower ids
 * @returns the last document
 */
export function appendDocs(bytes: Uint8Array, from: number, to: number, before: number, into: ByteWriter): number {
  let last = 0;
  for (let at = from; at < to; at += 2) {
    const isFirst = at === from;
    let delta = 0;
    let shift = 0;
    for (; (bytes[at] ?? 0) >= CONTINUES; at += 1) {
      delta |= ((bytes[at] ?? 0) & 0x7f) << shift;
      shift += 7;
    }
    last += delta | ((bytes[at] ?? 0) << shift);
    if (!isFirst) continue;
    into.integer(last - before);
    into.copy(bytes, at + 1, to);
  }
  return last;
}

export interface RemovedDocs {
  readonly first: number;
  /** By id, counted from `first`: 1 for a removed document. */
  readonly flags: Uint8Array;
}

/** @param isGone - for each document of the positions, 1 if it is left out */
export function positionsWithout(positions: Uint8Array, isGone: Uint8Array): Uint8Array {
  const kept = new ByteWriter(positions.length);
  let start = 0;
  for (const gone of isGone) {
    const end = skipPositions(positions, start);
    if (gone === 0) kept.copy(positions, start, end);
    start = end;
  }
  return kept.view();
}

/** Writes the lists of one term, by ascending document id. */
export class PostingsWriter {
  readonly #docs = new ByteWriter(1024);
  readonly #positions = new ByteWriter(1024);
  #last = 0;

  clear(): void {
    this.#docs.clear();
    this.#positions.clear();
    this.#last = 0;
  }

  /** Adds a document. Its positions must follow. */
  add(doc: number, impact: number): void {
    this.#docs.integer(doc - this.#last);
    this.#docs.byte(impact);
    this.#last = doc;
  }

  /** The packed positions of the term in the last document are added to this. */
  get positions(): ByteWriter {
    return this.#positions;
  }

  /**
   * Adds the `count` documents of a list, except the removed ones, and without positions.
   *
   * @returns 1 for each that was left out, and 0 for the others
   */
  addWithout(docs: Uint8Array, count: number, { first, flags }: RemovedDocs): Uint8Array {
    const reader = new ByteReader(docs);
    const isGone = new Uint8Array(count);
    for (let doc = 0, at = 0; !reader.isAtEnd; reader.at += 1, at += 1) {
      doc += reader.integer();
      if (flags[doc - first] === 1) isGone[at] = 1;
      else this.add(doc, docs[reader.at] ?? 0);
    }
    return isGone;
  }

  /** The written lists; valid until the next change. */
  get lists(): Pick<PostingLists, "docs" | "positions"> {
    return { docs: this.#docs.view(), positions: this.#positions.view() };
  }
}
