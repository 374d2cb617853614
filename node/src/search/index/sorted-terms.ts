/** Sorts the terms of a batch, of which there may be half a million, with a radix sort from the first byte on. Pure. */
import { compareBytes } from "./term-blocks.ts";
import type { TermTable } from "./term-table.ts";

/** One for each value of a byte, after one for terms that have ended. */
const BUCKETS = 257;
/** Smaller groups are sorted by insertion. */
const MIN_RADIX_TERMS = 16;

type Terms = Pick<TermTable, "size" | "bytes" | "starts">;

/** Terms that have their first `depth` bytes in common. */
interface Group {
  readonly from: number;
  readonly to: number;
  readonly depth: number;
}

/** The numbers of the terms, in the order that the blocks need. */
export function sortedTerms({ size, bytes, starts }: Terms): Uint32Array {
  const sorter = new Sorter({ size, bytes, starts });
  const groups: Group[] = [{ from: 0, to: size, depth: 0 }];
  for (let group = groups.pop(); group !== undefined; group = groups.pop()) {
    if (group.to - group.from < MIN_RADIX_TERMS) sorter.sortByInsertion(group);
    else sorter.split(group, groups);
  }
  return sorter.numbers;
}

class Sorter {
  readonly numbers: Uint32Array;
  readonly #terms: Terms;
  readonly #moved: Uint32Array;
  readonly #buckets: Uint16Array;
  readonly #ends = new Uint32Array(BUCKETS);

  constructor(terms: Terms) {
    this.#terms = terms;
    this.numbers = new Uint32Array(terms.size);
    for (let at = 0; at < terms.size; at += 1) this.numbers[at] = at;
    this.#moved = new Uint32Array(terms.size);
    this.#buckets = new Uint16Array(terms.size);
  }

  /** Sorts a group by its next byte, and adds the groups that result. */
  split(group: Group, groups: Group[]): void {
    const { numbers } = this;
    const ends = this.#count(group);
    for (let bucket = 0, from = group.from; bucket < BUCKETS; bucket += 1) {
      const to = from + (ends[bucket] ?? 0);
      if (bucket > 0 && to - from > 1) groups.push({ from, to, depth: group.depth + 1 });
      ends[bucket] = from;
      from = to;
    }
    for (let at = group.from; at < group.to; at += 1) {
      const bucket = this.#buckets[at] ?? 0;
      this.#moved[ends[bucket] ?? 0] = numbers[at] ?? 0;
      ends[bucket] = (ends[bucket] ?? 0) + 1;
    }
    numbers.set(this.#moved.subarray(group.from, group.to), group.from);
  }

  sortByInsertion({ from, to, depth }: Group): void {
    const { numbers } = this;
    for (let next = from + 1; next < to; next += 1) {
      const number = numbers[next] ?? 0;
      let at = next;
      for (; at > from && this.#isBefore(number, numbers[at - 1] ?? 0, depth); at -= 1) {
        numbers[at] = numbers[at - 1] ?? 0;
      }
      numbers[at] = number;
    }
  }

  /** Notes the bucket of each term, and returns the size of each bucket. */
  #count({ from, to, depth }: Group): Uint32Array {
    const { bytes, starts } = this.#terms;
    const counts = this.#ends.fill(0);
    for (let at = from; at < to; at += 1) {
      const number = this.numbers[at] ?? 0;
      const offset = (starts[number] ?? 0) + depth;
      const bucket = offset < (starts[number + 1] ?? 0) ? (bytes[offset] ?? 0) + 1 : 0;
      this.#buckets[at] = bucket;
      counts[bucket] = (counts[bucket] ?? 0) + 1;
    }
    return counts;
  }

  #isBefore(one: number, other: number, depth: number): boolean {
    const { bytes, starts } = this.#terms;
    const a = { bytes, term: (starts[one] ?? 0) + depth, termEnd: starts[one + 1] ?? 0 };
    const b = { bytes, term: (starts[other] ?? 0) + depth, termEnd: starts[other + 1] ?? 0 };
    return compareBytes(a, b) < 0;
  }
}
