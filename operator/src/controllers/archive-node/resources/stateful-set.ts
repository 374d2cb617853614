/**
 * The StatefulSet of a node, with the ServiceAccount and the disruption budget of its pods. Selector, service name and
 * claim templates never change once the StatefulSet exists.
 */

import { hasPromotableReplica } from "@archivestream/crds";
import { childNames, DATA_VOLUME } from "../../../cluster/names.ts";
import { type Child, childMetadata, podSelector } from "../../../cluster/ownership.ts";
import type { EffectiveNode } from "../effective.ts";
import type { ClaimTemplate, UpdateStrategy } from "../observed.ts";
import { allPods, withoutReaders } from "../readers/reader-names.ts";
import { azureAccountAnnotations } from "./azure-identity.ts";
import { recordedMetadata } from "./claim-metadata.ts";
import { podTemplate } from "./pod-template.ts";

/** `kubectl rollout restart` writes the time here, which replaces the pods. */
export const RESTARTED_AT = "kubectl.kubernetes.io/restartedAt";

/** Old revisions kept for `kubectl rollout undo`. */
const REVISION_HISTORY = 5;

export interface StatefulSetInput {
  readonly node: EffectiveNode;
  /** Digest of the configuration file: in the pod's annotations, because a node reads that file only at start. */
  readonly configDigest: string;
  /** How many pods to request now. */
  readonly replicas: number;
  /** The stored template, if a StatefulSet exists. */
  readonly claim: ClaimTemplate;
}

export function statefulSet(input: StatefulSetInput): Child {
  const { node } = input;
  const { updateStrategy, minReadySeconds } = node;
  return {
    apiVersion: "apps/v1",
    kind: "StatefulSet",
    metadata: childMetadata(node, childNames(node.name).statefulSet),
    spec: {
      replicas: input.replicas,
      serviceName: childNames(node.name).headlessService,
      selector: { matchLabels: podSelector(node.name) },
      podManagementPolicy: "Parallel",
      revisionHistoryLimit: REVISION_HISTORY,
      minReadySeconds,
      // With several pods, `rollout/replace-pods.ts` may set another one, which does not count for the digest of this spec.
      updateStrategy: strategyField({ type: updateStrategy, partition: 0 }),
      // Independent of the spec: data-retention.ts enforces `retention: Delete` based on the last spec.
      persistentVolumeClaimRetentionPolicy: { whenScaled: "Retain", whenDeleted: "Retain" },
      template: podTemplate(node, input.configDigest),
      volumeClaimTemplates: [claimTemplate(node, input.claim)],
    },
  };
}

/**
 * Without `rollingUpdate`, Kubernetes can recreate a deleted pod from the previous revision. It fills in this default
 * only when `type` is absent too.
 */
export function strategyField(strategy: UpdateStrategy): object {
  const { type } = strategy;
  return type === "OnDelete" ? { type } : { type, rollingUpdate: { partition: strategy.partition } };
}

/**
 * Keeps the annotation by which `kubectl rollout restart` replaced the pods. Without it, a recreated StatefulSet would
 * replace them again.
 */
export function withRestart(statefulSet: Child, restartedAt: string | undefined): Child {
  if (restartedAt === undefined) return statefulSet;
  const { template, ...spec } = statefulSet["spec"] as { readonly template: ReturnType<typeof podTemplate> };
  const annotations = { ...template.metadata.annotations, [RESTARTED_AT]: restartedAt };
  const metadata = { ...template.metadata, annotations };
  return { ...statefulSet, spec: { ...spec, template: { ...template, metadata } } };
}

export function claimTemplate(node: EffectiveNode, { size, className, accessMode, metadata }: ClaimTemplate) {
  const added = recordedMetadata(metadata);
  return {
    apiVersion: "v1",
    kind: "PersistentVolumeClaim",
    metadata: { ...added, name: DATA_VOLUME, labels: { ...added.labels, ...podSelector(node.name) } },
    spec: {
      accessModes: [accessMode],
      resources: { requests: { storage: size } },
      ...(className === undefined ? {} : { storageClassName: className }),
    },
  };
}

/** The pods' ServiceAccount: no permissions, and no token mounted. */
export function serviceAccount(node: EffectiveNode): Child {
  const annotations = azureAccountAnnotations(node);
  return {
    apiVersion: "v1",
    kind: "ServiceAccount",
    metadata: { ...childMetadata(node, childNames(node.name).serviceAccount), ...(annotations && { annotations }) },
    automountServiceAccountToken: false,
  };
}

/**
 * Lets a drain evict all pods but one, because there is no quorum to protect. With a single pod it could only block the
 * drain, so none is created. If a replica can be promoted, the pod that stays must be able to take uploads, so readers
 * do not count.
 */
export function podDisruptionBudget(node: EffectiveNode): Child {
  return {
    apiVersion: "policy/v1",
    kind: "PodDisruptionBudget",
    metadata: childMetadata(node, childNames(node.name).statefulSet),
    spec: {
      minAvailable: 1,
      // A pod that is not ready serves no requests, and must not block the drain of its machine.
      unhealthyPodEvictionPolicy: "AlwaysAllow",
      selector: (hasPromotableReplica(node.spec) ? withoutReaders : allPods)(node.name),
    },
  };
}
