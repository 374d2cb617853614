/**
 * The cases in which policies copy files between three archives. A is the source. B is its partner, and copies from it. C is
 * B's partner, and copies from B, or from both. A federation is how they relate, and each case is one collection in it. Pure.
 */
import { randomFrom } from "../../testkit/seeded-random.ts";

export type Name = "A" | "B" | "C";
export type Holder = "B" | "C";
export type Level = "Public" | "Federation" | "Private";
/** Relative to the first run of the policies. */
export type When = "before" | "after";

export const NAMES = ["A", "B", "C"] as const;
export const HOLDERS = ["B", "C"] as const;

export interface Federation {
  /** In a chain, A and C do not know each other. In a triangle, C trusts A. */
  readonly shape: "chain" | "triangle";
  /** A's whitelist. */
  readonly whitelist: "has C" | "lacks C" | "loses C";
  readonly block?: { readonly by: "A" | "C"; readonly when: When };
}

/** These cover one page of a file. */
export const OF_A_PAGE = ["page", "erasure", "exclusion", "embargo"] as const;
const RESTRICTIONS = [...OF_A_PAGE, "file", "file to trash", "federation", "private", "collection to trash"] as const;
export type Restriction = (typeof RESTRICTIONS)[number];

/** The level that a holder declares first, and the one to which it widens its collection after the copy. */
type Declared = readonly [Level, Level?];
const HOLDER_LEVELS: readonly Readonly<Record<Holder, Declared>>[] = [
  { B: ["Public"], C: ["Public"] },
  { B: ["Public"], C: ["Federation", "Public"] },
  { B: ["Federation"], C: ["Federation"] },
  { B: ["Federation", "Public"], C: ["Federation", "Public"] },
  { B: ["Private", "Public"], C: ["Federation"] },
];

/** C's policy. It always selects B. */
export interface Policy {
  readonly selectsA: boolean;
  readonly includeCopies: boolean;
}
export const POLICIES: readonly Policy[] = [false, true].flatMap((selectsA) =>
  [false, true].map((includeCopies) => ({ selectsA, includeCopies })),
);

export interface Case {
  readonly source: Level;
  readonly holders: Readonly<Record<Holder, Declared>>;
  readonly policy: Policy;
  readonly restriction?: { readonly kind: Restriction; readonly when: When };
}

const WHENS = ["before", "after"] as const;

const withBlocks = (federation: Federation): readonly Federation[] => [
  federation,
  ...(["A", "C"] as const).flatMap((by) => WHENS.map((when) => ({ ...federation, block: { by, when } }))),
];

export const FEDERATIONS: readonly Federation[] = [
  ...withBlocks({ shape: "chain", whitelist: "lacks C" }),
  ...withBlocks({ shape: "triangle", whitelist: "has C" }),
  ...withBlocks({ shape: "triangle", whitelist: "lacks C" }),
  { shape: "triangle", whitelist: "loses C" },
];

/** A restriction matters only if it narrows the source, and if somebody could copy without it. */
function isDistinct({ shape }: Federation, { source, holders, policy, restriction }: Case): boolean {
  if (policy.selectsA && shape === "chain") return false;
  if (restriction === undefined || source === "Public") return true;
  if (source === "Private" || restriction.kind === "federation") return false;
  return holders.B[0] !== "Public" || (holders.C[0] !== "Public" && policy.selectsA);
}

export function casesIn(federation: Federation): readonly Case[] {
  const restrictions = [{}, ...RESTRICTIONS.flatMap((kind) => WHENS.map((when) => ({ restriction: { kind, when } })))];
  return (["Public", "Federation", "Private"] as const)
    .flatMap((source) => HOLDER_LEVELS.map((holders) => ({ source, holders })))
    .flatMap((levels) => POLICIES.map((policy) => ({ ...levels, policy })))
    .flatMap((one) => restrictions.map((restriction) => ({ ...one, ...restriction })))
    .filter((one) => isDistinct(federation, one));
}

/**
 * Divides the cases into rounds. The first has every combination of levels and restriction, and the further ones repeat these
 * with C's other policies.
 */
export function roundsIn(federation: Federation): readonly (readonly Case[])[] {
  const groups = Map.groupBy(casesIn(federation), ({ policy: _policy, ...rest }) => JSON.stringify(rest));
  // The offset gives each restriction all policies in each round.
  const rotated = [...groups.values()].map((cases, index) =>
    cases.map((_one, round) => cases[(round + index + FEDERATIONS.indexOf(federation)) % cases.length]),
  );
  return POLICIES.map((_policy, round) => rotated.flatMap((cases) => cases[round] ?? []));
}

/** The same seed gives the same cases. It prefers restrictions after the copy, because they have more effects. */
export function drawn(federation: Federation, count: number, seed: number): readonly Case[] {
  const random = randomFrom(seed + FEDERATIONS.indexOf(federation));
  const weightOf = ({ restriction }: Case): number => (restriction?.when === "after" ? 3 : 1);
  return casesIn(federation)
    .map((one) => ({ one, place: random() / weightOf(one) }))
    .sort((first, second) => first.place - second.place)
    .slice(0, count)
    .map(({ one }) => one);
}

/** Without characters that have a meaning in `-t`. */
export function nameOfFederation({ shape, whitelist, block }: Federation): string {
  const blocks = block ? `${block.by} blocks ${block.by === "A" ? "C" : "A"} ${block.when}` : "no block";
  return shape === "chain" ? `chain, ${blocks}` : `triangle, whitelist ${whitelist}, ${blocks}`;
}

export const nameOfPolicy = ({ selectsA, includeCopies }: Policy): string =>
  `from ${selectsA ? "A and B" : "B"}${includeCopies ? " with copies" : ""}`;

export function nameOfCase({ source, holders, policy, restriction }: Case): string {
  const levels = HOLDERS.map((holder) => `${holder} ${holders[holder].join(" then ")}`).join(", ");
  const restricted = restriction ? `${restriction.kind} ${restriction.when}` : "no restriction";
  return `A ${source}, ${levels}, C ${nameOfPolicy(policy)}, ${restricted}`;
}

/** @throws {Error} there is none of that name */
export function named<T>(all: readonly T[], nameOf: (one: T) => string, name: string): T {
  const found = all.find((one) => nameOf(one) === name);
  if (found === undefined) throw new Error(`"${name}" is not in the enumeration`);
  return found;
}
