/**
 * Converts record dates to 14-digit UTC timestamps. Accepts every unambiguous format and rejects the rest. Pure.
 *
 * The formats are ISO 8601 at any precision with or without an offset (WARC 1.1, 5.4), by month, week or day of the
 * year; 4 to 18 bare digits (ARC), the three of HTTP (RFC 9110, 5.6.7) and those of mail (RFC 5322). `05/06/2020` is
 * rejected as ambiguous.
 */

/** The timestamp of a capture whose date cannot be parsed. It is not a valid date, so it cannot be mistaken for one. */
export const NO_TIMESTAMP = "00000000000000";

const ISO =
  /^(\d{4})(?:-(\d\d)(?:-(\d\d)(?:[T\s]+(\d\d)(?::(\d\d)(?::(\d\d)(?:[.,]\d+)?)?)?)?)?)?\s*(Z|UTC|GMT|[+-]\d\d:?(?:\d\d)?)?$/i;
/** Digits after the seconds are fractions of a second. */
const BARE =
  /^(\d{4})(?:(\d\d)(?:(\d\d)(?:T?(\d\d)(?:(\d\d)(?:(\d\d)(?:[.,]?\d{1,9})?)?)?)?)?)?\s*(Z|[+-]\d\d:?(?:\d\d)?)?$/i;
const MAIL =
  /^(?:[a-z]{3,9},?\s+)?(\d{1,2})[\s-]+([a-z]{3})[a-z]*[\s-]+(\d{2}|\d{4})(?:\s+(\d\d):(\d\d)(?::(\d\d))?\s*(Z|UTC?|GMT|[ECMP][SD]T|[+-]\d{4})?)?$/i;
/** US format: `May 5, 2020`. */
const MONTH_FIRST = /^([a-z]{3})[a-z]*\.?\s+(\d{1,2}),\s*(\d{4})(?:,?\s+(\d\d):(\d\d)(?::(\d\d))?\s*(Z|UTC|GMT)?)?$/i;
/** Named zones allowed in mail dates (RFC 5322, 4.3). */
const ZONE_OFFSETS: Readonly<Record<string, string>> = {
  EDT: "-0400",
  EST: "-0500",
  CDT: "-0500",
  CST: "-0600",
  MDT: "-0600",
  MST: "-0700",
  PDT: "-0700",
  PST: "-0800",
};
/** A week and its day, or a day of the year (ISO 8601, 5.2.2 and 5.2.3). */
const BY_DAYS = /^(\d{4})(?:-?W(\d\d)(?:-?([1-7]))?|-(\d{3}))(?=T|$)/i;
const ASCTIME = /^[a-z]{3},?\s+([a-z]{3})\s+(\d{1,2})\s+(\d\d):(\d\d):(\d\d)\s+(?:(?:UTC|GMT)\s+)?(\d{4})$/i;
const MONTHS = "jan feb mar apr may jun jul aug sep oct nov dec".split(" ");

/** Parts as written; `undefined` where the form leaves one out. */
type Parts = readonly [
  year: string | undefined,
  month: string | undefined,
  day: string | undefined,
  hour: string | undefined,
  minute: string | undefined,
  second: string | undefined,
  zone: string | undefined,
];

/** A request and its response have the same date, and both the report and the capture need it. */
let latest: { readonly date: string; readonly timestamp: string | undefined } = { date: "", timestamp: undefined };

/** @returns `undefined` for an invalid date, such as month 44. Missing parts default to their earliest value */
export function recordTimestamp(date: string): string | undefined {
  if (date !== latest.date) latest = { date, timestamp: timestampOf(date.trim()) };
  return latest.timestamp;
}

function timestampOf(written: string): string | undefined {
  const parts = partsOf(written) ?? partsOf(normalized(written));
  if (parts === undefined) return undefined;
  const [year = "", month = "01", day = "01", hour = "00", minute = "00", second = "00", zone] = parts;
  const digits = year + month + day.padStart(2, "0") + hour + minute + second;
  const offset = offsetMinutes(zone);
  if (!isValidTime(digits) || offset === undefined) return undefined;
  if (offset === 0 && hour !== "24") return digits;
  const moment = new Date(0);
  moment.setUTCFullYear(Number(year), Number(month) - 1, Number(day));
  moment.setUTCHours(Number(hour), Number(minute) - offset, Number(second));
  const text = moment.toISOString();
  return /^\d{4}-/.test(text) ? text.replace(/\D/g, "").slice(0, 14) : undefined;
}

