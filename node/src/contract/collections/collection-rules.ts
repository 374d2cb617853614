/** Who may read a collection and what of it, and how two such settings are compared and combined. Pure. */
import Type, { type Static } from "typebox";
import Value from "typebox/value";
import { type PresentId, sameId } from "../identity/present-id.ts";
import { type CollectionCosts, costsOf } from "./collection-costs.ts";
import { type Custody, custodyOf, isAsNarrow, narrowerCustody, readableCustody } from "./custody.ts";
import {
  EVERY_ADDRESS,
  exclusionFor,
  parseRule,
  RULE_LIMITS,
  restrictionIn,
  rulesProblem,
  wordsOf,
} from "./visibility-rule.ts";

export const MAX_NETWORKS = 64;
export const MAX_EXCLUSIONS = 1_000;

export const CollectionRulesSchema = Type.Object({
  access: Type.Union([Type.Literal("Public"), Type.Literal("Federation"), Type.Literal("Private")], {
    description:
      "Who may read it: everyone (`Public`), trusted peers and users with a role in it (`Federation`), or only those users (`Private`). The access token has all roles. " +
      "A mirror can be read only if it is `Public`.",
  }),
  embargoSeconds: Type.Integer({
    minimum: 0,
    "x-absent": "0",
    description:
      "Captures younger than this are hidden. Whole files then need the role `contributor`; at a mirror, no role suffices. 0: no embargo.",
  }),
  exclude: Type.Array(Type.String({ minLength: 1, maxLength: 2048 }), {
    maxItems: MAX_EXCLUSIONS,
    "x-absent": "none",
    description:
      "URLs to hide: a URL or URL prefix, a host, `*.example.org`, or a SURT prefix. Whole files then " +
      "need the role `contributor`; at a mirror, no role suffices.",
  }),
  visibilityRules: Type.Optional(
    Type.Array(Type.String({ minLength: 1, maxLength: 2200 }), {
      maxItems: RULE_LIMITS.rules,
      "x-absent": "none",
      description:
        "Allow lists, exceptions and periods, such as `exclude *` and `allow example.org to=2015`. " +
        "See [Visibility rules](../curate/restrict.md#allow-lists-exceptions-and-periods).",
    }),
  ),
  networks: Type.Optional(
    Type.Array(
      Type.String({ pattern: "^([0-9.]+/([12]?[0-9]|3[0-2])|[0-9a-fA-F:]+/([0-9]{1,2}|1[01][0-9]|12[0-8]))$" }),
      {
        maxItems: MAX_NETWORKS,
        description:
          "Networks from which anyone may read the collection, such as those of reading rooms: `192.0.2.0/24`. " +
          "See [Reading rooms](../curate/restrict.md#reading-rooms).",
        "x-absent": "none",
      },
    ),
  ),
});
export type CollectionRules = Static<typeof CollectionRulesSchema>;

type StoredCollection = CollectionRules & Custody & CollectionCosts;

/** Shows no capture to anyone, in every release. */
export const CLOSED_RULES: CollectionRules = { access: "Private", embargoSeconds: 365_000 * 86_400, exclude: [] };

export const areClosed = (rules: CollectionRules): boolean => rules.embargoSeconds >= CLOSED_RULES.embargoSeconds;

/** Stored for a deleted collection. Released nodes see a closed collection, so they keep its name, too. */
export const DELETED_COLLECTION = { ...CLOSED_RULES, isDeleted: true } as const;

export function isDeletedCollection(stored: unknown): boolean {
  return typeof stored === "object" && stored !== null && "isDeleted" in stored && stored.isDeleted === true;
}

/** `stored` is what `storedRules` returned before the deletion. */
const TrashedSchema = Type.Object({ trashed: Type.Object({ deletedAt: Type.String(), stored: Type.Unknown() }) });
type Trashed = Static<typeof TrashedSchema>["trashed"];

