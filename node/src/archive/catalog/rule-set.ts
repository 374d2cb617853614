/**
 * Evaluates the exclusions and visibility rules of a collection. Pure.
 *
 * Of the rules that cover a capture's URL and time, the one with the longest address decides. For the same address, an
 * exact rule comes before a prefix, then one with a period before one without, then `exclude` before `allow`. A capture
 * that no rule covers is shown. A mirror can have several layers of rules, each of which must show the capture.
 * A URL with tracking parameters is shown only if the rules show it both with and without them.
 */

import type { CollectionRules } from "../../contract/collections/collection-rules.ts";
import {
  EVERY_ADDRESS,
  hasPeriod,
  parseRule,
  type VisibilityRule,
} from "../../contract/collections/visibility-rule.ts";
import { readingsOf, widerAddresses } from "../../contract/input/typed-address.ts";
import type { CollectionConfig } from "../../contract/settings/collections.ts";
import { epochSecondsOf, timestampOf, timestampText } from "../../model/captures/timestamp.ts";
import { firstMoment, lastMoment } from "../../model/takedowns/address-in-time.ts";
import { withPlainKey } from "../captures/tracking-parameters.ts";
import { ALL_TIMES, type HiddenCaptures, type Hiding } from "../withdrawals/hidden-captures.ts";
import { allowedKeys, excludedPrefixes } from "./exclusion.ts";
import { type KeyRange, KeyRanges, keysBeginning, keysOfPage } from "./key-ranges.ts";

export interface Decision {
  readonly outcome: "shown" | "excluded" | "embargo";
  /** The rule that decides; absent if none covers the capture. */
  readonly rule?: string | undefined;
}

type Rules = CollectionRules & Pick<CollectionConfig, "mirror">;

/** One range of a rule, with its period resolved. */
interface Clause extends KeyRange {
  readonly text: string;
  readonly rule: VisibilityRule;
  readonly layer: number;
  /** The highest one of its layer decides. */
  readonly rank: number;
  /** 14 digits as numbers, both inclusive. */
  readonly first: number;
  readonly last: number;
}

const HOUR_MS = 3_600_000;
const LAST_TIME = Number(ALL_TIMES.timeTo);
/** No key of a URL sorts before it. */
const FIRST_KEY = "!";
/** A rule that this version cannot read hides everything. */
const UNKNOWN: VisibilityRule = { action: "exclude", address: EVERY_ADDRESS, isExact: false, ignoresEmbargo: false };

export class RuleSet implements Hiding {
  /** Whether the embargo has exceptions. The set then applies it, too. */
  readonly hasEmbargo: boolean;
  /** Whether the decisions change with the hour. */
  readonly isMoving: boolean;
  readonly #clauses: readonly Clause[];
  readonly #index: KeyRanges<Clause>;
  /** For each layer, the last time that is not under embargo. */
  readonly #cutoffs: readonly number[];
  readonly #embargoesMs: readonly number[];
  readonly #hourMs: number;
  #ranges: readonly HiddenCaptures[] | undefined;

  /** @param hour - since 1970. Ages are rounded to it, so that the indexes can cache; never in favour of showing. */
  constructor(collection: Rules, hour: number) {
    const hourMs = hour * HOUR_MS;
    const layers = collection.mirror?.layers ?? [collection];
    this.#clauses = layers.flatMap((one, layer) => clausesIn(one, hourMs).map((clause) => ({ ...clause, layer })));
    this.#index = new KeyRanges(this.#clauses);
    const rules = this.#clauses.map(({ rule }) => rule);
    this.hasEmbargo = collection.embargoSeconds > 0 && rules.some(({ ignoresEmbargo }) => ignoresEmbargo);
    this.isMoving = this.hasEmbargo || rules.some(({ newerMs, olderMs }) => (newerMs ?? olderMs) !== undefined);
    this.#embargoesMs = layers.map(({ embargoSeconds }) => (this.hasEmbargo ? embargoSeconds * 1_000 : 0));
    this.#hourMs = hourMs;
    this.#cutoffs = this.#cutoffsAt(hourMs);
  }

  get isEmpty(): boolean {
    return this.#clauses.length === 0;
  }

