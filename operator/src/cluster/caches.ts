/**
 * Every cache the controllers read: full objects for our kinds, children by our label, Secrets and ConfigMaps as
 * metadata only.
 *
 * With several watched namespaces, each kind has several reflectors behind one read interface.
 */
import {
  type ArchiveCollection,
  type ArchiveNode,
  type Crawl,
  type FederationGroup,
  type FederationPeer,
  LABEL_VALUES,
  LABELS,
  type SyncPolicy,
} from "@archivestream/crds";
import type { KubeObject, ObjectKey, ResourceType } from "@archivestream/kube-runtime/client/objects.ts";
import { FailureLog } from "@archivestream/kube-runtime/runtime/failure-log.ts";
import {
  createReflector,
  type Reflector,
  type ReflectorOptions,
} from "@archivestream/kube-runtime/runtime/reflector.ts";
import { isUnavailable } from "@archivestream/kube-runtime/runtime/reflector-policy.ts";
import { SharedParts, type Transform, withoutUnusedFields } from "@archivestream/kube-runtime/runtime/transforms.ts";
import { nodeWithLowerCaseIds, peerWithLowerCaseId } from "./node-ids.ts";
import { indexByOrdinal, type Numbered } from "./ordinal-index.ts";
import { BROWSER_APP } from "./ownership.ts";
import { type KnownKind, OPTIONAL_KINDS, RESOURCES } from "./resource-types.ts";
import type { ServiceObject } from "./service-addresses.ts";
import { type ClaimObject, type PodObject, readsEntriesFromFile, type StatefulSetObject } from "./workload-objects.ts";

export interface KindCache<T extends KubeObject> {
  readonly metadataOnly: boolean;
  /** False while the kind is not installed in the cluster, or the operator may not read it. */
  readonly isServed: boolean;
  get(key: ObjectKey): T | undefined;
  list(): readonly T[];
}

/** For objects that StatefulSets create. */
interface NumberedCache<T extends KubeObject> extends KindCache<T> {
  readonly numbered: Numbered<T>;
}

export interface Caches {
  readonly archiveNodes: KindCache<ArchiveNode & KubeObject>;
  readonly federationPeers: KindCache<FederationPeer & KubeObject>;
  readonly syncPolicies: KindCache<SyncPolicy & KubeObject>;
  /** Empty in a cluster whose CRDs have not been upgraded. */
  readonly crawls: KindCache<Crawl & KubeObject>;
  /** Likewise. */
  readonly federationGroups: KindCache<FederationGroup & KubeObject>;
  /** Likewise. */
  readonly archiveCollections: KindCache<ArchiveCollection & KubeObject>;
  readonly statefulSets: KindCache<StatefulSetObject>;
  readonly claims: NumberedCache<ClaimObject>;
  readonly pods: NumberedCache<PodObject>;
  readonly services: KindCache<ServiceObject>;
  readonly secrets: KindCache<KubeObject>;
  readonly configMaps: KindCache<KubeObject>;
  readonly watches: (namespace: string) => boolean;
  /** Looks up the cache of a kind, for applying children. */
  readonly of: (kind: string) => KindCache<KubeObject> | undefined;
  /** One per namespace, for the manager. */
  readonly reflectorsOf: (kind: KnownKind) => readonly Reflector<KubeObject>[];
  readonly reflectors: readonly Reflector<KubeObject>[];
}

export type CacheOptions = Omit<
  ReflectorOptions,
  "resource" | "namespace" | "labelSelector" | "fieldSelector" | "metadataOnly" | "optional"
> & {
  /** Empty means all. */
  readonly namespaces: readonly string[];
};

/** Beyond this number of ArchiveNodes, their children share fewer values. */
const EXPECTED_OWNERS = 10_000;

const CHILDREN = { labelSelector: LABELS.node } as const;
/** Selected by their StatefulSets' selector label, because browser pods lack the label of an archive's own pods. */
const PODS = { labelSelector: `${LABELS.appName} in (${LABEL_VALUES.appName},${BROWSER_APP})` } as const;
const METADATA = { ...CHILDREN, metadataOnly: true } as const;

