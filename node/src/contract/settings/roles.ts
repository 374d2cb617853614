/** Entries of the kind `roles`: which users of the OpenID provider get which role. */
import Type, { type Static } from "typebox";
import type { EntryKind } from "./entry-kind.ts";
import { NAME } from "./fields.ts";

export const RoleRuleSchema = Type.Object({
  group: Type.Optional(
    Type.String({
      minLength: 1,
      maxLength: 256,
      description: "Name, path or id of a group at the provider. `*`: everyone with an account there.",
      "x-absent": "the rule grants nothing",
    }),
  ),
  role: Type.Union([Type.Literal("reader"), Type.Literal("contributor"), Type.Literal("administrator")], {
    description: "Role of its users: see [Roles](../operate/login.md#roles).",
  }),
  collection: Type.Optional(
    Type.String({ ...NAME, description: "Only in this collection.", "x-absent": "in the whole archive" }),
  ),
});

/** A rule of users names the provider that it was made for. Those of other owners are declared together with theirs. */
const RoleEntrySchema = Type.Object({
  ...RoleRuleSchema.properties,
  issuer: Type.Optional(Type.String({ maxLength: 2048 })),
});

export type RoleRule = Static<typeof RoleEntrySchema>;

/** Groups of two providers have nothing in common but their names. */
export function isForProvider(rule: RoleRule, issuer: string | undefined): boolean {
  return rule.issuer === undefined || rule.issuer === issuer;
}

export const EVERY_ACCOUNT = "*";

interface OwnedRule {
  readonly value: RoleRule;
  readonly owner: string;
}

/** Users are asked whether they mean every account, and their rule is then stored without a group. Nobody else is asked. */
export const lacksGroup = ({ value, owner }: OwnedRule): boolean => owner !== "user" && value.group === undefined;

/** The rules that grant something, with no group for every account. */
export function rulesInEffect(rules: readonly OwnedRule[], issuer: string | undefined): readonly RoleRule[] {
  return rules
    .filter((one) => isForProvider(one.value, issuer) && !lacksGroup(one))
    .map(({ value, owner }) => {
      const { group, ...rest } = value;
      return owner !== "user" && group === EVERY_ACCOUNT ? rest : value;
    });
}

/** Every account is `null` for all owners, so that a declared rule overrides that of a user. One that grants nothing does not. */
function groupKey(group: unknown, issuer: unknown): unknown {
  if (issuer !== undefined) return group ?? null;
  return group === EVERY_ACCOUNT ? null : (group ?? "");
}

/** The role is part of the key, so lowering one removes a rule. Restores and promotions keep removals. */
export const ROLES: EntryKind<RoleRule> = {
  schema: RoleEntrySchema,
  editKind: "login-role",
  keyOf: ({ group, issuer, role, collection = null }) => JSON.stringify([groupKey(group, issuer), role, collection]),
  mayRepeat: true,
  collectionOf: ({ collection }) => collection,
  // Ignoring a misspelt `collection` would grant the role everywhere.
  problemOf: (rule) => {
    const unknown = Object.keys(rule).find((name) => !Object.hasOwn(RoleEntrySchema.properties, name));
    return unknown === undefined
      ? undefined
      : { path: `/${unknown}`, problem: "unknown field; the rule grants nothing" };
  },
  fallback: () => undefined,
};
