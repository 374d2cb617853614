/** Reads the options of `archive-node campaign`, with units as people type them. Pure. */

import type { Options, OwnTerms } from "../../contract/campaign-requests.ts";
import { parseDurationMs } from "../../contract/duration-input.ts";
import { CAMPAIGN_LIMITS } from "../../contract/settings/campaign.ts";
import { NAME } from "../../contract/settings/fields.ts";
import { badUsage } from "../../platform/config/errors.ts";
import { given } from "../option-values.ts";
import { limitsOf, scopeOf, type TypedLimits } from "./crawl-limits.ts";

/** An empty value removes the option. */
const orNull = (typed: string | undefined) => (typed === "" ? null : typed);
const withoutEmpty = <T extends object>(input: T, options: readonly (keyof T)[]): T => ({
  ...input,
  ...Object.fromEntries(options.filter((one) => input[one] === "").map((one) => [one, undefined])),
});
const listOf = (typed: readonly string[]) => (typed.length === 0 ? undefined : typed.filter((one) => one !== ""));

type Typed<Text extends string, Switch extends string> = Partial<Record<Text, string | undefined>> &
  Partial<Record<Switch, string | boolean | undefined>>;
type TypedOptions = TypedLimits &
  Typed<
    "scope" | "schedule" | "timeZone" | "session" | "capacity" | "lease" | "group",
    "linkedPages" | "browser" | "skipControls"
  > & {
    readonly exclude: readonly string[];
  };

/** @throws {StartError} `BAD_USAGE` */
export function optionsOf(input: TypedOptions): Options {
  const { limits: read, ...others } = limitsOf(withoutEmpty(input, ["depth", "maxPages", "maxSize", "maxTime"]));
  const limit = (typed: string | undefined, value: number | undefined) => (typed === "" ? null : value);
  const limits = given({
    pages: limit(input.maxPages, read?.pages),
    bytes: limit(input.maxSize, read?.bytes),
    seconds: limit(input.maxTime, read?.seconds),
  });
  const skipsControls = switchOf(input.skipControls);
  return given({
    ...others,
    ...(input.depth === "" && { depth: null }),
    limits: Object.keys(limits).length === 0 ? undefined : limits,
    scope: input.scope === undefined ? undefined : scopeOf(input.scope),
    exclude: listOf(input.exclude),
    schedule: orNull(input.schedule),
    timeZone: orNull(input.timeZone),
    session: orNull(input.session),
    group: orNull(input.group),
    linkedPages: switchOf(input.linkedPages),
    browser: switchOf(input.browser),
    interact: skipsControls === undefined ? undefined : !skipsControls,
    capacity: capacityOf(input.capacity),
    leaseSeconds: input.lease === undefined ? undefined : leaseOf(input.lease),
  });
}

type TypedTerms = TypedLimits &
  Typed<"capacity" | "session", "acceptChanges" | "keepAll" | "browser" | "suspend"> & {
    readonly network: readonly string[];
  };

/** An empty value restores the default. @throws {StartError} `BAD_USAGE` */
export function termsOf(input: TypedTerms, present: OwnTerms = {}): OwnTerms {
  const { maxPages, maxSize, maxTime, delay, capacity, session } = input;
  const { limits: read = {}, delayMs } = limitsOf(withoutEmpty(input, ["maxPages", "maxSize", "maxTime", "delay"]));
  const changed = <T>(typed: unknown, value: T, before: T) => (typed === undefined ? before : value);
  const limits = given({
    pages: changed(maxPages, read.pages, present.limits?.pages),
    bytes: changed(maxSize, read.bytes, present.limits?.bytes),
    seconds: changed(maxTime, read.seconds, present.limits?.seconds),
  });
  const switched = (name: "acceptChanges" | "keepAll" | "browser" | "suspend") =>
    changed(input[name], switchOf(input[name]), present[name]);
  return given({
    capacity: changed(capacity, capacityOf(capacity), present.capacity),
    limits: Object.keys(limits).length === 0 ? undefined : limits,
    minDelayMs: changed(delay, delayMs, present.minDelayMs),
    session: changed(session, session || undefined, present.session),
    networks: listOf(input.network) ?? present.networks,
    acceptChanges: switched("acceptChanges"),
    keepAll: switched("keepAll"),
    browser: switched("browser"),
    suspend: switched("suspend"),
  });
}

/** @throws {StartError} `BAD_USAGE` */
export function nameOf(option: string, typed: string | undefined): string | undefined {
  if (typed === undefined || (typed.length <= NAME.maxLength && new RegExp(NAME.pattern).test(typed))) return typed;
  throw badUsage(
    `${option}: expected up to ${NAME.maxLength} lower-case letters, digits, hyphens and underscores, such as town-sites`,
  );
}

/** A flag or a `BOOLEAN`. */
function switchOf(typed: string | boolean | undefined): boolean | undefined {
  return typed ? typed !== "false" : undefined;
}

function capacityOf(typed: string | undefined): number | undefined {
  if (typed === undefined || typed === "") return undefined;
  if (/^\d{1,3}$/.test(typed) && Number(typed) <= CAMPAIGN_LIMITS.capacity) return Number(typed);
  throw badUsage(`--capacity: expected a number of sites from 0 to ${CAMPAIGN_LIMITS.capacity}`);
}

function leaseOf(typed: string): number {
  const seconds = Math.ceil((parseDurationMs(typed) ?? 0) / 1_000);
  if (seconds >= 5 && seconds <= 7 * 86_400) return seconds;
  throw badUsage("--lease: expected a time from 5s to 7d");
}
