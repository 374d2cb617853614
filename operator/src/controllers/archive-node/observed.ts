/** The observed state of one ArchiveNode: its children, reduced to the fields that decisions need, and the reports of its pods. */
import type { OptionalKind } from "../../cluster/resource-types.ts";
import type { NodeFacts, PodReport } from "../../model/facts.ts";
import { type PrimaryRecord, primaryPod } from "../../model/primary-record.ts";
import type { EffectiveNode } from "./effective.ts";

/** The settings from which a volume claim is created. */
export interface ClaimTemplate {
  readonly size: string;
  /** Absent: the cluster's default class, at the time the claim is created. */
  readonly className: string | undefined;
  readonly accessMode: string;
  /** Value of the annotation `claimMetadata`. */
  readonly metadata?: string | undefined;
}

export interface ObservedRoute {
  /** Value of the annotation `timeoutsRefused`. */
  readonly timeoutsRefused: string | undefined;
  /** It has timeouts, and a Gateway reports an unsupported value in its current spec. */
  readonly hasUnsupportedTimeouts: boolean;
}

/** With `RollingUpdate`, Kubernetes replaces the pods whose number is at least `partition`. */
export type UpdateStrategy =
  { readonly type: "OnDelete" } | { readonly type: "RollingUpdate"; readonly partition: number };

export interface ObservedStatefulSet {
  readonly uid: string;
  readonly resourceVersion: string;
  readonly terminating: boolean;
  /** As stored; it never changes. */
  readonly claim: ClaimTemplate;
  /** Image in the pod template. */
  readonly image: string;
  /** The pod template does not mount the settings document. */
  readonly readsEntriesFromFile?: boolean;
  /** Secrets whose keys of a bucket the pod template mounts from the names of AWS. */
  readonly awsSecrets?: readonly string[];
  /** Value of the annotation `refusedImage`. */
  readonly refusedImage?: string | undefined;
  /** Digest of these pods; absent where an older release applied them. */
  readonly podsHash?: string | undefined;
  /** Digest of the operator's images and defaults in them; absent where an older release applied them. */
  readonly valuesHash?: string | undefined;
  /** RFC 3339: when the operator last made the StatefulSet controller retry a pod that exceeded a quota. */
  readonly retriedAt?: string | undefined;
  /** The StatefulSet controller has observed the latest spec. */
  readonly upToDate: boolean;
  /** Desired number of pods; `replicas` is the actual number. */
  readonly specReplicas: number;
  readonly replicas: number;
  readonly readyReplicas: number;
  readonly updatedReplicas: number;
  /** Revision of new pods; empty until the StatefulSet controller has set it. */
  readonly updateRevision: string;
  /** The last revision with which all pods were ready. */
  readonly currentRevision?: string | undefined;
  readonly strategy?: UpdateStrategy;
}

export interface ObservedClaim {
  readonly name: string;
  readonly bound: boolean;
  /** It was bound, and its volume is gone. */
  readonly lost: boolean;
  readonly requested: string;
  /** The assigned class; absent until the cluster has a default class. */
  readonly className: string | undefined;
  readonly accessModes: readonly string[];
  /** Absent until bound. */
  readonly capacity: string | undefined;
  /** Unused since `spec.replicas` was lowered. Its file system grows when a pod uses it again. */
  readonly isSpare?: true;
  /** The claim's copy of the primary record. */
  readonly primary?: PrimaryRecord;
}

export interface LeavingClaim {
  readonly name: string;
  /** PersistentVolume; absent when it was never bound. */
  readonly volume: string | undefined;
}

