/**
 * Metrics made from the objects at each scrape: conditions, peers, and the state and trust documents of each archive.
 *
 * Every replica of the operator has all objects and shows the same values. So dashboards take the maximum, not the
 * sum.
 */
import {
  ARCHIVE_COLLECTION_CONDITIONS,
  ARCHIVE_NODE_CONDITIONS,
  type ArchiveNode,
  type ArchiveNodeConditionType,
  type ArchiveNodeReason,
  CRAWL_CONDITIONS,
  FEDERATION_GROUP_CONDITIONS,
  FEDERATION_PEER_CONDITIONS,
  type FederationGroup,
  type FederationPeer,
  ROLLOUT_STATES,
  SYNC_POLICY_CONDITIONS,
} from "@archivestream/crds";
import { Gauge, type Registry } from "prom-client";
import {
  ARCHIVE_STATES,
  type ConditionSummary,
  conditionsOf,
  keyOf,
  objectTroubles,
  ownArchives,
  stateOf,
  type WatchedObjects,
  type WithConditions,
} from "./object-health.ts";

export interface CountedObjects extends WatchedObjects {
  /** By kind: whether the operator works without it. */
  readonly missingKinds: () => ReadonlyMap<string, boolean>;
}

const STATUSES = ["True", "False", "Unknown"] as const;
const ORIGINS = ["Authored", "Invited", "Discovered", "Group"] as const;
const ADMISSIONS = ["Approved", "Pending", "Blocked"] as const;

export function createObjectMetrics(registry: Registry, objects: CountedObjects): void {
  countConditions(registry, objects);
  countPeers(registry, objects);
  describeArchives(registry, objects);
  listUnhealthyNodes(registry, objects);
  listUnhealthyObjects(registry, objects);
  describeGroups(registry, objects);
  listLastSuccesses(registry, objects);
  listMissingKinds(registry, objects);
  countRolloutStates(registry, objects);
}

function countConditions(registry: Registry, objects: CountedObjects): void {
  const kinds = [
    ["ArchiveNode", Object.keys(ARCHIVE_NODE_CONDITIONS), () => ownArchives(objects)],
    ["FederationPeer", Object.keys(FEDERATION_PEER_CONDITIONS), objects.federationPeers],
    ["SyncPolicy", Object.keys(SYNC_POLICY_CONDITIONS), objects.syncPolicies],
    ["ArchiveCollection", Object.keys(ARCHIVE_COLLECTION_CONDITIONS), objects.archiveCollections],
    ["Crawl", Object.keys(CRAWL_CONDITIONS), objects.crawls],
    ["FederationGroup", Object.keys(FEDERATION_GROUP_CONDITIONS), objects.federationGroups],
  ] as const satisfies readonly (readonly [string, readonly string[], () => readonly WithConditions[]])[];
  new Gauge({
    name: "archivestream_condition",
    help: "Objects by condition; one that has no Ready yet counts as Unknown",
    labelNames: ["kind", "type", "status"],
    registers: [registry],
    collect() {
      this.reset();
      for (const [kind, types, list] of kinds) {
        for (const type of types) for (const status of STATUSES) this.set({ kind, type, status }, 0);
        for (const { count, ...labels } of countByTypeAndStatus(list())) this.set({ kind, ...labels }, count);
      }
    },
  });
}

/** Incrementing a series of prom-client for each condition would make scrapes slow in large clusters. */
function countByTypeAndStatus(objects: readonly WithConditions[]) {
  const byType = new Map<string, Map<string, number>>();
  for (const object of objects) {
    for (const { type, status } of conditionsOf(object)) {
      const byStatus = byType.get(type) ?? new Map<string, number>();
      byType.set(type, byStatus.set(status, (byStatus.get(status) ?? 0) + 1));
    }
  }
  return [...byType].flatMap(([type, byStatus]) => [...byStatus].map(([status, count]) => ({ type, status, count })));
}

function countPeers(registry: Registry, { federationPeers }: CountedObjects): void {
  new Gauge({
    name: "archivestream_peers",
    help: "FederationPeers by origin, admission and readiness",
    labelNames: ["origin", "admission", "ready"],
    registers: [registry],
    collect() {
      this.reset();
      for (const labels of PEER_LABELS) this.set({ ...labels }, 0);
      for (const peer of federationPeers()) this.inc(peerLabels(peer));
    },
  });
}

