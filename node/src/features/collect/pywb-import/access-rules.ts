/**
 * Translates the access rules, the default access and the embargo of a pywb collection to visibility rules. Pure.
 *
 * In both systems the longest key decides. For each key, this finds the periods in which pywb hides its captures, and
 * writes `allow` for the key and `exclude` for each period. Where pywb's behaviour differs from what its settings say,
 * the one that hides more applies.
 */

import { RULE_LIMITS, rulesProblem } from "../../../contract/collections/visibility-rule.ts";
import { membersOf } from "../../../contract/settings/accept-entries.ts";
import type { PywbRule } from "./access-file.ts";
import type { Note, Unreadable } from "./notes.ts";
import { ALWAYS, CONDITIONS, conditionOf, intersection, optionsOf, type Period } from "./periods.ts";
import { addressOf, EVERY_KEY, isAbove, namesNotes } from "./rule-address.ts";

export interface PywbAccess {
  /** The rules of each file, in its order. */
  readonly files: readonly (readonly PywbRule[])[];
  /** As written in `config.yaml`. */
  readonly defaultAccess: unknown;
  readonly embargo: unknown;
}

export interface TranslatedAccess {
  readonly visibilityRules: readonly string[];
  readonly embargoDays: number;
  /** pywb leaves no trace of some hidden pages. */
  readonly isSilent: boolean;
  readonly notes: readonly Note[];
}

type Access = PywbRule["access"];

/** What applies to the captures of a key. */
interface Outcome {
  readonly key: string;
  readonly hidden: readonly Period[];
  /** Whether it lifts the embargo, at least in some period. */
  readonly lifts: boolean;
  /** The periods in which the embargo applies. */
  readonly embargoed: readonly Period[];
  /** Otherwise only its restrictions are taken over. */
  readonly mayAllow: boolean;
}

const OF_NOTES =
  "screenshots and texts of a page (urn:…) cannot be hidden without the page; write the rule for the page instead";

const isAllowing = (access: Access): boolean => access.startsWith("allow");

/** @param user - whose view to translate; absent: that of the public */
export function translateAccess(access: PywbAccess, user?: string): TranslatedAccess | Unreadable {
  const embargo = embargoOf(access.embargo);
  if ("unreadable" in embargo) return embargo;
  const notes: Note[] = [...embargo.notes];
  const fallback = fallbackOf(access.defaultAccess, notes);
  const all = access.files.flat();
  const byKey = rulesByKey(access.files, user);
  const outcomes = [...byKey.values()].map(([first, ...others]) =>
    outcomeOf([withDoubt(first, all), ...others], fallback, notes),
  );
  const ofNotes = outcomes.find(({ key, hidden }) => hidden.length > 0 && namesNotes(key));
  if (ofNotes !== undefined) return { unreadable: { where: byKey.get(ofNotes.key)?.[0].where ?? "", text: OF_NOTES } };
  const every = outcomes.find(({ key }) => key === EVERY_KEY);
  const base = baseOutcome(fallback, every, all, notes);
  const sorted = [
    base,
    ...outcomes.filter((one) => one !== every).sort((one, other) => (one.key < other.key ? -1 : 1)),
  ];
  const write = (chosen: readonly Outcome[]) => [...new Set(linesOf(chosen, embargo))];
  const complete = write(sorted);
  const visibilityRules = fits(complete) ? complete : write(withoutRedundant(sorted));
  if (!fits(visibilityRules)) return { unreadable: tooMany(visibilityRules) };
  const isSilent =
    access.defaultAccess === "exclude" || embargo.isSilent || all.some((rule) => rule.access === "exclude");
  return { visibilityRules, embargoDays: embargo.days, isSilent, notes: [...notes, ...userNotes(all, user)] };
}

function fallbackOf(written: unknown, notes: Note[]): Access {
  if (written === "allow" || written === "allow_ignore_embargo") return written;
  if (written !== "block" && written !== "exclude") {
    notes.push({ where: "default_access", text: "the value is unknown; pages without a rule are hidden" });
  }
  return "exclude";
}

interface Embargo {
  /** Becomes the embargo of the collection. */
  readonly days: number;
  /** The other periods, which become rules. */
  readonly periods: readonly Period[];
  readonly isSilent: boolean;
  readonly notes: readonly Note[];
}

/** An ArchiveNode cannot have a longer one. */
const MAX_EMBARGO_DAYS = 4_000;
const isEmbargo = ({ newerDays }: Period): boolean => newerDays !== undefined && newerDays <= MAX_EMBARGO_DAYS;

