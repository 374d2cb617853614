/** The settings of a collection that users edit in the browser and through the API. */

import { isIP } from "node:net";
import Type, { type Static } from "typebox";
import Value from "typebox/value";
import type { TypingMistake } from "../input/typed-address.ts";
import { CollectionConfigSchema, mistypedRule, RESERVED_COLLECTION_NAMES } from "../settings/collections.ts";
import { bareMinutesIn } from "./bare-minutes.ts";
import { type CollectionRules, CollectionRulesSchema, MAX_EXCLUSIONS, MAX_NETWORKS } from "./collection-rules.ts";
import { exclusionProblem } from "./exclusions.ts";
import { isViewOfArchives } from "./replay-path.ts";
import { RULE_LIMITS, type RuleProblem, rulesProblem } from "./visibility-rule.ts";

export const CollectionDescriptionSchema = Type.Object({
  title: Type.String({ maxLength: 200, default: "", description: "Shown instead of the name" }),
  text: Type.String({ maxLength: 10_000, default: "", description: "What the collection holds, as plain text" }),
  language: Type.String({
    pattern: "^([A-Za-z]{2,8}(-[A-Za-z0-9]{1,8})*)?$",
    maxLength: 35,
    default: "",
    description: "Language of title and text, such as `en` or `de-AT`",
  }),
  contact: Type.String({
    maxLength: 300,
    default: "",
    description: "Contact for readers: an e-mail address or a URL",
  }),
  licence: Type.Optional(Type.String({ maxLength: 300, description: "Terms of use: the name of a licence, or a URL" })),
  isFeatured: Type.Optional(Type.Boolean({ description: "Whether the home page shows it first, and larger" })),
  isSilent: Type.Optional(
    Type.Boolean({
      description: "Whether hidden pages are reported to readers as not archived",
    }),
  ),
});
export type CollectionDescription = Static<typeof CollectionDescriptionSchema>;

export const NO_DESCRIPTION: CollectionDescription = { title: "", text: "", language: "", contact: "" };

/** The configuration accepts these, but the archive's own paths begin with some of them. */
const MORE_RESERVED: ReadonlySet<string> = new Set([...RESERVED_COLLECTION_NAMES, "all", "web", "save", "search"]);

export interface CollectionProblem {
  readonly kind:
    | NameProblem
    | "exclusion-invalid"
    | `mistyped-${TypingMistake}`
    | "network-invalid"
    | `too-many-${"networks" | "exclusions" | "rules"}`
    | `rule-${RuleProblem["cause"]}`;
  /** The rejected input. */
  readonly value: string;
}

export type NameProblem = "name-invalid" | "name-reserved";

/** For a new collection of users, a public name, or a name that the archive chooses. An existing one is never refused. */
export function newNameProblem(name: string): NameProblem | undefined {
  if (!Value.Check(CollectionConfigSchema.properties.name, name)) return "name-invalid";
  return MORE_RESERVED.has(name) || isViewOfArchives(name) ? "name-reserved" : undefined;
}

/**
 * Why a collection cannot have this name or these rules; `undefined` when it can.
 *
 * @param name - of a new collection
 */
export function collectionProblem(name: string | undefined, rules: CollectionRules): CollectionProblem | undefined {
  const kind = name === undefined ? undefined : newNameProblem(name);
  return kind === undefined ? rulesProblemOf(rules) : { kind, value: name ?? "" };
}

function rulesProblemOf(rules: CollectionRules): CollectionProblem | undefined {
  const { visibilityRules = [] } = rules;
  if (rules.exclude.length > MAX_EXCLUSIONS) return { kind: "too-many-exclusions", value: String(MAX_EXCLUSIONS) };
  if (visibilityRules.length > RULE_LIMITS.rules) return { kind: "too-many-rules", value: String(RULE_LIMITS.rules) };
  const rule = rulesProblem(visibilityRules);
  if (rule !== undefined)
    return { kind: `rule-${rule.cause}`, value: (visibilityRules[rule.index] ?? "").slice(0, 200) };
  const ambiguous = visibilityRules.find((line) => bareMinutesIn({ visibilityRules: line }) !== undefined);
  if (ambiguous !== undefined) return { kind: "rule-duration", value: ambiguous.slice(0, 200) };
  const exclusion = rules.exclude.find((line) => exclusionProblem(line) !== undefined);
  if (exclusion !== undefined) return { kind: "exclusion-invalid", value: exclusion.slice(0, 80) };
  const mistyped = mistypedRule(rules);
  if (mistyped !== undefined) return { kind: `mistyped-${mistyped.cause}`, value: mistyped.address.slice(0, 80) };
  const rooms = rules.networks ?? [];
  const network = rooms.find((line) => !isNetwork(line));
  if (network !== undefined) return { kind: "network-invalid", value: network.slice(0, 80) };
  return rooms.length > MAX_NETWORKS ? { kind: "too-many-networks", value: String(MAX_NETWORKS) } : undefined;
}

function isNetwork(text: string): boolean {
  return Value.Check(CollectionRulesSchema.properties.networks, [text]) && isIP(text.replace(/\/\d+$/, "")) !== 0;
}