  decide(urlkey: string, timestamp: string): Decision {
    const clauses = this.#clausesFor(urlkey);
    const time = Number(timestamp);
    return { outcome: this.#outcome(clauses, time), rule: decidingClause(clauses, time)?.text };
  }

  /** The clauses of the URL without tracking parameters form further layers, in which they can only exclude. */
  #clausesFor(urlkey: string): readonly Clause[] {
    const own = this.#index.containing(urlkey);
    const [, plain] = withPlainKey(urlkey);
    if (plain === undefined) return own;
    const layers = this.#cutoffs.length;
    return [...own, ...this.#index.containing(plain).map((clause) => ({ ...clause, layer: clause.layer + layers }))];
  }

  hides(urlkey: string, timestamp: string | undefined): boolean {
    const clauses = this.#clausesFor(urlkey);
    return this.#timesOf(clauses, timestamp).some((time) => this.#outcome(clauses, time) !== "shown");
  }

  /** Like `hides`, but only by an `exclude` rule. @param isNamed - only by one that names an address other than `*` */
  excludes(urlkey: string, timestamp: string | undefined, isNamed = false): boolean {
    return withPlainKey(urlkey).some((key) => {
      const clauses = this.#index.containing(key);
      return this.#timesOf(clauses, timestamp).some((time) => {
        const rule = decidingClause(clauses, time)?.rule;
        return rule?.action === "exclude" && !(isNamed && rule.address === EVERY_ADDRESS);
      });
    });
  }

  /** Whether no capture of the URL is shown, now or after an embargo. */
  excludesAlways(urlkey: string): boolean {
    const clauses = this.#clausesFor(urlkey);
    return this.#timesOf(clauses, undefined).every((time) => this.#outcome(clauses, time) === "excluded");
  }

  /** The outcomes for these captures now, and in each later hour in which their ages may change one. */
  outcomesOverTime(
    captures: readonly { readonly urlkey: string; readonly timestamp: string }[],
  ): readonly (readonly Decision["outcome"][])[] {
    const covered = captures.map(({ urlkey, timestamp }) => ({ timestamp, clauses: this.#clausesFor(urlkey) }));
    const changes = covered.flatMap(({ timestamp, clauses }) => {
      const ages = [...this.#embargoesMs, ...clauses.flatMap(({ rule }) => [rule.newerMs ?? 0, rule.olderMs ?? 0])];
      const hours = ages.map((ageMs) => Math.floor((epochSecondsOf(timestamp) * 1_000 + ageMs) / HOUR_MS));
      return hours.flatMap((hour) => [hour - 1, hour, hour + 1].map((one) => one * HOUR_MS));
    });
    return [this.#hourMs, ...new Set(changes.filter((hourMs) => hourMs > this.#hourMs))].map((hourMs) =>
      covered.map(({ timestamp, clauses }) => {
        const moved = clauses.map((clause) => ({ ...clause, ...periodOf(clause.rule, hourMs) }));
        return this.#outcome(moved, Number(timestamp), this.#cutoffsAt(hourMs));
      }),
    );
  }

  #cutoffsAt(hourMs: number): readonly number[] {
    return this.#embargoesMs.map((embargoMs) => (embargoMs > 0 ? timeAt(hourMs - embargoMs) : LAST_TIME));
  }

  /** The same decisions as ranges that do not overlap. */
  ranges(): readonly HiddenCaptures[] {
    this.#ranges ??= this.#hiddenRanges();
    return this.#ranges;
  }

  #hiddenRanges(): readonly HiddenCaptures[] {
    const bounds = [keysBeginning(""), ...this.#clauses].flatMap(({ keyFrom, keyTo }) => [keyFrom || FIRST_KEY, keyTo]);
    const keys = [...new Set(bounds)].sort();
    return keys.slice(1).flatMap((keyTo, at) => {
      const keyFrom = keys[at] ?? "";
      return this.#hiddenTimes(this.#index.containing(keyFrom)).map((times) => ({ keyFrom, keyTo, ...times }));
    });
  }

  #hiddenTimes(clauses: readonly Clause[]): readonly Pick<HiddenCaptures, "timeFrom" | "timeTo">[] {
    const times = this.#timesOf(clauses, undefined).toSorted((one, other) => one - other);
    const isHidden = times.map((time) => this.#outcome(clauses, time) !== "shown");
    // Hidden periods start at the even ones, and end before the odd ones.
    const changes = times.filter((_time, at) => isHidden[at] !== (isHidden[at - 1] ?? false));
    return changes.flatMap((first, at) => {
      const last = (changes[at + 1] ?? LAST_TIME + 1) - 1;
      return at % 2 === 0 ? { timeFrom: timestampText(first), timeTo: timestampText(last) } : [];
    });
  }

  /** Without a timestamp: every time at which the decision may change. */
  #timesOf(clauses: readonly Clause[], timestamp: string | undefined): readonly number[] {
    if (timestamp !== undefined) return [Number(timestamp)];
    const embargoes = this.#cutoffs.map((cutoff) => cutoff + 1);
    const times = new Set([0, ...embargoes, ...clauses.flatMap(({ first, last }) => [first, last + 1])]);
    return [...times].filter((time) => time <= LAST_TIME);
  }

  #outcome(clauses: readonly Clause[], time: number, cutoffs = this.#cutoffs): Decision["outcome"] {
    if (decidingClause(clauses, time)?.rule.action === "exclude") return "excluded";
    if (!this.hasEmbargo) return "shown";
    const isExempt = (layer: number) =>
      clauses.some((clause) => clause.layer === layer && clause.rule.ignoresEmbargo && covers(clause, time));
    return cutoffs.every((cutoff, layer) => time <= cutoff || isExempt(layer)) ? "shown" : "embargo";
  }
}

