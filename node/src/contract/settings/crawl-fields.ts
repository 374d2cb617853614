/** The options of a crawl as people type them: in commands, in the kubectl plugin and in forms. Pure. */

import { durationText, parseDurationMs } from "../input/duration-input.ts";
import { hostPatternOf } from "../input/host-matcher.ts";
import { parseBytes, sizeText } from "../input/size-input.ts";
import {
  byOption,
  CAPTURE_BOUNDS,
  CAPTURE_DECLARATIONS,
  CAPTURE_SWITCHES,
  type CaptureOption,
  separated,
} from "./capture-options.ts";
import { CRAWL_TITLE_CHARS, type CrawlConfig } from "./crawls.ts";
import { readSteps, stepLines } from "./step-lines.ts";
import { itemsOf, Refused, withoutAbsent } from "./typed-text.ts";

type Member =
  | ("title" | "scope" | CaptureOption | "exclude" | "schedule" | "timeZone" | "session" | "publish")
  | ("browser" | "interact" | "readOnlyPosts" | "steps" | "delayMs" | "perHost" | "ignoreRobots" | "networks");
type Limits = Partial<CrawlConfig["limits"]>;

/** The options of a crawl, as parsed values. An absent option has its default, which depends on what is crawled and by whom. */
export type CrawlOptions = Partial<Pick<CrawlConfig, Member | "hostLimits">> & { limits?: Limits };

type Seeds = readonly { readonly url: string }[];

interface Kind {
  /** How the option is typed in a command: a `flag` without a value, a `value` with one, and a `list` by repeating the option. */
  readonly shape: "flag" | "value" | "list";
  /**
   * Converts what was typed into the option's value, or returns `Refused` with the reason.
   *
   * @param texts - the items if the option is a list, and otherwise a single text
   */
  readonly parse: (texts: readonly string[], seeds: Seeds) => unknown;
  readonly format: (value: never) => string;
}

interface Field extends Kind {
  /** The property of `CrawlOptions` that holds this field's value, such as `["depth"]` or `["limits", "pages"]`. */
  readonly path: readonly [Member] | readonly ["limits" | "hostLimits", keyof Limits];
}

function single<T>(parse: (text: string) => T | undefined, expected: string, format: (value: T) => string): Kind {
  return { shape: "value", parse: ([text = ""]) => parse(text) ?? new Refused(`expected ${expected}`), format };
}

function amount(
  parse: (text: string) => number | undefined,
  [least, most = Number.MAX_SAFE_INTEGER]: readonly [number, number?],
  expected: string,
  format: (value: number) => string = String,
): Kind {
  const inRange = (value = Number.NaN) => (value >= least && value <= most ? value : undefined);
  return single((text) => inRange(parse(text)), expected, format);
}

function flag<T>(on: T, off: T, isOn = (value: T): boolean => value === on): Kind {
  const parse = (text: string) => {
    if (/^(?:true|on|yes)$/i.test(text)) return on;
    return /^(?:false|off|no)$/i.test(text) ? off : undefined;
  };
  return { ...single(parse, "true or false", (value) => String(isOn(value))), shape: "flag" };
}

/** Reads counts such as `10000`, `10,000`, `10_000`, `10k` and `2M`. */
function parseCount(text: string): number | undefined {
  const [, digits, unit = ""] = /^(\d{1,15}|\d{1,3}(?:[,_]\d{3}){1,4}) ?([km]?)$/i.exec(text) ?? [];
  if (digits === undefined) return undefined;
  return Number(digits.replace(/\D/g, "")) * 1_000 ** ["", "k", "m"].indexOf(unit.toLowerCase());
}

const parseSeconds = (text: string): number => Math.ceil((parseDurationMs(text) ?? Number.NaN) / 1_000);

const parseScope = (text: string): string | undefined =>
  ["Page", "Prefix", "Host", "Domain"].find((scope) => scope.toLowerCase() === text.toLowerCase());

const parseTitle = (text: string): string | undefined =>
  text.length > CRAWL_TITLE_CHARS ? undefined : text.replace(/[\s\p{Cc}]+/gu, " ");

function parseHosts(texts: readonly string[]): readonly string[] | Refused {
  const hosts = new Set<string>();
  for (const item of itemsOf(texts.join(" "), /[\s,;]/)) {
    const host = hostPatternOf(item);
    if (host === undefined) {
      return new Refused(`"${item.slice(0, 100)}" is not a host; write example.org, *.example.org or *`);
    }
    hosts.add(host);
  }
  return [...hosts];
}

const TEXT: Kind = { shape: "value", parse: ([text]) => text, format: String };
const LIST: Kind = {
  shape: "list",
  parse: (texts) => [...new Set(texts.filter((text) => text !== ""))],
  format: (items: readonly string[]) => items.join("\n"),
};
const PAGES = amount(parseCount, [1], "a number of pages such as 500 or 20k");
const SIZE = amount(parseBytes, [1], "a size such as 500MB or 2GiB", sizeText);
const TIME = amount(parseSeconds, [1], "a time with a unit, such as 90s or 1h30m", (s) => durationText(s * 1_000));
const DELAY = amount(parseDurationMs, [0], "a time with a unit, such as 500ms or 2s", durationText);
const NETWORKS = flag<string | string[]>("private", "public", (value) => value !== "public" && value.length > 0);

