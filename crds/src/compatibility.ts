/**
 * Compatibility check between a released CustomResourceDefinition and the next one: valid objects must stay valid, and
 * their clients must keep working. Additions are allowed; the changes listed here are not.
 */
import type { CustomResourceDefinition, CustomResourceDefinitionVersion } from "./manifest.ts";
import { DURATION, GO_DURATION } from "./schema/durations.ts";
import { type JsonSchema, walk } from "./schema/json-schema.ts";
import { followsFromPattern, matchesRule, WHOLE_BYTES } from "./schema/pattern-rules.ts";

export interface Incompatibility {
  readonly path: string;
  readonly change: string;
}

/** Lowering or adding one of these rejects values that were valid. */
const UPPER_BOUNDS = ["maxLength", "maxItems", "maxProperties", "maximum"];
/** Raising or adding one of these rejects values that were valid. */
const LOWER_BOUNDS = ["minLength", "minItems", "minProperties", "minimum"];
/** Any change rejects some values, or changes how writers merge or how stored objects read. */
const FIXED = [
  "type",
  "format",
  "pattern",
  "default",
  "x-kubernetes-list-type",
  "x-kubernetes-map-type",
  "x-kubernetes-int-or-string",
  "x-kubernetes-preserve-unknown-fields",
];
/** Patterns that accept everything that a released one accepts, by the released one. This cannot be computed. */
const WIDER_PATTERNS: ReadonlyMap<unknown, string> = new Map([
  ["^[0-9a-f]{64}$", "^[0-9a-fA-F]{64}$"],
  [GO_DURATION, DURATION],
  ["^[0-9]{1,3}[smh]$", "^([0-9]{1,3}[smh]|[1-3]?[0-9]d|[0-5]w)$"],
]);
/** Rules that accept the same values as a released one, by the released one. */
const REWRITTEN_RULES: ReadonlyMap<string, string> = new Map([["!string(self).matches('[num]$')", WHOLE_BYTES]]);

/** Everything in `next` that breaks users of `released`; empty means that it may be published. */
export function incompatibilities(
  released: CustomResourceDefinition,
  next: CustomResourceDefinition,
): readonly Incompatibility[] {
  return [
    ...changed("names", withoutAdditions(released), withoutAdditions(next)),
    ...released.spec.versions.flatMap((before) => {
      const after = next.spec.versions.find((version) => version.name === before.name);
      if (after?.served !== true) return [{ path: before.name, change: "version no longer served" }];
      return [...subresourceChanges(before, after), ...schemaChanges(before, after)];
    }),
  ];
}

/** Short names may be added; the rest of the names is in users' scripts and RBAC rules. */
function withoutAdditions({ spec }: CustomResourceDefinition): object {
  const { kind, plural, singular } = spec.names;
  return { group: spec.group, scope: spec.scope, kind, plural, singular };
}

function subresourceChanges(
  before: CustomResourceDefinitionVersion,
  after: CustomResourceDefinitionVersion,
): readonly Incompatibility[] {
  return [
    ...changed("subresources.status", before.subresources.status, after.subresources.status),
    ...(before.subresources.scale === undefined
      ? []
      : changed("subresources.scale", before.subresources.scale, after.subresources.scale)),
  ];
}

function changed(path: string, before: unknown, after: unknown): readonly Incompatibility[] {
  return JSON.stringify(before) === JSON.stringify(after) ? [] : [{ path, change: "changed" }];
}

function schemaChanges(
  before: CustomResourceDefinitionVersion,
  after: CustomResourceDefinitionVersion,
): readonly Incompatibility[] {
  const now = new Map(walk(after.schema.openAPIV3Schema).map(({ path, schema }) => [path, schema]));
  return walk(before.schema.openAPIV3Schema).flatMap(({ path, schema }) => {
    const next = now.get(path);
    const at = path === "" ? "." : path;
    if (next === undefined) return [{ path: at, change: "field removed" }];
    return fieldChanges(schema, next).map((change) => ({ path: at, change }));
  });
}

function fieldChanges(before: JsonSchema, after: JsonSchema): readonly string[] {
  // An enum was replaced by a string with a pattern.
  if (before.enum !== undefined && after.enum === undefined)
    return before.enum.filter((value) => !acceptsValue(after, value)).map((value) => `enum value ${value} removed`);
  return [
    ...FIXED.filter((keyword) => !isKept(keyword, before[keyword], after[keyword])).map(
      (keyword) => `${keyword} changed`,
    ),
    ...UPPER_BOUNDS.filter((keyword) => bound(after, keyword, Infinity) < bound(before, keyword, Infinity)).map(
      tightened,
    ),
    ...LOWER_BOUNDS.filter((keyword) => bound(after, keyword, -Infinity) > bound(before, keyword, -Infinity)).map(
      tightened,
    ),
    ...mapKeyChange(before, after),
    ...enumChanges(before, after),
    ...added(after.required, before.required).map((name) => `${name} became required`),
    ...added(
      rulesOf(after),
      rulesOf(before).flatMap((rule) => [rule, REWRITTEN_RULES.get(rule) ?? rule]),
    )
      .filter((rule) => !followsFromPattern(rule, after) && !keepsReleasedRule(rule, before))
      .filter((rule) => !acceptsReleased(rule, before, after))
      .map((rule) => `rule added or changed: ${rule}`),
  ];
}

