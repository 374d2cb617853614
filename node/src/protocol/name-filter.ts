/**
 * A Bloom filter for a set of names. It has no false negatives. The false positive rate is 1 %, and higher if the set
 * is too large for the message size limit. Pure.
 */
import { randomInt } from "node:crypto";
import Type, { type Static } from "typebox";
import { countOf, sampleOf } from "./document-samples.ts";

/** With this many bits per name and the maximum number of hashes, the false positive rate is 1 %. */
const BITS_PER_NAME = 10;
const MAX_HASHES = 7;
/** With fewer bits per name, the false positive rate reaches 50 % and the filter is of little use. */
const MIN_BITS_PER_NAME = 1.5;
const SEEDS = [0x811c9dc5, 0x9747b28c] as const;
const FIRST_CAPACITY = 2_048;
/** Random and odd, so that an archived page cannot choose words that crowd one part of a hash table. No result depends on them. */
const SPREAD = [randomInt(2 ** 32) | 1, randomInt(2 ** 32) | 1] as const;

/**
 * The base64 length of a number of bytes. It must be an integer: a fractional schema limit keeps the listeners from
 * starting.
 */
export function base64Chars(bytes: number): number {
  return 4 * Math.ceil(bytes / 3);
}

/** The number of names above which there is no filter of this size. */
export const mostNames = (maxBytes: number): number => (8 * maxBytes) / MIN_BITS_PER_NAME;

const Hashes = Type.Integer({ minimum: 1, maximum: MAX_HASHES });

/** `hashes` bits are set for each name; the bits are in base64. */
export function nameFilterSchema(maxBytes: number) {
  return Type.Object({ hashes: Hashes, bits: Type.String({ maxLength: base64Chars(maxBytes) }) });
}
export type NameFilterMessage = Static<ReturnType<typeof nameFilterSchema>>;

/** FNV-1a with a final mix, so that names that differ only in their last letters are spread apart. */
function hash(name: string, seed: number): number {
  let value = seed;
  for (let at = 0; at < name.length; at += 1) value = Math.imul(value ^ name.charCodeAt(at), 0x01000193);
  value = Math.imul(value ^ (value >>> 16), 0x85ebca6b);
  return (value ^ (value >>> 13)) >>> 0;
}

/** The n-th bit of a name: two hashes combined are as good as many (Kirsch and Mitzenmacher 2006). */
function bitOf(first: number, second: number, n: number, bits: number): number {
  return (first + n * ((second | 1) >>> 0)) % bits;
}

/** Collects the names of a set. A name may be added several times, and takes memory once. */
export class NameFilterWriter {
  /** Two hashes of each name. */
  #hashes = new Uint32Array(FIRST_CAPACITY);
  #length = 0;
  /** A hash table that is at most half full. A slot has the end of a name's hashes, or 0. */
  #slots = new Uint32Array(FIRST_CAPACITY);

  add(name: string): void {
    if (this.#length === this.#hashes.length) this.#grow();
    const first = hash(name, SEEDS[0]);
    const second = hash(name, SEEDS[1]);
    const slot = this.#slotOf(first, second);
    if (this.#slots[slot] !== 0) return;
    this.#hashes[this.#length] = first;
    this.#hashes[this.#length + 1] = second;
    this.#length += 2;
    this.#slots[slot] = this.#length;
  }

  /** The slot that has these hashes, or else the empty one for them. */
  #slotOf(first: number, second: number): number {
    const mask = this.#slots.length - 1;
    const spread = Math.imul(first, SPREAD[0]) + Math.imul(second, SPREAD[1]);
    for (let slot = spread >>> Math.clz32(mask); ; slot = (slot + 1) & mask) {
      const end = this.#slots[slot] ?? 0;
      if (end === 0 || (this.#hashes[end - 2] === first && this.#hashes[end - 1] === second)) return slot;
    }
  }

  #grow(): void {
    const hashes = new Uint32Array(2 * this.#length);
    hashes.set(this.#hashes);
    this.#hashes = hashes;
    this.#slots = new Uint32Array(hashes.length);
    for (let at = 0; at < this.#length; at += 2)
      this.#slots[this.#slotOf(hashes[at] ?? 0, hashes[at + 1] ?? 0)] = at + 2;
  }

  /** Returns `undefined` when there are too many names for a filter of this size. */
  pack(maxBytes: number): NameFilterMessage | undefined {
    const hashes = this.#hashes.subarray(0, this.#length);
    const names = countOf(sampleOf(hashes.filter((_hash, at) => at % 2 === 0)));
    if (names === 0) return { hashes: 1, bits: "" };
    const bytes = new Uint8Array(Math.min(maxBytes, Math.ceil((names * BITS_PER_NAME) / 8)));
    const bits = 8 * bytes.length;
    if (bits / names < MIN_BITS_PER_NAME) return undefined;
    const each = Math.min(MAX_HASHES, Math.max(1, Math.round((Math.LN2 * bits) / names)));
    for (let at = 0; at < hashes.length; at += 2) {
      for (let n = 0; n < each; n += 1) {
        const bit = bitOf(hashes[at] ?? 0, hashes[at + 1] ?? 0, n, bits);
        bytes[bit >>> 3] = (bytes[bit >>> 3] ?? 0) | (1 << (bit & 7));
      }
    }
    return { hashes: each, bits: Buffer.from(bytes.buffer).toString("base64") };
  }
}

export class NameFilter {
  readonly #hashes: number;
  readonly #bytes: Uint8Array;

  constructor({ hashes, bits }: NameFilterMessage) {
    this.#hashes = hashes;
    this.#bytes = Buffer.from(bits, "base64");
  }

  /** False: the name is certainly not in the set. */
  has(name: string): boolean {
    const bits = 8 * this.#bytes.length;
    if (bits === 0) return false;
    const first = hash(name, SEEDS[0]);
    const second = hash(name, SEEDS[1]);
    for (let n = 0; n < this.#hashes; n += 1) {
      const bit = bitOf(first, second, n, bits);
      if (((this.#bytes[bit >>> 3] ?? 0) & (1 << (bit & 7))) === 0) return false;
    }
    return true;
  }
}
