/**
 * Assigns numbers to terms and caches the term of each word: stemming takes fifty times as long as a lookup. All
 * further work on a page uses the numbers.
 */

import { trimWhenIdle } from "../../platform/lifecycle/idle-memory.ts";
import { termOf } from "../text/analyzer.ts";
import { STEMMERS } from "../text/stemmers.ts";
import { FOUND, FoundWords } from "./found-words.ts";
import { TermRecords } from "./term-records.ts";
import { NONE, WordTable } from "./word-table.ts";

/** Beyond this many words, a new vocabulary is started. A word takes about 70 bytes. */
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
  readonly terms = new TermRecords();
  /** The words of each language. Languages without a stemmer share theirs. */
  readonly #words = new Map<string, WordTable>();

  get wordCount(): number {
    let words = 0;
    for (const table of this.#words.values()) words += table.size;
    return words;
  }

  get isFull(): boolean {
    return this.wordCount > MAX_WORDS || this.terms.characters > MAX_CHARACTERS;
  }

  numberOf(term: string): number {
    return this.terms.numberOf(term);
  }

  termOf(number: number): string {
    return this.terms.termsOf([number])[0] ?? "";
  }

  /**
   * Finds the terms of a text. All words are found before the first is looked up: this lets the CPU overlap cache
   * misses.
   *
   * @param terms - the distinct terms of the document that the text belongs to; new ones are added
   * @param words - the words of the text are added to these, each as the index of its term in `terms`
   */
  analyse(text: string, language: string | undefined, terms: number[], words: number[] = []): number[] {
    found.findIn(text);
    this.#lookUp(text, language);
    this.terms.list(found, terms, words);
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
        term = this.numberOf(termOf(word, end < 0 ? undefined : language));
        known.add(first, second, term);
      }
      all[at] = term;
    }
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
