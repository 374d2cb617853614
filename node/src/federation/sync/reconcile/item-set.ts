/**
 * The files of a collection, prepared for fast comparison: a sorted list of (time, id) with prefix sums of the ids, so
 * that a fingerprint takes the same time for any range. An item takes 42 bytes, and changes need no copy of the list.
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
/** Items between two stored sums. A sum for each item would take as much memory as the ids. */
const STRIDE = 16;

export class ItemSet {
  #size = 0;
  /** These two have room for more items, which takes no memory until it is used. */
  #times = new Float64Array(0);
  #ids = new Uint8Array(0);
  /** The ids as little-endian numbers, which is the byte order of all supported processors. */
  #words = new Uint32Array(0);
  #sums = new Uint32Array(WORDS);
  /** How many of the sums are up to date. The first is that of no items. */
  #summed = 1;

  static of(items: Items): ItemSet {
    const set = new ItemSet();
    set.add(items);
    return set;
  }

  get size(): number {
    return this.#size;
  }

  /** Keeps its memory for the next items. */
  clear(): void {
    this.#size = 0;
    this.#summed = 1;
  }

  /** Merges from the end, so that only later items move. */
  add(items: Items): void {
    const order = Uint32Array.from(items.times.keys()).sort((one, other) => compareItems(items, one, items, other));
    const added: { readonly from: number; readonly before: number }[] = [];
    for (const from of order) {
      const last = added.at(-1);
      const before = this.lowerBound(
        { time: items.times[from] ?? 0, prefix: idOf(items.ids, from) },
        last?.before ?? 0,
      );
      const isHeld = before < this.#size && compareItems(this.#items, before, items, from) === 0;
      if (!isHeld && (last === undefined || compareItems(items, last.from, items, from) !== 0))
        added.push({ from, before });
    }
    this.#reserve(this.#size + added.length);
    let [end, shift] = [this.#size, added.length];
    this.#size += shift;
    for (const { from, before } of added.reverse()) {
      this.#move(before, end, before + shift);
      [end, shift] = [before, shift - 1];
      this.#times[before + shift] = items.times[from] ?? 0;
      this.#ids.set(idOf(items.ids, from), (before + shift) * ID_BYTES);
    }
  }

  /** @param ids - as `idText` formats them */
  remove(ids: ReadonlySet<string>): void {
    if (ids.size === 0) return;
    const firstWords = new Set(Array.from(ids, (id) => Buffer.from(id, "hex").readUInt32LE()));
    let [kept, from] = [0, 0];
    for (let at = 0; at <= this.#size; at += 1) {
      const stays =
        at < this.#size && !(firstWords.has(this.#words[at * WORDS] ?? 0) && ids.has(idText(this.#ids, at)));
      if (stays) continue;
      if (kept !== from) this.#move(from, at, kept);
      [kept, from] = [kept + at - from, at + 1];
    }
    this.#size = kept;
  }

  /** The fingerprint of a range: SHA-256 of the sum of its ids and their count, truncated. */
  fingerprint(from: number, to: number): Uint8Array {
    const [sum, before] = [this.#sumBefore(to), this.#sumBefore(from)];
    for (let word = 0, borrow = 0; word < WORDS; word += 1) {
      const left = (sum[word] ?? 0) - (before[word] ?? 0) - borrow;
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

  /** Valid until the set changes. */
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

  #reserve(size: number): void {
    if (size <= this.#times.length) return;
    const room = Math.max(size, 2 * this.#times.length);
    const [times, ids] = [new Float64Array(room), new Uint8Array(room * ID_BYTES)];
    times.set(this.#times.subarray(0, this.#size));
    ids.set(this.ids(0, this.#size));
    [this.#times, this.#ids, this.#words] = [times, ids, new Uint32Array(ids.buffer)];
    this.#sums = new Uint32Array((Math.floor(room / STRIDE) + 1) * WORDS);
    this.#summed = 1;
  }

  #move(from: number, to: number, target: number): void {
    this.#times.copyWithin(target, from, to);
    this.#ids.copyWithin(target * ID_BYTES, from * ID_BYTES, to * ID_BYTES);
    this.#summed = Math.min(this.#summed, Math.floor(Math.min(from, target) / STRIDE) + 1);
  }

  /** The sum of the ids before an item. */
  #sumBefore(at: number): Uint32Array {
    const stored = Math.floor(at / STRIDE);
    for (; this.#summed <= stored; this.#summed += 1)
      this.#sums.set(this.#sumFrom(this.#summed - 1, this.#summed * STRIDE), this.#summed * WORDS);
    return this.#sumFrom(stored, at);
  }

  /** Continues a stored sum up to an item. */
  #sumFrom(stored: number, to: number): Uint32Array {
    const sum = new Uint32Array(WORDS);
    for (let word = 0, carry = 0; word < WORDS; word += 1) {
      let total = carry + (this.#sums[stored * WORDS + word] ?? 0);
      for (let at = stored * STRIDE; at < to; at += 1) total += this.#words[at * WORDS + word] ?? 0;
      sum[word] = total;
      carry = Math.floor(total / WORD);
    }
    return sum;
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

function compareItems(items: Items, at: number, others: Items, other: number): number {
  const difference = (items.times[at] ?? 0) - (others.times[other] ?? 0);
  if (difference !== 0) return difference;
  for (let place = 0; place < ID_BYTES; place += 1) {
    const byte = (items.ids[at * ID_BYTES + place] ?? 0) - (others.ids[other * ID_BYTES + place] ?? 0);
    if (byte !== 0) return byte;
  }
  return 0;
}
