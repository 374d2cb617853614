/** A mirror as people type it, in the options of commands and in the fields of a form. Pure. */

import { bareMinutesIn, hasBareMinutes, minutesAdvice } from "../../contract/collections/bare-minutes.ts";
import { dateProblemText, parseDate, writtenDate } from "../../contract/input/date-input.ts";
import { parseDurationMs } from "../../contract/input/duration-input.ts";
import { parseBytes, sizeText } from "../../contract/input/size-input.ts";
import { entryProblem } from "../../contract/settings/accept-entries.ts";
import { CONSENT_KINDS, type MirrorSetting } from "../../contract/settings/mirrors.ts";
import { itemsOf, Refused, withoutAbsent } from "../../contract/settings/typed-text.ts";
import { DAY_SECONDS } from "../../contract/time-units.ts";

type Rules = NonNullable<MirrorSetting["rules"]>;

interface Field {
  /** Where the value is in an entry. */
  readonly path: readonly [keyof MirrorSetting] | readonly ["rules", keyof Rules];
  /** @returns `undefined` for the default */
  readonly parse: (text: string) => unknown;
  readonly format: (mirror: MirrorSetting) => string | undefined;
}

const linesOf = (text: string): string[] => itemsOf(text, /[\r\n]/);

function flag(member: "divided" | "indexOnly" | "suspend" | "takeOver"): Field {
  return {
    path: [member],
    parse: (text) => {
      if (!/^(?:true|false)$/i.test(text)) return new Refused("expected true or false");
      return text.toLowerCase() === "true" ? true : undefined;
    },
    format: (mirror) => (mirror[member] === true ? "true" : undefined),
  };
}

function bound(member: "from" | "to"): Field {
  return {
    path: [member],
    parse: (text) => {
      const date = parseDate(text);
      return "cause" in date ? new Refused(dateProblemText(date)) : date[member];
    },
    format: ({ [member]: digits }) => digits && writtenDate(digits),
  };
}

/** People paste the addresses of home pages. A path is refused, because the mirror would have more than it names. */
function sitesOf(text: string): readonly string[] | Refused {
  const sites = new Set<string>();
  for (const item of itemsOf(text, /[\s,;]/)) {
    const url = URL.parse(item.includes("://") ? item : `http://${item.replace(/^\*\./, "")}`);
    if (url?.pathname !== "/" || url.search !== "" || url.username !== "") {
      return new Refused(`"${item.slice(0, 100)}" is not a site; write its host, such as example.org`);
    }
    sites.add(url.hostname);
  }
  return [...sites];
}

function consentOf(text: string): MirrorSetting["consent"] | Refused {
  const words = itemsOf(text.toLowerCase().replaceAll("-", ""), /[\s,]/).filter((word) => word !== "none");
  const kinds = CONSENT_KINDS.filter((kind) => words.includes(kind.toLowerCase()));
  if (kinds.length !== words.length) return new Refused(`expected some of ${CONSENT_KINDS.join(", ")}`);
  return kinds.length === 0 ? undefined : Object.fromEntries(kinds.map((kind) => [kind, true]));
}

function embargoOf(text: string): number | undefined | Refused {
  if (hasBareMinutes(text)) return new Refused(minutesAdvice(text));
  const ms = parseDurationMs(text);
  if (ms === undefined) return new Refused("expected a duration such as 30d or 2 years");
  return Math.ceil(ms / 1_000) || undefined;
}

function rulesIn(text: string): ReturnType<typeof linesOf> | Refused {
  const visibilityRules = linesOf(text);
  const age = bareMinutesIn({ visibilityRules });
  return age === undefined ? visibilityRules : new Refused(minutesAdvice(age));
}

function embargoText(seconds = 0): string | undefined {
  if (seconds === 0) return undefined;
  return seconds % DAY_SECONDS === 0 ? `${seconds / DAY_SECONDS}d` : `${seconds}s`;
}

function accessOf(text: string): Rules["access"] | Refused {
  const access = (["Public", "Federation", "Private"] as const).find((one) => one.toLowerCase() === text.toLowerCase());
  if (access === undefined) return new Refused("expected Public, Federation or Private");
  return access === "Public" ? undefined : access;
}

