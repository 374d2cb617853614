/** Kind FederationPeer: a remote node, configured by a user, connected by an invitation or a group, or discovered by gossip. */
import type { Static } from "typebox";
import { FEDERATION_PEER_CONDITIONS, type FederationPeerConditionType } from "./conditions.ts";
import type { DeepReadonly, KindDefinition, KubernetesObject } from "./kind.ts";
import {
  address,
  conditions,
  count,
  displayName,
  groupName,
  labelName,
  labelSelector,
  nodeID,
  objectName,
  observedGeneration,
  reference,
  sequence,
  time,
} from "./schema/formats.ts";
import { peerAddressRules, selectorRule } from "./schema/meaning.ts";
import {
  atomicList,
  boolean,
  type CelRule,
  cel,
  enumOf,
  integer,
  mapList,
  object,
  set,
  string,
} from "./schema/structure.ts";

const CONDITION_TYPES = Object.keys(FEDERATION_PEER_CONDITIONS) as FederationPeerConditionType[];

const originOf = (self: string) => `(has(${self}.origin) ? ${self}.origin : 'Authored')`;
const isDiscovered = "has(self.origin) && self.origin == 'Discovered'";
const isOther = "(has(self.protocol) && self.protocol != 'asfp')";

const SPEC_RULES: readonly CelRule[] = [
  cel({
    id: "peer-id-or-ref",
    rule: "!(has(self.nodeID) && has(self.nodeRef))",
    message:
      "a peer must not have two identities: remove nodeRef (remote node) or nodeID (ArchiveNode of this cluster)",
  }),
  cel({
    id: "peer-ref-has-no-endpoints",
    rule: "!(has(self.nodeRef) && has(self.endpoints))",
    message: "the operator knows the address of nodeRef: remove endpoints, or use nodeID instead of nodeRef",
    fieldPath: ".endpoints",
    reason: "FieldValueForbidden",
  }),
  cel({
    id: "peer-node-id-immutable",
    rule: "!has(oldSelf.nodeID) || (has(self.nodeID) && self.nodeID == oldSelf.nodeID)",
    message: "nodeID is immutable once set: restore it, or create a new FederationPeer",
    fieldPath: ".nodeID",
    reason: "FieldValueForbidden",
  }),
  cel({
    id: "peer-origin-immutable",
    rule: `${originOf("self")} == ${originOf("oldSelf")}`,
    message: "origin is immutable: restore it, or create a new FederationPeer",
    fieldPath: ".origin",
    reason: "FieldValueForbidden",
  }),
  cel({
    id: "discovered-sets-no-suspend",
    rule: `!(${isDiscovered}) || !has(self.suspend)`,
    message: "suspend is not for discovered peers: remove it, or set admission to Blocked",
    fieldPath: ".suspend",
    reason: "FieldValueForbidden",
  }),
  cel({
    id: "discovered-sets-no-node-selector",
    rule: `!(${isDiscovered}) || !has(self.nodeSelector)`,
    message: "nodeSelector is for authored peers: remove it, or write an authored peer with this nodeID",
    fieldPath: ".nodeSelector",
    reason: "FieldValueForbidden",
  }),
  cel({
    id: "approved-needs-identity",
    rule: `has(self.nodeID) || has(self.nodeRef) || (has(self.admission) ? self.admission != 'Approved' : (${isDiscovered})) || has(self.invitationRef) || ${isOther}`,
    message:
      "an approved peer needs an identity: set nodeID, nodeRef or invitationRef, or set admission to Pending to learn the id from its address",
    fieldPath: ".nodeID",
    reason: "FieldValueRequired",
  }),
  cel({
    id: "invitation-is-the-identity",
    rule: `!has(self.invitationRef) || (!has(self.nodeID) && !has(self.nodeRef) && (!has(self.origin) || self.origin == 'Authored'))`,
    message: "the invitation identifies the peer: remove nodeID, nodeRef and origin, or remove invitationRef",
    fieldPath: ".invitationRef",
    reason: "FieldValueForbidden",
  }),
  cel({
    id: "node-name-or-selector",
    rule: "!has(self.nodeName) || (!has(self.nodeSelector) && (!has(self.origin) || self.origin == 'Authored'))",
    message: "nodeName is for authored peers without a nodeSelector: remove one of them",
    fieldPath: ".nodeName",
    reason: "FieldValueForbidden",
  }),
  cel({
    id: "invited-by-one-node",
    rule: "!has(self.invitedBy) || (has(self.origin) && self.origin == 'Invited' && has(self.nodeID) && !has(self.nodeSelector))",
    message:
      "invitedBy needs origin Invited and a nodeID, and excludes nodeSelector: for other ArchiveNodes, write an authored peer with this nodeID",
    fieldPath: ".invitedBy",
    reason: "FieldValueForbidden",
  }),
  cel({
    id: "member-peer-only-shows",
    rule: "!has(self.membership) || (has(self.origin) && self.origin == 'Group' && has(self.nodeID) && !(has(self.admission) || has(self.endpoints) || has(self.trust) || has(self.weight) || has(self.roles) || has(self.suspend) || has(self.nodeSelector) || has(self.displayName)))",
    message:
      "a peer with membership only shows a member of a group: approve it in the FederationGroup; to block it, or for other settings, create a FederationPeer with this nodeID",
    reason: "FieldValueForbidden",
  }),
  cel({
    id: "other-archive-needs-url",
    rule: "!has(self.protocol) || self.protocol == 'asfp' || has(self.url)",
    message: "the protocols memento and cdx need an address: set url",
    fieldPath: ".url",
    reason: "FieldValueRequired",
  }),
  ...Object.entries({ url: "url", "replay-url": "replayURL", pace: "requestsPerMinute" }).map(([id, field]) =>
    cel({
      id: `${id}-needs-other-protocol`,
      rule: `!has(self.${field}) || ${isOther}`,
      message: `${field} needs the protocol memento or cdx: set that, or remove ${field}`,
      fieldPath: ".protocol",
      reason: "FieldValueRequired",
    }),
  ),
  cel({
    id: "other-archive-is-no-node",
    rule: `!has(self.protocol) || self.protocol == 'asfp' || (${originOf("self")} == 'Authored' && !(has(self.nodeID) || has(self.nodeRef) || has(self.invitationRef) || has(self.endpoints) || has(self.trust) || has(self.weight) || has(self.roles)))`,
    message:
      "an archive that speaks memento or cdx is never trusted as a node: set url, and remove nodeID, nodeRef, invitationRef, endpoints, trust, weight, roles and origin",
    fieldPath: ".protocol",
    reason: "FieldValueForbidden",
  }),
];

