/** Reads the options of `archive-node campaign`, with units as people type them. Pure. */

import { parseDurationMs } from "../../contract/input/duration-input.ts";
import { CAMPAIGN_LIMITS } from "../../contract/settings/campaign.ts";
import { byOption, CAPTURE_BOUNDS } from "../../contract/settings/capture-options.ts";
import type { CrawlFields } from "../../contract/settings/crawl-fields.ts";
import { NAME } from "../../contract/settings/fields.ts";
import type { Options, OwnTerms } from "../../model/crawls/campaign-requests.ts";
import { badUsage } from "../../platform/config/errors.ts";
import { given } from "../option-values.ts";
import { crawlOptionsOf, requireValues } from "./crawl-options.ts";

const listOf = (typed: readonly string[]) => (typed.length === 0 ? undefined : typed.filter((one) => one !== ""));

type Typed<Text extends string, Switch extends string> = Partial<Record<Text, string | undefined>> &
  Partial<Record<Switch, string | boolean | undefined>>;
type TypedOptions = CrawlFields &
  Typed<"capacity" | "lease" | "group", never> & { readonly exclude: readonly string[] };

/** An empty value removes the option. @throws {StartError} `BAD_USAGE` */
export function optionsOf(input: TypedOptions): Options {
  requireValues(input, ["scope", "maxHostPages", "maxHostSize", "delay"]);
  const options = crawlOptionsOf(input);
  const orNull = <T>(typed: unknown, value: T | undefined) => (typed === undefined ? undefined : (value ?? null));
  const limits = given({
    pages: orNull(input.maxPages, options.limits?.pages),
    bytes: orNull(input.maxSize, options.limits?.bytes),
    seconds: orNull(input.maxTime, options.limits?.seconds),
  });
  return given({
    ...options,
    limits: Object.keys(limits).length === 0 ? undefined : limits,
    exclude: input.exclude.length === 0 ? undefined : (options.exclude ?? []),
    ...byOption(CAPTURE_BOUNDS, (name) => orNull(input[name], options[name])),
    schedule: orNull(input.schedule, options.schedule),
    timeZone: orNull(input.timeZone, options.timeZone),
    session: orNull(input.session, options.session),
    group: orNull(input.group, input.group || undefined),
    capacity: capacityOf(input.capacity),
    leaseSeconds: input.lease === undefined ? undefined : leaseOf(input.lease),
  });
}

type TypedTerms = CrawlFields &
  Typed<"capacity", "acceptChanges" | "keepAll" | "suspend"> & {
    readonly network: readonly string[];
  };

/** An empty value restores the default. @throws {StartError} `BAD_USAGE` */
export function termsOf(input: TypedTerms, present: OwnTerms = {}): OwnTerms {
  const { limits, minDelayMs, session, publish, browser } = present;
  const { delayMs, ...options } = crawlOptionsOf(
    input,
    given({ limits, delayMs: minDelayMs, session, publish, browser }),
  );
  const changed = <T>(typed: unknown, value: T, before: T) => (typed === undefined ? before : value);
  const switched = (name: "acceptChanges" | "keepAll" | "suspend") =>
    changed(input[name], switchOf(input[name]), present[name]);
  return given({
    ...options,
    capacity: changed(input.capacity, capacityOf(input.capacity), present.capacity),
    minDelayMs: delayMs,
    networks: listOf(input.network) ?? present.networks,
    acceptChanges: switched("acceptChanges"),
    keepAll: switched("keepAll"),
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