function fullTextOf(text: string): false | undefined | Refused {
  if (/^(?:on|true)$/i.test(text)) return undefined;
  return /^(?:off|false)$/i.test(text) ? false : new Refused("expected on or off");
}

const FIELDS = {
  site: { path: ["sites"], parse: sitesOf, format: ({ sites }) => sites?.join("\n") },
  from: bound("from"),
  to: bound("to"),
  divided: flag("divided"),
  indexOnly: flag("indexOnly"),
  fullText: { path: ["fullText"], parse: fullTextOf, format: ({ fullText }) => (fullText === false ? "off" : "") },
  access: { path: ["rules", "access"], parse: accessOf, format: ({ rules }) => rules?.access },
  embargo: {
    path: ["rules", "embargoSeconds"],
    parse: embargoOf,
    format: ({ rules }) => embargoText(rules?.embargoSeconds),
  },
  exclude: { path: ["rules", "exclude"], parse: linesOf, format: ({ rules }) => rules?.exclude?.join("\n") },
  rule: {
    path: ["rules", "visibilityRules"],
    parse: rulesIn,
    format: ({ rules }) => rules?.visibilityRules?.join("\n"),
  },
  consent: {
    path: ["consent"],
    parse: consentOf,
    format: ({ consent }) => CONSENT_KINDS.filter((kind) => consent?.[kind] === true).join(","),
  },
  bandwidth: {
    path: ["bandwidth"],
    parse: (text) => parseBytes(text) || new Refused("expected a size such as 500Ki, 10Mi or 2GB"),
    format: ({ bandwidth }) => (bandwidth === undefined ? undefined : sizeText(bandwidth)),
  },
  quota: {
    path: ["quota"],
    parse: (text) => parseBytes(text) ?? new Refused("expected a size such as 500Gi or 2TB"),
    format: ({ quota }) => (quota === undefined ? undefined : sizeText(quota)),
  },
  suspend: flag("suspend"),
  takeOver: flag("takeOver"),
} as const satisfies Record<string, Field>;

export type MirrorField = keyof typeof FIELDS;
export const MIRROR_FIELDS = Object.keys(FIELDS) as readonly MirrorField[];
/** An empty text stands for the default. */
export type MirrorFields = { readonly [F in MirrorField]?: string | undefined };

export interface InvalidMirrorField {
  /** One of `MIRROR_FIELDS`, or `name`, `peer` or `collection`. */
  readonly field: string;
  readonly problem: string;
}

/** The fields that differ from their defaults. */
export function mirrorFieldsOf(mirror: MirrorSetting): MirrorFields {
  const texts = MIRROR_FIELDS.map((name) => [name, FIELDS[name].format(mirror)] as const);
  return Object.fromEntries(texts.filter(([, text]) => text));
}

/** Replaces the given fields, keeps the others, and validates the result. */
export function withMirrorFields(mirror: MirrorSetting, fields: MirrorFields): MirrorSetting | InvalidMirrorField {
  const members: Record<string, unknown> = { ...mirror };
  const rules: Record<string, unknown> = { ...mirror.rules };
  for (const field of MIRROR_FIELDS) {
    const text = fields[field]?.trim();
    if (text === undefined) continue;
    const { path, parse }: Field = FIELDS[field];
    const value = text === "" ? undefined : parse(text);
    if (value instanceof Refused) return { field, problem: value.problem };
    if (path.length === 1) members[path[0]] = value;
    else rules[path[1]] = value;
  }
  const result = withoutAbsent({ ...members, rules: withoutAbsent(rules) }) as MirrorSetting;
  const found = entryProblem("mirrors", result);
  return found === undefined ? result : { field: fieldAt(found.path), problem: found.problem };
}

function fieldAt(path: string): string {
  const field = MIRROR_FIELDS.find((name) => `${path}/`.startsWith(`/${FIELDS[name].path.join("/")}/`));
  return field ?? path.split("/")[1] ?? "";
}