function embargoOf(written: unknown): Embargo | Unreadable {
  const { access = "exclude", ...fields } = membersOf(written);
  if (!written || access === "allow") return { days: 0, periods: [], isSilent: false, notes: [] };
  const names = CONDITIONS.filter((name) => Boolean(fields[name]));
  // YAML makes a number of a date without quotation marks, which pywb accepts here.
  const periods = names.flatMap((name) => {
    const value = fields[name];
    return conditionOf(name, typeof value === "number" ? String(value) : value)?.met ?? [];
  });
  if (periods.length === 0 || periods.length !== Object.values(fields).filter(Boolean).length) {
    const text =
      "write before or after with a date such as '20201226', or newer or older with years, months, weeks or days";
    return { unreadable: { where: "embargo", text } };
  }
  const text = `pywb applies only ${names[0]}; here ${names.join(" and ")} apply`;
  return {
    days: periods.find(isEmbargo)?.newerDays ?? 0,
    periods: periods.filter((period) => !isEmbargo(period)),
    isSilent: access === "exclude",
    notes: names.length > 1 ? [{ where: "embargo", text }] : [],
  };
}

type Rules = readonly [PywbRule, ...PywbRule[]];

/** The rules that can apply to the user. The first of a key is the one that pywb takes. */
function rulesByKey(files: PywbAccess["files"], user: string | undefined): ReadonlyMap<string, Rules> {
  const own = new Set(files.flat().flatMap((rule) => (rule.user === user && user !== undefined ? rule.key : [])));
  const byKey = new Map<string, Rules>();
  for (const file of files) {
    const applying = file.filter((rule) => rule.user === (own.has(rule.key) ? user : undefined));
    for (const [key, [first, ...rest]] of Map.groupBy(applying, (rule) => rule.key)) {
      if (first === undefined) continue;
      const known = byKey.get(key);
      // Files are merged by their lines, in reverse.
      const isFirst = known === undefined || first.line > known[0].line;
      byKey.set(key, isFirst ? [first, ...rest, ...(known ?? [])] : [...known, first, ...rest]);
    }
  }
  return byKey;
}

/** pywb ends its search at a key that sorts before the first label of the URL. A key without a comma is such a key. */
function withDoubt(rule: PywbRule, all: readonly PywbRule[]): PywbRule {
  if (rule.key.includes(",") || !all.some((other) => other !== rule && other.key.startsWith(rule.key))) return rule;
  return { doubt: "its key has no comma, and other keys begin with it", ...rule };
}

function outcomeOf([rule, ...ignored]: Rules, fallback: Access, notes: Note[]): Outcome {
  const { key, access, condition } = rule;
  // pywb's manual combines a rule that has a period with a `block` for the other times. pywb itself ignores that one.
  const restricting = ignored.filter((other) => !isAllowing(other.access));
  const isForOtherTimes = condition !== undefined && isAllowing(access);
  const parts: (readonly [Period, Access])[] = [
    [condition?.met ?? ALWAYS, access],
    ...(condition === undefined ? [] : [[condition.unmet, fallback] as const]),
    ...restricting.map(
      (other) => [other.condition?.met ?? (isForOtherTimes ? condition.unmet : ALWAYS), other.access] as const,
    ),
  ];
  const during = (isMeant: (one: Access) => boolean) => parts.flatMap(([period, one]) => (isMeant(one) ? period : []));
  const hidden = parts.some(([, one]) => isAllowing(one)) ? during((one) => !isAllowing(one)) : [ALWAYS];
  notes.push(...ignoredNotes(rule, ignored));
  const address = addressOf(key);
  notes.push(...ruleNotes(rule, address?.isSame, hidden));
  const mayAllow = address?.isSame === true && rule.doubt === undefined;
  const lifts = during((one) => one === "allow_ignore_embargo").length > 0;
  return { key, hidden, lifts, embargoed: during((one) => one === "allow"), mayAllow };
}

function ignoredNotes(rule: PywbRule, ignored: readonly PywbRule[]): readonly Note[] {
  const meaningOf = ({ access, condition }: PywbRule) => JSON.stringify([isAllowing(access) && access, condition]);
  return ignored
    .filter((other) => meaningOf(other) !== meaningOf(rule))
    .map(({ where, access }) => {
      const effect = isAllowing(access) ? "it is left out" : "here it applies as well";
      return { where, text: `pywb ignores this rule, because ${rule.where} has the same key; ${effect}` };
    });
}

function ruleNotes(
  { where, problem, doubt }: PywbRule,
  isSame: boolean | undefined,
  hidden: readonly Period[],
): Note[] {
  if (isSame === undefined) return [{ where, text: "no URL has this key, so it has no effect here or in pywb" }];
  const effect = hidden.length > 0 ? "here it hides the address, and allows nothing" : "it is left out";
  if (!isSame) return [{ where, text: `the key is not in canonical form, or too long; ${effect}` }];
  if (problem !== undefined) return [{ where, text: `${problem}; the address is hidden` }];
  return doubt === undefined ? [] : [{ where, text: `pywb can miss this rule, because ${doubt}; ${effect}` }];
}

