/** Numbers, sizes and dates in the conventions of a language. All times are UTC. Pure. */
import { type Html, html } from "./html.ts";
import { type Catalog, type Language, messageIn, perLanguage, tagOf } from "./language.ts";

export interface Formats {
  /** `2,000`, `1.5`. */
  readonly number: (value: number) => string;
  /** `1 page`, `2,000 pages`, for commands and notifications. Pages have their plurals in the catalogs. */
  readonly count: (count: number, one: string, other: string) => string;
  /** @param share - 0 to 1 */
  readonly percent: (share: number) => string;
  readonly size: (bytes: number) => string;
  /** `1 minute, 10 seconds`. */
  readonly duration: (seconds: number) => string;
  /** `a, b and c`. */
  readonly list: (items: readonly string[]) => string;
  /** @param code - ISO 639 */
  readonly language: (code: string) => string | undefined;
  /** @param month - 1 to 12 */
  readonly month: (month: number) => string;
  /** @param weekday - 1 for Monday to 7 */
  readonly weekday: (weekday: number) => string;
  /** @param time - 8 or 14 digits, or RFC 3339 in UTC */
  readonly day: (time: string) => string;
  /** The day as a `<time>` element, with the time of day as its tooltip. */
  readonly date: (time: string) => Html;
  /** Day, hour and minute as a `<time>` element. */
  readonly dateTime: (time: string) => Html;
}

export const FORMATS: Catalog<Formats> = perLanguage(formatsOf);
/** Calendars and charts have Gregorian months and years, also where a language such as Persian defaults to others. */
const CALENDAR = { calendar: "gregory", timeZone: "UTC" };
const UNITS = ["bytes", "KB", "MB", "GB", "TB", "PB"];

function formatsOf(language: Language): Formats {
  const locale = tagOf(language) === "en" ? "en-GB" : tagOf(language);
  const word = (name = "") => messageIn(language, `formats.${name}`).message;
  const numbers = lazy(() => new Intl.NumberFormat(locale));
  const tenths = lazy(() => new Intl.NumberFormat(locale, { minimumFractionDigits: 1, maximumFractionDigits: 1 }));
  const percents = lazy(() => new Intl.NumberFormat(locale, { style: "percent" }));
  const durations = lazy(() => new Intl.DurationFormat(locale, { style: "long" }));
  const plurals = lazy(() => new Intl.PluralRules(locale));
  const lists = lazy(() => new Intl.ListFormat(locale));
  const languages = lazy(() => new Intl.DisplayNames(tagOf(language), { type: "language" }));
  const months = lazy(() => new Intl.DateTimeFormat(locale, { month: "long", ...CALENDAR }));
  const weekdays = lazy(() => new Intl.DateTimeFormat(locale, { weekday: "short", ...CALENDAR }));
  const days = lazy(() => new Intl.DateTimeFormat(locale, { dateStyle: "long", ...CALENDAR }));

  const day = (time: string): string => {
    const moment = momentOf(time);
    return moment === undefined ? `${word("undated")} (${time})` : days().format(moment);
  };
  return {
    number: (value) => numbers().format(value),
    count: (count, one, other) => `${numbers().format(count)} ${plurals().select(count) === "one" ? one : other}`,
    percent: (share) => percents().format(share),
    size: (bytes) => {
      const step = bytes < 1 ? 0 : Math.min(UNITS.length - 1, Math.floor(Math.log10(bytes) / 3));
      const value = bytes / 1000 ** step;
      return `${value < 10 && step > 0 ? tenths().format(value) : numbers().format(Math.round(value))} ${word(UNITS[step])}`;
    },
    duration: (all) =>
      durations().format({
        hours: Math.floor(all / 3_600),
        minutes: Math.floor(all / 60) % 60,
        seconds: Math.floor(all % 60),
      }),
    list: (items) => lists().format(items),
    language: (code) => languages().of(code),
    month: (month) => months().format(Date.UTC(2000, month - 1)),
    // The year 2001 began on a Monday.
    weekday: (weekday) => weekdays().format(Date.UTC(2001, 0, weekday)),
    day,
    date: (time) => {
      const exact = exactTimeOf(time);
      if (exact === undefined) return html`${day(time)}`;
      return html`<time datetime="${exact}" title="${exact.slice(11, 19)} UTC">${day(time)}</time>`;
    },
    dateTime: (time) => {
      const exact = exactTimeOf(time);
      if (exact === undefined) return html`${day(time)}`;
      return html`<time datetime="${exact}">${day(time)}, ${exact.slice(11, 16)} UTC</time>`;
    },
  };
}

/** `01:02:03`, from 14 digits. */
export function clockOf(timestamp: string): string {
  return timestamp.slice(8).replace(/(\d\d)(\d\d)(\d\d)/, "$1:$2:$3");
}

function exactTimeOf(time: string): string | undefined {
  return momentOf(time)?.toISOString().replace(".000", "");
}

/** `undefined` for an invalid date: some captures were recorded with one. */
function momentOf(time: string): Date | undefined {
  const parts = /^(\d{4})(\d\d)(\d\d)(?:(\d\d)(\d\d)(\d\d))?$/.exec(time.replace(/\D/g, "").slice(0, 14));
  if (parts === null) return undefined;
  const [, year, month, day, hour = "00", minute = "00", second = "00"] = parts;
  const moment = new Date(`${year}-${month}-${day}T${hour}:${minute}:${second}Z`);
  return Number.isNaN(moment.getTime()) ? undefined : moment;
}

/** Locale data takes memory, so a formatter is created on first use. */
function lazy<T>(create: () => T): () => T {
  let value: T | undefined;
  return () => {
    value ??= create();
    return value;
  };
}