/** Stored for a collection in the trash. Released nodes see a closed collection, and never erase it. */
export const trashedCollection = (trashed: Trashed) => ({ ...CLOSED_RULES, trashed });

export function trashedIn(stored: unknown): Trashed | undefined {
  return Value.Check(TrashedSchema, stored) ? stored.trashed : undefined;
}

const STRICTNESS: Readonly<Record<CollectionRules["access"], number>> = { Public: 0, Federation: 1, Private: 2 };

/** Only the members of the rules, without empty optional lists. */
export function rulesOf(rules: CollectionRules): CollectionRules {
  const { access, embargoSeconds, exclude, visibilityRules = [], networks = [] } = rules;
  return {
    access,
    embargoSeconds,
    exclude,
    ...(visibilityRules.length === 0 ? {} : { visibilityRules }),
    ...(networks.length === 0 ? {} : { networks }),
  };
}

/** Whether some captures may be hidden from those who may read the collection. */
export function hidesCaptures(rules: CollectionRules): boolean {
  return rules.embargoSeconds > 0 || excludesCaptures(rules);
}

/** Whether anyone may be denied anything. */
export function isRestricted(rules: CollectionRules): boolean {
  return rules.access !== "Public" || hidesCaptures(rules);
}

/**
 * Nobody may read more under the result than under either. It has all exclusions of both. An `allow` rule stays if both
 * have it, or if the other one has nothing that it could lift.
 */
export function stricterRules(one: CollectionRules, other: CollectionRules): CollectionRules {
  const kept = (own: CollectionRules, beside: CollectionRules): readonly string[] =>
    linesOf(own).filter(isCompatibleWith(beside));
  const rules = rulesOf({
    access: STRICTNESS[other.access] > STRICTNESS[one.access] ? other.access : one.access,
    embargoSeconds: Math.max(one.embargoSeconds, other.embargoSeconds),
    exclude: [...new Set([...one.exclude, ...other.exclude])],
    visibilityRules: [...new Set([...kept(one, other), ...kept(other, one)])],
    networks: networksOfBoth(one, other),
  });
  return fitsLimits(rules) ? rules : { ...CLOSED_RULES, exclude: one.exclude };
}

/** `stricterRules`, and only the custodians and holders of both. @returns `undefined` if `own` is strict enough */
export function tightened(
  own: StoredCollection,
  required: CollectionRules & Custody,
  presentId: PresentId = sameId,
): StoredCollection | undefined {
  const isStrict = areAsStrict(own, required);
  if (isStrict && isAsNarrow(own, required, presentId)) return undefined;
  const rules = isStrict ? rulesOf(own) : stricterRules(own, required);
  return { ...rules, ...narrowerCustody(own, required, presentId), ...costsOf(own) };
}

/** Whether access level `ours` admits readers that `theirs` does not. */
export function isWider(ours: CollectionRules["access"], theirs: CollectionRules["access"]): boolean {
  return STRICTNESS[ours] < STRICTNESS[theirs];
}

/** Whether `rules` let nobody read what `required` hides. Rules are compared as text, so it may err towards no. */
export function areAsStrict(rules: CollectionRules, required: CollectionRules): boolean {
  const excluded = new Set(exclusionsOf(rules));
  return (
    STRICTNESS[rules.access] >= STRICTNESS[required.access] &&
    rules.embargoSeconds >= required.embargoSeconds &&
    exclusionsOf(required).every((line) => excluded.has(line)) &&
    linesOf(rules).every(isCompatibleWith(required)) &&
    (required.access === "Public" || (rules.networks ?? []).every((network) => required.networks?.includes(network)))
  );
}

/** Whether a new collection inherits `earlier`. Private is enough to end that, so that staff can review the files. */
export function inheritsRules(rules: CollectionRules, earlier: CollectionRules): boolean {
  return !areAsStrict(rules, { access: "Private", embargoSeconds: 0, exclude: [] }) && !areAsStrict(rules, earlier);
}

