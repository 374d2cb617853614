/** Reads the options of `archive-node crawl` that limit it, with units as people type them. Pure. */

import type { CrawlRequest } from "../../collect/crawl/crawl-service.ts";
import { parseDurationMs } from "../../contract/duration-input.ts";
import { parseBytes } from "../../contract/size-input.ts";
import { badUsage } from "../../platform/config/errors.ts";

type Option = "depth" | "maxPages" | "maxSize" | "maxTime" | "maxHostPages" | "maxHostSize" | "delay" | "perHost";
export type TypedLimits = Partial<Record<Option, string | undefined>>;
type Limits = Pick<CrawlRequest, "depth" | "limits" | "hostLimits" | "delayMs" | "perHost">;

interface Kind {
  readonly parse: (typed: string) => number | undefined;
  readonly least: number;
  readonly most?: number;
  readonly expected: string;
}

const SCOPES = ["Page", "Prefix", "Host", "Domain"] as const;
const PAGES: Kind = { parse: parseCount, least: 1, expected: "a number of pages such as 500 or 20k" };
const SIZE: Kind = { parse: parseBytes, least: 1, expected: "a size such as 500MB or 2GiB" };
const DEPTH: Kind = { parse: parseCount, least: 0, expected: "a number of links such as 3" };
const REQUESTS: Kind = { parse: parseCount, least: 1, most: 16, expected: "a number from 1 to 16" };
const TIME: Kind = { parse: parseDurationMs, least: 1, expected: "a time with a unit, such as 90s or 1h30m" };
const DELAY: Kind = { parse: parseDurationMs, least: 0, expected: "a time with a unit, such as 500ms or 2s" };

/** @throws {StartError} `BAD_USAGE` */
export function limitsOf(input: TypedLimits): Limits {
  const timeMs = read("--max-time", input.maxTime, TIME);
  const limits = present({
    pages: read("--max-pages", input.maxPages, PAGES),
    bytes: read("--max-size", input.maxSize, SIZE),
    seconds: timeMs && Math.ceil(timeMs / 1_000),
  });
  const hostLimits = present({
    pages: read("--max-host-pages", input.maxHostPages, PAGES),
    bytes: read("--max-host-size", input.maxHostSize, SIZE),
  });
  const others = present({
    depth: read("--depth", input.depth, DEPTH),
    delayMs: read("--delay", input.delay, DELAY),
    perHost: read("--per-host", input.perHost, REQUESTS),
  });
  return { ...others, ...(limits && { limits }), ...(hostLimits && { hostLimits }) };
}

export function scopeOf(typed: string): (typeof SCOPES)[number] {
  const scope = SCOPES.find((one) => one.toLowerCase() === typed.toLowerCase());
  if (scope !== undefined) return scope;
  throw badUsage(`--scope: expected one of ${SCOPES.join(", ").toLowerCase()}`);
}

function read(option: string, typed: string | undefined, kind: Kind): number | undefined {
  if (typed === undefined) return undefined;
  const value = kind.parse(typed);
  if (value !== undefined && value >= kind.least && value <= (kind.most ?? Number.MAX_SAFE_INTEGER)) return value;
  throw badUsage(`${option}: expected ${kind.expected}`);
}

/** @returns the members that have a value; `undefined` if none has */
function present<K extends string>(all: Record<K, number | undefined>): Partial<Record<K, number>> | undefined {
  const members = Object.entries(all).filter(([, value]) => value !== undefined);
  return members.length === 0 ? undefined : (Object.fromEntries(members) as Partial<Record<K, number>>);
}

/** `10000`, `10,000`, `10_000`, `10k`, `2M`. */
function parseCount(typed: string): number | undefined {
  const [, digits, unit = ""] = /^(\d{1,15}|\d{1,3}(?:[,_]\d{3}){1,4}) ?([km]?)$/i.exec(typed.trim()) ?? [];
  if (digits === undefined) return undefined;
  return Number(digits.replace(/\D/g, "")) * 1_000 ** ["", "k", "m"].indexOf(unit.toLowerCase());
}