const known = new WeakMap<CollectionRules, { readonly hour: number; readonly rules: RuleSet }>();

/** Cached for each object, because every request needs it. */
export function ruleSetOf(collection: Rules, now: Date): RuleSet {
  const hour = Math.floor(now.getTime() / HOUR_MS);
  const cached = known.get(collection);
  if (cached !== undefined && (cached.hour === hour || !cached.rules.isMoving)) return cached.rules;
  const rules = new RuleSet(collection, hour);
  known.set(collection, { hour, rules });
  return rules;
}

const covers = ({ first, last }: Clause, time: number): boolean => time >= first && time <= last;

function decidingClause(clauses: readonly Clause[], time: number): Clause | undefined {
  const best: (Clause | undefined)[] = [];
  for (const clause of clauses) {
    if (covers(clause, time) && clause.rank > (best[clause.layer]?.rank ?? -1)) best[clause.layer] = clause;
  }
  return best.find((clause) => clause?.rule.action === "exclude") ?? best.at(-1);
}

function clausesIn(
  { exclude, visibilityRules = [] }: CollectionRules,
  hourMs: number,
): readonly Omit<Clause, "layer">[] {
  return [
    ...exclude.flatMap((address) => clausesOfTyped(`exclude ${address}`, { ...UNKNOWN, address }, hourMs)),
    ...visibilityRules.flatMap((text) => {
      const rule = parseRule(text);
      return "cause" in rule ? overridingClauses(text, UNKNOWN, hourMs) : clausesOfTyped(text, rule, hourMs);
    }),
  ];
}

/** A mistyped exclusion also hides everything that it may mean. */
function clausesOfTyped(text: string, rule: VisibilityRule, hourMs: number): readonly Omit<Clause, "layer">[] {
  const wider = rule.action === "exclude" && rule.isLiteral !== true ? widerAddresses(rule.address) : [];
  return [
    ...clausesOf(text, rule, hourMs),
    ...wider.flatMap((address) => overridingClauses(text, { ...rule, address, isExact: false }, hourMs)),
  ];
}

/** The intended address is unknown, so it may be longer than that of any `allow` rule. */
function overridingClauses(text: string, rule: VisibilityRule, hourMs: number): readonly Omit<Clause, "layer">[] {
  return clausesOf(text, rule, hourMs).map((clause) => ({ ...clause, rank: Number.POSITIVE_INFINITY }));
}

function clausesOf(text: string, rule: VisibilityRule, hourMs: number): readonly Omit<Clause, "layer">[] {
  const { action, address, isExact, isLiteral = false } = rule;
  const period = periodOf(rule, hourMs);
  const tie = (isExact ? 4 : 0) + (hasPeriod(rule) ? 2 : 0) + (action === "exclude" ? 1 : 0);
  return prefixesOf(rule).flatMap((prefix) => {
    const below = action === "allow" && !isLiteral ? allowedKeys(address, prefix) : [keysBeginning(prefix)];
    const ranges = isExact ? keysOfPage(prefix) : below;
    return ranges.map((keys) => ({ ...keys, ...period, text, rule, rank: prefix.length * 8 + tie }));
  });
}

function prefixesOf({ action, address, isLiteral }: VisibilityRule): readonly string[] {
  if (isLiteral === true) return [address];
  if (address === EVERY_ADDRESS) return [""];
  const addresses = action === "exclude" ? readingsOf(address) : [address];
  return [...new Set(addresses.flatMap(excludedPrefixes))];
}

/** An `exclude` rule covers what it means at any time of the hour, an `allow` rule what it means throughout. */
function periodOf(rule: VisibilityRule, hourMs: number): Pick<Clause, "first" | "last"> {
  const { action, from, to, newerMs, olderMs } = rule;
  const [forFirst, forLast] = action === "exclude" ? [hourMs, hourMs + HOUR_MS] : [hourMs + HOUR_MS, hourMs];
  return {
    first: Math.max(Number(firstMoment(from ?? "")), newerMs === undefined ? 0 : timeAt(forFirst - newerMs)),
    last: Math.min(Number(lastMoment(to ?? "")), olderMs === undefined ? LAST_TIME : timeAt(forLast - olderMs)),
  };
}

const YEAR_ZERO_MS = Date.parse("0000-01-01T00:00:00Z");

function timeAt(epochMs: number): number {
  return Number(timestampOf(new Date(Math.max(epochMs, YEAR_ZERO_MS))));
}
