/**
 * Parses dates and periods as people type them, for pages, commands, files and the API. A date that is impossible, or
 * that can mean two days, is refused with its cause. Pure.
 *
 * The dates of records (`record-date.ts`) and the digits of CDX, Memento and the protocol have their own rules.
 */

/** The period that a text names, in UTC. Both ends are inclusive, 4 to 14 digits: `2014` ends with 31 December. */
export interface Period {
  readonly from: string;
  readonly to: string;
}

export type DateProblem =
  | { readonly cause: "format" | "short-year" | "digits" | "time" | "zone" | "order" }
  | { readonly cause: "month"; readonly month: number }
  | { readonly cause: "day"; readonly day: number; readonly yearMonth: string }
  /** The two days that the text can mean, as `2014-02-01`. */
  | { readonly cause: "ambiguous"; readonly dayFirst: string; readonly monthFirst: string };

export const MAX_DATE_CHARS = 100;
/** For the descriptions of parameters and options. */
export const DATE_EXAMPLES = "`2014`, `2014-05-31`, `31 May 2014`, `2014-05-31T12:00:00+02:00` or `20140531`";

/** Year, month, day, hour, minute and second, as far as they were typed. */
type Fields = readonly number[];

/** English and German. A name may be shortened to three or more letters. */
const MONTHS = [
  "january januar jänner",
  "february februar",
  "march märz maerz mrz",
  "april",
  "may mai",
  "june juni",
  "july juli",
  "august",
  "september",
  "october oktober",
  "november",
  "december dezember",
].map((names) => names.split(" "));
/** Only abbreviations that name one zone: CST and IST, for example, name several. */
const ZONE_HOURS = new Map(
  Object.entries({ z: 0, ut: 0, utc: 0, gmt: 0, cet: 1, mez: 1, cest: 2, mesz: 2, est: -5, edt: -4, pst: -8, pdt: -7 }),
);

const WEEKDAY = /^(?:(?:mon|tue|wed|thu|fri|sat|sun|die|mit|don|fre|sam|son)[a-z]*|mo|di|mi|do|fr|sa|so)\.?,? /;
const CLOCK = /(?:t|,? (?:at |um )?)(\d\d?):(\d\d)(?::(\d\d)(?:[.,]\d+)?)?(?: ?([ap])\.?m\.?| uhr)? ?(.*)$/;
const COMPACT_CLOCK = /(?<=^\d{8}|^\d{4}-\d\d-\d\d)t(\d\d)(\d\d)?(\d\d)?() ?(\D.*)?$/;
/** A `+` that was not escaped in a URL arrives as a space. */
const OFFSET = /^(?:utc|gmt)? ?(?:([+-])(\d\d?)(?::?(\d\d))?|(\d\d):?(\d\d))$/;
const YEAR_FIRST = /^(\d{4})([-/. ]) ?(\d\d?)(?:\2 ?(\d\d?))?\.?$/;
const YEAR_LAST = /^(?:(\d\d?)([-/. ]) ?)?(\d\d?)([-/. ]) ?(\d{4})$/;
const SHORT_YEAR = /^\d\d?[-/. ]+(?:\d\d?|\p{L}+)[-/. ]+\d\d$/u;
const RANGE = /^(.+?) ?(?:\.{2,3}| - | to | bis ) ?(.+)$|^(\d{4})-(\d{4})$/;

/** Parses a year, a month, a day or a time. Without a zone it is in UTC, like the times of captures. */
export function parseDate(typed: string): Period | DateProblem {
  if (typed.length > MAX_DATE_CHARS) return { cause: "format" };
  const text = normalized(typed).replace(WEEKDAY, "");
  const clock = CLOCK.exec(text) ?? COMPACT_CLOCK.exec(text);
  const date = dateFields(text.slice(0, clock?.index));
  if ("cause" in date) return date;
  if (clock === null) return periodOf(date, 0);
  if (date.length !== 3) return { cause: "format" };
  const [, hour, minute, second, half = "", zone = ""] = clock;
  if (half !== "" && (Number(hour) < 1 || Number(hour) > 12)) return { cause: "time" };
  const hours = half === "" ? hour : String((Number(hour) % 12) + (half === "p" ? 12 : 0));
  const offset = offsetMinutes(zone);
  return offset === undefined ? { cause: "zone" } : periodOf([...date, ...numbers(hours, minute, second)], offset);
}

