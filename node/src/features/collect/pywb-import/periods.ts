/** Converts the dates and ages in pywb's rules and embargoes to periods of visibility rules. Pure. */
import { membersOf } from "../../../contract/settings/accept-entries.ts";
import { DAY_MS } from "../../../contract/time-units.ts";
import { dashedDay, timestampOf } from "../../../model/captures/timestamp.ts";

/** Captures to hide. Without members: all of them. */
export interface Period {
  /** 14 digits, both inclusive. */
  readonly from?: string;
  readonly to?: string;
  readonly newerDays?: number;
  readonly olderDays?: number;
}

/** The captures that meet a condition, and the others. They overlap where months differ in length. */
export interface Condition {
  readonly met: Period;
  readonly unmet: Period;
}

export const ALWAYS: Period = {};
/** In the order in which pywb looks for them. */
export const CONDITIONS = ["before", "after", "newer", "older"] as const;
export type ConditionName = (typeof CONDITIONS)[number];

const MAX_DAYS = 366_000;
const AGE_UNITS = ["years", "months", "weeks", "days"];

/** @returns `undefined` if the value cannot be read */
export function conditionOf(name: ConditionName, value: unknown): Condition | undefined {
  if (name === "newer" || name === "older") {
    const age = ageOf(value);
    if (age === undefined) return undefined;
    const [newer, older] = [{ newerDays: age.mostDays }, { olderDays: age.leastDays }];
    return name === "newer" ? { met: newer, unmet: older } : { met: older, unmet: newer };
  }
  const endMs = endOf(value);
  if (endMs === undefined) return undefined;
  const at = (offsetMs: number) => timestampOf(new Date(endMs + offsetMs));
  return name === "before"
    ? { met: { to: at(-1_000) }, unmet: { from: at(0) } }
    : { met: { from: at(1_000) }, unmet: { to: at(0) } };
}

/** pywb reads a date as its last second: `2010` is 2010-12-31 23:59:59. */
function endOf(value: unknown): number | undefined {
  const digits = typeof value === "string" ? value : "";
  if (!/^(?:19|2\d)\d\d(?:\d\d){0,5}$/.test(digits)) return undefined;
  const [year = 0, month = 12, day, hour = 23, minute = 59, second = 59] = (digits.match(/^\d{4}|\d\d/g) ?? []).map(
    Number,
  );
  const endMs = Date.UTC(year, day === undefined ? month : month - 1, day ?? 0, hour, minute, second);
  return timestampOf(new Date(endMs)).startsWith(digits) ? endMs : undefined;
}

/** The bounds of the length of an age, whenever it ends. */
function ageOf(value: unknown): { readonly leastDays: number; readonly mostDays: number } | undefined {
  const units = membersOf(value);
  const isValid = ([unit, count]: [string, unknown]) =>
    AGE_UNITS.includes(unit) && Number.isInteger(count) && Number(count) >= 0;
  if (!Object.entries(units).every(isValid)) return undefined;
  const [years = 0, months = 0, weeks = 0, days = 0] = AGE_UNITS.map((unit) => Number(units[unit] ?? 0));
  const lengths = lengthsInDays(years * 12 + months).map((length) => length + weeks * 7 + days);
  const [leastDays, mostDays] = [Math.min(...lengths), Math.max(...lengths)];
  return leastDays > 0 && mostDays <= MAX_DAYS ? { leastDays, mostDays } : undefined;
}

/** The lengths that this many months can have. They repeat every four years, unless they include a year such as 2100. */
function lengthsInDays(months: number): readonly number[] {
  return [2096, 2100].flatMap((year) =>
    Array.from({ length: 48 }, (_none, end) => (Date.UTC(year, end) - Date.UTC(year, end - months)) / DAY_MS),
  );
}

/** @returns no period if they have no capture in common */
export function intersection(one: Period, other: Period): readonly Period[] {
  const from = [one.from, other.from]
    .filter((time) => time !== undefined)
    .sort()
    .at(-1);
  const to = [one.to, other.to]
    .filter((time) => time !== undefined)
    .sort()
    .at(0);
  const newerDays = Math.min(one.newerDays ?? Number.POSITIVE_INFINITY, other.newerDays ?? Number.POSITIVE_INFINITY);
  const olderDays = Math.max(one.olderDays ?? 0, other.olderDays ?? 0);
  if ((from !== undefined && to !== undefined && from > to) || olderDays >= newerDays) return [];
  const ages = { ...(Number.isFinite(newerDays) && { newerDays }), ...(olderDays > 0 && { olderDays }) };
  return [{ ...(from && { from }), ...(to && { to }), ...ages }];
}

/** The options of a visibility rule; none for `ALWAYS`. */
export function optionsOf({ from, to, newerDays, olderDays }: Period): readonly string[] {
  return [
    ...(from === undefined ? [] : [`from=${shortened(from, "from")}`]),
    ...(to === undefined ? [] : [`to=${shortened(to, "to")}`]),
    ...(newerDays === undefined ? [] : [`newer=${newerDays}d`]),
    ...(olderDays === undefined ? [] : [`older=${olderDays}d`]),
  ];
}

/** Only the day, where that means the same. */
function shortened(timestamp: string, bound: "from" | "to"): string {
  const isWholeDay = timestamp.endsWith(bound === "from" ? "000000" : "235959");
  return isWholeDay ? dashedDay(timestamp) : timestamp;
}
