/** Kind FederationGroup: an ArchiveNode founds a group of archives, or joins one. */

import type { Static } from "typebox";
import { FederationGroupStatusSchema } from "./federation-group/status.ts";
import type { DeepReadonly, KindDefinition, KubernetesObject } from "./kind.ts";
import { durationRangeRule } from "./schema/durations.ts";
import {
  displayName,
  duration,
  groupName,
  labelName,
  nodeID,
  objectName,
  quantity,
  reference,
} from "./schema/formats.ts";
import { wholeBytesRule } from "./schema/meaning.ts";
import { atomicList, boolean, type CelRule, cel, enumOf, object, set, string } from "./schema/structure.ts";

const joins = (self: string) => `(has(${self}.invitationRef) || has(${self}.join))`;

const SPEC_RULES: readonly CelRule[] = [
  cel({
    id: "group-one-way-to-join",
    rule: "!(has(self.invitationRef) && has(self.join))",
    message: "an archive joins in one way: remove invitationRef or join",
    fieldPath: ".join",
    reason: "FieldValueForbidden",
  }),
  cel({
    id: "group-founder-fields",
    rule: `!${joins("self")} || !(has(self.members) || has(self.gracePeriod))`,
    message: "only the founder sets members and gracePeriod: remove them, or remove invitationRef and join",
    reason: "FieldValueForbidden",
  }),
  cel({
    id: "group-role-stays",
    rule: `${joins("self")} == ${joins("oldSelf")}`,
    message: "a FederationGroup either founds or joins for good: restore invitationRef and join, or create a new one",
    reason: "FieldValueForbidden",
  }),
  cel({
    id: "group-archive-stays",
    rule: "self.nodeRef == oldSelf.nodeRef && (has(self.groupName) ? self.groupName : '') == (has(oldSelf.groupName) ? oldSelf.groupName : '')",
    message: "nodeRef and groupName are immutable: restore them, or create a new FederationGroup",
    reason: "FieldValueForbidden",
  }),
];

const flag = (description: string) => boolean({ description, absent: "false." });

const inCluster = (description: string, kind: string) =>
  object(
    { description, atomic: true },
    {
      required: { name: objectName({ description: `Name of the ${kind}.` }) },
      optional: { namespace: labelName({ description: "Its namespace.", absent: "This namespace." }) },
    },
  );

const addresses = atomicList(
  { description: "With `nodeID`: where it is reached, in order.", absent: "It connects by itself." },
  string(
    { description: "https URL of its federation port, or its web address." },
    {
      maxLength: 2048,
      pattern: "^https://[^/?#@\\s]+(/[^?#\\s]*)?$",
      expected: "a URL that begins with https://, without a user, query or fragment",
    },
  ),
  { maxItems: 8 },
);

const site = displayName(
  {
    description: "Its institution or site. Copies go to different ones where possible.",
    absent: "It counts as a separate site.",
  },
  63,
);

const oneArchive = (id: string, field: string) =>
  cel({
    id,
    rule: "has(self.nodeRef) != has(self.nodeID)",
    message: `${field} must have exactly one of nodeRef and nodeID`,
  });

const leave = (id: string, field: string) =>
  object(
    {
      description:
        "Leaves the group, after the copies that the archive keeps are verified elsewhere. The state is then `Left`.",
      absent: "It stays.",
      cel: [
        cel({
          id: `${id}-new-owner`,
          rule: "(self.collections == 'HandOver') == has(self.to)",
          message: `${field}.to is required with HandOver, and not allowed otherwise`,
        }),
      ],
    },
    {
      required: {
        collections: enumOf(
          { description: "Whether its own collections stay with their holders, are taken back, or get a new owner." },
          ["Keep", "Withdraw", "HandOver"],
        ),
      },
      optional: {
        to: object(
          { description: "With `HandOver`: the new owner.", cel: [oneArchive(`${id}-to-one-of`, `${field}.to`)] },
          {
            optional: {
              nodeRef: inCluster("An ArchiveNode that the founder's manifest names.", "ArchiveNode"),
              nodeID: nodeID({ description: "Node id of any member." }),
            },
          },
        ),
        deleteCopies: flag("Deletes the copies that it kept for others, once they are verified elsewhere."),
      },
    },
  );

