/**
 * A policy as people type it, in the options of commands and in the fields of a form. The names and values follow the
 * spec of a SyncPolicy. Pure.
 */

import { isTimeZone } from "../../contract/config/time-zone.ts";
import type { Window } from "../../contract/documents/speed-limits.ts";
import { parseDurationMs } from "../../contract/input/duration-input.ts";
import { parseHash } from "../../contract/input/hash-input.ts";
import { parseBytes, sizeText } from "../../contract/input/size-input.ts";
import { membersOf } from "../../contract/settings/accept-entries.ts";
import { NAME } from "../../contract/settings/fields.ts";
import { DIRECTIONS, type PolicySetting } from "../../contract/settings/policies.ts";

/** Converts between a text and a stored value. */
interface Format<T> {
  /** What a valid text looks like. */
  readonly expected: string;
  /** @returns `undefined` for an invalid text, and `null` for one that names the default */
  readonly parse: (text: string) => T | null | undefined;
  readonly format: (value: T) => string;
}

/** `1y` is a day more than a policy can store, and counts as that limit. */
const YEAR_SECONDS = { typed: 366 * 86_400, stored: 365 * 86_400 } as const;
const DURATION_UNITS = [
  ["d", 86_400],
  ["h", 3_600],
  ["m", 60],
] as const;

function duration(minSeconds: number): Format<number> {
  return {
    expected: "a duration such as 10s, 5m, 1h or 1d, at most 1y",
    parse: (text) => {
      const seconds = within(Math.floor((parseDurationMs(text) ?? -1_000) / 1_000), minSeconds, YEAR_SECONDS.typed);
      return seconds === undefined ? undefined : Math.min(seconds, YEAR_SECONDS.stored);
    },
    format: (seconds) => {
      const [unit, size] = DURATION_UNITS.find(([, one]) => seconds > 0 && seconds % one === 0) ?? ["s", 1];
      return `${seconds / size}${unit}`;
    },
  };
}

function integer(min: number, max: number): Format<number> {
  return {
    expected: `a whole number from ${min} to ${max}`,
    parse: (text) => (/^-?\d{1,9}$/.test(text) ? within(Number(text), min, max) : undefined),
    format: String,
  };
}

const within = (value: number, min: number, max: number) => (value >= min && value <= max ? value : undefined);

/** @param values - by word; `null` for the default */
function choice<T>(values: Readonly<Record<string, T | null>>): Format<T> {
  const words = Object.entries(values);
  return {
    expected: `one of ${Object.keys(values).join(", ")}`,
    parse: (text) => words.find(([word]) => word.toLowerCase() === text.toLowerCase())?.[1],
    format: (value) => words.find(([, one]) => one === value)?.[0] ?? "",
  };
}

function list<T>(item: Format<T>, maxItems: number, separator: RegExp, joint: string): Format<T[]> {
  return {
    expected: `${item.expected} (at most ${maxItems})`,
    parse: (text) => {
      const items = text.split(separator).flatMap((one) => one.trim() || []);
      const values = items.flatMap((one) => item.parse(one) ?? []);
      return values.length === items.length && within(values.length, 1, maxItems) !== undefined ? values : undefined;
    },
    format: (values) => values.map(item.format).join(joint),
  };
}

function text(expected: string, isValid: (typed: string) => boolean): Format<string> {
  return { expected, parse: (typed) => (isValid(typed) ? typed : undefined), format: String };
}

const SIZE: Format<number> = {
  expected: "a size such as 500Ki, 10Mi or 2GB",
  parse: (typed) => within(parseBytes(typed) ?? 0, 1, Number.MAX_SAFE_INTEGER),
  format: sizeText,
};

const DAYS = ["Mon", "Tue", "Wed", "Thu", "Fri", "Sat", "Sun"] as const;
const WINDOW_TEXT = /^(?:([a-z][-,a-z]{2,60}) )?([01]?\d|2[0-3]):([0-5]\d) ?- ?([01]?\d|2[0-3]):([0-5]\d)(?: (.+))?$/i;

const WINDOW: Format<Window> = {
  expected: "times such as 22:00-06:00, or with days and a bandwidth: Mon-Fri 22:00-06:00 10Mi",
  parse: (typed) => {
    const match = WINDOW_TEXT.exec(typed.replaceAll(/\s+/g, " ").replaceAll(", ", ","));
    if (match === null) return undefined;
    const [, dayList, startHour = "", startMinute, endHour = "", endMinute, speed] = match;
    const days = dayList === undefined ? null : daysOf(dayList);
    const maxBytesPerSecond = speed === undefined ? null : SIZE.parse(speed);
    if (days === undefined || maxBytesPerSecond === undefined) return undefined;
    return {
      start: `${startHour.padStart(2, "0")}:${startMinute}`,
      end: `${endHour.padStart(2, "0")}:${endMinute}`,
      ...(days && { days }),
      ...(maxBytesPerSecond === null ? {} : { maxBytesPerSecond }),
    };
  },
  format: ({ days, start, end, maxBytesPerSecond: speed }) =>
    `${days?.join() ?? ""} ${start}-${end} ${speed === undefined ? "" : sizeText(speed)}`.trim(),
};

