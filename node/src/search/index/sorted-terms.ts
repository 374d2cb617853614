/**
 * Sorts the terms of a batch, of which there may be half a million. They are scattered in memory, so pairwise
 * comparison is slow. Instead, each is read once: its prefix is encoded as a number, the numbers are sorted, and only
 * terms with equal prefixes are compared. Pure.
 */
import { compareTerms } from "./term-blocks.ts";

/**
 * Digits and lower-case Latin letters each have a code. Other characters share one code per gap before, between and
 * after them.
 */
const BEFORE = 0;
const FIRST_DIGIT = 1;
const BETWEEN = 11;
const FIRST_LETTER = 12;
const AFTER = 38;
const CODES = AFTER + 1;

function codeOf(unit: number): number {
  if (unit < 0x30) return BEFORE;
  if (unit <= 0x39) return FIRST_DIGIT + unit - 0x30;
  if (unit < 0x61) return BETWEEN;
  return unit <= 0x7a ? FIRST_LETTER + unit - 0x61 : AFTER;
}

/** The first characters of a term as one number. What follows a character in a gap is ignored. */
function prefixKeyOf(term: string, characters: number): number {
  let value = 0;
  let looked = Math.min(characters, term.length);
  for (let at = 0; at < characters; at += 1) {
    const code = at < looked ? codeOf(term.charCodeAt(at)) : BEFORE;
    if (code === BEFORE || code === BETWEEN || code === AFTER) looked = at;
    value = value * CODES + code;
  }
  return value;
}

/** The numbers of terms, in the order that the blocks need. */
export function sortedTerms(terms: readonly string[]): Uint32Array {
  const count = terms.length;
  // A key is a term's prefix and its number. The prefix has as many characters as a safe integer can hold.
  const characters = Math.floor(Math.log(Number.MAX_SAFE_INTEGER / (count + 1)) / Math.log(CODES));
  const keys = new Float64Array(count);
  for (let at = 0; at < count; at += 1) keys[at] = prefixKeyOf(terms[at] ?? "", characters) * count + at;
  keys.sort();
  const sorted = new Uint32Array(count);
  const compare = (a: number, b: number): number => compareTerms(terms[a] ?? "", terms[b] ?? "");
  for (let from = 0; from < count; ) {
    const beginning = Math.floor((keys[from] ?? 0) / count) * count;
    let to = from;
    for (; to < count && (keys[to] ?? 0) < beginning + count; to += 1) sorted[to] = (keys[to] ?? 0) - beginning;
    if (to - from > 1) sorted.subarray(from, to).sort(compare);
    from = to;
  }
  return sorted;
}
