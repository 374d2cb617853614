/** Finds the ranges of sort keys that contain a key, in logarithmic time. Ranges can be added and removed one by one. */

/** All keys of the range begin with `keyFrom`. */
export interface KeyRange {
  readonly keyFrom: string;
  /** Exclusive. */
  readonly keyTo: string;
}

/** Keys contain only printable ASCII, so this sorts after all of them. */
const LAST = "\x7f";
/** Keys have no spaces, so a key with this appended is the next possible one. */
const NEXT = " ";

export const onlyKey = (key: string): KeyRange => ({ keyFrom: key, keyTo: `${key}${NEXT}` });

export const keysBeginning = (prefix: string): KeyRange => ({ keyFrom: prefix, keyTo: `${prefix}${LAST}` });

/**
 * The key of a page, and those of responses to forms posted to it. If the URL has a query, no range covers them all: see
 * `isVisible`.
 */
export function keysOfPage(key: string): readonly KeyRange[] {
  return [
    { keyFrom: key, keyTo: `${key}${NEXT}` },
    ...(key.includes("?") ? [] : [keysBeginning(`${key}?__wb_method=`)]),
  ];
}

export class KeyRanges<R extends KeyRange> {
  /** Sorted. */
  readonly #starts: string[];
  readonly #byStart: Map<string, R[]>;

  constructor(ranges: readonly R[] = []) {
    this.#byStart = Map.groupBy(ranges, ({ keyFrom }) => keyFrom);
    this.#starts = [...this.#byStart.keys()].sort();
  }

  add(range: R): void {
    const same = this.#byStart.get(range.keyFrom);
    if (same !== undefined) same.push(range);
    else {
      this.#byStart.set(range.keyFrom, [range]);
      this.#starts.splice(this.#lastUpTo(range.keyFrom) + 1, 0, range.keyFrom);
    }
  }

  /** @param range - the object that was added */
  remove(range: R): void {
    const left = this.#byStart.get(range.keyFrom)?.filter((one) => one !== range);
    if (left === undefined) return;
    if (left.length > 0) this.#byStart.set(range.keyFrom, left);
    else {
      this.#byStart.delete(range.keyFrom);
      this.#starts.splice(this.#lastUpTo(range.keyFrom), 1);
    }
  }

  /** Those with the longest `keyFrom` first. Each step is a binary search, and shortens the key. */
  containing(key: string): readonly R[] {
    const found: R[] = [];
    for (let start = this.#longestPrefix(key); start !== undefined;) {
      for (const range of this.#byStart.get(start) ?? []) if (key < range.keyTo) found.push(range);
      start = start === "" ? undefined : this.#longestPrefix(start.slice(0, -1));
    }
    return found;
  }

  #longestPrefix(key: string): string | undefined {
    for (let rest = key; ;) {
      const start = this.#starts[this.#lastUpTo(rest)];
      if (start === undefined || rest.startsWith(start)) return start;
      rest = rest.slice(0, commonLength(start, rest));
    }
  }

  /** @returns -1 if all starts are greater */
  #lastUpTo(key: string): number {
    let [low, high] = [0, this.#starts.length];
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((this.#starts[middle] ?? "") <= key) low = middle + 1;
      else high = middle;
    }
    return low - 1;
  }
}

export function commonLength(one: string, other: string): number {
  let length = 0;
  while (length < one.length && one.charCodeAt(length) === other.charCodeAt(length)) length += 1;
  return length;
}