function isKept(keyword: string, before: unknown, after: unknown): boolean {
  const isWidened = keyword === "pattern" && after !== undefined && WIDER_PATTERNS.get(before) === after;
  return isWidened || JSON.stringify(before) === JSON.stringify(after);
}

const tightened = (keyword: string) => `${keyword} tightened`;

function bound(schema: JsonSchema, keyword: string, absent: number): number {
  const value = schema[keyword];
  return typeof value === "number" ? value : absent;
}

function mapKeyChange(before: JsonSchema, after: JsonSchema): readonly string[] {
  const keys = "x-kubernetes-list-map-keys";
  return JSON.stringify(before[keys]) === JSON.stringify(after[keys]) ? [] : [`${keys} changed`];
}

function enumChanges(before: JsonSchema, after: JsonSchema): readonly string[] {
  if (after.enum === undefined) return [];
  if (before.enum === undefined) return ["enum added"];
  return added(before.enum, after.enum).map((value) => `enum value ${value} removed`);
}

function rulesOf(schema: JsonSchema): readonly string[] {
  return ((schema["x-kubernetes-validations"] ?? []) as readonly { rule: string }[]).map(({ rule }) => rule);
}

/** Whether values that match the released patterns are checked by a released rule, and only by that. */
function keepsReleasedRule(rule: string, before: JsonSchema): boolean {
  const ofFields = Object.entries(before.properties ?? {}).map(
    ([name, { pattern }]) =>
      typeof pattern === "string" && `(!has(self.${name}) || self.${name}.matches(r'${pattern}'))`,
  );
  const isReleasedValue = before["pattern"] ? matchesRule(before["pattern"]) : ofFields.filter(Boolean).join(" && ");
  return rulesOf(before).some((released) => rule.startsWith(`${isReleasedValue} ? ${released} : `));
}

/** Whether a new rule only adds alternatives to a released one, or applies only where a new field is set. */
function acceptsReleased(rule: string, before: JsonSchema, after: JsonSchema): boolean {
  // The conditional operator binds less tightly than `||`.
  if (outsideParentheses(rule).includes("?")) return false;
  return isForNewField(rule, before, after) || rulesOf(before).some((released) => rule.startsWith(`${released} || `));
}

/** The field is in the rule's object, or one level below. */
function isForNewField(rule: string, before: JsonSchema, after: JsonSchema): boolean {
  const [, own] = /^!has\(self\.(\w+)\) \|\| /.exec(rule) ?? [];
  if (own !== undefined) return isAbsentInReleased(own, before, after);
  const [, , parent = "", field = ""] =
    /^!\(has\((self|oldSelf)\.(\w+)\) && has\(\1\.\2\.(\w+)\)\) \|\| /.exec(rule) ?? [];
  const [released, next] = [before.properties?.[parent], after.properties?.[parent]];
  return released !== undefined && next !== undefined && isAbsentInReleased(field, released, next);
}

/** A rule with quoted parentheses is returned whole. */
function outsideParentheses(rule: string): string {
  const literals = rule.match(/'[^']*'|"[^"]*"/g) ?? [];
  if (rule.includes("\\") || literals.some((literal) => /[()]/.test(literal))) return rule;
  const shorter = rule.replace(/\([^()]*\)/g, "");
  return shorter === rule ? rule : outsideParentheses(shorter);
}

/** An unknown name may be the key of a map or an escaped keyword, and a default is set in stored objects too. */
function isAbsentInReleased(field: string, before: JsonSchema, after: JsonSchema): boolean {
  const schema = after.properties?.[field];
  if (schema === undefined || schema["default"] !== undefined) return false;
  const hadAnyFields = before["additionalProperties"] ?? before["x-kubernetes-preserve-unknown-fields"];
  return !hadAnyFields && !Object.hasOwn(before.properties ?? {}, field);
}

function acceptsValue(schema: JsonSchema, value: string): boolean {
  const { type, pattern } = schema;
  const fits = typeof pattern !== "string" || new RegExp(pattern).test(value);
  return type === "string" && fits && value.length <= bound(schema, "maxLength", Infinity);
}

/** Items of `list` that are not in `reference`. */
function added(list: readonly string[] = [], reference: readonly string[] = []): readonly string[] {
  return list.filter((value) => !reference.includes(value));
}