/** Parses a date, or a range of two: `2010-2014`, `2014-03..2014-05`, `1 Jan 2014 to 5 Mar 2014`. */
export function parsePeriod(typed: string): Period | DateProblem {
  const range = typed.length > 2 * MAX_DATE_CHARS ? null : RANGE.exec(normalized(typed));
  if (range === null) return parseDate(typed);
  const start = parseDate(range[1] ?? range[3] ?? "");
  const end = parseDate(range[2] ?? range[4] ?? "");
  if ("cause" in start) return start;
  if ("cause" in end) return end;
  return isReversed(start.from, end.to) ? { cause: "order" } : { from: start.from, to: end.to };
}

/** The two ends of a period. An absent end is open. */
export interface Bounds {
  readonly from?: string;
  readonly to?: string;
}

export type BoundsProblem = DateProblem & { readonly bound: keyof Bounds };

/** Parses the two fields or options of a period into digits. An empty one leaves that end open. */
export function parseBounds(typed: { readonly [K in keyof Bounds]?: string | undefined }): Bounds | BoundsProblem {
  const bounds: { from?: string; to?: string } = {};
  for (const bound of ["from", "to"] as const) {
    const text = typed[bound]?.trim() ?? "";
    if (text === "") continue;
    const date = parseDate(text);
    if ("cause" in date) return { ...date, bound };
    bounds[bound] = date[bound];
  }
  const { from = "", to = "" } = bounds;
  return isReversed(from, to) ? { cause: "order", bound: "to" } : bounds;
}

/** In English, for commands and the API. */
export function dateProblemText(problem: DateProblem): string {
  switch (problem.cause) {
    case "format":
      return "this is not a date; write a year, a month or a day, such as 2014 or 2014-05-31";
    case "short-year":
      return "write the year with four digits, such as 2014-05-31";
    case "digits":
      return "these digits can mean several dates; write the date with separators, such as 2014-05-31";
    case "month":
      return `there is no month ${problem.month}; write the date as year-month-day, such as 2014-05-31`;
    case "day":
      return `there is no day ${problem.day} in ${problem.yearMonth}`;
    case "time":
      return "there is no such time of day";
    case "zone":
      return "the time zone is unknown; write Z or an offset, such as +02:00";
    case "ambiguous":
      return `the date can mean ${problem.dayFirst} or ${problem.monthFirst}; write one of these`;
    case "order":
      return "the time range ends before it begins";
  }
}

/** 4 to 14 digits with separators, such as `2014-05` or `2014-05-31 12:00`. `parseDate` reads them back. */
export function writtenDate(digits: string): string {
  const [, year = digits, ...parts] = /^(\d{4})(\d\d?)?(\d\d?)?(\d\d?)?(\d\d?)?(\d\d?)?$/.exec(digits) ?? [];
  const separators = ["-", "-", digits.length === 10 ? "T" : " ", ":", ":"];
  return year + separators.map((separator, at) => (parts[at] === undefined ? "" : separator + parts[at])).join("");
}

