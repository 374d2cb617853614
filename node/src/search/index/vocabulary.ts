/**
 * Assigns numbers to terms and caches the term of each word: stemming takes fifty times as long as a lookup. All
 * further work on a page uses the numbers.
 */

import { trimWhenIdle } from "../../platform/lifecycle/idle-memory.ts";
import { termOf } from "../text/analyzer.ts";
import { hashesOf } from "../text/simhash.ts";
import { STEMMERS } from "../text/stemmers.ts";
import { visitSpans } from "../text/tokens.ts";
import { ownCopy } from "./own-copy.ts";
import { FOUND, FoundWords, NONE, prefetched, TermNumbers, WordTable } from "./term-numbers.ts";

/**
 * Numbers stored per term: its possible index in the current document's list, and the two halves of its hash
 * (`simhash.ts`). They are adjacent because cache misses dominate the cost.
 */
const ATTRIBUTES = 3;
/** Beyond this many words, a new vocabulary is started. A word takes about 100 bytes, and the tables double at 2^19. */
const MAX_WORDS = 500_000;
/** The same while few pages arrive. Stemming their words again takes little time. */
const MAX_IDLE_WORDS = 50_000;
/**
 * The limit for the total characters of all terms. Lists of keys and checksums have 64-character words, which would
 * take several times the memory.
 */
const MAX_CHARACTERS = 8_000_000;

/** The words of the current text. */
const found = new FoundWords();

export class Vocabulary {
  readonly #numbers = new TermNumbers();
  readonly terms: readonly string[] = this.#numbers.terms;
  /** The words of each language. Languages without a stemmer share theirs. */
  readonly #words = new Map<string, WordTable>();
  #attributes = new Int32Array(ATTRIBUTES * 65_536);
  #characters = 0;

  get wordCount(): number {
    let words = 0;
    for (const table of this.#words.values()) words += table.size;
    return words;
  }

  get isFull(): boolean {
    return this.wordCount > MAX_WORDS || this.#characters > MAX_CHARACTERS;
  }

  /** The number of a term. Numbers are given in order, starting at 0. */
  numberOf(term: string): number {
    const known = this.terms.length;
    const number = this.#numbers.numberOf(term);
    if (number < known) return number;
    this.#characters += term.length;
    if (this.terms.length * ATTRIBUTES > this.#attributes.length) {
      const larger = new Int32Array(2 * this.#attributes.length);
      larger.set(this.#attributes);
      this.#attributes = larger;
    }
    const hashes = hashesOf(term);
    this.#attributes[number * ATTRIBUTES + 1] = hashes[0];
    this.#attributes[number * ATTRIBUTES + 2] = hashes[1];
    return number;
  }

  termOf(number: number): string {
    return this.terms[number] ?? "";
  }

  /**
   * Finds the terms of a text. All words are found before the first is looked up: this lets the CPU overlap cache
   * misses.
   *
   * @param terms - the distinct terms of the document that the text belongs to; new ones are added
   * @param words - the words of the text are added to these, each as the index of its term in `terms`
   */
  analyse(text: string, language: string | undefined, terms: number[], words: number[] = []): number[] {
    found.length = 0;
    visitSpans(text, (start, end, isPair) => found.add(text, start, end, isPair));
    this.#lookUp(text, language);
    const { all, length } = found;
    let bits = 0;
    for (let at = 0; at < length; at += FOUND) bits |= this.#attributes[(all[at] ?? 0) * ATTRIBUTES] ?? 0;
    prefetched[0] = bits;
    for (let at = 0; at < length; at += FOUND) words.push(this.#indexIn(terms, all[at] ?? 0));
    return words;
  }

  /** Replaces the start of each found word with the number of its term. */
  #lookUp(text: string, language: string | undefined): void {
    const known = this.#wordsOf(language);
    known.prefetch(found);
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
      all[at] = term;
    }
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
    if (index < terms.length && terms[index] === term) return index;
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

trimWhenIdle(() => {
  if (current.wordCount > MAX_IDLE_WORDS) current = new Vocabulary();
});

/** The vocabulary for the next page. Pages analysed with a full one keep it. */
export function currentVocabulary(): Vocabulary {
  if (current.isFull) current = new Vocabulary();
  return current;
}
