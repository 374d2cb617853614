/**
 * The first and last capture in each year, for documents that were captured in several years. With them, filters and
 * counts by year need no look-ups in the database. A year of a document takes 16 bytes.
 */

import { yearOf } from "../index/year-unit.ts";
import type { MoveColumn } from "./used-ranges.ts";

const FIRST_CAPACITY = 4096;

export class CaptureYears {
  /** For each document the number of its years, and then the first and last time of each, ascending. */
  #times = new Float64Array(FIRST_CAPACITY);
  #used = 1;
  /** By document: where its entry starts; 0 = it has none. */
  #starts = new Uint32Array();

  has(doc: number): boolean {
    return (this.#starts[doc] ?? 0) !== 0;
  }

  /** @param years - the number of its spans, which begin at the index `from`; 0 if its captures are in one year */
  set(doc: number, spans: Float64Array, from: number, years: number): void {
    if (years === 0) {
      if (this.has(doc)) this.#starts[doc] = 0;
      return;
    }
    const length = 2 * years;
    // An entry moves only when it gains a year.
    const start =
      this.#endOf(doc) - this.#firstOf(doc) >= length ? this.#firstOf(doc) - 1 : this.#allocate(doc, length);
    this.#times[start] = years;
    for (let at = 0; at < length; at += 1) this.#times[start + 1 + at] = spans[from + at] ?? 0;
  }

  /** Leaves the entries of removed documents behind. @param pages - by document; 0 = it was removed */
  move(moved: MoveColumn, pages: Uint32Array): void {
    const times = this.#times;
    const starts = moved(this.#starts);
    const end = Math.min(pages.length, this.#starts.length);
    this.#starts = starts;
    if (this.#used === 1) return;
    this.#times = new Float64Array(times.length);
    this.#used = 1;
    for (let doc = 0; doc < end; doc += 1) {
      const start = starts[doc] ?? 0;
      if (start === 0) continue;
      starts[doc] = 0;
      if (pages[doc] !== 0) this.set(doc, times, start + 1, times[start] ?? 0);
    }
  }

  /** The last capture up to a time; 0 = none. `undefined` if only the list of all captures can tell. */
  lastUntil(doc: number, to: number): number | undefined {
    for (let at = this.#endOf(doc) - 2; at >= this.#firstOf(doc); at -= 2) {
      const last = this.#times[at + 1] ?? 0;
      if ((this.#times[at] ?? 0) <= to) return last <= to ? last : undefined;
    }
    return this.has(doc) ? 0 : undefined;
  }

  /** The first capture from a time on. `undefined` if there is none, or only the list of all captures can tell. */
  firstFrom(doc: number, from: number): number | undefined {
    for (let at = this.#firstOf(doc); at < this.#endOf(doc); at += 2) {
      const first = this.#times[at] ?? 0;
      if ((this.#times[at + 1] ?? 0) >= from) return first >= from ? first : undefined;
    }
    return undefined;
  }

  /** Visits the years with a capture in a period. @param newest - the last capture in that period */
  visit(doc: number, from: number, newest: number, visit: (year: number) => void): void {
    const times = this.#times;
    const end = this.#endOf(doc);
    for (let at = this.#firstOf(doc); at < end; at += 2) {
      const first = times[at] ?? 0;
      if (first <= newest && (times[at + 1] ?? 0) >= from) visit(yearOf(first));
    }
  }

  #firstOf(doc: number): number {
    return (this.#starts[doc] ?? 0) + 1;
  }

  #endOf(doc: number): number {
    const start = this.#starts[doc] ?? 0;
    return start + 1 + 2 * (this.#times[start] ?? 0);
  }

  #allocate(doc: number, length: number): number {
    const start = this.#used;
    this.#used += 1 + length;
    if (this.#used > this.#times.length) this.#times = grown(this.#times, new Float64Array(2 * this.#used));
    this.#starts[doc] = start;
    return start;
  }
}

/** Numbers the combinations of years. Documents share few of them, so they are counted by these numbers. */
export class YearSets {
  readonly #ids = new Map<string, number>();
  readonly years: (readonly number[])[] = [];
  /** Of all sets. */
  lastYear = 0;

  id(years: readonly number[]): number {
    this.lastYear = Math.max(this.lastYear, years.at(-1) ?? 0);
    const key = years.join();
    const id = this.#ids.get(key) ?? this.years.push(years) - 1;
    this.#ids.set(key, id);
    return id;
  }
}

export function grown<A extends Float64Array | Uint32Array | Uint8Array>(old: A, fresh: A): A {
  fresh.set(old);
  return fresh;
}