const baseUrl = (id: string, field: string, docs: { readonly description: string; readonly absent: string }) =>
  address({
    ...docs,
    cel: [
      cel({
        id,
        rule: "self.matches('^https?://[^/?#@ ]+(/[^?# ]*)?$')",
        message: `${field} must be an http or https URL without user, query, fragment or space`,
      }),
    ],
  });

/** The key of the Secret that `spec.invitationRef` names. */
export const INVITATION_KEY = "invitation";

const nodeRef = object(
  {
    description:
      "Instead of `nodeID` and `endpoints`: an ArchiveNode of this cluster, so that nodes and their peering can be applied together.",
    absent: "`nodeID` or `invitationRef` identifies the peer.",
    atomic: true,
  },
  {
    required: { name: objectName({ description: "Name of the ArchiveNode." }) },
    optional: {
      namespace: labelName({
        description:
          "Its namespace. For another namespace, an approved FederationPeer there must name this side's ArchiveNode in turn, except for a block.",
        absent: "This namespace.",
      }),
    },
  },
);

const invitedBy = object(
  {
    description:
      "For the origin `Invited`: the ArchiveNode that made or accepted the invitation. No other one trusts the peer, not even a later one with the same name and another identity.",
    atomic: true,
  },
  {
    required: {
      name: objectName({ description: "Its name." }),
      nodeID: nodeID({ description: "Its node id, by which it is recognised in a rebuilt cluster." }),
    },
    optional: {
      uid: string(
        { description: "Its UID, by which it is recognised after a rotation of its identity." },
        { maxLength: 64 },
      ),
    },
  },
);

