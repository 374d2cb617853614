/**
 * Parses one visibility rule of a collection: an action, an address and options, such as
 * `allow example.org/press from=2014 to=2015-06`. `archive/catalog/rule-set.ts` evaluates them. Pure.
 */
import { dateProblemText, parseBounds } from "../input/date-input.ts";
import { parseDurationMs } from "../input/duration-input.ts";
import { exclusionProblem } from "./exclusions.ts";

export interface VisibilityRule {
  readonly action: "allow" | "exclude";
  /** `EVERY_ADDRESS`, or any form of an exclusion. */
  readonly address: string;
  /** Only this URL, not those that begin with it. */
  readonly isExact: boolean;
  /** The address is the beginning of a sort key, and is compared character by character. */
  readonly isLiteral?: boolean;
  readonly ignoresEmbargo: boolean;
  /** Capture times, 4 to 14 digits, both inclusive. */
  readonly from?: string | undefined;
  readonly to?: string | undefined;
  /** Ages of captures. */
  readonly newerMs?: number | undefined;
  readonly olderMs?: number | undefined;
}

export interface RuleProblem {
  readonly cause: "action" | "address" | "option" | "date" | "duration" | "periods";
  /** The word that is wrong. */
  readonly word: string;
  /** In English. */
  readonly problem: string;
}

export const EVERY_ADDRESS = "*";
export const RULE_LIMITS = { rules: 1_000, withPeriod: 200, bytes: 2_048 } as const;

const OPTION = /^(?:(exact|literal|ignore-embargo)|(from|to|newer|older)=(.+))$/;
const MAX_AGE_MS = 1_000 * 366 * 24 * 3_600_000;

export function parseRule(text: string): VisibilityRule | RuleProblem {
  const [action = "", address = "", ...words] = wordsOf(text);
  if (action !== "allow" && action !== "exclude") return refusal("action", action, "write allow or exclude first");
  const options = new Map<string, string>();
  for (const word of words) {
    const [, flag, name = flag, value = ""] = OPTION.exec(word) ?? [];
    if (name === undefined || options.has(name) || (name === "ignore-embargo" && action !== "allow")) {
      return refusal(
        "option",
        word,
        "use each of exact, literal, from=, to=, newer=, older= and, to allow, ignore-embargo once",
      );
    }
    options.set(name, value);
  }
  const isExact = options.has("exact");
  const isLiteral = options.has("literal");
  const forms = expectedForms(address, isExact, isLiteral);
  if (forms !== undefined) return refusal("address", address, `write ${forms}`);
  const period = periodOf(options);
  if ("cause" in period) return period;
  return { action, address, isExact, isLiteral, ignoresEmbargo: options.has("ignore-embargo"), ...period };
}

/** @returns `undefined` if the address is valid */
function expectedForms(address: string, isExact: boolean, isLiteral: boolean): string | undefined {
  if (isLiteral) return isKeyPrefix(address) ? undefined : "the beginning of a SURT in lower case: org,example)/a/";
  if (isAddress(address, isExact)) return undefined;
  return isExact ? "the URL of one page" : "*, a URL or URL prefix, a host, *.example.org or a SURT prefix";
}

/** Whether the sort key of a URL can begin with this. A rule for anything else would silently have no effect. */
export function isKeyPrefix(text: string): boolean {
  if (text.length > RULE_LIMITS.bytes || !/^[!"$-~]+$/.test(text)) return false;
  if (/^(?:dns|filedesc|warcinfo):/.test(text)) return true;
  if (/[A-Z]/.test(text)) return false;
  // Keys have no `www` in front of a host, and no dots in it.
  const isOfHost = /^[a-z0-9_-][a-z0-9_,%-]*(?::\d*)?(?:\)(?:\/.*)?)?$/.test(text) && !/^[^)]*,www\d*[:)]/.test(text);
  return isOfHost || /^(?!https?:)[a-z][a-z0-9+-]*:(?!\d|\/\/)/.test(text);
}

/** An entry of `exclude` that hides at least the address of a valid rule, or `EVERY_ADDRESS`. */
export function exclusionFor({ address, isLiteral }: VisibilityRule): string {
  if (isLiteral !== true) return address;
  // An exclusion is normalised, which could turn a part of a query or of an escape into another prefix.
  const wider = address.replace(/[?%*;].*|\/\.[^/]*$/, "");
  return /^[^:]*[,)]/.test(wider) && exclusionProblem(wider) === undefined ? wider : EVERY_ADDRESS;
}

/** Whether the rule applies only to the captures of some times. */
export function hasPeriod({ from, to, newerMs, olderMs }: VisibilityRule): boolean {
  return (from ?? to ?? newerMs ?? olderMs) !== undefined;
}

/** The first rule that is invalid or exceeds a limit. */
export function rulesProblem(rules: readonly string[]): (RuleProblem & { readonly index: number }) | undefined {
  let periods = 0;
  for (const [index, text] of rules.entries()) {
    const rule = parseRule(text);
    if ("cause" in rule) return { ...rule, index };
    if (hasPeriod(rule)) periods += 1;
    if (periods > RULE_LIMITS.withPeriod) {
      return { ...refusal("periods", text, `at most ${RULE_LIMITS.withPeriod} rules can have a period`), index };
    }
  }
  return undefined;
}

/** The rule that applies in place of an invalid one: unless it is an `allow`, it hides the address that it names. */
export function restrictionIn(text: string): string | undefined {
  const words = wordsOf(text);
  if (words[0] === "allow") return undefined;
  if (!("cause" in parseRule(text))) return text;
  const address = words.slice(0, 2).find((word) => isAddress(word, false));
  return `exclude ${address ?? EVERY_ADDRESS}`;
}

export function wordsOf(text: string): readonly string[] {
  return text.trim().split(/\s+/);
}

function isAddress(address: string, isExact: boolean): boolean {
  if (address === EVERY_ADDRESS) return !isExact;
  if (Buffer.byteLength(address) > RULE_LIMITS.bytes || exclusionProblem(address) !== undefined) return false;
  // A SURT has a comma or a bracket in its host.
  return !isExact || !/\*|^(?:[a-z]+:\/\/)?[^/]*[,()]/i.test(address);
}

function periodOf(
  options: ReadonlyMap<string, string>,
): Pick<VisibilityRule, "from" | "to" | "newerMs" | "olderMs"> | RuleProblem {
  const bounds = parseBounds({ from: options.get("from"), to: options.get("to") });
  if ("cause" in bounds)
    return refusal("date", `${bounds.bound}=${options.get(bounds.bound)}`, dateProblemText(bounds));
  const ages: { newerMs?: number; olderMs?: number } = {};
  for (const name of ["newer", "older"] as const) {
    const typed = options.get(name);
    if (typed === undefined) continue;
    const ms = parseDurationMs(typed) ?? 0;
    if (ms === 0 || ms > MAX_AGE_MS) return refusal("duration", `${name}=${typed}`, "write an age such as 30d or 2y");
    ages[`${name}Ms`] = ms;
  }
  if ((ages.olderMs ?? 0) >= (ages.newerMs ?? Number.POSITIVE_INFINITY)) {
    return refusal("duration", `older=${options.get("older")}`, "no capture is both that old and that new");
  }
  return { ...bounds, ...ages };
}

function refusal(cause: RuleProblem["cause"], typed: string, advice: string): RuleProblem {
  const word = typed.slice(0, 80);
  return { cause, word, problem: `${JSON.stringify(word)}: ${advice}` };
}