/**
 * pywb stops searching at the first key of a smaller top-level domain. So beside other keys, `*,` applies only to some
 * URLs, and the default access to the others.
 */
function baseOutcome(fallback: Access, every: Outcome | undefined, all: readonly PywbRule[], notes: Note[]): Outcome {
  const hidden = isAllowing(fallback) ? [] : [ALWAYS];
  const lifts = fallback === "allow_ignore_embargo";
  const base = { key: EVERY_KEY, hidden, lifts, embargoed: fallback === "allow" ? [ALWAYS] : [], mayAllow: true };
  if (every === undefined) return base;
  if (every.mayAllow && all.every(({ key }) => key === EVERY_KEY)) return every;
  if (!isSameOutcome(every, base)) {
    const where = all.find(({ key }) => key === EVERY_KEY)?.where ?? "";
    const text = `beside other rules, pywb applies ${EVERY_KEY} only to some hosts; here it can only hide. Use default_access`;
    notes.push({ where, text });
  }
  const embargoed = [...base.embargoed, ...every.embargoed];
  return { ...base, hidden: [...hidden, ...every.hidden], lifts: lifts && every.lifts, embargoed };
}

const isAlways = (period: Period): boolean => optionsOf(period).length === 0;

function linesOf(outcomes: readonly Outcome[], embargo: Embargo): readonly string[] {
  const lifting = embargo.days === 0 ? [] : outcomes.filter(({ lifts, mayAllow }) => lifts && mayAllow);
  return outcomes.flatMap((outcome) => {
    const lifts = lifting.includes(outcome);
    // Here longer addresses inherit `ignore-embargo`. In pywb they do not.
    const isLifted = lifts || lifting.some((other) => isAbove(other.key, outcome.key));
    return linesOfKey(outcome, [...embargo.periods, ...(isLifted ? [{ newerDays: embargo.days }] : [])], lifts);
  });
}

/** @param embargo - the periods that the embargo of the collection does not hide for this key */
function linesOfKey({ key, hidden, embargoed, mayAllow }: Outcome, embargo: readonly Period[], lifts: boolean) {
  const address = addressOf(key)?.words;
  if (address === undefined) return [];
  if (hidden.some(isAlways)) return [`exclude ${address}`];
  const excluded = [...hidden, ...embargoed.flatMap((one) => embargo.flatMap((other) => intersection(one, other)))];
  const isNeeded = mayAllow && (key !== EVERY_KEY || lifts);
  return [
    ...(isNeeded ? [`allow ${address}${lifts ? " ignore-embargo" : ""}`] : []),
    ...excluded.map((period) => ["exclude", address, ...optionsOf(period)].join(" ")),
  ];
}

/** Leaves out the keys that change nothing. @param outcomes - sorted, so that a key follows those above it */
function withoutRedundant(outcomes: readonly Outcome[]): readonly Outcome[] {
  const above: Outcome[] = [];
  return outcomes.filter((outcome) => {
    while (above.length > 1 && !isAbove(above.at(-1)?.key ?? "", outcome.key)) above.pop();
    const nearest = above.at(-1);
    const isSure = outcome.mayAllow && nearest?.mayAllow === true;
    if (isSure && isSameOutcome(nearest, outcome)) return false;
    above.push(outcome);
    return true;
  });
}

function isSameOutcome(one: Outcome, other: Outcome): boolean {
  const textOf = ({ hidden, lifts, embargoed }: Outcome) => JSON.stringify([hidden, lifts, embargoed]);
  return textOf(one) === textOf(other);
}

const fits = (rules: readonly string[]): boolean => rules.length <= RULE_LIMITS.rules && !rulesProblem(rules);

function tooMany(rules: readonly string[]): Note {
  const limit = `a collection has at most ${RULE_LIMITS.rules} rules`;
  const problem = rules.length > RULE_LIMITS.rules ? limit : rulesProblem(rules)?.problem;
  return { where: "access rules", text: `they need ${rules.length} rules here, but ${problem}` };
}

function userNotes(all: readonly PywbRule[], translated: string | undefined): readonly Note[] {
  if (translated !== undefined) return [];
  return [...Map.groupBy(all, ({ user }) => user)].flatMap(([user, rules]) => {
    const text = `${rules.length === 1 ? "the rule" : `the ${rules.length} rules`} for the user ${user} cannot apply to this collection; --user ${user} adds a private one with them`;
    return user === undefined ? [] : { where: rules[0]?.where ?? "", text };
  });
}