export interface ObservedPod {
  readonly name: string;
  readonly uid: string;
  readonly ready: boolean;
  /** RFC 3339; absent while it is not ready. */
  readonly readySince?: string | undefined;
  /** It is ready, or has been. */
  readonly wasReady: boolean;
  /** StatefulSet revision, comparable to `updateRevision`. */
  readonly revision: string;
  /** RFC 3339. */
  readonly createdAt: string;
  /** One of its containers has terminated before. */
  readonly restarted: boolean;
  /** The archive's container, while it runs. Each start has another `id`. `isStarting`: it has not been ready yet. */
  readonly container?: { readonly id: string; readonly startedAt: string; readonly isStarting: boolean };
  /** What `kubectl describe` would show first: why a container waits, or why the pod is not scheduled. */
  readonly problem: string;
  /** Its phase is `Failed` or `Succeeded`, as after a shutdown of its machine. It never runs again. */
  readonly hasEnded?: true;
  /** The scheduler has found no machine for it, so it has never run. */
  readonly isUnscheduled?: true;
  /** The pod's `nodeName`; absent until it is scheduled. */
  readonly machine?: string | undefined;
  /** Kubernetes has marked the pod as not ready because of its machine. The pod may still run. */
  readonly isMachineDown?: true;
  /** It does not mount the settings document. */
  readonly readsEntriesFromFile?: true;
  /** It has no IP address yet, so it is not polled. */
  readonly lacksAddress?: true;
}

/** A pod that is being deleted. */
export interface LeavingPod {
  readonly name: string;
  readonly uid?: string | undefined;
  /** RFC 3339: end of its termination grace period. */
  readonly endsBefore: string;
  readonly finalizers: readonly string[];
  readonly revision?: string | undefined;
  /** Absent when it was never scheduled. */
  readonly machine: string | undefined;
  readonly isMachineDown?: true;
  /** It does not mount the settings document. */
  readonly readsEntriesFromFile?: true;
  /** The pod was evicted, as by a drain. */
  readonly isEvicted?: true;
}

export interface ObservedPods {
  readonly statefulSet: ObservedStatefulSet | undefined;
  /** Excludes pods that are being deleted. */
  readonly pods: readonly ObservedPod[];
  readonly leavingPods: readonly LeavingPod[];
}

export interface ObservedState extends ObservedPods {
  /** Absent if no browser pod is needed. */
  readonly browser?: ObservedPods | undefined;
  /** Readers of an archive with a bucket; absent while they have neither a StatefulSet nor pods. */
  readonly readers?: (ObservedPods & { readonly claims: readonly ObservedClaim[] }) | undefined;
  /** Excludes claims that are being deleted. */
  readonly claims: readonly ObservedClaim[];
  /** Claims that are being deleted. They stay until the pod that uses them has ended. */
  readonly leavingClaims: readonly LeavingClaim[];
  /** The StatefulSet controller's message on why it could not create a pod; fetched only while pods are missing. */
  readonly refusal?: string | undefined;
  /** Host names and IP addresses that a load balancer assigned to the client Service. */
  readonly balancerHosts: readonly string[];
  readonly httpRoute?: ObservedRoute | undefined;
  readonly facts: NodeFacts;
  /** The Secret with both halves of the recovery key has not been removed from the cluster yet. */
  readonly recoveryKeyInCluster: boolean;
  /** The optional kinds that are installed in this cluster. */
  readonly optionalKinds: ReadonlySet<OptionalKind>;
}

export type PodResponse = Extract<PodReport, { state: "answered" }>;

/** The report of this exact pod, not of an earlier one with the same name. */
export function reportOf(observed: ObservedState, pod: ObservedPod | LeavingPod): PodReport | undefined {
  const report = observed.facts.pods.get(pod.name);
  return report?.podUid === pod.uid ? report : undefined;
}

/** Pods that have not responded yet are left out. */
export function podResponses(observed: ObservedState): { readonly pod: string; readonly report: PodResponse }[] {
  return observed.pods.flatMap((pod) => {
    const report = reportOf(observed, pod);
    return report?.state === "answered" ? [{ pod: pod.name, report }] : [];
  });
}

/** The primary's report. Only the primary knows about backups and the bucket. */
export function primaryResponse(node: EffectiveNode, observed: ObservedState): PodResponse | undefined {
  return podResponses(observed).find(({ pod }) => pod === primaryPod(node))?.report;
}