function normalized(typed: string): string {
  return typed
    .normalize("NFKC")
    .toLowerCase()
    .replace(/[\p{Cf}"'“”„‘’«»]/gu, "")
    .replace(/[\p{Pd}\u2212]/gu, "-")
    .replace(/\s+/g, " ")
    .trim();
}

function numbers(...parts: readonly (string | undefined)[]): Fields {
  return parts.flatMap((part) => (part === undefined ? [] : Number(part)));
}

function dateFields(text: string): Fields | DateProblem {
  if (/^\d{4,14}$/.test(text)) return digitFields(text);
  const first = YEAR_FIRST.exec(text);
  if (first !== null) return numbers(first[1], first[3], first[4]);
  const last = YEAR_LAST.exec(text);
  if (last === null) return SHORT_YEAR.test(text) ? { cause: "short-year" } : namedMonthFields(text);
  const [year = 0, second = 0, leading] = numbers(last[5], last[3], last[1]);
  if (leading === undefined) return [year, second];
  // With dots the day comes first. With other separators, the order differs between countries.
  if ((last[2] === "." && last[4] === ".") || leading > 12 || leading === second) return [year, second, leading];
  if (second > 12 || second === 0 || leading === 0) return [year, leading, second];
  const dayFirst = writtenDate(digitsOf([year, second, leading]));
  return { cause: "ambiguous", dayFirst, monthFirst: writtenDate(digitsOf([year, leading, second])) };
}

/** The digits of the Wayback Machine. Programs fill up a partial timestamp with zeros or nines. */
function digitFields(digits: string): Fields | DateProblem {
  const unpadded = digits.replace(/(?<=^\d{4}(?:\d\d)*)(?:99)+$/, "").replace(/(?<=^\d{4})0{10}$/, "0101000000");
  const typed = digits.length === 14 ? unpadded.replace(/(?<=^\d{6})0{8}$/, "01000000") : digits;
  // Six digits with another century have a short year, and ten are seconds since 1970.
  const isOtherNotation = (digits.length === 6 || digits.length === 10) && !/^(?:19|20)/.test(digits);
  if (typed.length % 2 === 1 || isOtherNotation) return { cause: "digits" };
  return numbers(...(typed.match(/^\d{4}|\d\d/g) ?? []));
}

/** A month's name, a year and an optional day, in any order. */
function namedMonthFields(text: string): Fields | DateProblem {
  const words = text.replace(/(?<=\d)(?:st|nd|rd|th)\b(?: of\b)?/, "").split(/[-/., ]+/);
  const year = words.find((word) => /^\d{4}$/.test(word));
  const day = words.find((word) => /^\d\d?$/.test(word));
  const name = words.find((word) => /^\p{L}{3,}$/u.test(word));
  const month = 1 + MONTHS.findIndex((names) => names.some((full) => name !== undefined && full.startsWith(name)));
  const isComplete = words.filter((word) => word !== "").length === (day === undefined ? 2 : 3);
  return year === undefined || month === 0 || !isComplete ? { cause: "format" } : numbers(year, String(month), day);
}

/** Minutes east of Greenwich; `undefined` for an unknown zone. */
function offsetMinutes(zone: string): number | undefined {
  const named = zone === "" ? 0 : ZONE_HOURS.get(zone);
  if (named !== undefined) return named * 60;
  const match = OFFSET.exec(zone);
  if (match === null) return undefined;
  const [hours = 0, minutes = 0] = numbers(...match.slice(2));
  return hours > 14 || minutes > 59 ? undefined : (match[1] === "-" ? -1 : 1) * (hours * 60 + minutes);
}

function periodOf(fields: Fields, offset: number): Period | DateProblem {
  const [year = 0, month = 1, day = 1, hour = 0, minute = 0, second = 0] = fields;
  if (month < 1 || month > 12) return { cause: "month", month };
  const start = new Date(0);
  start.setUTCFullYear(year, month - 1, day);
  if (start.getUTCMonth() !== month - 1) return { cause: "day", day, yearMonth: writtenDate(digitsOf([year, month])) };
  // Captures can have the time of a leap second.
  if (hour > 23 || minute > 59 || second > (minute === 59 ? 60 : 59)) return { cause: "time" };
  if (offset === 0) return { from: digitsOf(fields), to: digitsOf(fields) };
  start.setUTCHours(hour, minute - offset, second);
  if (start.getUTCFullYear() < 0 || start.getUTCFullYear() > 9999) return { cause: "zone" };
  // An hour in a zone such as +05:30 is not an hour in UTC, so the result has at least minutes.
  const end = new Date(start.getTime() + (fields.length === 4 ? 59 * 60_000 : 0));
  const digits = (time: Date): string =>
    time
      .toISOString()
      .replace(/\D/g, "")
      .slice(0, fields.length === 6 ? 14 : 12);
  return { from: digits(start), to: digits(end) };
}

function digitsOf(fields: Fields): string {
  return fields.map((field, at) => String(field).padStart(at === 0 ? 4 : 2, "0")).join("");
}

function isReversed(from: string, to: string): boolean {
  return from.padEnd(14, "0") > to.padEnd(14, "9");
}
