/**
 * Assigns numbers to terms and caches the term of each word: stemming takes fifty times as long as a lookup. All
 * further work on a page uses the numbers.
 */

import { randomInt } from "node:crypto";
import { termOf } from "../text/analyzer.ts";
import { hashesOf } from "../text/simhash.ts";
import { STEMMERS } from "../text/stemmers.ts";
import { visitSpans } from "../text/tokens.ts";

/** Numbers per slot: the word's two hashes, and the value plus one (0 marks an empty slot). */
const SLOT = 3;
const FIRST_SLOTS = 4_096;
const NONE = -1;

/** Random hash seeds. Otherwise a crafted page with thousands of colliding words could take minutes to process. */
const SEEDS = [randomInt(2 ** 32) | 0, randomInt(2 ** 32) | 0] as const;

/** Numbers per found word: its start and end in the text, and its two hashes. */
const FOUND = 4;

/** The words of a text, before they are looked up. The object is reused for all texts. */
class FoundWords {
  all = new Int32Array(4_096 * FOUND);
  /** Number of used entries in `all`. */
  length = 0;

  /** @param isPair - a character pair from a script without spaces; its end is stored as a negative number */
  add(text: string, start: number, end: number, isPair: boolean): void {
    let [first, second] = SEEDS;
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
class WordTable {
  #slots = new Int32Array(FIRST_SLOTS * SLOT);
  #size = 0;

  /** Number of stored words. */
  get size(): number {
    return this.#size;
  }

  /** The value for the word with these hashes; `NONE` if it is new. */
  find(first: number, second: number): number {
    const slots = this.#slots;
    const mask = slots.length / SLOT - 1;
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
    const mask = this.#slots.length / SLOT - 1;
    let slot = first & mask;
    while (this.#slots[slot * SLOT + 2] !== 0) slot = (slot + 1) & mask;
    this.#slots[slot * SLOT] = first;
    this.#slots[slot * SLOT + 1] = second;
    this.#slots[slot * SLOT + 2] = held;
  }

  #grow(): void {
    const old = this.#slots;
    this.#slots = new Int32Array(old.length * 2);
    for (let at = 0; at < old.length; at += SLOT) {
      const held = old[at + 2] ?? 0;
      if (held !== 0) this.#put(old[at] ?? 0, old[at + 1] ?? 0, held);
    }
  }
}

/**
 * Numbers stored per term: its possible index in the current document's list, and the two halves of its hash
 * (`simhash.ts`). They are adjacent because cache misses dominate the cost.
 */
const ATTRIBUTES = 3;
/** Beyond this many words, a new vocabulary is started. A word takes about 100 bytes. */
const MAX_WORDS = 600_000;
/**
 * The limit for the total characters of all terms. Lists of keys and checksums have 64-character words, which would
 * take several times the memory.
 */
const MAX_CHARACTERS = 8_000_000;

/** The words of the current text. */
const found = new FoundWords();

export class Vocabulary {
  readonly #terms: string[] = [];
  readonly #numbers = new Map<string, number>();
  /** The words of each language. Languages without a stemmer share theirs. */
  readonly #words = new Map<string, WordTable>();
  #attributes = new Int32Array(ATTRIBUTES * 65_536);
  #characters = 0;

  get isFull(): boolean {
    let words = 0;
    for (const table of this.#words.values()) words += table.size;
    return words > MAX_WORDS || this.#characters > MAX_CHARACTERS;
  }

  /** The number of a term. Numbers are given in order, starting at 0. */
  numberOf(term: string): number {
    const known = this.#numbers.get(term);
    if (known !== undefined) return known;
    const number = this.#terms.push(term) - 1;
    this.#numbers.set(term, number);
    this.#characters += term.length;
    if (this.#terms.length * ATTRIBUTES > this.#attributes.length) {
      const larger = new Int32Array(2 * this.#attributes.length);
      larger.set(this.#attributes);
      this.#attributes = larger;
    }
    this.#attributes.set(hashesOf(term), number * ATTRIBUTES + 1);
    return number;
  }

  termOf(number: number): string {
    return this.#terms[number] ?? "";
  }

  /**
   * Finds the terms of a text. All words are found before the first is looked up: this lets the CPU overlap cache
   * misses.
   *
   * @param terms - the distinct terms of the document that the text belongs to; new ones are added
   * @param words - the words of the text are added to these, each as the index of its term in `terms`
   */
  analyse(text: string, language: string | undefined, terms: number[], words: number[] = []): number[] {
    const known = this.#wordsOf(language);
    found.length = 0;
    visitSpans(text, (start, end, isPair) => found.add(text, start, end, isPair));
    const { all, length } = found;
    for (let at = 0; at < length; at += FOUND) {
      const first = all[at + 2] ?? 0;
      const second = all[at + 3] ?? 0;
      let term = known.find(first, second);
      if (term === NONE) {
        const end = all[at + 1] ?? 0;
        const word = text.slice(all[at], Math.abs(end)).toLowerCase();
        term = this.numberOf(ownCopy(termOf(word, end < 0 ? undefined : language)));
        known.add(first, second, term);
      }
      words.push(this.#indexIn(terms, term));
    }
    return words;
  }

  /** The two hash halves of each given term, as consecutive pairs. */
  hashesOf(terms: readonly number[]): Int32Array {
    const hashes = new Int32Array(2 * terms.length);
    for (let index = 0; index < terms.length; index += 1) {
      const at = (terms[index] ?? 0) * ATTRIBUTES;
      hashes[2 * index] = this.#attributes[at + 1] ?? 0;
      hashes[2 * index + 1] = this.#attributes[at + 2] ?? 0;
    }
    return hashes;
  }

  /** Indexes left by earlier documents need not be cleared: the list itself shows whether an index is valid. */
  #indexIn(terms: number[], term: number): number {
    const index = this.#attributes[term * ATTRIBUTES] ?? 0;
    if (terms[index] === term) return index;
    this.#attributes[term * ATTRIBUTES] = terms.length;
    return terms.push(term) - 1;
  }

  #wordsOf(language: string | undefined): WordTable {
    const key = language !== undefined && STEMMERS.has(language) ? language : "";
    const known = this.#words.get(key);
    if (known !== undefined) return known;
    const words = new WordTable();
    this.#words.set(key, words);
    return words;
  }
}

let current = new Vocabulary();

/** The vocabulary for the next page. Pages analysed with a full one keep it. */
export function currentVocabulary(): Vocabulary {
  if (current.isFull) current = new Vocabulary();
  return current;
}

/** From this length on, the JavaScript engine stores a substring as a reference to the whole string. */
const REFERENCE_CHARS = 13;

/** Copies a string. Otherwise a cached term would keep its whole page in memory. */
function ownCopy(text: string): string {
  return text.length < REFERENCE_CHARS ? text : Buffer.from(text, "utf16le").toString("utf16le");
}
