/** Counts the captures of a URL by year and day. It searches their times, because there may be 250,000 of them. Pure. */
import { timestampText } from "../../../model/captures/timestamp.ts";

export interface Period {
  /** 4 digits for a year, 8 for a day. */
  readonly digits: string;
  readonly captures: number;
  /** Timestamp of the first. */
  readonly first: string;
}

export class CaptureTimes {
  readonly #times: Float64Array;

  /** @param times - 14 digits as numbers, one for each capture, oldest first */
  constructor(times: Float64Array) {
    this.#times = times;
  }

  get length(): number {
    return this.#times.length;
  }

  /** @returns a timestamp */
  at(index: number): string | undefined {
    const time = this.#times.at(index);
    return time === undefined ? undefined : timestampText(time);
  }

  /** The indexes of the times that begin with these 0 to 14 digits. `end` is exclusive. */
  rangeOf(digits: string): { readonly start: number; readonly end: number } {
    const [earliest, latest] = [Number(digits.padEnd(14, "0")), Number(digits.padEnd(14, "9"))];
    return { start: this.#countBefore(earliest), end: this.#countBefore(latest + 1) };
  }

  countOf(digits: string): number {
    const { start, end } = this.rangeOf(digits);
    return end - start;
  }

  /** The years or days that have captures, oldest first. @param within - a year; absent: all time */
  periods(length: 4 | 8, within = ""): readonly Period[] {
    const periods: Period[] = [];
    const { start, end } = this.rangeOf(within);
    for (let at = start; at < end;) {
      const first = this.at(at) ?? "";
      const digits = first.slice(0, length);
      const captures = Math.max(1, this.rangeOf(digits).end - at);
      periods.push({ digits, captures, first });
      at += captures;
    }
    return periods;
  }

  #countBefore(time: number): number {
    let [low, high] = [0, this.#times.length];
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((this.#times[middle] ?? 0) < time) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}
