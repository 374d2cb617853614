/** The operations on the rules that give roles to the groups of the OpenID provider. */

import { createHash } from "node:crypto";
import Type from "typebox";
import type { ChangeDetails } from "../../../../archive/edits/audit-log.ts";
import type { Entry } from "../../../../archive/settings/settings.ts";
import { noCollection } from "../../../../contract/message-phrases.ts";
import { entryKey } from "../../../../contract/settings/accept-entries.ts";
import {
  EVERY_ACCOUNT,
  isForProvider,
  lacksGroup,
  type RoleRule,
  RoleRuleSchema,
} from "../../../../contract/settings/roles.ts";
import { OperationError } from "../../../../operations/errors.ts";
import { operationsWith } from "../../../../operations/operation.ts";
import { entryRemoved } from "../../../../operations/preview.ts";
import { OwnerSchema } from "../../../../operations/setting-operations.ts";
import { checkNewEntry, invalidField } from "../../../../web/requests/entry-forms.ts";
import { withoutUndefined } from "../../../../web/ui/typed-values.ts";
import type { FeatureNeeds } from "../needs.ts";

const operation = operationsWith<FeatureNeeds>();

const Id = Type.Object({ id: Type.String({ maxLength: 64, description: "Id of the rule" }) });
const RULE = {
  ...RoleRuleSchema.properties,
  group: Type.Optional(
    Type.String({
      minLength: 1,
      maxLength: 256,
      description:
        "Name, path or id of a group at the provider. A user's rule without it, and a declared one with `*`, mean every account",
    }),
  ),
};
const RuleSchema = Type.Object({
  ...Id.properties,
  ...RULE,
  owner: OwnerSchema,
  isInEffect: Type.Boolean({
    description: "False if the rule was made for another provider, or is declared without a group",
  }),
});

export const LOGIN_ROLE_OPERATIONS = {
  "login-role-list": operation.readOnly({
    summary: "The rules that give roles to accounts of the OpenID provider",
    output: Type.Array(RuleSchema),
    run: async (needs) => needs.settings.entries("roles").map((entry) => viewOf(needs, entry)),
    http: { route: "GET /api/v1/login-roles", list: { name: "rules", keyOf: ({ id }) => id } },
  }),
  "login-role-show": operation.readOnly({
    summary: "One rule that gives a role",
    input: Id,
    output: RuleSchema,
    run: async (needs, { id }) => viewOf(needs, entryOf(needs, id)),
    http: "GET /api/v1/login-roles/:id",
  }),
  "login-role-add": operation({
    summary: "Give a role to a group of the OpenID provider",
    description: "A rule that exists stays as it is. To change a role, add the new rule and then remove the old one.",
    input: Type.Object({
      ...RULE,
      everyone: Type.Optional(
        Type.Boolean({ description: "Required instead of `group`, so that a forgotten group does not admit everyone" }),
      ),
    }),
    output: Type.Object({ ...RuleSchema.properties, isNew: Type.Boolean({ description: "It did not exist before" }) }),
    run: async (needs, { group, role, collection, everyone = false }, { author }) => {
      const { settings, openId, collectionList } = needs;
      if ((group !== undefined) === everyone || group === EVERY_ACCOUNT)
        throw invalid("either enter a group, or choose every account");
      if (collection !== undefined && !collectionList.all().some(({ name }) => name === collection))
        throw invalid(`there is ${noCollection(collection)}`);
      if (openId === undefined) throw invalid("no OpenID provider is configured");
      const rule: RoleRule = withoutUndefined({ group, role, collection, issuer: openId.issuer });
      const key = entryKey("roles", rule);
      const before = settings.get("roles", key);
      if (before === undefined) checkNewEntry(settings, "roles", key);
      // A rule that was made for a former provider is replaced.
      const isNew = before === undefined || !isForProvider(before.value, openId.issuer);
      if (isNew) await settings.save("roles", rule, author);
      return { ...viewOf(needs, entryOf(needs, ruleId(key))), isNew };
    },
    audit: (_input, rule) => (rule.isNew ? { action: "add-role", ...describe(rule) } : undefined),
    http: "POST /api/v1/login-roles",
  }),
  "login-role-remove": operation({
    summary: "Remove a rule that gives a role",
    input: Id,
    output: RuleSchema,
    run: async (needs, { id }, { author }) => {
      const entry = entryOf(needs, id);
      await needs.settings.remove("roles", entry.key, author);
      return viewOf(needs, entry);
    },
    preview: async (needs, { id }) => {
      const entry = entryOf(needs, id);
      needs.settings.checkOwner("roles", entry.key);
      return entryRemoved(describe(viewOf(needs, entry)).subject, true);
    },
    audit: (_input, rule) => ({ action: "remove-role", ...describe(rule) }),
    http: { route: "DELETE /api/v1/login-roles/:id", status: 204 },
  }),
};

/** The key of a rule contains the name of a group, which is too long for a path. */
export function ruleId(key: string): string {
  return createHash("sha256").update(key).digest("hex").slice(0, 32);
}

function entryOf({ settings }: FeatureNeeds, id: string): Entry<RoleRule> {
  const entry = settings.entries("roles").find(({ key }) => ruleId(key) === id);
  if (entry === undefined) throw new OperationError("ENTRY_UNKNOWN", { noun: "login-role", name: id });
  return entry;
}

function viewOf({ openId }: FeatureNeeds, { key, value, owner }: Entry<RoleRule>) {
  const { group, role, collection } = value;
  return {
    id: ruleId(key),
    group,
    role,
    collection,
    owner,
    isInEffect: isForProvider(value, openId?.issuer) && !lacksGroup({ value, owner }),
  };
}

function describe({ group, role, collection }: ReturnType<typeof viewOf>): Omit<ChangeDetails, "action"> {
  return { collection, subject: `${group ?? "(every account)"}: ${role}` };
}

function invalid(problem: string): Error {
  return invalidField("roles", "", problem);
}