const FIELDS = {
  title: { path: ["title"], ...single(parseTitle, `at most ${CRAWL_TITLE_CHARS} characters`, String) },
  scope: { path: ["scope"], ...single(parseScope, "one of page, prefix, host, domain", String) },
  ...byOption(CAPTURE_SWITCHES, (name): Field => ({ path: [name], ...flag(true, false) })),
  ...byOption(CAPTURE_BOUNDS, (name): Field => {
    const { minimum, expected } = CAPTURE_DECLARATIONS[name];
    return { path: [name], ...amount(parseCount, [minimum], expected) };
  }),
  exclude: { path: ["exclude"], ...LIST },
  schedule: { path: ["schedule"], ...TEXT },
  timeZone: { path: ["timeZone"], ...TEXT },
  browser: { path: ["browser"], ...flag(true, false) },
  skipControls: { path: ["interact"], ...flag(false, true) },
  readOnlyPost: { path: ["readOnlyPosts"], ...LIST },
  step: { path: ["steps"], shape: "list", parse: readSteps, format: (steps) => stepLines(steps).join("\n") },
  maxPages: { path: ["limits", "pages"], ...PAGES },
  maxSize: { path: ["limits", "bytes"], ...SIZE },
  maxTime: { path: ["limits", "seconds"], ...TIME },
  maxHostPages: { path: ["hostLimits", "pages"], ...PAGES },
  maxHostSize: { path: ["hostLimits", "bytes"], ...SIZE },
  delay: { path: ["delayMs"], ...DELAY },
  perHost: { path: ["perHost"], ...amount(parseCount, [1, 16], "a number from 1 to 16") },
  session: { path: ["session"], ...TEXT },
  publish: { path: ["publish"], ...flag(true, false) },
  ignoreRobots: { path: ["ignoreRobots"], ...LIST, parse: parseHosts },
  privateNetworks: { path: ["networks"], ...NETWORKS },
} as const satisfies Record<string, Field>;

export type CrawlField = keyof typeof FIELDS;
export const CRAWL_FIELDS = Object.keys(FIELDS) as readonly CrawlField[];

/**
 * The options of a crawl as they were typed. An empty text resets an option to its default, and the text of a list has one item
 * per line. `false` and `[]` leave an option unchanged, because a command line yields them for options that were not given.
 */
export type CrawlFields = { readonly [F in CrawlField]?: string | boolean | readonly string[] | undefined };

export interface InvalidCrawlField {
  readonly field: CrawlField;
  readonly problem: string;
}

/** The name of a field's command-line option, such as `max-pages` for `maxPages`, and whether it is a flag, a value or a list. */
export function crawlOptionOf(field: CrawlField): { readonly name: string; readonly shape: Kind["shape"] } {
  return { name: separated(field, "-"), shape: FIELDS[field].shape };
}

/**
 * Formats each option that is set as the text that a person would type. `withCrawlFields` parses these texts to the same
 * values, except that a list of allowed networks becomes "true", which is read back as all private networks.
 */
export function crawlFieldsOf(options: CrawlOptions): { readonly [F in CrawlField]?: string } {
  const texts = CRAWL_FIELDS.flatMap((field) => {
    const { path, format }: Field = FIELDS[field];
    const value = path.length === 1 ? options[path[0]] : (options[path[0]] as Limits | undefined)?.[path[1]];
    return value === undefined ? [] : [[field, format(value as never)] as const];
  });
  return Object.fromEntries(texts);
}

/**
 * Parses the typed `fields`, and returns `options` with their values replaced, or else the first invalid field. The user's
 * rights, regular expressions and schedules are not checked here, but when the archive saves the crawl.
 *
 * @param seeds - the crawl's start URLs. If there is only one, browser steps without a line `on URL` apply to it
 */
export function withCrawlFields(
  options: CrawlOptions,
  fields: CrawlFields,
  seeds: Seeds = [],
): CrawlOptions | InvalidCrawlField {
  const members: Record<string, unknown> = { ...options };
  for (const field of CRAWL_FIELDS) {
    const { path, shape, parse }: Field = FIELDS[field];
    const texts = textsOf(fields[field], shape);
    if (texts.length === 0) continue;
    const value = texts.every((text) => text === "") ? undefined : parse(texts, seeds);
    if (value instanceof Refused) return { field, problem: value.problem };
    const [member, limit] = path;
    members[member] = limit === undefined ? value : withoutAbsent({ ...(members[member] as Limits), [limit]: value });
  }
  return withoutAbsent(members) ?? {};
}

function textsOf(typed: CrawlFields[CrawlField], shape: Kind["shape"]): readonly string[] {
  if (typed === undefined || typed === false) return [];
  if (typeof typed === "object") return typed;
  return (shape === "list" ? String(typed).split(/\r\n?|\n/) : [String(typed)]).map((text) => text.trim());
}