const members = atomicList(
  {
    description:
      "For the founder: archives that are members without an invitation. The ArchiveNodes of this namespace approve all of them.",
    absent: "Only invited archives.",
  },
  object(
    {
      description: "One archive.",
      cel: [
        oneArchive("group-member-one-of", "each item of members"),
        cel({
          id: "group-member-fields",
          rule: "has(self.nodeID) ? !has(self.space) : !has(self.addresses)",
          message: "in members, addresses needs nodeID, and space needs nodeRef: an outside archive sets its own space",
        }),
        cel({
          id: "group-member-needs-space",
          rule: "has(self.space) || !(has(self.site) || has(self.leave))",
          message: "in members, site and leave need space: set it, or set them in the member's own FederationGroup",
        }),
      ],
    },
    {
      optional: {
        nodeRef: inCluster(
          "An ArchiveNode of this cluster. One in another namespace needs its own FederationGroup with `join.groupRef`.",
          "ArchiveNode",
        ),
        nodeID: nodeID({ description: "Instead of `nodeRef`: the node id of any archive." }),
        addresses,
        space: quantity({
          description:
            "What an ArchiveNode of this namespace offers. It then needs no object of its own, and shares `approve`, `approveAll`, `confirmRemovals`, `show`, `fullText` and `consent` with the founder. Ignored if it has such an object, or is in another namespace.",
          absent: "It needs a FederationGroup of its own.",
          cel: [wholeBytesRule("group-member-space-bytes", "members[].space")],
        }),
        site,
        leave: leave("group-member-leave", "members[].leave"),
      },
    },
  ),
  { maxItems: 199 },
);

const join = object(
  {
    description: "Joins a group whose founder lists this archive.",
    absent: "Without `invitationRef`, the archive founds the group.",
    cel: [
      cel({
        id: "group-join-one-of",
        rule: "has(self.groupRef) ? !(has(self.nodeID) || has(self.groupName) || has(self.addresses)) : has(self.nodeID) && has(self.groupName)",
        message: "join must have either groupRef alone, or nodeID and groupName",
      }),
    ],
  },
  {
    optional: {
      groupRef: inCluster(
        "The founder's FederationGroup in this cluster. An archive in another namespace approves all members, including invited ones, when it joins, and later only ArchiveNodes of the founder's namespace.",
        "FederationGroup",
      ),
      nodeID: nodeID({ description: "Instead of `groupRef`: the founder's node id." }),
      groupName: groupName({ description: "With `nodeID`: the founder's name for the group." }),
      addresses,
    },
  },
);

const consent = object(
  {
    description: "Which changes made by the owners of collections are accepted in advance.",
    absent: "Each of these changes needs consent.",
  },
  {
    optional: {
      deletions: flag("Deletes the files that an owner withdraws, after 30 days."),
      fewerCopies: flag("Deletes copies that are no longer needed, after 30 days."),
      opening: flag("Accepts rules that show more, and the end of withdrawals, except for adoptions and moved files."),
      handovers: flag(
        "Follows a handover to a member that this archive has approved. Adoptions still need confirmation.",
      ),
    },
  },
);

