/**
 * Numbers the terms of a batch, and holds them in UTF-8 in one buffer. As strings, they would take several times the memory, and every
 * full garbage collection would visit each of them.
 */
import { ByteWriter } from "./byte-writer.ts";
import { FOUND, type FoundWords } from "./found-words.ts";
import { NONE, WordTable } from "./word-table.ts";

export class TermTable {
  readonly #numbers = new WordTable();
  readonly #bytes = new ByteWriter(4_096);
  #starts = new Uint32Array(1_024);

  get size(): number {
    return this.#numbers.size;
  }

  /** Term number n is at `starts[n]` to `starts[n + 1]` in `bytes`. Both are valid until a term is added. */
  get bytes(): Uint8Array {
    return this.#bytes.buffer;
  }

  get starts(): Uint32Array {
    return this.#starts;
  }

  get memoryBytes(): number {
    return this.#numbers.memoryBytes + this.#bytes.length + this.size * Uint32Array.BYTES_PER_ELEMENT;
  }

  /** Writes the numbers of terms that were found in `bytes` to `into`. Numbers are given in order, starting at 0. */
  numbersOf(bytes: Uint8Array, found: FoundWords, into: Uint32Array): void {
    this.#numbers.prefetch(found);
    const { all, length } = found;
    for (let at = 0, index = 0; at < length; at += FOUND, index += 1) into[index] = this.#numberAt(bytes, all, at);
  }

  #numberAt(bytes: Uint8Array, found: Int32Array, at: number): number {
    const known = this.#numbers.find(found[at + 2] ?? 0, found[at + 3] ?? 0);
    return known === NONE ? this.#add(bytes, found, at) : known;
  }

  #add(bytes: Uint8Array, found: Int32Array, at: number): number {
    const number = this.size;
    if (number + 1 === this.#starts.length) {
      const larger = new Uint32Array(2 * this.#starts.length);
      larger.set(this.#starts);
      this.#starts = larger;
    }
    this.#numbers.add(found[at + 2] ?? 0, found[at + 3] ?? 0, number);
    this.#bytes.copy(bytes, found[at] ?? 0, found[at + 1] ?? 0);
    this.#starts[number + 1] = this.#bytes.length;
    return number;
  }
}