/** The lines because of which `areAsStrict(after, before)` is false: removed exclusions, and new exceptions. */
export function liftedLines(before: CollectionRules, after: CollectionRules) {
  const [excluded, isCompatible] = [new Set(exclusionsOf(after)), isCompatibleWith(before)];
  return {
    exclusions: exclusionsOf(before).filter((line) => !excluded.has(line)),
    allows: linesOf(after).filter((line) => !isCompatible(line)),
  };
}

/**
 * The collection in the members that released nodes know, at least as strict: every `exclude` rule hides its address at
 * all times, and no `allow` rule applies.
 */
export function releasedRules<C extends CollectionRules>(collection: C): Omit<C, "visibilityRules"> {
  const { visibilityRules = [], ...released } = collection;
  const exclude = new Set(collection.exclude);
  for (const text of visibilityRules) {
    const rule = parseRule(restrictionIn(text) ?? "");
    if (!("cause" in rule)) exclude.add(exclusionFor(rule));
  }
  if (exclude.size === collection.exclude.length && visibilityRules.length === 0) return released;
  if (!exclude.has(EVERY_ADDRESS) && exclude.size <= MAX_EXCLUSIONS) return { ...released, exclude: [...exclude] };
  return { ...released, ...CLOSED_RULES, exclude: collection.exclude, ...(collection.networks && { networks: [] }) };
}

/** For journals and backups. Released nodes read only the outer members, which are at least as strict. */
export function storedRules(rules: StoredCollection): StoredCollection & { readonly exactRules?: CollectionRules } {
  const exactRules = rulesOf(rules);
  const stored = exactRules.visibilityRules === undefined ? exactRules : { ...releasedRules(exactRules), exactRules };
  return { ...stored, ...custodyOf(rules), ...costsOf(rules) };
}

/** Reads what `storedRules` returned. If this version cannot read the exact rules, the outer members apply. */
export function fromStoredRules(stored: unknown): StoredCollection | undefined {
  if (!Value.Check(CollectionRulesSchema, stored)) return undefined;
  const exact = "exactRules" in stored ? stored.exactRules : undefined;
  const others = stored as Custody & CollectionCosts;
  return { ...rulesOf(fitsLimits(exact) ? exact : stored), ...readableCustody(others), ...costsOf(others) };
}

function fitsLimits(rules: unknown): rules is CollectionRules {
  return Value.Check(CollectionRulesSchema, rules) && rulesProblem(rules.visibilityRules ?? []) === undefined;
}

const isAllow = (line: string): boolean => line.trimStart().startsWith("allow");

function excludesCaptures({ exclude, visibilityRules = [] }: CollectionRules): boolean {
  return exclude.length > 0 || !visibilityRules.every(isAllow);
}

function linesOf({ visibilityRules = [] }: CollectionRules): readonly string[] {
  return visibilityRules.map((text) => wordsOf(text).join(" "));
}

function exclusionsOf(rules: CollectionRules): readonly string[] {
  return [...rules.exclude.map((address) => `exclude ${address}`), ...linesOf(rules).filter((line) => !isAllow(line))];
}

/** The test whether a rule can show nothing that `other` hides. */
function isCompatibleWith(other: CollectionRules): (line: string) => boolean {
  const shared = new Set(linesOf(other));
  const hasExclusions = excludesCaptures(other);
  return (line) => {
    if (!isAllow(line) || shared.has(line)) return true;
    const rule = parseRule(line);
    return !hasExclusions && !("cause" in rule) && !(rule.ignoresEmbargo && other.embargoSeconds > 0);
  };
}

/** A public collection can be read from every network. */
function networksOfBoth(one: CollectionRules, other: CollectionRules): string[] {
  if (other.access === "Public") return one.networks ?? [];
  if (one.access === "Public") return other.networks ?? [];
  return (one.networks ?? []).filter((network) => other.networks?.includes(network));
}