export const FederationGroupSpecSchema = object(
  { description: "The archive, what it offers, and how it gets into the group.", cel: SPEC_RULES },
  {
    required: {
      nodeRef: reference({ description: "The ArchiveNode that founds or joins the group. Immutable." }),
      space: quantity({
        description: "What it offers for the collections of other members. Its volume or bucket needs that room.",
        cel: [wholeBytesRule("group-space-bytes", "space")],
      }),
    },
    optional: {
      groupName: groupName({
        description:
          "Name of the group at the archive, as in `spec.collections[].group` of the ArchiveNode. Immutable.",
        absent: "`metadata.name`.",
      }),
      site,
      invitationRef: reference({
        description: "Joins with the invitation in the key `invitation` of this Secret.",
        absent: "Without `join`, the archive founds the group.",
      }),
      join,
      members,
      gracePeriod: duration({
        description:
          "For the founder: how long a member may be away until its copies are replaced; at most `1y`. Members that joined with a longer period keep that, except those that `members[].space` configures.",
        absent: "`7d`.",
        cel: [durationRangeRule("group-grace-range", "gracePeriod", { min: "1s", max: "8784h" })],
      }),
      approve: set(
        {
          description:
            "Members to approve, besides those that were listed when the archive joined. An approved member is a trusted peer, and may keep restricted collections.",
          absent: "None.",
        },
        nodeID({ description: "Node id." }),
        { maxItems: 200 },
      ),
      approveAll: flag("Approves every present or future member on which nobody has decided."),
      confirmRemovals: set(
        {
          description: "Members that lose their access to the archive as soon as the coordinator has removed them.",
          absent:
            "A member that another archive removes keeps its access until an administrator of this archive confirms the removal.",
        },
        nodeID({ description: "Node id." }),
        { maxItems: 200 },
      ),
      show: enumOf(
        {
          description: "How the public collections that it keeps for others appear on its own site.",
          absent: "`Unlisted`: they can be searched and read.",
        },
        ["Unlisted", "Listed", "Hidden"],
      ),
      fullText: boolean({
        description:
          "`false`: the text of the copies that it keeps for others is not indexed, except that of divided collections.",
        absent: "true.",
      }),
      consent,
      leave: leave("group-leave", "leave"),
    },
  },
);

const ROOT_RULES: readonly CelRule[] = [
  cel({
    id: "group-object-name",
    rule: "self.metadata.name.size() <= 63 && !self.metadata.name.contains('.')",
    message: "metadata.name must have at most 63 characters and no dot, because it names the group in the archive",
  }),
];

const ready = (field: string) => `.status.conditions[?(@.type=="Ready")].${field}`;

export const FederationGroupDefinition = {
  kind: "FederationGroup",
  plural: "federationgroups",
  singular: "federationgroup",
  shortNames: ["fgroup"],
  description: "A group of archives that keep each other's collections: an ArchiveNode founds it, or joins it.",
  spec: FederationGroupSpecSchema,
  status: FederationGroupStatusSchema,
  rootRules: ROOT_RULES,
  columns: [
    { name: "Archive", type: "string", jsonPath: ".spec.nodeRef.name" },
    { name: "Ready", type: "string", jsonPath: ready("status") },
    { name: "State", type: "string", jsonPath: ".status.state" },
    { name: "Members", type: "string", jsonPath: ".status.members.summary", description: "Connected, of all." },
    { name: "Space", type: "string", jsonPath: ".status.space.summary", description: "Used, of what all offer." },
    { name: "Collections", type: "integer", jsonPath: ".status.collections.total" },
    { name: "AtRisk", type: "integer", jsonPath: ".status.collections.atRisk" },
    { name: "Age", type: "date", jsonPath: ".metadata.creationTimestamp" },
    { name: "Coordinator", type: "string", jsonPath: ".status.coordinator.name", priority: 1 },
    { name: "Reason", type: "string", jsonPath: ready("reason"), priority: 1 },
  ],
} as const satisfies KindDefinition;

export type FederationGroupSpec = DeepReadonly<Static<typeof FederationGroupSpecSchema>>;
export type FederationGroupStatus = DeepReadonly<Static<typeof FederationGroupStatusSchema>>;
export type FederationGroup = KubernetesObject<"FederationGroup", FederationGroupSpec, FederationGroupStatus>;
