/**
 * Holds what a vocabulary knows of each term in one record, because cache misses dominate the cost of indexing a word. A
 * term's number is the offset of its record. Nothing is on the JavaScript heap.
 */
import { hashesOf } from "../text/simhash.ts";
import { ByteWriter, copyBytes } from "./byte-writer.ts";
import { FOUND, FoundWords } from "./found-words.ts";
import { NONE, prefetched, WordTable } from "./word-table.ts";

/** The numbers of a record: its possible index in the current document's list, and the two halves of its simhash. */
const INDEX = 0;
const HASHES = 1;
/** The length of the term in UTF-8. The bytes follow. */
const LENGTH = 3;
const BYTES = 4;
const NUMBER_BYTES = Int32Array.BYTES_PER_ELEMENT;
/** Separates terms that are decoded together. No term contains it. */
const LINE_FEED = 0x0a;

const hashed = new FoundWords();
const scratch = new ByteWriter();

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

  /** Writes the length and the bytes of each of these terms. */
  write(numbers: readonly number[], into: ByteWriter): void {
    for (let index = 0; index < numbers.length; index += 1) {
      const number = numbers[index] ?? 0;
      into.integer(this.#records[number + LENGTH] ?? 0);
      this.#copy(number, into);
    }
  }

  /** The two hash halves of each given term, as consecutive pairs. */
  hashesOf(numbers: readonly number[]): Int32Array {
    const hashes = new Int32Array(2 * numbers.length);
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
   * @param found - the start of each word is replaced with the number of its term
   */
  list({ all, length }: FoundWords, distinct: number[], words: number[]): void {
    const records = this.#records;
    let bits = 0;
    for (let at = 0; at < length; at += FOUND) {
      const number = all[at] ?? 0;
      bits |= (records[number] ?? 0) | (records[number + BYTES + 1] ?? 0);
    }
    prefetched[0] = bits;
    for (let at = 0; at < length; at += FOUND) {
      const number = all[at] ?? 0;
      let index = records[number + INDEX] ?? 0;
      if (index >= distinct.length || distinct[index] !== number) {
        index = distinct.push(number) - 1;
        records[number + INDEX] = index;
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
