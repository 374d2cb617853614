/**
 * Rules for values that match their pattern but would have no effect, or an unexpected one: schedules, time zones,
 * addresses, selectors, byte amounts. Each rule has its own message, which says what to write instead.
 */
import { WHOLE_BYTES } from "./pattern-rules.ts";
import { type CelRule, cel } from "./structure.ts";

const DAYS = "sun|mon|tue|wed|thu|fri|sat";
const MONTHS = "jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec";
const DAY_OF_MONTH = "(0?[1-9]|[12][0-9]|3[01])";
const DAY_OF_WEEK = `(0?[0-7]|${DAYS})`;

/**
 * One field of cron: a comma between items, each `*`, a value or a range, optionally with a step: `5/15` is every 15
 * from 5 on.
 */
function cronField(value: string, others = ""): string {
  const step = "(/[1-9][0-9]?)?";
  const item = `([*?]${step}|${value}(-${value})?${step}${others})`;
  return `${item}(,${item})*`;
}

/** As the operator hands them to nodes; `L`, `W` and `#` mean last, nearest weekday and nth. */
const CRON_FIELDS = [
  cronField("[0-5]?[0-9]"),
  cronField("([01]?[0-9]|2[0-3])"),
  cronField(DAY_OF_MONTH, `|LW?|${DAY_OF_MONTH}W`),
  cronField(`(0?[1-9]|1[0-2]|${MONTHS})`),
  cronField(DAY_OF_WEEK, `|${DAY_OF_WEEK}(#[1-5L]|L)`),
].join(" +");
const CRON = `^(@(hourly|daily|midnight|weekly|monthly|yearly|annually)|(?i:${CRON_FIELDS}))$`;

/** What {@link cronRule} checks, for schedules that do not pass the API server. */
export function isCron(schedule: string): boolean {
  return new RegExp(CRON).test(schedule);
}

export function cronRule(id: string, field: string): CelRule {
  return cel({
    id,
    rule: `self.matches('${CRON}')`,
    message: `${field} must have minute (0-59), hour (0-23), day of month (1-31), month (1-12) and day of week (0-7), as in 30 2 * * *, or one of @hourly @daily @weekly @monthly @yearly`,
  });
}

/** The API server uses its own time zone database, as it does for CronJobs: an unknown name makes the rule fail. */
export function timeZoneRule(id: string, field: string): CelRule {
  return cel({
    id,
    rule: "self != 'Local' && timestamp('2026-01-01T00:00:00Z').getHours(self) >= 0",
    message: `${field} must be an IANA time zone name, such as Europe/Berlin or UTC`,
  });
}

const PORT = "([0-9]{1,4}|[1-5][0-9]{4}|6[0-4][0-9]{3}|65[0-4][0-9]{2}|655[0-2][0-9]|6553[0-5])";
/** In a CEL string, where a backslash is written twice. */
const PEER_ADDRESS = String.raw`^https://([^\\[\\]/?#@:\\s]+|\\[[0-9A-Fa-f:.]+\\])(:${PORT})?(/[^?#\\s]*)?$`;

/** Rules for the address of a peer or of this node. */
export function peerAddressRules(id: string, field: string): readonly CelRule[] {
  return [
    cel({
      id: `${id}-https`,
      rule: "self.startsWith('https://')",
      message: `${field} must start with https://: nodes support TLS 1.3 only`,
    }),
    cel({
      id: `${id}-form`,
      rule: `!self.startsWith('https://') || self.matches('${PEER_ADDRESS}')`,
      message: `${field} must consist of https://, a host, and a port if it is not 443, and may have a path: no user, query, fragment or space`,
    }),
  ];
}

/** The same rule as for Kubernetes' own selectors: `NotIn` without values would match everything. */
export function selectorRule(id: string, field: string): CelRule {
  const key = "^([a-z0-9]([-a-z0-9.]*[a-z0-9])?/)?[A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?$";
  return cel({
    id,
    rule: `!has(self.matchExpressions) || self.matchExpressions.all(one, one.key.matches('${key}') && (one.operator in ['In', 'NotIn']) == (has(one.values) && one.values.size() > 0))`,
    message: `${field}.matchExpressions[] must have a valid label key; values are required with In and NotIn, and not allowed with Exists and DoesNotExist`,
  });
}

/** Kubernetes reads `100m` as a tenth of a byte, although most users mean 100 megabytes. */
export function wholeBytesRule(id: string, field: string): CelRule {
  return cel({
    id,
    rule: WHOLE_BYTES,
    message: `${field} is a number of bytes, and the suffixes n, u and m mean fractions of a byte: use M or Mi for megabytes`,
  });
}

/** Labels and annotations that the operator sets itself, so that those of the spec would be ignored. */
export function notOursRule(id: string, field: string, names: readonly string[]): CelRule {
  return cel({
    id,
    rule: names.map((name) => `!('${name}' in self)`).join(" && "),
    message: `${field} must not include keys that the operator sets: ${names.join(" ")}`,
    reason: "FieldValueForbidden",
  });
}
