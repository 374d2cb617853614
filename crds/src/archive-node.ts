/**
 * Kind ArchiveNode: one archive, with one federation identity. The parts of the spec are in `archive-node/`;
 * this file puts them together and holds the rules that span several of them.
 */

import type { Static } from "typebox";
import { allowInBrowser } from "./archive-node/allow-in-browser.ts";
import { allowInCollections } from "./archive-node/allow-in-collections.ts";
import { allowInCrawls } from "./archive-node/allow-in-crawls.ts";
import { appearance, translations } from "./archive-node/appearance.ts";
import { collections, crawl, ingest } from "./archive-node/content.ts";
import { ignoreDefaults } from "./archive-node/defaults.ts";
import { endpoint } from "./archive-node/endpoint.ts";
import { discovery, identity, relay, search, tls, trust } from "./archive-node/federation.ts";
import { limits } from "./archive-node/limits.ts";
import { login } from "./archive-node/login.ts";
import { monitoring, networkPolicy } from "./archive-node/network.ts";
import { notifications } from "./archive-node/notifications.ts";
import { additionalCAs, outgoingProxy } from "./archive-node/outgoing.ts";
import { failover } from "./archive-node/recovery.ts";
import { ArchiveNodeStatusSchema } from "./archive-node/status.ts";
import { backup, coordination, index, readers, restoreFrom, storage } from "./archive-node/storage.ts";
import { watches } from "./archive-node/watches.ts";
import { browser, image, podTemplate, resources, scheduling, updateStrategy } from "./archive-node/workload.ts";
import type { DeepReadonly, KindDefinition, KubernetesObject } from "./kind.ts";
import { durationRangeRule } from "./schema/durations.ts";
import { displayName, duration } from "./schema/formats.ts";
import { boolean, type CelRule, cel, enumOf, integer, object, set, string } from "./schema/structure.ts";
import { TRANSFER_COLUMN } from "./schema/transfer-progress.ts";

/** `has()` of a nested field: CEL returns an error, not false, when the parent is absent. */
function present(self: string, parent: string, field: string): string {
  return `(has(${self}.${parent}) && has(${self}.${parent}.${field}))`;
}

/** Refuses to change or remove a field once it has a value. */
function immutableOnceSet(parent: string, field: string): CelRule {
  const path = `${parent}.${field}`;
  return cel({
    id: `${parent}-${field.replace(/[A-Z]/g, (upper) => `-${upper.toLowerCase()}`)}-immutable`,
    rule: `!${present("oldSelf", parent, field)} || (${present("self", parent, field)} && self.${path} == oldSelf.${path})`,
    message: `${path} is immutable once set: restore the old value, or create a new ArchiveNode`,
    reason: "FieldValueForbidden",
  });
}

const objectStore = (self: string) => present(self, "storage", "objectStore");
const filesVolume = (self: string) => present(self, "storage", "filesVolume");
const prefix = (self: string) => `(has(${self}.storage.objectStore.prefix) ? ${self}.storage.objectStore.prefix : '')`;