const PEER_LABELS = ORIGINS.flatMap((origin) =>
  ADMISSIONS.flatMap((admission) => STATUSES.map((ready) => ({ origin, admission, ready }))),
);

function peerLabels(peer: FederationPeer): { origin: string; admission: string; ready: string } {
  const { origin = "Authored", membership } = peer.spec;
  const { admission = origin === "Authored" || membership?.approved ? "Approved" : "Pending" } = peer.spec;
  const ready = conditionsOf(peer).find((condition) => condition.type === "Ready")?.status ?? "Unknown";
  return { origin, admission, ready };
}

/** The conditions that alerts use, and what indicates a problem in each. */
const UNHEALTHY_STATUSES: Readonly<Partial<Record<string, readonly string[]>>> = {
  Ready: ["False", "Unknown"],
  Available: ["False"],
  Stalled: ["True"],
  CertificateValid: ["False"],
  BackupHealthy: ["False"],
  ObjectStoreHealthy: ["False"],
  RedisHealthy: ["False"],
  OpenSearchHealthy: ["False"],
  ReplicasSynced: ["False"],
  SourcesAvailable: ["False"],
  CrawlsFailed: ["True"],
  ProblemFree: ["False", "Unknown"],
  ConsentPending: ["True"],
  CopyingStopped: ["True"],
} satisfies Partial<Record<ArchiveNodeConditionType, readonly string[]>>;

function isUnhealthy({ type, status, reason }: ConditionSummary): boolean {
  // Read replicas that are copying files catch up without intervention.
  if (type === "ReplicasSynced" && reason !== "NotFollowing") return false;
  if (type === "Available" && reason === "PrimaryUnreachable") return true;
  return UNHEALTHY_STATUSES[type]?.includes(status) === true;
}

/** Beyond this number, names are not useful, and `archivestream_condition` has the count. */
const MAX_NAMED = 100;

/** Only unhealthy archives get a series with their name, so that there are normally few series. */
function listUnhealthyNodes(registry: Registry, objects: CountedObjects): void {
  new Gauge({
    name: "archivestream_node_trouble",
    help: `1 for each ArchiveNode with an unhealthy condition that an alert reads, by type; at most ${MAX_NAMED} per type`,
    labelNames: ["node", "type"],
    registers: [registry],
    collect() {
      this.reset();
      const named = new Map<string, number>();
      for (const node of ownArchives(objects)) {
        for (const { type } of conditionsOf(node).filter(isUnhealthy)) {
          const count = named.get(type) ?? 0;
          if (count === MAX_NAMED) continue;
          named.set(type, count + 1);
          this.set({ node: keyOf(node), type }, 1);
        }
      }
    },
  });
}

function listUnhealthyObjects(registry: Registry, objects: CountedObjects): void {
  new Gauge({
    name: "archivestream_object_trouble",
    help: `1 for selected unhealthy conditions of objects other than ArchiveNodes; at most ${MAX_NAMED} per kind and type`,
    labelNames: ["kind", "object", "node", "type", "reason"],
    registers: [registry],
    collect() {
      this.reset();
      for (const troubles of Map.groupBy(objectTroubles(objects), ({ kind, type }) => `${kind}/${type}`).values()) {
        for (const labels of troubles.slice(0, MAX_NAMED)) this.set({ ...labels }, 1);
      }
    },
  });
}

function describeGroups(registry: Registry, { federationGroups }: CountedObjects): void {
  type Values = Readonly<Record<string, number | undefined>>;
  const gauge = (name: string, help: string, label: string, valuesOf: (group: FederationGroup) => Values) =>
    unstoredGauge(registry, { name: `archivestream_federationgroup_${name}`, help, labelNames: ["group", label] }, () =>
      federationGroups().flatMap((object) => {
        const group = keyOf(object);
        return Object.entries(valuesOf(object)).flatMap(([text, value]) =>
          value === undefined ? [] : { value, labels: { group, [label]: text } },
        );
      }),
    );
  gauge("members", "Members of the group: total, connected, lost and unapproved", "state", ({ status }) => {
    const { total, connected, lost, unapproved } = status?.members ?? {};
    return { total, connected, lost, unapproved };
  });
  gauge("space_bytes", "Space of the group: offered, used and missing", "state", ({ status }) => {
    const { offeredBytes: offered, usedBytes: used, missingBytes: missing } = status?.space ?? {};
    return { offered, used, missing };
  });
  gauge("collections", "Collections of the group: total and at_risk", "state", ({ status }) => ({
    total: status?.collections?.total,
    at_risk: status?.collections?.atRisk,
  }));
}

