/** The operations on policies. */
import Type, { type Static } from "typebox";
import type { ChangeDetails } from "../../../archive/edits/audit-log.ts";
import { type PolicySetting, PolicySettingSchema, UserPolicySchema } from "../../../contract/settings/policies.ts";
import type { FederationEditors } from "../../../federation/settings/editors.ts";
import { POLICY_FIELDS, policyFieldsOf } from "../../../model/input/policy-fields.ts";
import { operationsWith } from "../../../operations/operation.ts";
import { NoResult, OwnerSchema } from "../../../operations/setting-operations.ts";
import type { Services } from "../../services.ts";
import { typedFields } from "../peers/schemas.ts";
import { PolicyRowSchema, policyRows, stoppedPeerRow } from "./policy-rows.ts";

/** A stopped node has no progress, and does not know the collections of its configuration file. */
interface Needs extends Partial<Pick<Services, "policyProgress" | "collectionList">> {
  readonly federation: FederationEditors;
}

const operation = operationsWith<Needs>();
const OfPolicy = Type.Object({ name: PolicySettingSchema.properties.name });
const PolicyViewSchema = Type.Object({ policy: PolicySettingSchema, owner: OwnerSchema });
type PolicyView = Static<typeof PolicyViewSchema>;

const OF_POLICY = {
  whenStopped: "federation",
  output: PolicyViewSchema,
  version: {
    key: "name",
    read: ({ federation }: Needs, { name }: Static<typeof OfPolicy>): PolicySetting | undefined =>
      federation.settings.policies.find(({ key }) => key === name)?.value,
  },
} as const;

const add = operation({
  ...OF_POLICY,
  summary: "Create a policy",
  description: "Fails if a different policy has the name.",
  input: UserPolicySchema,
  localOnly: ["uid", "request"],
  run: async ({ federation }, policy, { author }) => {
    await federation.policies.add(policy, author);
    return viewOf(federation, policy.name);
  },
  audit: saved,
});

export const POLICY_OPERATIONS = {
  "policy-add": add,
  // A node of an earlier release would ignore what it does not know of `policy-add`, and so execute a dry run.
  "policy-create": add,
  "policy-save": operation({
    ...OF_POLICY,
    summary: "Create or replace a policy",
    description: "`createdMs` is ignored.",
    input: UserPolicySchema,
    localOnly: ["uid", "request"],
    run: async ({ federation }, policy, { author }) => {
      await federation.policies.replace(policy, author);
      return viewOf(federation, policy.name);
    },
    audit: saved,
    http: "PUT /api/v1/policies/:name",
    sentBack: { at: ["policy"] },
  }),
  "policy-set": operation({
    ...OF_POLICY,
    summary: "Change some settings of a policy",
    input: Type.Object({ ...OfPolicy.properties, fields: typedFields(POLICY_FIELDS) }),
    run: async ({ federation }, { name, fields }, { author }) => {
      await federation.policies.change(name, fields, author);
      return viewOf(federation, name);
    },
    audit: saved,
  }),
  "policy-remove": operation({
    ...OF_POLICY,
    summary: "Remove a policy, and keep the files that it copied",
    input: OfPolicy,
    output: NoResult,
    run: ({ federation }, { name }, { author }) => federation.policies.remove(name, author),
    preview: async ({ federation: { policies, names }, policyProgress }, { name }) => {
      const { peers = [] } = policies.editable(name);
      const running = ((await policyProgress?.list()) ?? []).flatMap((row) => (row.name === name ? row.peer : []));
      const ids = [...new Set([...peers, ...running])].filter((id) => id !== "all");
      return {
        partners: ids.map((nodeId) => ({ nodeId, name: names.of(nodeId), effect: "not-followed" })),
        notes: [{ code: "entry-removed", subject: name }, { code: "copies-kept" }],
        canUndo: true,
      };
    },
    audit: ({ name }) => ({ action: "remove-policy", subject: name }),
    http: "DELETE /api/v1/policies/:name",
  }),
  "policy-show": operation.readOnly({
    ...OF_POLICY,
    summary: "The settings of a policy",
    input: OfPolicy,
    run: async ({ federation }, { name }) => viewOf(federation, name),
    http: "GET /api/v1/policies/:name",
  }),
  "policy-show-all": operation.readOnly({
    whenStopped: "federation",
    summary: "The settings of all policies",
    output: Type.Array(PolicyViewSchema),
    run: async ({ federation }) => federation.settings.policies.map(({ value, owner }) => ({ policy: value, owner })),
    http: { route: "GET /api/v1/policies", list: { name: "policies", keyOf: ({ policy }) => policy.name } },
  }),
  "policy-list": operation.readOnly({
    whenStopped: "federation",
    summary: "The progress of each policy, by peer and collection",
    output: Type.Array(PolicyRowSchema),
    run: async ({ federation: { settings, names }, policyProgress: sync, collectionList }) => {
      const own = policyRows(
        settings.policies.map(({ value }) => value),
        (await sync?.list()) ?? [],
        collectionList?.all().map(({ name }) => name),
        settings.current(),
        sync?.policies().dryRuns,
      );
      const rows = [...own, ...(sync?.stopped.all() ?? []).map(stoppedPeerRow)];
      return rows.map((row) => (row.peer === "all" ? row : { ...row, peer_name: names.of(row.peer) }));
    },
    http: {
      route: "GET /api/v1/policy-progress",
      list: { name: "progress", keyOf: ({ name, peer, collection }) => `${name}/${peer}/${collection}` },
    },
  }),
};

function viewOf({ policies }: FederationEditors, name: string): PolicyView {
  const { value, owner } = policies.get(name);
  return { policy: value, owner };
}

function saved(_input: unknown, { policy }: PolicyView): ChangeDetails {
  return { action: "save-policy", subject: `${policy.name} ${JSON.stringify(policyFieldsOf(policy)).slice(0, 500)}` };
}
