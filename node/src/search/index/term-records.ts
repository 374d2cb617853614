/**
 * Holds what a vocabulary knows of each term in one record, because cache misses dominate the cost of indexing a word. A
 * term's number is the offset of its record. Nothing is on the JavaScript heap.
 */
import { reusedArray } from "../text/reused-array.ts";
import { hashesOf } from "../text/simhash.ts";
import { ByteWriter, copyBytes } from "./byte-writer.ts";
import { FOUND, FoundWords } from "./found-words.ts";
import { NONE, prefetched, WordTable } from "./word-table.ts";

/** The two lists of a document's terms. A record begins with its possible index in each. */
export const STEMS = 0;
export const FORMS = 1;
/** The two halves of its simhash. */
const HASHES = 2;
/** The length of the term in UTF-8. The bytes follow. */
const LENGTH = 4;
const BYTES = 5;
const NUMBER_BYTES = Int32Array.BYTES_PER_ELEMENT;
/** Separates terms that are decoded together. No term contains it. */
const LINE_FEED = 0x0a;

const hashed = new FoundWords();
const scratch = new ByteWriter();
const emptyHashes = reusedArray(Int32Array);

export class TermRecords {
  readonly #numbers = new WordTable();
  #records = new Int32Array(16_384);
  #bytes = new Uint8Array(this.#records.buffer);
  #used = 0;
  /** Of all terms together. */
  characters = 0;

  /** Adds the term if it is new. */
  numberOf(term: string): number {
    scratch.clear();
    scratch.utf8(term);
    hashed.length = 0;
    hashed.addTerm(scratch.buffer, 0, scratch.length);
    const first = hashed.all[2] ?? 0;
    const second = hashed.all[3] ?? 0;
    const known = this.#numbers.find(first, second);
    if (known !== NONE) return known;
    const number = this.#add(term, scratch);
    this.#numbers.add(first, second, number);
    return number;
  }

  termsOf(numbers: readonly number[]): readonly string[] {
    scratch.clear();
    for (const number of numbers) {
      this.#copy(number, scratch);
      scratch.byte(LINE_FEED);
    }
    return Buffer.from(scratch.buffer.buffer, 0, scratch.length).toString("utf8").split("\n", numbers.length);
  }

  /** Writes the length and the bytes of each of these terms. @param mark - a byte that is put before each */
  write(numbers: readonly number[], into: ByteWriter, mark?: number): void {
    for (let index = 0; index < numbers.length; index += 1) {
      const number = numbers[index] ?? 0;
      into.integer((this.#records[number + LENGTH] ?? 0) + (mark === undefined ? 0 : 1));
      if (mark !== undefined) into.byte(mark);
      this.#copy(number, into);
    }
  }

  /** The two hash halves of each given term, as consecutive pairs. Valid until the next call. */
  hashesOf(numbers: readonly number[]): Int32Array {
    const hashes = emptyHashes(2 * numbers.length);
    for (let index = 0; index < numbers.length; index += 1) {
      const at = (numbers[index] ?? 0) + HASHES;
      hashes[2 * index] = this.#records[at] ?? 0;
      hashes[2 * index + 1] = this.#records[at + 1] ?? 0;
    }
    return hashes;
  }

  /**
   * Adds each word to `words`, as the index of its term in `distinct`. Indexes left by earlier documents need not be
   * cleared: the list itself shows whether an index is valid.
   *
   * @param found - each word has the numbers of its terms in place of its offsets
   * @param kind - which of these terms is listed
   */
  list({ all, length }: FoundWords, kind: typeof STEMS | typeof FORMS, distinct: number[], words: number[]): void {
    const records = this.#records;
    let bits = 0;
    for (let at = kind; at < length; at += FOUND) {
      const number = all[at] ?? 0;
      bits |= (records[number] ?? 0) | (records[number + BYTES + 1] ?? 0);
    }
    prefetched[0] = bits;
    for (let at = kind; at < length; at += FOUND) {
      const number = all[at] ?? 0;
      let index = records[number + kind] ?? 0;
      if (index >= distinct.length || distinct[index] !== number) {
        index = distinct.push(number) - 1;
        records[number + kind] = index;
      }
      words.push(index);
    }
  }

  #copy(number: number, into: ByteWriter): void {
    const start = (number + BYTES) * NUMBER_BYTES;
    into.copy(this.#bytes, start, start + (this.#records[number + LENGTH] ?? 0));
  }

  #add(term: string, encoded: ByteWriter): number {
    const number = this.#used;
    this.#used += BYTES + Math.ceil(encoded.length / NUMBER_BYTES);
    if (this.#used + BYTES > this.#records.length) {
      const larger = new Int32Array(2 * this.#used);
      larger.set(this.#records);
      this.#records = larger;
      this.#bytes = new Uint8Array(larger.buffer);
    }
    const hashes = hashesOf(term);
    this.#records[number + HASHES] = hashes[0];
    this.#records[number + HASHES + 1] = hashes[1];
    this.#records[number + LENGTH] = encoded.length;
    copyBytes(encoded.buffer, 0, encoded.length, this.#bytes, (number + BYTES) * NUMBER_BYTES);
    this.characters += term.length;
    return number;
  }
}
