/** Kind SyncPolicy: which nodes exchange which collections with which peers, when and how fast. */
import type { Static } from "typebox";
import type { DeepReadonly, KindDefinition, KubernetesObject } from "./kind.ts";
import { cron, duration, labelSelector, nodeID, objectName, timeZone } from "./schema/formats.ts";
import { cronRule, selectorRule } from "./schema/meaning.ts";
import { boolean, type CelRule, cel, enumOf, integer, object, set, string } from "./schema/structure.ts";
import { TRANSFER_COLUMN } from "./schema/transfer-progress.ts";
import { MIRROR_RULES, mirror } from "./sync-policy/mirror.ts";
import { SyncPolicyStatusSchema } from "./sync-policy/status.ts";
import { conflict, failure, limits, replication, verification, windows } from "./sync-policy/transfer.ts";

const SPEC_RULES: readonly CelRule[] = [
  cel({
    id: "policy-node-selector-required",
    rule: "has(self.nodeSelector) || has(self.nodeName)",
    message: "nodeName or nodeSelector is required: name one ArchiveNode, or select several; {} matches all",
    fieldPath: ".nodeSelector",
    reason: "FieldValueRequired",
  }),
  cel({
    id: "policy-node-name-or-selector",
    rule: "!has(self.nodeName) || !has(self.nodeSelector)",
    message: "nodeName and nodeSelector exclude each other: remove one of them",
    fieldPath: ".nodeName",
    reason: "FieldValueForbidden",
  }),
  cel({
    id: "policy-peer-selector-required",
    rule: "has(self.peerSelector) || has(self.mirror) || has(self.peerIDs)",
    message:
      "peerIDs or peerSelector is required: name peers by node id, or select them; {} matches every FederationPeer",
    fieldPath: ".peerSelector",
    reason: "FieldValueRequired",
  }),
  cel({
    id: "policy-peer-ids-or-selector",
    rule: "!has(self.peerIDs) || !(has(self.peerSelector) || has(self.mirror))",
    message: "peerIDs, peerSelector and mirror exclude each other: keep one of them",
    fieldPath: ".peerIDs",
    reason: "FieldValueForbidden",
  }),
  cel({
    id: "policy-schedule-or-interval",
    rule: "has(self.schedule) != has(self.interval) || has(self.mirror)",
    message: "exactly one of schedule and interval must be set",
  }),
  ...MIRROR_RULES,
];

const collectionNames = (description: string, absent: string) =>
  set({ description, absent }, string({ description: "Name of a collection." }, { minLength: 1, maxLength: 63 }), {
    maxItems: 64,
  });

