/** Reads an ArchiveNode's children from the caches and extracts the fields that decisions need. */
import {
  ANNOTATIONS,
  type ArchiveNode,
  hasFileStore,
  isMachineDown,
  LABELS,
  promotablePods,
} from "@archivestream/crds";
import { type KubeObject, keyText, type ObjectKey } from "@archivestream/kube-runtime/client/objects.ts";
import { keyName, MAX_BROWSER_PODS } from "@archivestream/node/contract";
import type { Caches } from "../../cluster/caches.ts";
import { childNames, DATA_VOLUME } from "../../cluster/names.ts";
import { OPTIONAL_KINDS } from "../../cluster/resource-types.ts";
import { balancerHosts } from "../../cluster/service-addresses.ts";
import {
  type ClaimObject,
  type ClaimTemplateObject,
  type PodObject,
  type PodStatus,
  readsEntriesFromFile,
  type StatefulSetObject,
} from "../../cluster/workload-objects.ts";
import { type FactBoard, type NodeFacts, nodeFacts } from "../../model/facts.ts";
import { primaryRecord } from "../../model/primary-record.ts";
import type { StoredDocuments } from "./documents.ts";
import type {
  ClaimTemplate,
  LeavingClaim,
  LeavingPod,
  ObservedClaim,
  ObservedPod,
  ObservedPods,
  ObservedState,
  ObservedStatefulSet,
} from "./observed.ts";
import { CACHE_VOLUME, readersName } from "./readers/reader-names.ts";
import { observedRoute } from "./resources/route-timeouts.ts";
import { RESTARTED_AT } from "./resources/stateful-set.ts";
import { DOCUMENT_ANNOTATION } from "./resources/stored-documents.ts";
import { ARCHIVE, BROWSER, type Program, podProblem } from "./status/pod-problems.ts";

export interface Cached<T> {
  get(key: ObjectKey): T | undefined;
}

export function observe(node: ArchiveNode, caches: Caches, facts: FactBoard): ObservedState {
  const { name, namespace } = node.metadata;
  const statefulSet = caches.statefulSets.get({ namespace, name: childNames(name).statefulSet });
  const claims = caches.claims.numbered({ namespace, name: `${DATA_VOLUME}-${name}` });
  const needed = Math.max(1, promotablePods(node.spec));
  const pods = caches.pods.numbered({ namespace, name });
  const known = nodeFacts(facts, keyText({ namespace, name }));
  return {
    statefulSet: statefulSet === undefined ? undefined : observedStatefulSet(statefulSet),
    claims: claims.flatMap((claim) => observedClaim(claim, ordinalOf(claim) >= needed)),
    leavingClaims: claims.flatMap(leavingClaim),
    pods: pods.flatMap((pod) => observedPod(pod, ARCHIVE)).map((pod) => readyIfStale(pod, known)),
    leavingPods: pods.flatMap(leavingPod),
    browser: observedBrowser({ namespace, name }, caches),
    readers: hasFileStore(node.spec) ? observedReaders({ namespace, name }, caches) : undefined,
    balancerHosts: balancerHosts(caches.services.get({ namespace, name: childNames(name).service })),
    httpRoute: observedRoute(caches.of("HTTPRoute")?.get({ namespace, name: childNames(name).service })),
    facts: known,
    recoveryKeyInCluster: caches.secrets.get({ namespace, name: childNames(name).recovery }) !== undefined,
    optionalKinds: new Set(OPTIONAL_KINDS.filter((kind) => caches.of(kind)?.isServed === true)),
  };
}

/** @returns undefined if no browser pod is needed */
function observedBrowser(
  { namespace, name }: ObjectKey,
  caches: Pick<Caches, "statefulSets" | "pods">,
): ObservedPods | undefined {
  const { browser } = childNames(name);
  const statefulSet = caches.statefulSets.get({ namespace, name: browser });
  if (statefulSet === undefined) return undefined;
  const pods = caches.pods.numbered({ namespace, name: browser }).filter((pod) => ordinalOf(pod) < MAX_BROWSER_PODS);
  return {
    statefulSet: observedStatefulSet(statefulSet),
    pods: pods.flatMap((pod) => observedPod(pod, BROWSER)),
    leavingPods: pods.flatMap(leavingPod),
  };
}

function observedReaders({ namespace, name }: ObjectKey, caches: Caches): ObservedState["readers"] {
  // An ArchiveNode called NAME-reader has objects of the same names.
  const isOwn = (object: KubeObject | undefined) => object?.metadata.labels?.[LABELS.node] === name;
  const readers = { namespace, name: readersName(name) };
  const statefulSet = [caches.statefulSets.get(readers)].find(isOwn);
  const pods = caches.pods.numbered(readers).filter(isOwn);
  if (statefulSet === undefined && pods.length === 0) return undefined;
  const claims = caches.claims.numbered({ namespace, name: `${CACHE_VOLUME}-${readers.name}` }).filter(isOwn);
  return {
    statefulSet: statefulSet && observedStatefulSet(statefulSet),
    pods: pods.flatMap((pod) => observedPod(pod, ARCHIVE)),
    leavingPods: pods.flatMap(leavingPod),
    claims: claims.flatMap((claim) => observedClaim(claim, false)),
  };
}

