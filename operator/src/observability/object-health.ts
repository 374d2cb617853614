/** Which state an archive is in, and which conditions of the other kinds need attention. Pure. */
import type {
  ArchiveCollection,
  ArchiveNode,
  Crawl,
  FederationGroup,
  FederationPeer,
  SyncPolicy,
} from "@archivestream/crds";
import { type LabelSelector, matchesLabels } from "@archivestream/kube-runtime/client/label-selector.ts";

export interface ConditionSummary {
  readonly type: string;
  readonly status: string;
  readonly reason?: string;
}

export interface WithConditions {
  readonly metadata: { readonly namespace: string; readonly name: string };
  readonly status?: { readonly conditions?: readonly ConditionSummary[] | undefined };
}

export interface WatchedObjects {
  /** Of all classes. */
  readonly archiveNodes: () => readonly ArchiveNode[];
  readonly className: string;
  readonly federationPeers: () => readonly FederationPeer[];
  readonly syncPolicies: () => readonly SyncPolicy[];
  readonly archiveCollections: () => readonly ArchiveCollection[];
  readonly crawls: () => readonly Crawl[];
  readonly federationGroups: () => readonly FederationGroup[];
}

export const ARCHIVE_STATES = ["Ready", "NotReady", "Down", "New", "Hibernated", "Suspended", "Deleting"] as const;

export const keyOf = ({ metadata }: WithConditions): string => `${metadata.namespace}/${metadata.name}`;

export function conditionsOf({ status }: WithConditions): readonly ConditionSummary[] {
  const conditions = status?.conditions ?? [];
  const hasReady = conditions.some((condition) => condition.type === "Ready");
  return hasReady ? conditions : [...conditions, { type: "Ready", status: "Unknown" }];
}

const conditionOf = ({ status }: WithConditions, type: string) => status?.conditions?.find((one) => one.type === type);
const isIdle = ({ spec }: ArchiveNode): boolean => spec.replicas === 0 || spec.suspend === true;

export function ownArchives({ archiveNodes, className }: WatchedObjects): readonly ArchiveNode[] {
  return archiveNodes().filter(({ spec }) => (spec.className ?? "") === className);
}

export function stateOf(node: ArchiveNode): (typeof ARCHIVE_STATES)[number] {
  if (node.metadata.deletionTimestamp !== undefined) return "Deleting";
  // Pods that still run may serve by an old trust document.
  if (node.spec.replicas === 0 && (node.status?.replicas ?? 0) === 0) return "Hibernated";
  if (node.spec.suspend === true) return "Suspended";
  if (conditionOf(node, "Ready")?.status === "True") return "Ready";
  const { status, reason = "Pending" } = conditionOf(node, "Available") ?? {};
  // A degraded pod still serves reads.
  if (status === "True" || reason === "PodsDegraded" || node.spec.replicas === 0) return "NotReady";
  // The first start can take hours, when it restores a backup.
  const isFirstStart = node.status?.version?.current === undefined && ["Pending", "PodsStarting"].includes(reason);
  return isFirstStart ? "New" : "Down";
}

interface Unhealthy {
  readonly object: WithConditions;
  readonly conditions: readonly ConditionSummary[];
  /** The archives of its namespace that the object applies to, by name or by label. */
  readonly at: readonly string[] | LabelSelector;
}

const isUnready = ({ type, status }: ConditionSummary): boolean => type === "Ready" && status !== "True";
const holds = ({ type, status }: ConditionSummary, ...types: readonly string[]): boolean =>
  status === "True" && types.includes(type);

function ofPeer(object: FederationPeer, archives: ReadonlyMap<string, ArchiveNode>): Unhealthy {
  const { origin = "Authored", nodeRef, nodeName, invitedBy, nodeSelector = {}, suspend } = object.spec;
  const target = nodeRef && archives.get(`${nodeRef.namespace ?? object.metadata.namespace}/${nodeRef.name}`);
  // Discovered peers come and go, and a FederationGroup reports on its members.
  const isExpected = ["Authored", "Invited"].includes(origin) && suspend !== true && !(target && isIdle(target));
  const conditions = conditionsOf(object).filter((one) => {
    if (one.reason === "BlockPending") return one.type === "Ready";
    const isIntended = one.reason === "Blocked" || one.reason === "AdmissionPending";
    return holds(one, "Banned") || (isExpected && isUnready(one) && !isIntended);
  });
  const name = nodeName ?? invitedBy?.name;
  return { object, conditions, at: name === undefined ? nodeSelector : [name] };
}