const membership = object(
  {
    description:
      "For the origin `Group`, written by the operator: what the archive reports. The object grants no trust, and is deleted when the membership ends.",
    atomic: true,
  },
  {
    required: {
      nodeName: objectName({ description: "The ArchiveNode that shares a group with the peer." }),
      groups: set({ description: "Its names for these groups." }, groupName({ description: "Name." }), {
        maxItems: 16,
      }),
      approved: boolean({ description: "It has approved the member. Only then do SyncPolicies apply to the peer." }),
    },
  },
);

const endpoints = mapList(
  {
    description: "The peer's endpoints.",
    absent:
      "Those of the invitation, else those that the peer announces. A peer without any is reached over its own connection.",
  },
  "name",
  object(
    { description: "One address." },
    {
      required: {
        name: labelName({ description: "Name of the address." }),
        url: address({
          description: "https URL of its federation port, or its web address, at which nodes open a tunnel.",
          cel: peerAddressRules("peer-endpoint", "endpoints[].url"),
        }),
      },
      optional: {
        priority: integer({ description: "Lower is tried first.", absent: "0." }, { minimum: 0, maximum: 1000 }),
        region: string(
          {
            description:
              "Region of the endpoint. An ArchiveNode declares its own region with the label `topology.kubernetes.io/region`. Nodes in the same region try this address first among those of equal priority, and copies are spread over regions.",
          },
          { maxLength: 63 },
        ),
      },
    },
  ),
  { maxItems: 8 },
);

const trust = object(
  { description: "Additional requirements for the peer's credentials." },
  {
    optional: {
      pins: set(
        {
          description: "Digests of accepted public keys (SPKI). An empty list adds no requirement.",
          absent: "Every key that the peer's identity has authorised.",
        },
        string(
          {
            description: "One digest.",
            cel: [
              cel({
                id: "peer-pin-form",
                rule: "self.matches('^sha256:[0-9a-f]{64}$')",
                message: "trust.pins[] must be sha256: followed by 64 lower-case hexadecimal digits",
              }),
            ],
          },
          { minLength: 1, maxLength: 128 },
        ),
        { maxItems: 8 },
      ),
      caRef: reference({
        description: "Secret with `ca.crt`: the peer's certificate must be signed by it.",
        absent: "As the ArchiveNode's `trust.require` says.",
      }),
      minVersion: string(
        { description: "Lowest protocol version accepted.", absent: "Every version that the node supports." },
        { maxLength: 16, pattern: "^[0-9]{1,4}\\.[0-9]{1,4}$" },
      ),
      expires: time({ description: "When trust in the peer expires.", absent: "Never." }),
    },
  },
);

