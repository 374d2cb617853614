/**
 * Capture options: those that decide what is fetched, and mean the same for a crawl, a site and a campaign. Schemas, forms,
 * commands, spreadsheet columns, signed terms and the operator's entries derive from the two tables here, and pass the options on
 * as one value. `docs/internals/add-a-field.md` describes how to add one. Pure.
 */
import Type, { type TBoolean, type TInteger, type TOptional } from "typebox";

interface Declaration {
  /** For the references of the configuration and the API. */
  readonly description: string;
  /** For the commands `crawl`, `site save` and `campaign`, if it differs from `description`. */
  readonly help?: { readonly [C in "crawl" | "site" | "campaign"]?: string };
  /** Whether a run cannot continue with another value, so that a change starts a new one. */
  readonly definesRun: boolean;
}

interface Switch extends Declaration {
  /** Whether a crawl fetches more or less while it is on. */
  readonly fetches: "more" | "less";
  /** What `campaign show` prints while it is on, in place of "yes". */
  readonly whileOn?: string;
}

interface Bound extends Declaration {
  readonly minimum: number;
  /** Completes "expected" in the message about an invalid value. */
  readonly expected: string;
  /** Replaces `description` in the API of campaigns. */
  readonly inCampaigns?: string;
}

/** Options that are off unless they are `true`. */
const SWITCH_TABLE = {
  linkedPages: {
    description: "Also capture the pages and documents one link outside the scope.",
    help: { site: "Also capture the pages one link outside the site." },
    whileOn: "one link outside the scope",
    fetches: "more",
    definesRun: true,
  },
} satisfies Record<string, Switch>;

/** Whole numbers that limit a crawl. Absent: no limit. */
const BOUND_TABLE = {
  depth: {
    description: "Maximum number of links from a seed.",
    help: {
      crawl: "Follow at most this many links from a URL. Default: no limit.",
      site: "Follow at most this many links.",
      campaign: "Follow at most this many links from a seed. Default: no limit.",
    },
    inCampaigns: "Links from a seed.",
    minimum: 0,
    expected: "a number of links such as 3",
    definesRun: true,
  },
} satisfies Record<string, Bound>;

export type CaptureSwitch = keyof typeof SWITCH_TABLE;
export type CaptureBound = keyof typeof BOUND_TABLE;
export type CaptureOption = CaptureSwitch | CaptureBound;
export type CaptureOptions = { [S in CaptureSwitch]?: boolean } & { [B in CaptureBound]?: number };

/** Anything that has capture options among its members, such as a request, an entry or a spec. */
export type WithCaptureOptions = { readonly [O in CaptureOption]?: CaptureOptions[O] | undefined };

export const CAPTURE_SWITCHES = Object.keys(SWITCH_TABLE) as readonly CaptureSwitch[];
export const CAPTURE_BOUNDS = Object.keys(BOUND_TABLE) as readonly CaptureBound[];
export const CAPTURE_OPTIONS: readonly CaptureOption[] = [...CAPTURE_BOUNDS, ...CAPTURE_SWITCHES];

export const CAPTURE_DECLARATIONS: Readonly<Record<CaptureSwitch, Switch> & Record<CaptureBound, Bound>> = {
  ...BOUND_TABLE,
  ...SWITCH_TABLE,
};

/** An object with one member for each of these options. */
export function byOption<O extends string, V>(names: readonly O[], memberOf: (name: O) => V): Record<O, V> {
  return Object.fromEntries(names.map((name) => [name, memberOf(name)])) as Record<O, V>;
}

export const BOUND_SCHEMAS = byOption(CAPTURE_BOUNDS, (name): TOptional<TInteger> => {
  const { minimum, description } = CAPTURE_DECLARATIONS[name];
  return Type.Optional(Type.Integer({ minimum, description, "x-absent": "no limit" }));
});

export const SWITCH_SCHEMAS = byOption(CAPTURE_SWITCHES, (name): TOptional<TBoolean> => {
  const { description } = CAPTURE_DECLARATIONS[name];
  return Type.Optional(Type.Boolean({ description, "x-absent": "`false`" }));
});

export const CAPTURE_SCHEMAS = { ...BOUND_SCHEMAS, ...SWITCH_SCHEMAS };

export const isCaptureSwitch = (name: string): name is CaptureSwitch => Object.hasOwn(SWITCH_TABLE, name);
export const isCaptureBound = (name: string): name is CaptureBound => Object.hasOwn(BOUND_TABLE, name);

/** The options that `source` names, also switches that it turns off. */
export function namedCaptureOptions(source: WithCaptureOptions, names = CAPTURE_OPTIONS): CaptureOptions {
  return Object.fromEntries(names.flatMap((name) => (source[name] === undefined ? [] : [[name, source[name]]])));
}

/** The options that differ from their defaults. Leaving out the others keeps digests and signatures when an option is added. */
export function captureOptionsOf(source: WithCaptureOptions, names = CAPTURE_OPTIONS): CaptureOptions {
  const notOff = names.filter((name) => source[name] !== false);
  return namedCaptureOptions(source, notOff);
}

/** Whether more is fetched with `after` than with `before`, because of this option. */
export function fetchesMore(name: CaptureOption, before: WithCaptureOptions, after: WithCaptureOptions): boolean {
  const reach = (options: WithCaptureOptions): number =>
    isCaptureBound(name)
      ? (options[name] ?? Number.POSITIVE_INFINITY)
      : Number((options[name] === true) === (CAPTURE_DECLARATIONS[name].fetches === "more"));
  return reach(after) > reach(before);
}

/** A name in camel case as lower-case words with a separator, such as `max-pages` for `maxPages`. */
export type Separated<Name, By extends string> = Name extends `${infer First}${infer Rest}`
  ? `${First extends Lowercase<First> ? First : `${By}${Lowercase<First>}`}${Separated<Rest, By>}`
  : "";

export function separated<Name extends string, By extends string>(name: Name, by: By): Separated<Name, By> {
  return name.replace(/[A-Z]/g, (letter) => by + letter.toLowerCase()) as Separated<Name, By>;
}