function ofPolicy(object: SyncPolicy): Unhealthy {
  const { suspend, mode, nodeName, nodeSelector } = object.spec;
  const conditions =
    suspend === true || mode === "DryRun"
      ? []
      : conditionsOf(object).filter((one) => isUnready(one) || holds(one, "PeersFailing"));
  return { object, conditions, at: nodeName === undefined ? (nodeSelector ?? []) : [nodeName] };
}

function ofCrawl(object: Crawl): Unhealthy {
  const { suspend, nodes, nodeSelector } = object.spec;
  const isOver = suspend === true || conditionOf(object, "Complete")?.status === "True";
  const conditions = conditionsOf(object).filter(
    (one) => !isOver && (isUnready(one) || (holds(one, "Failed") && one.reason !== "Stopped")),
  );
  const owner = object.status?.owner?.name;
  return { object, conditions, at: owner ? [owner] : (nodes?.map(({ name }) => name) ?? nodeSelector ?? []) };
}

function ofCollection(object: ArchiveCollection): Unhealthy {
  return { object, conditions: conditionsOf(object).filter(isUnready), at: [object.spec.nodeRef.name] };
}

function ofGroup(object: FederationGroup): Unhealthy {
  const conditions = conditionsOf(object).filter((one) =>
    one.type === "Ready"
      ? isUnready(one) && one.reason !== "Leaving"
      : holds(one, "Stalled", "DecisionPending") || one.status === "False",
  );
  return { object, conditions, at: [object.spec.nodeRef.name] };
}

export interface Trouble {
  readonly kind: string;
  readonly object: string;
  /** `namespace/name` of the archive that the object applies to; `namespace/` unless there is exactly one. */
  readonly node: string;
  readonly type: string;
  readonly reason: string;
}

/** Leaves out objects that apply only to archives that are hibernated, suspended or of another class. */
export function objectTroubles(objects: WatchedObjects): readonly Trouble[] {
  const archives = new Map(objects.archiveNodes().map((node) => [keyOf(node), node]));
  const byNamespace = Map.groupBy(archives.values(), ({ metadata }) => metadata.namespace);
  const isActive = (node: ArchiveNode) => !isIdle(node) && (node.spec.className ?? "") === objects.className;
  const troublesOf = (kind: string, { object, conditions, at }: Unhealthy): readonly Trouble[] => {
    if (conditions.length === 0) return [];
    const { namespace } = object.metadata;
    const matched = isNames(at)
      ? at.flatMap((name) => archives.get(`${namespace}/${name}`) ?? [])
      : (byNamespace.get(namespace) ?? []).filter(({ metadata }) => matchesLabels(at, metadata.labels));
    if (matched.length > 0 && !matched.some(isActive)) return [];
    const node = `${namespace}/${matched.length === 1 ? matched[0]?.metadata.name : ""}`;
    return conditions.map(({ type, reason = "Pending" }) => ({ kind, object: keyOf(object), node, type, reason }));
  };
  return [
    ...objects.federationPeers().flatMap((one) => troublesOf("FederationPeer", ofPeer(one, archives))),
    ...objects.syncPolicies().flatMap((one) => troublesOf("SyncPolicy", ofPolicy(one))),
    ...objects.archiveCollections().flatMap((one) => troublesOf("ArchiveCollection", ofCollection(one))),
    ...objects.crawls().flatMap((one) => troublesOf("Crawl", ofCrawl(one))),
    ...objects.federationGroups().flatMap((one) => troublesOf("FederationGroup", ofGroup(one))),
  ];
}

const isNames = (at: Unhealthy["at"]): at is readonly string[] => Array.isArray(at);