/** @param typed - such as `Mon-Wed,Sat` */
function daysOf(typed: string): Window["days"] {
  const days = new Set<number>();
  for (const range of typed.toLowerCase().split(",")) {
    const ends = range.split("-").map((name) => DAYS.findIndex((day) => day.toLowerCase() === name));
    const [first = -1, last = first] = ends;
    if (ends.includes(-1) || ends.length > 2) return undefined;
    for (let step = 0; step <= (last - first + 7) % 7; step += 1) days.add((first + step) % 7);
  }
  return DAYS.filter((_day, at) => days.has(at));
}

const NODE_IDS = list(
  { expected: "node ids of 64 characters, or all", parse: parseHash, format: String },
  4_000,
  /[,\n]/,
  "\n",
);
const PEERS: Format<string[]> = { ...NODE_IDS, parse: (typed) => (typed === "all" ? null : NODE_IDS.parse(typed)) };
const isName = (name: string) => name.length <= NAME.maxLength && new RegExp(NAME.pattern).test(name);
const COLLECTIONS = list(text("names of collections", isName), 64, /[\s,]/, ", ");
const COPIES = integer(1, 100);
const SWITCH = choice({ false: null, true: true });

/** @param member - of the policy, and of the object in it if the value is nested */
const field = <T>(format: Format<T>, ...member: readonly [keyof PolicySetting, string?]) => ({
  ...(format as Format<unknown>),
  member,
});

const FIELDS = {
  peer: field(PEERS, "peers"),
  collection: field(COLLECTIONS, "include"),
  exclude: field(COLLECTIONS, "exclude"),
  includeCopies: field(SWITCH, "includeCopies"),
  direction: field(choice({ ...Object.fromEntries(DIRECTIONS.map((one) => [one, one])), Pull: null }), "direction"),
  mode: field(choice({ Enforce: null, DryRun: true }), "dryRun"),
  suspend: field(SWITCH, "suspend"),
  priority: field(integer(-1_000, 1_000), "priority"),
  interval: field(duration(1), "intervalSeconds"),
  schedule: field(
    text("five fields of cron, such as 30 2 * * *", ({ length }) => length <= 128),
    "schedule",
  ),
  timeZone: field(text("an IANA name such as Europe/Berlin", isTimeZone), "timeZone"),
  jitter: field(duration(0), "jitterSeconds"),
  window: field(list(WINDOW, 16, /[;\n]/, "\n"), "windows"),
  minCopies: field(COPIES, "replication", "minCopies"),
  targetCopies: field(COPIES, "replication", "targetCopies"),
  maxCopies: field(COPIES, "replication", "maxCopies"),
  bandwidth: field(SIZE, "maxBytesPerSecond"),
  dailyQuota: field(SIZE, "maxBytesPerDay"),
  concurrency: field(integer(1, 64), "maxTransfers"),
  maxItemSize: field(SIZE, "maxItemBytes"),
  verification: field(choice({ Digest: null, Full: true }), "onlySound"),
  conflict: field(choice({ KeepBoth: null, KeepLocal: "KeepLocal", KeepRemote: "KeepRemote" }), "sameName"),
  backoffMin: field(duration(1), "backoff", "minSeconds"),
  backoffMax: field(duration(1), "backoff", "maxSeconds"),
  deadline: field(duration(1), "deadlineSeconds"),
};

export type PolicyField = keyof typeof FIELDS;
export const POLICY_FIELDS = Object.keys(FIELDS) as readonly PolicyField[];
/** An empty text stands for the default. */
export type PolicyFields = { readonly [F in PolicyField]?: string | undefined };

export interface InvalidField {
  readonly field: PolicyField;
  readonly expected: string;
}

const DEFAULT_INTERVAL_SECONDS = 300;

/** The fields that differ from their defaults. */
export function policyFieldsOf(policy: PolicySetting): PolicyFields {
  const texts = POLICY_FIELDS.flatMap((name) => {
    const { member, format } = FIELDS[name];
    const [outer, inner] = member;
    const value = inner === undefined ? policy[outer] : membersOf(policy[outer])[inner];
    const typed = value === undefined ? "" : format(value);
    return typed === "" ? [] : [[name, typed] as const];
  });
  return Object.fromEntries(texts);
}

/** Sets the given fields and keeps the others. A new schedule replaces the interval, and the reverse. */
export function withPolicyFields(policy: PolicySetting, fields: PolicyFields): PolicySetting | InvalidField {
  const members: Record<string, unknown> = { ...policy };
  if (fields.schedule?.trim()) members["intervalSeconds"] = undefined;
  if (fields.interval?.trim()) members["schedule"] = undefined;
  for (const name of POLICY_FIELDS.filter((one) => fields[one] !== undefined)) {
    const { member, parse, expected } = FIELDS[name];
    const typed = fields[name]?.trim() ?? "";
    const value = typed === "" ? null : parse(typed);
    if (value === undefined) return { field: name, expected };
    const [outer, inner] = member;
    members[outer] = inner === undefined ? value : withoutUnset({ ...membersOf(members[outer]), [inner]: value });
  }
  members["intervalSeconds"] ??= members["schedule"] ? undefined : DEFAULT_INTERVAL_SECONDS;
  return withoutUnset(members) as PolicySetting;
}

/** @returns `undefined` if nothing is left */
function withoutUnset(members: Readonly<Record<string, unknown>>): object | undefined {
  const set = Object.entries(members).filter(([, value]) => value !== undefined && value !== null);
  return set.length === 0 ? undefined : Object.fromEntries(set);
}
