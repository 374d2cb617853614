/**
 * The spec of an ArchiveNode with every absent field replaced by its default. Pure.
 *
 * The API stores no defaults, so this file is the only place that knows them. Those of the chart are put into the spec
 * before, by `defaults.ts`.
 */

import { type ArchiveDefaults, type ArchiveNode, promotablePods } from "@archivestream/crds";
import { quantityBytes } from "@archivestream/kube-runtime/client/quantity.ts";
import type { CollectionConfig } from "@archivestream/node/contract";
import type { DocumentProblem } from "../../documents/issued-documents.ts";
import { collectionsOf } from "../../model/collections.ts";
import { type PrimaryRecord, podsNeeded, primaryRecord } from "../../model/primary-record.ts";
import type { AppliedObjects } from "./collection-objects/declared.ts";
import { type Outgoing, type OutgoingDefaults, outgoingOf } from "./outgoing.ts";
import { claimRecord } from "./resources/claim-metadata.ts";
import { collectionOf, type PeerIds, unknownPeersOf } from "./settings/collections.ts";

type Spec = ArchiveNode["spec"];
type Defined<T> = NonNullable<T>;

/** Operator settings that apply to every node it manages. */
export interface OperatorSettings {
  /** Image of the node, without tag; `spec.image.repository` overrides. */
  readonly nodeRepository: string;
  /** Tag when neither `spec.image` nor `spec.version` names one. */
  readonly nodeVersion: string;
  /** Digest of the default image; takes precedence over `nodeVersion`. */
  readonly nodeDigest: string | undefined;
  readonly nodePullPolicy: string;
  /** Default image pull Secrets, in the namespace of each ArchiveNode. */
  readonly nodePullSecrets: readonly string[];
  /** Image of browser pods, with tag or digest. */
  readonly browserImage: string;
  /** Default pod user for ArchiveNodes that specify none. */
  readonly podUser: PodUser;
  /** Labels by which Prometheus selects ServiceMonitors. */
  readonly monitorLabels: Readonly<Record<string, string>>;
  /** How many archives get new images or defaults concurrently. */
  readonly archivesAtOnce: number;
  readonly upgrade?:
    | { readonly waves: readonly string[]; readonly waitingMs: number; readonly isPaused: boolean }
    | undefined;
  readonly defaults?: ArchiveDefaults | undefined;
  /** Identifies the operator's program. Another one may render other pods. */
  readonly release?: string | undefined;
  readonly outgoing?: OutgoingDefaults | undefined;
  /** Where the operator's own pods are, for the admin port's NetworkPolicy. */
  readonly operatorNamespace: string;
  readonly operatorPodLabels: Readonly<Record<string, string>>;
}

type PodUser = Defined<Defined<Spec["podTemplate"]>["user"]>;

export interface EffectiveNode {
  readonly name: string;
  readonly namespace: string;
  readonly uid: string;
  readonly image: string;
  readonly version: string;
  readonly pullPolicy: string;
  readonly pullSecrets: readonly string[];
  /** Number of pods in the primary's StatefulSet. */
  readonly replicas: number;
  /** Number of cache replicas. */
  readonly readers: number;
  readonly primary: PrimaryRecord;
  readonly collections: readonly CollectionConfig[];
  /** What its ArchiveCollections add. Their entries are among `collections`, after those of the spec. */
  readonly objects?: AppliedObjects;
  /** FederationPeers that collections name, but whose node ids are not known. */
  readonly unknownPeers: readonly string[];
  /** The collections of the sources and crawls in the last settings document, by `pinOf`. */
  readonly lastCollections?: ReadonlyMap<string, string>;
  /** Items of the spec that are invalid. `collections` and `spec` have what applies in their place. */
  readonly invalidEntries: readonly DocumentProblem[];
  /** Claims that the spec names, and that the pods cannot mount. */
  readonly missingClaims?: readonly string[];
  /** Secrets whose keys of a bucket have the names that AWS uses. */
  readonly awsSecrets?: readonly string[];
  /** Browser pods to run, and how many of them the archive may use. Absent: none. */
  readonly browserScale?: { readonly pods: number; readonly offered: number };
  readonly capabilities: readonly ("crawl" | "store" | "search" | "index")[];
  readonly storage: {
    readonly size: string;
    readonly className: string | undefined;
    readonly accessMode: string;
    readonly metadata?: string | undefined;
    readonly retention: "Retain" | "Delete";
  };
  readonly resources: Defined<Spec["resources"]>;
  readonly podUser: PodUser;
  readonly monitorLabels: Readonly<Record<string, string>>;
  readonly outgoing: Outgoing;
  readonly updateStrategy: "RollingUpdate" | "OnDelete";
  readonly minReadySeconds: number;
  readonly trustMode: "Public" | "Private";
  readonly trustRequire: "Key" | "CA" | "KeyOrCA" | "KeyAndCA";
  readonly spec: Spec;
}