export const FederationPeerSpecSchema = object(
  { description: "Who the peer is and what it may do.", cel: SPEC_RULES },
  {
    optional: {
      nodeID: nodeID({
        description: "Identity: SHA-256 of its public key, in hexadecimal. Immutable once set.",
        absent:
          "With `asfp`, `nodeRef` or `invitationRef` must be set, or `admission` to `Pending`: then the id that the address claims is reported.",
      }),
      nodeRef,
      invitationRef: reference({
        description:
          "Instead of `nodeID` and `endpoints`: a Secret with an invitation of the peer in the key `invitation`. An invitation is valid for one archive, so set `nodeName` if the namespace has several.",
        absent: "`nodeID` or `nodeRef` identifies the peer.",
      }),
      displayName: displayName({
        description: "Its name in status, Events and, unless administrators give another, on the archive's pages.",
        absent: "See `status.displayName`.",
      }),
      origin: enumOf(
        {
          description:
            "Whether the object comes from a user, from discovery, from an invitation that was made or accepted at an archive, or from a group. Immutable.",
          absent: "`Authored`.",
        },
        ["Authored", "Discovered", "Invited", "Group"],
      ),
      protocol: enumOf(
        {
          description:
            "`memento` or `cdx` for an archive that runs other software, such as pywb or the Wayback Machine. It receives the addresses that readers look up. It is never trusted, and no SyncPolicy selects it.",
          absent: "`asfp`.",
        },
        ["asfp", "memento", "cdx"],
      ),
      url: baseUrl("other-archive-url-form", "url", {
        description: "For `memento`, the base to which `timemap/link/` is appended. For `cdx`, the CDX server.",
        absent: "Required with `memento` and `cdx`.",
      }),
      replayURL: baseUrl("other-archive-replay-url-form", "replayURL", {
        description: "For `memento` and `cdx`: the base to which `TIMESTAMPid_/URL` is appended. OutbackCDX needs it.",
        absent: "Taken from the TimeMap, or derived from `url`.",
      }),
      requestsPerMinute: integer(
        {
          description: "For `memento` and `cdx`: the limit for requests to its index, from each ArchiveNode.",
          absent: "The limit that a well-known service has published, or else a default.",
        },
        { minimum: 1, maximum: 60_000 },
      ),
      invitedBy,
      membership,
      endpoints,
      trust,
      admission: enumOf(
        {
          description: "Whether the peer is admitted.",
          absent: "`Approved` for an authored peer or an approved member of a group, otherwise `Pending`.",
        },
        ["Approved", "Pending", "Blocked"],
      ),
      nodeSelector: labelSelector({
        description: "ArchiveNodes of this namespace that peer with it.",
        absent: "All of them.",
        cel: [selectorRule("peer-node-selector-expressions", "nodeSelector")],
      }),
      nodeName: objectName({
        description: "Instead of `nodeSelector`: the one ArchiveNode of this namespace that peers with it.",
        absent: "`nodeSelector` decides.",
      }),
      weight: integer(
        {
          description:
            "Searches prefer peers with a higher weight. With 0, searches and look-ups across archives skip it. It does not affect copies or crawls.",
          absent: "100.",
        },
        { minimum: 0, maximum: 1000 },
      ),
      roles: set(
        {
          description:
            "What the peer is used for: `search` sends it queries, `store` lets policies copy files from it, `crawl` includes it in shared crawls. Campaigns need no role. With `search` and `index`, it is preferred for searches, and can answer for peers whose pages it has. A list replaces the default, so name every role that it keeps.",
          absent: "All capabilities that it advertises, except `index`.",
        },
        enumOf({ description: "One capability." }, ["crawl", "store", "search", "index"]),
        { maxItems: 8 },
      ),
      suspend: boolean({ description: "Keep trust as it is, but do not connect.", absent: "false." }),
    },
  },
);

const advertised = object(
  { description: "Facts that the peer claims about itself." },
  {
    optional: {
      name: displayName({ description: "The name that it announces." }),
      version: string({ description: "Its program's version." }, { maxLength: 64 }),
      protocol: object(
        { description: "Protocol versions it supports." },
        {
          optional: {
            min: string({ description: "Lowest." }, { maxLength: 16 }),
            max: string({ description: "Highest." }, { maxLength: 16 }),
          },
        },
      ),
      collections: set({ description: "Collections it offers." }, string({ description: "Name." }, { maxLength: 63 }), {
        maxItems: 64,
      }),
      endpoints: set({ description: "Addresses it advertises." }, address({ description: "URL." }), { maxItems: 8 }),
      digest: string({ description: "Not set." }, { maxLength: 71 }),
    },
  },
);