const SPEC_RULES: readonly CelRule[] = [
  cel({
    id: "object-store-stays",
    rule: `!${objectStore("oldSelf")} || (${objectStore("self")} && self.storage.objectStore.bucket == oldSelf.storage.objectStore.bucket && ${prefix("self")} == ${prefix("oldSelf")})`,
    message:
      "the bucket may hold the only copy of some files: restore storage.objectStore with its bucket and prefix, or create a new ArchiveNode and sync the files to it",
    reason: "FieldValueForbidden",
  }),
  cel({
    id: "files-volume-stays",
    rule: `!${filesVolume("oldSelf")} || (${filesVolume("self")} && self.storage.filesVolume.claimName == oldSelf.storage.filesVolume.claimName)`,
    message:
      "the claim may hold the only copy of some files: restore storage.filesVolume, or create a new ArchiveNode and sync the files to it",
    reason: "FieldValueForbidden",
  }),
  cel({
    id: "files-in-one-place",
    rule: `!${filesVolume("self")} || !has(self.storage.objectStore)`,
    message: "files are kept in a bucket or on a claim: remove storage.filesVolume or storage.objectStore",
  }),
  cel({
    id: "proxy-needs-certificate",
    rule: `!${present("self", "endpoint", "termination")} || self.endpoint.termination != 'Proxy' || ${present("self", "tls", "secretRef")} || ${present("self", "tls", "certManager")}`,
    message:
      "endpoint.termination Proxy needs a certificate that the proxy also presents: set tls.secretRef or tls.certManager",
    fieldPath: ".endpoint.termination",
  }),
  immutableOnceSet("storage", "className"),
  immutableOnceSet("storage", "accessMode"),
  cel({
    id: "identity-choice-immutable",
    rule: `${present("self", "identity", "secretRef")} == ${present("oldSelf", "identity", "secretRef")}`,
    message:
      "identity.secretRef cannot be added or removed after creation: restore its old state, or create a new ArchiveNode",
    reason: "FieldValueForbidden",
  }),
  cel({
    id: "restore-only-at-creation",
    rule: "!has(self.restoreFrom) || (has(oldSelf.restoreFrom) && self.restoreFrom == oldSelf.restoreFrom) || (has(self.restoreFrom.ifPresent) && self.restoreFrom.ifPresent)",
    message:
      "restoreFrom works only at creation: set restoreFrom.ifPresent, remove it or restore its old value, or create a new ArchiveNode",
    fieldPath: ".restoreFrom",
    reason: "FieldValueForbidden",
  }),
];

export const ArchiveNodeSpecSchema = object(
  { description: "Desired state of the archive node.", cel: SPEC_RULES },
  {
    optional: {
      className: string(
        {
          description: "The operator instance that manages this object, if a cluster has several.",
          absent: "The default instance.",
        },
        { maxLength: 63, pattern: "^([a-z0-9]([-a-z0-9]*[a-z0-9])?)?$" },
      ),
      displayName: displayName(
        {
          description: "The name that it announces to peers, and in invitations.",
          absent: "`appearance.name`, else the name of this object.",
        },
        64,
      ),
      version: string(
        { description: "Release of the node program; `image` overrides.", absent: "That of the chart's `nodeImage`." },
        {
          maxLength: 32,
          pattern: "^(0|[1-9][0-9]*)\\.(0|[1-9][0-9]*)\\.(0|[1-9][0-9]*)(-[0-9A-Za-z.-]+)?$",
          expected: "a version such as 1.2.3, without v",
        },
      ),
      image,
      replicas: integer(
        {
          description:
            "Number of pods, each with its own volume. One is the primary and accepts writes: the first, unless another was promoted. The others are read replicas, which copy its files and keep serving while it is unavailable. With `storage.objectStore` they read the files from the bucket instead: see `readers` and `failover.promotableReplica`. 0 hibernates the node and keeps the volumes, except those of cache replicas. This is the only field with a stored default, because `kubectl scale` cannot read an absent field.",
          absent: "1, set by the API server.",
        },
        { minimum: 0, maximum: 32, default: 1 },
      ),
      readers,
      capabilities: set(
        { description: "Capabilities that the node advertises and serves.", absent: "All four." },
        enumOf({ description: "One capability." }, ["crawl", "store", "search", "index"]),
        { minItems: 1, maxItems: 4 },
      ),
      collections,
      ingest,
      crawl,
      browser,
      storage,
      index,
      coordination,
      resources,
      scheduling,
      identity,
      tls,
      trust,
      discovery,
      relay,
      endpoint,
      outgoingProxy,
      additionalCAs,
      login,
      notifications,
      appearance,
      translations,
      watches,
      allowInBrowser,
      allowInCollections,
      allowInCrawls,
      search,
      limits,
      backup,
      restoreFrom,
      ignoreDefaults,
      failover,
      updateStrategy,
      podTemplate,
      logLevel: enumOf({ description: "Minimum log level.", absent: "`info`." }, ["debug", "info", "warn", "error"]),
      networkPolicy,
      monitoring,
      suspend: boolean({
        description:
          "Stops reconciling child objects, and switches fencing and failover off. Keys and certificates are not renewed, so some may expire after 30 days. The status is still updated, and deletion still works.",
        absent: "false.",
      }),
      deletion: object(
        {
          description: "What happens before the node is deleted.",
          absent: "It is deleted at once; no finalizer is set.",
        },
        {
          optional: {
            announce: duration({
              description:
                "How long deletion may wait for all peers to be notified of the departure; at most `10m`. The node gets a finalizer, which the operator removes.",
              absent: "Only some peers are notified, as at any shutdown.",
              cel: [durationRangeRule("deletion-announce-maximum", "deletion.announce", { max: "10m" })],
            }),
          },
        },
      ),
    },
  },
);