function partsOf(date: string): Parts | undefined {
  const plain = ISO.exec(date) ?? BARE.exec(date);
  if (plain !== null) return [plain[1], plain[2], plain[3], plain[4], plain[5], plain[6], plain[7]];
  const mail = MAIL.exec(date);
  if (mail !== null) return [fullYear(mail[3]), monthOf(mail[2]), mail[1], mail[4], mail[5], mail[6], mail[7]];
  const first = MONTH_FIRST.exec(date);
  if (first !== null) return [first[3], monthOf(first[1]), first[2], first[4], first[5], first[6], first[7]];
  const asc = ASCTIME.exec(date);
  return asc === null ? undefined : [asc[6], monthOf(asc[1]), asc[2], asc[3], asc[4], asc[5], undefined];
}

/** Normalises dates with quotes, other separators, single digits, week dates and ordinal dates. */
function normalized(date: string): string {
  const bare = date
    .replace(/^["'<(]+|[>"')]+$/g, "")
    .replace(/(Z|[+-]\d\d:?\d\d)\[[^\]]+\]$/i, "$1")
    .replaceAll("\u2212", "-")
    .replace(/^(\d{4})([/.])(\d{1,2})\2(\d{1,2})(?!\d)/, "$1-$3-$4")
    .replace(BY_DAYS, (_date, year: string, week?: string, day?: string, ofYear?: string) => {
      return week === undefined ? dayOfYear(year, Number(ofYear)) : dayOfWeek(year, Number(week), Number(day ?? 1));
    });
  return /^\d{4}-\d{1,2}-\d{1,2}(?!\d)/.test(bare) ? bare.replace(/(?<![\d.,])\d(?!\d)/g, "0$&") : bare;
}

/** @returns an empty string if the year has no such day */
function dayOfYear(year: string, day: number): string {
  const date = new Date(Date.UTC(Number(year), 0, day)).toISOString().slice(0, 10);
  return day > 0 && date.startsWith(year) ? date : "";
}

/** The first week of a year is the one with its fourth of January. */
function dayOfWeek(year: string, week: number, day: number): string {
  const fourth = new Date(Date.UTC(Number(year), 0, 4));
  const monday = 4 - ((fourth.getUTCDay() + 6) % 7);
  return week < 1 || week > 53
    ? ""
    : new Date(Date.UTC(Number(year), 0, monday + (week - 1) * 7 + day - 1)).toISOString().slice(0, 10);
}

/** The number of a month by its name; `00` for an unknown name. */
function monthOf(name: string | undefined): string {
  return String(MONTHS.indexOf(name?.toLowerCase() ?? "") + 1).padStart(2, "0");
}

/** Completes a year of two digits, as in RFC 850: 69 to 99 belong to the twentieth century. */
function fullYear(year: string | undefined): string | undefined {
  if (year?.length !== 2) return year;
  return (Number(year) < 69 ? "20" : "19") + year;
}

/** Minutes east of Greenwich. A date without a zone is in UTC, by the WARC standard. */
function offsetMinutes(zone: string | undefined): number | undefined {
  const match = /^([+-])(\d\d):?(\d\d)?$/.exec(ZONE_OFFSETS[zone?.toUpperCase() ?? ""] ?? zone ?? "");
  if (match === null) return 0;
  const hours = Number(match[2]);
  const minutes = Number(match[3] ?? "0");
  if (hours > 14 || minutes > 59) return undefined;
  return (match[1] === "-" ? -1 : 1) * (hours * 60 + minutes);
}

/** True when 14 digits are a valid time. Leap seconds are allowed, and so is 24:00 as the end of a day. */
function isValidTime(digits: string): boolean {
  const part = (from: number): number => Number(digits.slice(from, from + 2));
  const month = part(4);
  const day = part(6);
  const hour = part(8);
  const minute = part(10);
  const second = part(12);
  if (month < 1 || month > 12 || day < 1 || digits.startsWith("0000")) return false;
  // `Date.UTC` maps the years 0 to 99 to 1900 to 1999. The calendar repeats every 400 years, so a later year is used.
  if (day > new Date(Date.UTC(2000 + (Number(digits.slice(0, 4)) % 400), month, 0)).getUTCDate()) return false;
  if (hour === 24) return minute === 0 && second === 0;
  return hour <= 23 && minute <= 59 && second <= 60;
}