/**
 * The default size of a volume: small enough to try the operator on any cluster, and large enough for tens of thousands
 * of pages.
 */
export const DEFAULT_STORAGE_SIZE = "10Gi";
/**
 * A node keeps 256 MiB of its volume free (its `limits.reserveBytes`). With less than twice that there is hardly any
 * room for files.
 */
export const MIN_STORAGE_SIZE = "512Mi";
/**
 * Memory use of an archive while indexing (test/bench/results/scale.md). No limit, because running slowly is better than being
 * killed.
 */
const DEFAULT_RESOURCES = { requests: { cpu: "100m", memory: "512Mi" } } as const;
const ALL_CAPABILITIES = ["crawl", "store", "search", "index"] as const;

export function effectiveNode(
  node: ArchiveNode,
  settings: OperatorSettings,
  peerIds: PeerIds = () => undefined,
): EffectiveNode {
  const { spec } = node;
  const image = effectiveImage(spec, settings);
  const primary = primaryRecord(node.metadata.annotations);
  return {
    name: node.metadata.name,
    namespace: node.metadata.namespace,
    uid: node.metadata.uid,
    ...image,
    replicas: podsNeeded(promotablePods(spec), primary),
    readers: (spec.replicas ?? 1) - promotablePods(spec),
    primary,
    collections: collectionsOf(spec).map((collection) => collectionOf(collection, peerIds)),
    unknownPeers: unknownPeersOf(collectionsOf(spec), peerIds),
    invalidEntries: [],
    capabilities: spec.capabilities?.length
      ? ALL_CAPABILITIES.filter((one) => spec.capabilities?.includes(one))
      : ALL_CAPABILITIES,
    storage: {
      size: String(spec.storage?.size ?? DEFAULT_STORAGE_SIZE),
      className: spec.storage?.className,
      accessMode: spec.storage?.accessMode ?? "ReadWriteOnce",
      metadata: claimRecord(spec.storage?.claimMetadata),
      retention: spec.storage?.retention ?? "Retain",
    },
    resources: spec.resources ?? DEFAULT_RESOURCES,
    podUser: spec.podTemplate?.user ?? settings.podUser,
    monitorLabels: { ...settings.monitorLabels, ...spec.monitoring?.labels },
    outgoing: outgoingOf(spec, settings.outgoing),
    updateStrategy: spec.updateStrategy?.type ?? "RollingUpdate",
    minReadySeconds: spec.updateStrategy?.minReadySeconds ?? 0,
    trustMode: spec.trust?.mode ?? "Private",
    trustRequire: spec.trust?.require ?? "KeyOrCA",
    spec,
  };
}

/** Why the requested volumes are too small for an archive; undefined when they are large enough. */
export function storageProblem({ storage }: EffectiveNode): string | undefined {
  if (quantityBytes(storage.size) >= quantityBytes(MIN_STORAGE_SIZE)) return undefined;
  return `spec.storage.size is ${storage.size}, and an archive refuses files when less than 256 MiB are free; set spec.storage.size to ${MIN_STORAGE_SIZE} or more`;
}

export function effectiveImage(
  { image = {}, version }: Pick<Spec, "image" | "version">,
  settings: Pick<OperatorSettings, `node${"Repository" | "Version" | "Digest" | "PullPolicy" | "PullSecrets"}`>,
) {
  const repository = image.repository ?? settings.nodeRepository;
  const isOther = image.repository !== undefined || image.tag !== undefined || version !== undefined;
  const digest = image.digest ?? (isOther ? undefined : settings.nodeDigest);
  const tag = image.tag ?? version ?? settings.nodeVersion;
  const isNamed = digest === undefined || image.tag !== undefined || version !== undefined;
  return {
    image: digest === undefined ? `${repository}:${tag}` : `${repository}@${digest}`,
    version: isNamed ? tag : shortDigest(digest),
    pullPolicy: image.pullPolicy ?? settings.nodePullPolicy,
    pullSecrets: image.pullSecrets?.map(({ name }) => name) ?? settings.nodePullSecrets,
  };
}

/** Shortens a digest as container tools do. That is enough to tell images apart. */
function shortDigest(digest: string): string {
  return digest.slice(0, "sha256:".length + 12);
}