export const FederationPeerStatusSchema = object(
  { description: "What the operator and the nodes observed." },
  {
    optional: {
      observedGeneration: observedGeneration(),
      admission: enumOf(
        {
          description: "`spec.admission`, or its default. `Blocked` also while every matched node blocks the peer.",
        },
        ["Approved", "Pending", "Blocked"],
      ),
      address: address({ description: "The server that nodes connect to first." }),
      displayName: displayName({
        description:
          "`spec.displayName`, else the name that the archive's administrators gave it, else the one that it announces, else the name of an authored object.",
      }),
      route: string(
        {
          description:
            "How the first connected node reaches it: `Direct`, `Tunnel`, `Reverse`, `Relay`, `Memento` or `CDX`.",
        },
        { maxLength: 16 },
      ),
      invitation: object(
        { description: "The last valid invitation in `spec.invitationRef`, without its secret." },
        {
          required: {
            secretName: objectName({ description: "The Secret that it was read from." }),
            nodeID: nodeID({ description: "Node id of the inviter." }),
            expires: time({ description: "Until when it can be accepted. Peering continues afterwards." }),
          },
          optional: {
            name: displayName({ description: "Name of the inviter." }),
            endpoints: atomicList({ description: "Addresses of the inviter." }, address({ description: "URL." }), {
              maxItems: 8,
            }),
          },
        },
      ),
      advertised,
      nodes: object(
        { description: "ArchiveNodes of this namespace." },
        {
          optional: {
            matched: count({ description: "Those that should peer with it." }),
            connected: count({ description: "Those that are connected to the peer." }),
          },
        },
      ),
      successor: object(
        {
          description:
            "The identity to which the archive moved, as signed by its former identity key or its recovery key.",
        },
        {
          required: { nodeID: nodeID({ description: "Its current node id." }) },
          optional: {
            manifest: string(
              { description: "The same FederationPeer with the new node id. Replacing this one with it is optional." },
              { maxLength: 32_768 },
            ),
          },
        },
      ),
      formerNodeIDs: set(
        { description: "Other ids that the archive had before it changed its key. SyncPolicies may name it by these." },
        nodeID({ description: "Node id." }),
        { maxItems: 64 },
      ),
      firstSeenTime: time({ description: "When a node saw it first." }),
      sources: set({ description: "ArchiveNodes that saw it." }, objectName({ description: "Name." }), { maxItems: 8 }),
      trust: object(
        { description: "Trust documents." },
        { optional: { sequence: sequence({ description: "Sequence of the last document that added this peer." }) } },
      ),
      conditions: conditions(CONDITION_TYPES),
    },
  },
);

const conditionPath = (type: string, field: string) => `.status.conditions[?(@.type=="${type}")].${field}`;

export const FederationPeerDefinition = {
  kind: "FederationPeer",
  plural: "federationpeers",
  singular: "federationpeer",
  shortNames: ["fpeer"],
  description: "A remote archive: its identity, its endpoints, and whether it is admitted.",
  spec: FederationPeerSpecSchema,
  status: FederationPeerStatusSchema,
  columns: [
    { name: "Peer", type: "string", jsonPath: ".status.displayName" },
    { name: "Origin", type: "string", jsonPath: ".spec.origin" },
    { name: "Admission", type: "string", jsonPath: ".status.admission" },
    { name: "Address", type: "string", jsonPath: ".status.address" },
    { name: "Ready", type: "string", jsonPath: conditionPath("Ready", "status") },
    { name: "Reachable", type: "string", jsonPath: conditionPath("Reachable", "reason") },
    { name: "Route", type: "string", jsonPath: ".status.route" },
    {
      name: "Connected",
      type: "integer",
      jsonPath: ".status.nodes.connected",
      description: "Nodes that are connected to it.",
    },
    {
      name: "Matched",
      type: "integer",
      jsonPath: ".status.nodes.matched",
      description: "Nodes that should be connected.",
    },
    { name: "Version", type: "string", jsonPath: ".status.advertised.version" },
    {
      name: "Since",
      type: "date",
      jsonPath: conditionPath("Reachable", "lastTransitionTime"),
      description: "When Reachable changed last.",
    },
    { name: "Age", type: "date", jsonPath: ".metadata.creationTimestamp" },
    { name: "NodeID", type: "string", jsonPath: ".spec.nodeID", priority: 1 },
    { name: "Suspended", type: "boolean", jsonPath: ".spec.suspend", priority: 1 },
    { name: "Reason", type: "string", jsonPath: conditionPath("Ready", "reason"), priority: 1 },
  ],
} as const satisfies KindDefinition;

export type FederationPeerSpec = DeepReadonly<Static<typeof FederationPeerSpecSchema>>;
export type FederationPeerStatus = DeepReadonly<Static<typeof FederationPeerStatusSchema>>;
export type FederationPeer = KubernetesObject<"FederationPeer", FederationPeerSpec, FederationPeerStatus>;