/** Longest child name is a pod's `<name>-…-<ordinal>` and the label value of its revision; 40 keeps all below 63. */
const ROOT_RULES: readonly CelRule[] = [
  cel({
    id: "node-name-form",
    rule: "self.metadata.name.matches('^[a-z]([-a-z0-9]*[a-z0-9])?$')",
    message:
      "metadata.name must consist of lower-case letters, digits and -, begin with a letter and end with a letter or digit",
  }),
  cel({
    id: "node-name-length",
    rule: "self.metadata.name.size() <= 40",
    message: "metadata.name must have at most 40 characters, so that names of Services and pods stay valid",
  }),
];

const conditionPath = (type: string, field: string) => `.status.conditions[?(@.type=="${type}")].${field}`;

export const ArchiveNodeDefinition = {
  kind: "ArchiveNode",
  plural: "archivenodes",
  singular: "archivenode",
  shortNames: ["anode"],
  description: "One web archive, with one federation identity.",
  spec: ArchiveNodeSpecSchema,
  status: ArchiveNodeStatusSchema,
  rootRules: ROOT_RULES,
  scale: {
    specReplicasPath: ".spec.replicas",
    statusReplicasPath: ".status.replicas",
    labelSelectorPath: ".status.selector",
  },
  columns: [
    { name: "Ready", type: "string", jsonPath: conditionPath("Ready", "status") },
    { name: "Replicas", type: "integer", jsonPath: ".status.readyReplicas", description: "Pods that are ready." },
    { name: "Version", type: "string", jsonPath: ".status.version.current" },
    {
      name: "Peers",
      type: "integer",
      jsonPath: ".status.federation.peers.ready",
      description: "Peers that are ready.",
    },
    {
      name: "Trust",
      type: "integer",
      jsonPath: ".status.trust.observedSequence",
      description: "Sequence of the trust document that every pod enforces.",
    },
    {
      name: "Primary",
      type: "string",
      jsonPath: ".status.effective.primary",
      description: "The pod that accepts writes.",
    },
    { name: "Age", type: "date", jsonPath: ".metadata.creationTimestamp" },
    {
      name: "Copies",
      type: "string",
      jsonPath: conditionPath("CopiesSufficient", "reason"),
      description: "Whether its collections have enough verified copies.",
    },
    TRANSFER_COLUMN,
    { name: "NodeID", type: "string", jsonPath: ".status.nodeID", priority: 1 },
    { name: "Endpoint", type: "string", jsonPath: ".status.endpoints[0].url", priority: 1 },
    // As text: kubectl shows a date by its age, and one in the future as <invalid>.
    { name: "CertExpiry", type: "string", jsonPath: ".status.certificate.notAfter", priority: 1 },
    { name: "Suspended", type: "boolean", jsonPath: ".spec.suspend", priority: 1 },
    { name: "Reason", type: "string", jsonPath: conditionPath("Ready", "reason"), priority: 1 },
    { name: "Size", type: "string", jsonPath: ".status.storage.files", description: "Size of its files, rounded." },
    {
      name: "LastBackup",
      type: "date",
      jsonPath: ".status.backup.lastSuccessTime",
      description: "Age of the last backup that succeeded.",
    },
    { name: "Wave", type: "string", jsonPath: ".status.rollout.wave", priority: 1 },
    { name: "Rollout", type: "string", jsonPath: ".status.rollout.state", priority: 1 },
  ],
} as const satisfies KindDefinition;

export type ArchiveNodeSpec = DeepReadonly<Static<typeof ArchiveNodeSpecSchema>>;
export type ArchiveNodeStatus = DeepReadonly<Static<typeof ArchiveNodeStatusSchema>>;
export type ArchiveNode = KubernetesObject<"ArchiveNode", ArchiveNodeSpec, ArchiveNodeStatus>;