export function createCaches(options: CacheOptions): Caches {
  const reflectors: Reflector<KubeObject>[] = [];
  const caches = new Map<string, KindCache<KubeObject>>();
  const failures = new FailureLog(options.log, options.clock);
  const parts = new SharedParts(EXPECTED_OWNERS);
  const transform: Transform = (object) => parts.transform(withoutUnusedFields(object));
  const cacheOf = <T extends KubeObject>(kind: KnownKind, scope: Partial<ReflectorOptions>): KindCache<T> => {
    const { namespaces, ...rest } = options;
    const parts = (namespaces.length === 0 ? [undefined] : namespaces).map((namespace) =>
      createReflector<T>({ transform, failures, ...rest, ...scope, resource: RESOURCES[kind], namespace }),
    );
    const cache = unite(RESOURCES[kind], parts);
    // The interface is read-only, so a narrower object type is safe.
    reflectors.push(...(parts as unknown as Reflector<KubeObject>[]));
    caches.set(kind, cache as unknown as KindCache<KubeObject>);
    return cache;
  };
  const reflectorsOf = (kind: KnownKind) => reflectors.filter((reflector) => reflector.resource.kind === kind);
  const numberedCacheOf = <T extends KubeObject>(kind: KnownKind, scope: Partial<ReflectorOptions>) => {
    const cache = cacheOf<T>(kind, scope);
    return Object.assign(cache, { numbered: indexByOrdinal(reflectorsOf(kind), (key) => cache.get(key)) });
  };
  for (const kind of ["ServiceAccount", "PodDisruptionBudget", "NetworkPolicy"] as const) cacheOf(kind, CHILDREN);
  for (const kind of OPTIONAL_KINDS) cacheOf(kind, { ...CHILDREN, optional: true });
  return {
    archiveNodes: cacheOf("ArchiveNode", { transform: (node) => transform(nodeWithLowerCaseIds(node)) }),
    federationPeers: cacheOf("FederationPeer", { transform: (peer) => transform(peerWithLowerCaseId(peer)) }),
    syncPolicies: cacheOf("SyncPolicy", {}),
    crawls: cacheOf("Crawl", { optional: true }),
    federationGroups: cacheOf("FederationGroup", { optional: true }),
    archiveCollections: cacheOf("ArchiveCollection", { optional: true }),
    statefulSets: cacheOf("StatefulSet", CHILDREN),
    claims: numberedCacheOf<ClaimObject>("PersistentVolumeClaim", CHILDREN),
    pods: numberedCacheOf<PodObject>("Pod", { ...PODS, transform: (pod) => transform(withReducedSpec(pod)) }),
    services: cacheOf("Service", CHILDREN),
    secrets: cacheOf("Secret", METADATA),
    configMaps: cacheOf("ConfigMap", METADATA),
    watches: (namespace) => options.namespaces.length === 0 || options.namespaces.includes(namespace),
    of: (kind) => caches.get(kind),
    reflectorsOf,
    reflectors,
  };
}

/** False while there may be objects of an optional kind that the operator has not read. */
export function hasReadAll(caches: Pick<Caches, "reflectorsOf">, kind: KnownKind): boolean {
  const reflectors = caches.reflectorsOf(kind);
  return reflectors.every(({ state, cache }) => state === "absent" || (cache.hasSynced && !isUnavailable(state)));
}

/** The rest of a pod's spec is in the StatefulSet. */
function withReducedSpec<T extends KubeObject>(pod: T): T {
  const { nodeName, ...spec } = (pod as PodObject).spec ?? {};
  const fromFile = readsEntriesFromFile(spec) && { readsEntriesFromFile: true };
  return { ...pod, spec: { ...(nodeName !== undefined && { nodeName }), ...fromFile } };
}

function unite<T extends KubeObject>(resource: ResourceType, parts: readonly Reflector<T>[]): KindCache<T> {
  return {
    metadataOnly: parts[0]?.metadataOnly ?? false,
    get isServed() {
      return parts.some((part) => part.cache.hasSynced && part.state !== "absent" && part.state !== "forbidden");
    },
    get: (key) => {
      if (resource.namespaced && parts.length === 1) return parts[0]?.cache.get(key);
      return parts.map((part) => part.cache.get(key)).find((object) => object !== undefined);
    },
    list: () => ([] as T[]).concat(...parts.map((part) => part.cache.list())),
  };
}
