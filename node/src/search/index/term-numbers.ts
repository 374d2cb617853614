/** Hash tables that assign numbers to words and terms. For half a million strings, a `Map` takes several times as long. */
import { randomInt } from "node:crypto";

/** Numbers per slot: the word's two hashes, and the value plus one (0 marks an empty slot). */
const SLOT = 3;
const FIRST_SLOTS = 4_096;
export const NONE = -1;

/** Random hash seeds. Otherwise a crafted page with thousands of colliding words could take minutes to process. */
const SEEDS = [randomInt(2 ** 32) | 0, randomInt(2 ** 32) | 0] as const;

/** Takes the result of a loop that only loads memory, which the compiler would otherwise remove. */
export const prefetched = new Int32Array(1);

/** Numbers per found word: its start and end in the text, and its two hashes. */
export const FOUND = 4;

/** The words of a text, before they are looked up. The object is reused for all texts. */
export class FoundWords {
  all = new Int32Array(4_096 * FOUND);
  /** Number of used entries in `all`. */
  length = 0;

  /** @param isPair - a character pair from a script without spaces; its end is stored as a negative number */
  add(text: string, start: number, end: number, isPair: boolean): void {
    let first = SEEDS[0];
    let second = SEEDS[1];
    for (let at = start; at < end; at += 1) {
      const code = text.charCodeAt(at);
      first = Math.imul(first ^ code, 0x01000193);
      second = Math.imul(second ^ code, 0x5bd1e995);
      second ^= second >>> 15;
    }
    if (this.length === this.all.length) this.#grow();
    const { all, length: at } = this;
    all[at] = start;
    all[at + 1] = isPair ? -end : end;
    all[at + 2] = first ^ (first >>> 15);
    all[at + 3] = second;
    this.length = at + FOUND;
  }

  #grow(): void {
    const larger = new Int32Array(2 * this.all.length);
    larger.set(this.all);
    this.all = larger;
  }
}

/**
 * Maps words to numbers. It stores two hashes (64 bits in total) instead of the characters; a collision within an
 * archive is less likely than a memory fault. A lookup therefore reads one memory location and does not copy the word.
 */
export class WordTable {
  #slots = new Int32Array(FIRST_SLOTS * SLOT);
  #mask = FIRST_SLOTS - 1;
  #size = 0;

  /** Number of stored words. */
  get size(): number {
    return this.#size;
  }

  /** Loads the slots of words into the processor's cache. A loop without branches overlaps its cache misses. */
  prefetch({ all, length }: FoundWords): void {
    const slots = this.#slots;
    const mask = this.#mask;
    let bits = 0;
    for (let at = 2; at < length; at += FOUND) bits |= slots[((all[at] ?? 0) & mask) * SLOT + 2] ?? 0;
    prefetched[0] = bits;
  }

  /** The value for the word with these hashes; `NONE` if it is new. */
  find(first: number, second: number): number {
    const slots = this.#slots;
    const mask = this.#mask;
    for (let slot = first & mask; ; slot = (slot + 1) & mask) {
      const at = slot * SLOT;
      const held = slots[at + 2] ?? 0;
      if (held === 0 || (slots[at] === first && slots[at + 1] === second)) return held - 1;
    }
  }

  /** @param value - a non-negative integer */
  add(first: number, second: number, value: number): void {
    if (this.#size * 2 * SLOT >= this.#slots.length) this.#grow();
    this.#put(first, second, value + 1);
    this.#size += 1;
  }

  #put(first: number, second: number, held: number): void {
    const mask = this.#mask;
    let slot = first & mask;
    while (this.#slots[slot * SLOT + 2] !== 0) slot = (slot + 1) & mask;
    this.#slots[slot * SLOT] = first;
    this.#slots[slot * SLOT + 1] = second;
    this.#slots[slot * SLOT + 2] = held;
  }

  #grow(): void {
    const old = this.#slots;
    this.#slots = new Int32Array(old.length * 2);
    this.#mask = 2 * this.#mask + 1;
    for (let at = 0; at < old.length; at += SLOT) {
      const held = old[at + 2] ?? 0;
      if (held !== 0) this.#put(old[at] ?? 0, old[at + 1] ?? 0, held);
    }
  }
}

/** Terms by their numbers. */
export interface TermNames {
  readonly terms: readonly string[];
}

const hashed = new FoundWords();

export class TermNumbers implements TermNames {
  readonly terms: string[] = [];
  readonly #numbers = new WordTable();

  /** Numbers are given in order, starting at 0. */
  numberOf(term: string): number {
    hashed.length = 0;
    hashed.add(term, 0, term.length, false);
    return this.#numberAt(0, term);
  }

  /** The same for many terms. Each step has a loop of its own, so that its cache misses overlap. */
  numbersOf(terms: readonly string[]): readonly number[] {
    let characters = 0;
    for (const term of terms) characters += term.length;
    prefetched[0] = characters;
    hashed.length = 0;
    for (const term of terms) hashed.add(term, 0, term.length, false);
    this.#numbers.prefetch(hashed);
    return terms.map((term, index) => this.#numberAt(index * FOUND, term));
  }

  #numberAt(at: number, term: string): number {
    const first = hashed.all[at + 2] ?? 0;
    const second = hashed.all[at + 3] ?? 0;
    const known = this.#numbers.find(first, second);
    if (known !== NONE) return known;
    this.#numbers.add(first, second, this.terms.length);
    return this.terms.push(term) - 1;
  }
}
