/**
 * Capture timestamps: 14 digits in UTC. All code that reads partial timestamps (bounds, `closest`, record dates) uses
 * this file. Pure.
 */

/** A date as a timestamp, truncated to seconds. */
export function timestampOf(time: Date): string {
  return time.toISOString().replace(/\D/g, "").slice(0, 14);
}

/** The 14 digits of a time that is stored as a number. */
export function timestampText(stored: number): string {
  return String(stored).padStart(14, "0");
}

/** The day of a timestamp, or of its first 8 digits, such as `2024-05-06`. Other text is returned unchanged. */
export function dashedDay(timestamp: string): string {
  return timestamp.replace(/^(\d{4})(\d\d)(\d\d).*/, "$1-$2-$3");
}

/** A timestamp in the form of RFC 3339, such as `2024-05-06T07:08:09Z`. Other text is returned unchanged. */
export function rfc3339Of(timestamp: string): string {
  return timestamp.replace(/^(\d{4})(\d\d)(\d\d)(\d\d)(\d\d)(\d\d)$/, "$1-$2-$3T$4:$5:$6Z");
}

/** Converts a timestamp to seconds since 1970; 0 for earlier times. */
export function epochSecondsOf(digits: string): number {
  const part = (from: number, to: number): number => Number(digits.slice(from, to));
  const year = part(0, 4);
  const month = part(4, 6);
  const day = part(6, 8);
  const milliseconds = Date.UTC(year, month - 1, day, part(8, 10), part(10, 12), part(12, 14));
  // Also 0 for the years 0 to 99, which `Date.UTC` would map to 1900 to 1999.
  return year < 1970 ? 0 : Math.floor(milliseconds / 1000);
}

/**
 * The earliest time that 0 to 14 digits can mean: `2024` is the start of 1 January, `20241` that of 1 October. A full
 * timestamp is returned unchanged, even a leap second, because a record's date is whatever its crawler wrote.
 */
export function earliestTimestamp(digits: string): string {
  return digits.length === 14 ? digits : momentOf(digits.padEnd(14, "0"));
}

/** The latest time that the digits can mean: `2024` is the end of 31 December, `202402` that of 29 February. */
export function latestTimestamp(digits: string): string {
  return momentOf(digits.padEnd(14, "9"));
}

/** Replaces impossible parts, such as month 99, by the nearest possible ones. */
function momentOf(digits: string): string {
  const part = (from: number, min: number, max: number): number =>
    Math.max(min, Math.min(Number(digits.slice(from, from + 2)), max));
  const year = digits.slice(0, 4);
  const month = part(4, 1, 12);
  const parts = [month, part(6, 1, daysIn(Number(year), month)), part(8, 0, 23), part(10, 0, 59), part(12, 0, 59)];
  return year + parts.map((each) => String(each).padStart(2, "0")).join("");
}

function daysIn(year: number, month: number): number {
  // `Date.UTC` maps the years 0 to 99 to 1900 to 1999. The calendar repeats every 400 years, so a later year is used.
  return new Date(Date.UTC(2000 + (year % 400), month, 0)).getUTCDate();
}