export const SyncPolicySpecSchema = object(
  {
    description:
      "What to exchange. Where two policies cover the same node, peer, collection and direction, the higher `priority` wins, then the older, then the lexically smaller name.",
    cel: SPEC_RULES,
  },
  {
    optional: {
      nodeName: objectName({
        description: "The one ArchiveNode of this namespace that runs the policy.",
        absent: "`nodeSelector` must be set.",
      }),
      nodeSelector: labelSelector({
        description: "Instead of `nodeName`: the ArchiveNodes of this namespace that run it; `{}` matches all.",
        absent: "`nodeName` must be set.",
        cel: [selectorRule("policy-node-selector-expressions", "nodeSelector")],
      }),
      peerIDs: set(
        {
          description:
            "The node ids of FederationPeers of this namespace. An id stays valid when the peer changes its key. Naming a peer does not approve it.",
          absent: "`peerSelector` or `mirror` must be set.",
        },
        nodeID({ description: "Node id." }),
        { minItems: 1, maxItems: 256 },
      ),
      peerSelector: labelSelector({
        description:
          "FederationPeers of this namespace; `{}` matches all. Discovered ones carry `archivestream.io/origin: discovered`.",
        absent: "`peerIDs` or `mirror` must be set.",
        cel: [selectorRule("policy-peer-selector-expressions", "peerSelector")],
      }),
      mirror,
      direction: enumOf(
        {
          description:
            "`Pull` fetches what is missing. `Announce` notifies the peer of new files within seconds; the peer fetches them immediately if one of its own policies with an `interval` covers them. `Both` does both.",
          absent: "`Pull`.",
        },
        ["Pull", "Announce", "Both"],
      ),
      collections: object(
        {
          description: "Which collections.",
          absent: "Every collection that both sides may exchange.",
        },
        {
          optional: {
            include: collectionNames("Only these. With an empty list, the policy is not accepted.", "All."),
            exclude: collectionNames("Never these; wins over `include`.", "None."),
          },
        },
      ),
      includeCopies: boolean({
        description: "Also takes the peers' public copies of other archives' files, except those of a blocked archive.",
        absent: "false: only what the peers collected themselves.",
      }),
      schedule: cron(cronRule("policy-schedule-form", "schedule"), {
        description: "When runs start, in `timeZone`.",
        absent: "`interval` or `mirror` must be set.",
      }),
      interval: duration({
        description:
          "Time between the starts of runs, `10s` to `1y`, which is 365 days here. Values outside this range are clamped.",
        absent: "`schedule` or `mirror` must be set.",
      }),
      timeZone: timeZone("policy-time-zone", "timeZone", "IANA name, for `schedule` and `windows`."),
      jitter: duration({
        description:
          "Maximum random delay of each run, except the first of an `interval`, so that nodes do not all start at the same time.",
        absent: "A tenth of the interval, at most `5m`; none for a `schedule`.",
      }),
      windows,
      limits,
      verification,
      conflict,
      failure,
      replication,
      priority: integer({ description: "Higher wins.", absent: "0." }, { minimum: -1000, maximum: 1000 }),
      mode: enumOf(
        {
          description: "`DryRun` copies nothing, and counts in `status.dryRun` what would be copied.",
          absent: "`Enforce`.",
        },
        ["Enforce", "DryRun"],
      ),
      suspend: boolean({ description: "Starts no runs, and stops running transfers.", absent: "false." }),
    },
  },
);

const conditionPath = (type: string, field: string) => `.status.conditions[?(@.type=="${type}")].${field}`;

export const SyncPolicyDefinition = {
  kind: "SyncPolicy",
  plural: "syncpolicies",
  singular: "syncpolicy",
  shortNames: ["spol"],
  description: "Which nodes exchange which collections with which peers.",
  spec: SyncPolicySpecSchema,
  status: SyncPolicyStatusSchema,
  columns: [
    { name: "Ready", type: "string", jsonPath: conditionPath("Ready", "status") },
    { name: "Nodes", type: "integer", jsonPath: ".status.matched.nodes" },
    { name: "Peers", type: "integer", jsonPath: ".status.matched.peers" },
    { name: "Direction", type: "string", jsonPath: ".spec.direction" },
    { name: "Schedule", type: "string", jsonPath: ".spec.schedule" },
    { name: "Interval", type: "string", jsonPath: ".spec.interval" },
    { name: "LastRun", type: "string", jsonPath: ".status.lastRun.result" },
    { name: "Suspended", type: "boolean", jsonPath: ".spec.suspend" },
    { name: "Age", type: "date", jsonPath: ".metadata.creationTimestamp" },
    { name: "Mirror", type: "string", jsonPath: ".status.mirror.state" },
    TRANSFER_COLUMN,
    { name: "Reason", type: "string", jsonPath: conditionPath("Ready", "reason"), priority: 1 },
  ],
} as const satisfies KindDefinition;

export type SyncPolicySpec = DeepReadonly<Static<typeof SyncPolicySpecSchema>>;
export type SyncPolicyStatus = DeepReadonly<Static<typeof SyncPolicyStatusSchema>>;
export type SyncPolicy = KubernetesObject<"SyncPolicy", SyncPolicySpec, SyncPolicyStatus>;
