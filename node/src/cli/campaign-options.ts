/** Reads the options of `archive-node campaign`, with units as people type them. Pure. */
import type { Options, OwnTerms } from "../contract/campaign-requests.ts";
import { parseDurationMs } from "../contract/duration-input.ts";
import { CAMPAIGN_LIMITS } from "../contract/settings/campaign.ts";
import { NAME } from "../contract/settings/fields.ts";
import { badUsage } from "../platform/config/errors.ts";
import { limitsOf } from "./crawl-limits.ts";
import type { Input } from "./declarations/all-commands.ts";

const SCOPES = ["Page", "Prefix", "Host", "Domain"] as const;

/** Leaves out the members that are `undefined`. */
export const given = <T extends object>(value: T): { [K in keyof T]?: Exclude<T[K], undefined> } =>
  Object.fromEntries(Object.entries(value).filter(([, member]) => member !== undefined)) as never;

/** An empty value removes the option. */
const orNull = (typed: string | undefined) => (typed === "" ? null : typed);
const withoutEmpty = <T extends object>(input: T, options: readonly (keyof T)[]): T => ({
  ...input,
  ...Object.fromEntries(options.filter((one) => input[one] === "").map((one) => [one, undefined])),
});
const listOf = (typed: readonly string[]) => (typed.length === 0 ? undefined : typed.filter((one) => one !== ""));

/** @throws {StartError} `BAD_USAGE` */
export function optionsOf(input: Input<"campaign create"> | Input<"campaign set">): Options {
  const { limits: read, ...others } = limitsOf(withoutEmpty(input, ["depth", "maxPages", "maxSize", "maxTime"]));
  const limit = (typed: string | undefined, value: number | undefined) => (typed === "" ? null : value);
  const limits = given({
    pages: limit(input.maxPages, read?.pages),
    bytes: limit(input.maxSize, read?.bytes),
    seconds: limit(input.maxTime, read?.seconds),
  });
  const skipsControls = switchOf("--skip-controls", input.skipControls);
  return given({
    ...others,
    ...(input.depth === "" && { depth: null }),
    limits: Object.keys(limits).length === 0 ? undefined : limits,
    scope: input.scope === undefined ? undefined : scopeOf(input.scope),
    exclude: listOf(input.exclude),
    schedule: orNull(input.schedule),
    session: orNull(input.session),
    browser: switchOf("--browser", input.browser),
    interact: skipsControls === undefined ? undefined : !skipsControls,
    capacity: capacityOf(input.capacity),
    leaseSeconds: input.lease === undefined ? undefined : leaseOf(input.lease),
  });
}

type TypedTerms = Pick<Input<"campaign accept">, "capacity" | "session" | "maxPages" | "maxSize" | "maxTime"> &
  Pick<Input<"campaign accept">, "delay" | "network"> &
  Partial<Record<"acceptChanges" | "keepAll" | "browser" | "suspend", string | boolean | undefined>>;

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
  const switched = (option: string, name: "acceptChanges" | "keepAll" | "browser" | "suspend") =>
    changed(input[name], switchOf(option, input[name]), present[name]);
  return given({
    capacity: changed(capacity, capacityOf(capacity), present.capacity),
    limits: Object.keys(limits).length === 0 ? undefined : limits,
    minDelayMs: changed(delay, delayMs, present.minDelayMs),
    session: changed(session, session || undefined, present.session),
    networks: listOf(input.network) ?? present.networks,
    acceptChanges: switched("--accept-changes", "acceptChanges"),
    keepAll: switched("--keep-all", "keepAll"),
    browser: switched("--browser", "browser"),
    suspend: switched("--suspend", "suspend"),
  });
}

/** @throws {StartError} `BAD_USAGE` */
export function nameOf(option: string, typed: string | undefined): string | undefined {
  if (typed === undefined || (typed.length <= NAME.maxLength && new RegExp(NAME.pattern).test(typed))) return typed;
  throw badUsage(
    `${option}: expected up to ${NAME.maxLength} lower-case letters, digits, hyphens and underscores, such as town-sites`,
  );
}

function switchOf(option: string, typed: string | boolean | undefined): boolean | undefined {
  if (typeof typed === "boolean") return typed || undefined;
  if (typed === undefined || typed === "") return undefined;
  if (typed === "true" || typed === "false") return typed === "true";
  throw badUsage(`${option}: expected true or false`);
}

function scopeOf(typed: string): Options["scope"] {
  const scope = SCOPES.find((one) => one.toLowerCase() === typed.toLowerCase());
  if (scope !== undefined) return scope;
  throw badUsage(`--scope: expected one of ${SCOPES.join(", ").toLowerCase()}`);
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
