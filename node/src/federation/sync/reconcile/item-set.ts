/**
 * The files of a collection, prepared for fast comparison: a sorted list of (time, id) with prefix sums of the ids. The
 * fingerprint of any range is then a single subtraction. An item takes 72 bytes.
 */
import { hash } from "node:crypto";
import { type Bound, encodeNumber, FINGERPRINT_BYTES, ID_BYTES } from "../../../protocol/reconcile-message.ts";

/** Items in any order; the id of item n begins at byte `n * ID_BYTES`. */
export interface Items {
  readonly times: Float64Array;
  readonly ids: Uint8Array;
}

/** A sum has 256 bits: eight words, lowest first. */
const WORDS = 8;
const WORD = 2 ** 32;

export class ItemSet {
  readonly size: number;
  readonly #times: Float64Array;
  readonly #ids: Uint8Array;
  readonly #sums: Uint32Array;

  /** @param items - sorted, without duplicates */
  private constructor({ times, ids }: Items) {
    this.size = times.length;
    this.#times = times;
    this.#ids = ids;
    this.#sums = sumsOf(ids, times.length);
  }

  static of(items: Items): ItemSet {
    const order = Uint32Array.from(items.times.keys()).sort((one, other) => compareItems(items, one, items, other));
    const isNew = (place: number, at: number) =>
      at === 0 || compareItems(items, order[at - 1] ?? 0, items, place) !== 0;
    return new ItemSet(pick(items, order.filter(isNew)));
  }

  /**
   * Returns a new set with items added and removed, in one pass over all items.
   *
   * @param without - ids as `idText` formats them
   */
  changed(more: Items, without: ReadonlySet<string>): ItemSet {
    const added = ItemSet.of(more);
    const times = new Float64Array(this.size + added.size);
    const ids = new Uint8Array(times.length * ID_BYTES);
    let length = 0;
    const take = (from: ItemSet, at: number): void => {
      if (without.size > 0 && from === this && without.has(idText(this.#ids, at))) return;
      times[length] = from.#times[at] ?? 0;
      ids.set(idOf(from.#ids, at), length * ID_BYTES);
      length += 1;
    };
    let next = 0;
    for (let at = 0; at < this.size; at += 1) {
      while (next < added.size && compareItems(added.#items, next, this.#items, at) < 0) take(added, next++);
      if (next < added.size && compareItems(added.#items, next, this.#items, at) === 0) next += 1;
      take(this, at);
    }
    while (next < added.size) take(added, next++);
    return new ItemSet({ times: times.slice(0, length), ids: ids.slice(0, length * ID_BYTES) });
  }

  /** The fingerprint of a range: SHA-256 of the sum of its ids and their count, truncated. */
  fingerprint(from: number, to: number): Uint8Array {
    const sum = new Uint32Array(WORDS);
    for (let word = 0, borrow = 0; word < WORDS; word += 1) {
      const left = (this.#sums[to * WORDS + word] ?? 0) - (this.#sums[from * WORDS + word] ?? 0) - borrow;
      borrow = left < 0 ? 1 : 0;
      sum[word] = left;
    }
    const hashed = Buffer.concat([new Uint8Array(sum.buffer), encodeNumber(to - from)]);
    return hash("sha256", hashed, "buffer").subarray(0, FINGERPRINT_BYTES);
  }

  /** Index of the first item from `from` on that is not before the bound. */
  lowerBound(bound: Bound, from: number): number {
    let low = from;
    let high = this.size;
    while (low < high) {
      const middle = Math.floor((low + high) / 2);
      if (this.#isBefore(middle, bound)) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  ids(from: number, to: number): Uint8Array {
    return this.#ids.subarray(from * ID_BYTES, to * ID_BYTES);
  }

  /** The shortest bound between this item and its predecessor. */
  boundBefore(at: number): Bound {
    const time = this.#times[at] ?? 0;
    if (time !== this.#times[at - 1]) return { time, prefix: new Uint8Array(0) };
    const id = idOf(this.#ids, at);
    const before = idOf(this.#ids, at - 1);
    const differs = id.findIndex((byte, place) => byte !== before[place]);
    return { time, prefix: id.subarray(0, differs + 1) };
  }

  /** The item itself as a bound. */
  boundAt(at: number): Bound {
    return { time: this.#times[at] ?? 0, prefix: idOf(this.#ids, at) };
  }

  get #items(): Items {
    return { times: this.#times, ids: this.#ids };
  }

  #isBefore(at: number, { time, prefix }: Bound): boolean {
    const own = this.#times[at] ?? 0;
    if (own !== time) return own < time;
    for (let place = 0; place < prefix.length; place += 1) {
      const difference = (this.#ids[at * ID_BYTES + place] ?? 0) - (prefix[place] ?? 0);
      if (difference !== 0) return difference < 0;
    }
    return false;
  }
}

/** Hex, like file hashes everywhere else. */
export function idText(ids: Uint8Array, at: number): string {
  return Buffer.from(ids.buffer, ids.byteOffset + at * ID_BYTES, ID_BYTES).toString("hex");
}

function idOf(ids: Uint8Array, at: number): Uint8Array {
  return ids.subarray(at * ID_BYTES, (at + 1) * ID_BYTES);
}

function pick({ times, ids }: Items, order: Uint32Array): Items {
  const picked = { times: new Float64Array(order.length), ids: new Uint8Array(order.length * ID_BYTES) };
  for (const [to, from] of order.entries()) {
    picked.times[to] = times[from] ?? 0;
    picked.ids.set(idOf(ids, from), to * ID_BYTES);
  }
  return picked;
}

function compareItems(items: Items, at: number, others: Items, other: number): number {
  const difference = (items.times[at] ?? 0) - (others.times[other] ?? 0);
  if (difference !== 0) return difference;
  for (let place = 0; place < ID_BYTES; place += 1) {
    const byte = (items.ids[at * ID_BYTES + place] ?? 0) - (others.ids[other * ID_BYTES + place] ?? 0);
    if (byte !== 0) return byte;
  }
  return 0;
}

/** Sums the ids as little-endian numbers, which is the byte order of all supported processors. */
function sumsOf(ids: Uint8Array, size: number): Uint32Array {
  const words = new Uint32Array(ids.buffer, ids.byteOffset, size * WORDS);
  const sums = new Uint32Array((size + 1) * WORDS);
  for (let at = 0; at < size; at += 1) {
    for (let word = 0, carry = 0; word < WORDS; word += 1) {
      const place = at * WORDS + word;
      const sum = (sums[place] ?? 0) + (words[place] ?? 0) + carry;
      carry = sum >= WORD ? 1 : 0;
      sums[place + WORDS] = sum;
    }
  }
  return sums;
}