/** The pods of both StatefulSets of an archive. */
export function archivePods({ namespace, name }: ObjectKey, caches: Pick<Caches, "pods">): readonly PodObject[] {
  return [name, readersName(name)].flatMap((set) => caches.pods.numbered({ namespace, name: set }));
}

/** The claims of both StatefulSets of an archive. */
export function archiveClaims({ namespace, name }: ObjectKey, caches: Pick<Caches, "claims">): readonly ClaimObject[] {
  return [`${DATA_VOLUME}-${name}`, `${CACHE_VOLUME}-${readersName(name)}`]
    .flatMap((prefix) => caches.claims.numbered({ namespace, name: prefix }))
    .filter(({ metadata }) => metadata.labels?.[LABELS.node] === name);
}

function ordinalOf({ metadata: { name } }: KubeObject): number {
  return Number(name.slice(name.lastIndexOf("-") + 1));
}

export function observedStatefulSet(object: StatefulSetObject): ObservedStatefulSet {
  const { metadata, spec, status } = object;
  return {
    uid: metadata.uid ?? "",
    resourceVersion: metadata.resourceVersion ?? "",
    terminating: metadata.deletionTimestamp !== undefined,
    claim: claimTemplate(spec.volumeClaimTemplates?.[0] ?? { spec: {} }),
    image: spec.template?.spec?.containers?.[0]?.image ?? "",
    readsEntriesFromFile: readsEntriesFromFile(spec.template?.spec ?? {}),
    awsSecrets: awsSecretsIn(object),
    refusedImage: metadata.annotations?.[ANNOTATIONS.refusedImage],
    podsHash: metadata.annotations?.[ANNOTATIONS.podsHash],
    valuesHash: metadata.annotations?.[ANNOTATIONS.valuesHash],
    retriedAt: metadata.annotations?.[ANNOTATIONS.retriedAt],
    upToDate: status?.observedGeneration === metadata.generation,
    specReplicas: spec.replicas ?? 1,
    replicas: status?.replicas ?? 0,
    readyReplicas: status?.readyReplicas ?? 0,
    updatedReplicas: status?.updatedReplicas ?? 0,
    updateRevision: status?.updateRevision ?? "",
    currentRevision: status?.currentRevision,
    strategy:
      spec.updateStrategy?.type === "OnDelete"
        ? { type: "OnDelete" }
        : { type: "RollingUpdate", partition: spec.updateStrategy?.rollingUpdate?.partition ?? 0 },
  };
}

function awsSecretsIn({ spec }: StatefulSetObject): readonly string[] {
  return (spec.template?.spec?.volumes ?? []).flatMap(({ secret }) =>
    secret?.items?.some(({ key }) => key === keyName("access-key-id", "aws")) ? secret.secretName : [],
  );
}

/**
 * Time of the last `kubectl rollout restart`, in its format. While the StatefulSet is being recreated, only the pods
 * have it.
 */
export function restartedAt(
  { namespace, name }: ObjectKey,
  caches: Pick<Caches, "statefulSets" | "pods">,
): string | undefined {
  const statefulSet = caches.statefulSets.get({ namespace, name: childNames(name).statefulSet });
  if (statefulSet !== undefined) return statefulSet.spec.template?.metadata?.annotations?.[RESTARTED_AT];
  const pods = caches.pods.numbered({ namespace, name });
  const known = pods.flatMap(({ metadata }) => metadata.annotations?.[RESTARTED_AT] ?? []);
  return known.sort((one, other) => Date.parse(one) - Date.parse(other)).at(-1);
}

function claimTemplate({ metadata, spec }: ClaimTemplateObject): ClaimTemplate {
  const { accessModes, storageClassName, resources } = spec;
  return {
    metadata: metadata?.annotations?.[ANNOTATIONS.claimMetadata],
    size: resources?.requests?.storage ?? "0",
    className: storageClassName,
    accessMode: accessModes?.[0] ?? "",
  };
}

function observedClaim(object: ClaimObject, isSpare: boolean): ObservedClaim[] {
  if (object.metadata.deletionTimestamp !== undefined) return [];
  const primary = primaryRecord(object.metadata.annotations);
  return [
    {
      name: object.metadata.name,
      bound: object.status?.phase === "Bound",
      lost: object.status?.phase === "Lost",
      requested: object.spec.resources?.requests?.storage ?? "0",
      className: object.spec.storageClassName,
      accessModes: object.spec.accessModes ?? [],
      capacity: object.status?.capacity?.storage,
      ...(isSpare ? { isSpare } : {}),
      ...(object.metadata.annotations?.[ANNOTATIONS.primary] === undefined ? {} : { primary }),
    },
  ];
}

function leavingClaim({ metadata, spec }: ClaimObject): LeavingClaim[] {
  return metadata.deletionTimestamp === undefined ? [] : [{ name: metadata.name, volume: spec.volumeName }];
}

