/** 64-bit simhash of a page's terms (Charikar 2002): near-identical texts differ in few bits. Pure. */

import { reusedArray } from "./reused-array.ts";

const BITS = 32;
/** Hash bits that are processed as a group, and the number of values of a group. */
const GROUP_BITS = 4;
const GROUP_VALUES = 16;
/** FNV-1a with two seeds gives the two halves; speed matters more than strength here. */
const SEEDS = [0x811c9dc5, 0x9747b28c] as const;

function hash(term: string, seed: number): number {
  let value = seed;
  for (let index = 0; index < term.length; index += 1) {
    value = Math.imul(value ^ term.charCodeAt(index), 0x01000193);
  }
  value ^= value >>> 15;
  value = Math.imul(value, 0x2c1b3c6d);
  return (value ^ (value >>> 13)) >>> 0;
}

/** The two halves of a term's hash. */
export function hashesOf(term: string): readonly [number, number] {
  return [hash(term, SEEDS[0]), hash(term, SEEDS[1])];
}

const GROUPS = (2 * BITS) / GROUP_BITS;
const emptyTally = reusedArray(Int32Array);

/**
 * Adds the weight of each term to the values that the groups of its hash have. That is a quarter of the work of adding it
 * to each bit.
 */
function tallyGroups(hashes: Int32Array, weights: Uint8Array): Int32Array {
  const tally = emptyTally(GROUPS * GROUP_VALUES);
  const half = tally.length / 2;
  for (let term = 0; term < weights.length; term += 1) {
    const weight = weights[term] ?? 0;
    let first = hashes[2 * term] ?? 0;
    let second = hashes[2 * term + 1] ?? 0;
    for (let at = 0; at < half; at += GROUP_VALUES) {
      const low = at + (first & (GROUP_VALUES - 1));
      const high = at + half + (second & (GROUP_VALUES - 1));
      tally[low] = (tally[low] ?? 0) + weight;
      tally[high] = (tally[high] ?? 0) + weight;
      first >>>= GROUP_BITS;
      second >>>= GROUP_BITS;
    }
  }
  return tally;
}

/**
 * The bits set by weighted majority.
 *
 * @param first - the tally group of the lowest bits
 */
function half(tally: Int32Array, first: number): number {
  let value = 0;
  for (let bit = 0; bit < BITS; bit += 1) {
    const group = (first + Math.floor(bit / GROUP_BITS)) * GROUP_VALUES;
    let balance = 0;
    for (let seen = 0; seen < GROUP_VALUES; seen += 1) {
      const weight = tally[group + seen] ?? 0;
      balance += ((seen >>> (bit % GROUP_BITS)) & 1) === 1 ? weight : -weight;
    }
    if (balance > 0) value |= 1 << bit;
  }
  return value >>> 0;
}

/**
 * @param hashes - the two halves of each term's hash, as consecutive pairs
 * @param weights - of the same terms
 * @returns two unsigned 32-bit halves
 */
export function simhash(hashes: Int32Array, weights: Uint8Array): readonly [number, number] {
  const tally = tallyGroups(hashes, weights);
  return [half(tally, 0), half(tally, GROUPS / 2)];
}
