/** A hash table that assigns numbers to words. For half a million strings, a `Map` takes several times as long. */
import { FOUND, type FoundWords } from "./found-words.ts";

/** Numbers per slot: the word's two hashes, and the value plus one (0 marks an empty slot). */
const SLOT = 3;
const FIRST_SLOTS = 4_096;
/** The table doubles when this share of its slots is used. */
const MAX_LOAD = 0.7;
export const NONE = -1;

/** Takes the result of a loop that only loads memory, which the compiler would otherwise remove. */
export const prefetched = new Int32Array(1);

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

  get memoryBytes(): number {
    return this.#slots.byteLength;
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
    if (this.#size > this.#mask * MAX_LOAD) this.#grow();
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
