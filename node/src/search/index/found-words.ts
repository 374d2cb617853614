/** Finds and hashes the words of a text in one pass. The rules are those of `tokens.ts`. */
import { randomInt } from "node:crypto";
import { endianness } from "node:os";
import { CAPITAL, KINDS, kindAt, MAX_WORD_CHARS, PAIRED, SMALL, visitRun } from "../text/tokens.ts";

/** Random hash seeds. Otherwise a crafted page with thousands of colliding words could take minutes to process. */
const FIRST_SEED = randomInt(2 ** 32) | 0;
const SECOND_SEED = randomInt(2 ** 32) | 0;

const nextFirst = (hash: number, code: number): number => Math.imul(hash ^ code, 0x01000193);

function nextSecond(hash: number, code: number): number {
  const mixed = Math.imul(hash ^ code, 0x5bd1e995);
  return mixed ^ (mixed >>> 15);
}

/** Reads the text only for a new character or a surrogate. */
const kindOfUnit = (code: number, text: string, at: number): number => KINDS[code] || kindAt(text, at);

/** Numbers per found word: its start and end in the text, and its two hashes. */
export const FOUND = 4;

const LETTER = SMALL | CAPITAL;
const IS_BIG_ENDIAN = endianness() === "BE";

/** The words of a text, before they are looked up. The object is reused for all texts. */
export class FoundWords {
  all = new Int32Array(4_096 * FOUND);
  /** Number of used entries in `all`. */
  length = 0;
  /** The UTF-16 units of the text, which are faster to read from an array than from a string. */
  #units = new Uint16Array(0);
  #unitBytes = Buffer.alloc(0);

  /** Replaces the words. The end of a character pair from a script without spaces is stored as a negative number. */
  findIn(text: string): void {
    this.length = 0;
    this.#load(text);
    for (let at = this.#addUpToPair(text, 0); at < text.length; at = this.#addUpToPair(text, at)) {
      at = visitRun(text, at, PAIRED, (start, end) => this.#addHashed(this.#units, start, end, -end));
    }
  }

  /** Adds a term in UTF-8. */
  addTerm(bytes: Uint8Array, start: number, end: number): void {
    this.#addHashed(bytes, start, end, end);
  }

  #load(text: string): void {
    if (text.length > this.#units.length) {
      this.#units = new Uint16Array(2 * text.length);
      this.#unitBytes = Buffer.from(this.#units.buffer);
    }
    this.#unitBytes.write(text, "utf16le");
    if (IS_BIG_ENDIAN) this.#unitBytes.subarray(0, 2 * text.length).swap16();
  }

  /** @returns where the next run of paired characters begins, or the length of the text */
  #addUpToPair(text: string, from: number): number {
    const units = this.#units;
    const { length } = text;
    for (let at = from; at < length; at += 1) {
      const start = at;
      let first = FIRST_SEED;
      let second = SECOND_SEED;
      let kind = 0;
      for (; at < length; at += 1) {
        const code = units[at] ?? 0;
        kind = kindOfUnit(code, text, at);
        if ((kind & LETTER) === 0) break;
        first = nextFirst(first, code);
        second = nextSecond(second, code);
      }
      if (at > start && at - start <= MAX_WORD_CHARS) this.#add(start, at, first, second);
      if (kind === PAIRED) return at;
    }
    return length;
  }

  #addHashed(codes: Uint8Array | Uint16Array, start: number, end: number, storedEnd: number): void {
    let first = FIRST_SEED;
    let second = SECOND_SEED;
    for (let at = start; at < end; at += 1) {
      const code = codes[at] ?? 0;
      first = nextFirst(first, code);
      second = nextSecond(second, code);
    }
    this.#add(start, storedEnd, first, second);
  }

  #add(start: number, end: number, first: number, second: number): void {
    if (this.length === this.all.length) this.#grow();
    const { all, length: at } = this;
    all[at] = start;
    all[at + 1] = end;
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
