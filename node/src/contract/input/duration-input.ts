/** Parses durations as people type them: `30d`, `1h30m`, `250ms`, `2 weeks`. Pure. */
import { DAY_MS } from "../time-units.ts";

/** Months and years have their greatest length, so that an embargo never ends early. */
const UNITS: readonly (readonly [names: RegExp, ms: number])[] = [
  [/^ms$/, 1],
  [/^(?:s|secs?|seconds?)$/i, 1_000],
  // `6M` can mean months.
  [/^(?:m|[Mm]ins?|[Mm]inutes?)$/, 60_000],
  [/^(?:h|hours?)$/i, 3_600_000],
  [/^(?:d|days?)$/i, DAY_MS],
  [/^(?:w|weeks?)$/i, 7 * DAY_MS],
  [/^(?:mo|months?)$/i, 31 * DAY_MS],
  [/^(?:y|years?)$/i, 366 * DAY_MS],
];
const PART = /(\d{1,12}(?:\.\d{1,9})?) ?([a-z]{1,7}) ?/giy;

/** @returns milliseconds; `undefined` unless every number has a known unit, and the sum is exact. Only `0` needs none */
export function parseDurationMs(typed: string): number | undefined {
  const text = typed.trim();
  if (text === "0") return 0;
  let totalMs = 0;
  let length = 0;
  for (const [part, count, unit = ""] of text.matchAll(PART)) {
    const [, unitMs] = UNITS.find(([names]) => names.test(unit)) ?? [];
    if (unitMs === undefined) return undefined;
    totalMs += Number(count) * unitMs;
    length += part.length;
  }
  return length === text.length && length > 0 && totalMs <= Number.MAX_SAFE_INTEGER ? Math.ceil(totalMs) : undefined;
}

const WRITTEN_UNITS = { d: DAY_MS, h: 3_600_000, m: 60_000, s: 1_000, ms: 1 };

/** A text that `parseDurationMs` reads as exactly this duration. */
export function durationText(ms: number): string {
  let rest = ms;
  const parts = Object.entries(WRITTEN_UNITS).map(([unit, size]) => {
    const count = Math.floor(rest / size);
    rest -= count * size;
    return count === 0 ? "" : `${count}${unit}`;
  });
  return parts.join("") || "0s";
}