/** A stale replica fails its probe so that it gets no readers. It can still be promoted, and holds up no rollout. */
export function readyIfStale(pod: ObservedPod, { pods }: NodeFacts): ObservedPod {
  const report = pods.get(pod.name);
  if (pod.ready || pod.isMachineDown || report?.state !== "answered" || report.podUid !== pod.uid) return pod;
  const { phase, problems = [] } = report.status;
  const has = (wanted: string) => problems.some(({ code }) => code === wanted);
  return phase === "Serving" && has("replica-stale") && !has("replica-outdated") ? { ...pod, ready: true } : pod;
}

function observedPod({ metadata, spec, status = {} }: PodObject, program: Program): ObservedPod[] {
  if (metadata.deletionTimestamp !== undefined) return [];
  const readiness = status.conditions?.find(({ type }) => type === "Ready");
  const isReady = readiness?.status === "True";
  const isUnscheduled = status.conditions?.some((one) => one.type === "PodScheduled" && one.status === "False");
  return [
    {
      name: metadata.name,
      uid: metadata.uid ?? "",
      ready: isReady,
      ...(isReady && { readySince: readiness.lastTransitionTime }),
      wasReady: isReady || changedAfterStart(readiness?.lastTransitionTime, status.startTime),
      revision: metadata.labels?.[REVISION_LABEL] ?? "",
      createdAt: metadata.creationTimestamp ?? "",
      restarted: status.containerStatuses?.some(({ restartCount = 0 }) => restartCount > 0) ?? false,
      ...runningContainer({ metadata, status }),
      problem: podProblem(status, metadata.name, program),
      ...(ENDED_PHASES.has(status.phase) && { hasEnded: true }),
      ...(isUnscheduled && { isUnscheduled }),
      ...(status.podIP === undefined && { lacksAddress: true }),
      ...(spec?.nodeName === undefined ? {} : { machine: spec.nodeName }),
      ...faultsOf({ spec, status }),
    },
  ];
}

function faultsOf({
  spec,
  status,
}: {
  readonly spec: PodObject["spec"];
  readonly status: PodStatus;
}): Pick<ObservedPod, "isMachineDown" | "readsEntriesFromFile"> {
  return {
    ...(isMachineDown(status.conditions) && { isMachineDown: true }),
    ...(spec?.readsEntriesFromFile && { readsEntriesFromFile: true }),
  };
}

function runningContainer({
  metadata,
  status = {},
}: Pick<PodObject, "metadata" | "status">): Pick<ObservedPod, "container"> {
  const { restartCount = 0, state } = status.containerStatuses?.find(({ name }) => name === CONTAINER) ?? {};
  const startedAt = state?.running?.startedAt;
  if (!startedAt) return {};
  const readiness = status.conditions?.find(({ type }) => type === "Ready");
  const isStarting = readiness?.status !== "True" && !changedAfterStart(readiness?.lastTransitionTime, startedAt);
  return { container: { id: `${metadata.uid}/${restartCount}`, startedAt, isStarting } };
}

const ENDED_PHASES: ReadonlySet<string | undefined> = new Set(["Failed", "Succeeded"]);

/** A service mesh may add other containers. */
const CONTAINER = "archive-node";

/** Set by the StatefulSet controller. */
const REVISION_LABEL = "controller-revision-hash";

/**
 * The kubelet sets the condition when it accepts the pod, within the same second or the next one. A later time means
 * that the pod has been ready since.
 */
const FIRST_STATUS_MS = 2_000;

function changedAfterStart(changedAt: string | undefined, startedAt: string | undefined): boolean {
  if (changedAt === undefined || startedAt === undefined) return false;
  return Date.parse(changedAt) - Date.parse(startedAt) > FIRST_STATUS_MS;
}

function leavingPod({ metadata, spec, status = {} }: PodObject): LeavingPod[] {
  const { name, uid, deletionTimestamp, finalizers = [] } = metadata;
  if (deletionTimestamp === undefined) return [];
  const isEvicted = status.conditions?.some(({ reason }) => reason === "EvictionByEvictionAPI");
  return [
    {
      name,
      uid,
      endsBefore: deletionTimestamp,
      finalizers,
      revision: metadata.labels?.[REVISION_LABEL],
      machine: spec?.nodeName,
      ...faultsOf({ spec, status }),
      ...(isEvicted && { isEvicted }),
    },
  ];
}

export function storedDocuments(node: ArchiveNode, caches: Caches, { pods }: NodeFacts): StoredDocuments {
  const { name, namespace } = node.metadata;
  const names = childNames(name);
  const annotation = (cache: Cached<KubeObject>, child: string) =>
    cache.get({ namespace, name: child })?.metadata.annotations?.[DOCUMENT_ANNOTATION];
  return {
    trust: annotation(caches.secrets, names.trust),
    federation: annotation(caches.configMaps, names.federation),
    trustFloor: node.status?.trust?.sequence ?? 0,
    federationFloor: node.status?.federation?.configSequence ?? 0,
    held: [...pods.values()].flatMap((report) => (report.state === "answered" ? report.status : [])),
  };
}