function listLastSuccesses(registry: Registry, { syncPolicies }: CountedObjects): void {
  const described = {
    name: "archivestream_syncpolicy_last_success_timestamp_seconds",
    help: "status.peers[].lastSuccessTime of each SyncPolicy that is not suspended, by node id; while runs succeed, it lags by about an hour",
    labelNames: ["object", "peer"],
  };
  unstoredGauge(registry, described, () =>
    syncPolicies()
      .filter(({ spec }) => spec.suspend !== true)
      .flatMap((policy) =>
        (policy.status?.peers ?? []).flatMap(({ nodeID: peer, lastSuccessTime: time }) =>
          time === undefined ? [] : { value: Date.parse(time) / 1_000, labels: { object: keyOf(policy), peer } },
        ),
      ),
  );
}

/** Reasons for waiting that do not pass by themselves. */
const STOPPED_REASONS: readonly ArchiveNodeReason<"Reconciling">[] = [
  "RolloutStopped",
  "RolloutPaused",
  "DefaultSecretMissing",
];

function countRolloutStates(registry: Registry, objects: CountedObjects): void {
  new Gauge({
    name: "archivestream_rollout_archives",
    help: "ArchiveNodes by wave, state in the rollout of images and defaults, and reason for waiting; one that is Failed stops the rollout",
    labelNames: ["wave", "state", "reason"],
    registers: [registry],
    collect() {
      this.reset();
      const rollouts = ownArchives(objects).flatMap(({ status }) => status?.rollout ?? []);
      for (const [wave, all] of Map.groupBy(rollouts, ({ wave = "" }) => wave)) {
        for (const state of ROLLOUT_STATES) this.set({ wave, state, reason: "" }, 0);
        for (const reason of STOPPED_REASONS) this.set({ wave, state: "Waiting", reason }, 0);
        for (const { state, reason = "" } of all) this.inc({ wave, state, reason });
      }
    },
  });
}

function listMissingKinds(registry: Registry, { missingKinds }: CountedObjects): void {
  new Gauge({
    name: "archivestream_kind_missing",
    help: "1 while the operator works without one of its kinds, because the CRD is not installed or may not be read",
    labelNames: ["kind"],
    registers: [registry],
    collect() {
      for (const [kind, isMissing] of missingKinds()) this.set({ kind }, Number(isMissing));
    },
  });
}

interface Described {
  readonly name: string;
  readonly help: string;
  readonly labelNames?: readonly string[];
}

/** For series per object. Thousands of values that outlive each scrape would fill the heap's old generation. */
function unstoredGauge(
  registry: Registry,
  described: Described,
  values: () => { value: number; labels: Record<string, string> }[],
): void {
  const gauge = new Gauge({ ...described, registers: [registry] });
  const withoutValues = gauge.get();
  gauge.get = async () => ({ ...(await withoutValues), values: values() });
}

/** One series per archive, unlike the other metrics, and without a limit. */
function describeArchives(registry: Registry, objects: CountedObjects): void {
  const perArchive = (
    { name, help, labelNames = [] }: Described,
    read: (node: ArchiveNode) => number | undefined,
    labelsOf?: (node: ArchiveNode) => Readonly<Record<string, string>>,
  ) =>
    unstoredGauge(registry, { name, help, labelNames: ["node", ...labelNames] }, () =>
      ownArchives(objects).flatMap((node) => {
        const value = read(node);
        return value === undefined ? [] : { value, labels: { node: keyOf(node), ...labelsOf?.(node) } };
      }),
    );
  perArchive(
    {
      name: "archivestream_node_info",
      help: `1 for each ArchiveNode, with the release that it ran last, its state in the rollout, and its state: ${ARCHIVE_STATES.join(", ")}`,
      labelNames: ["state", "version", "rollout"],
    },
    () => 1,
    (node) => ({
      state: stateOf(node),
      version: node.status?.version?.current ?? "",
      rollout: node.status?.rollout?.state ?? "",
    }),
  );
  perArchive(
    { name: "archivestream_trust_sequence", help: "Sequence of the latest trust document of the node" },
    (node) => node.status?.trust?.sequence,
  );
  perArchive(
    {
      name: "archivestream_trust_observed_sequence",
      help: "Sequence of the latest trust document that all pods of the node have",
    },
    (node) => node.status?.trust?.observedSequence,
  );
}
