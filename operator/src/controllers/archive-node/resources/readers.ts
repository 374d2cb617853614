/**
 * The StatefulSet of the readers: the pods of the primary's StatefulSet, with a cache in the place of the data volume.
 */
import { ANNOTATIONS } from "@archivestream/crds";
import { documentDigest } from "@archivestream/kube-runtime/client/digest.ts";
import { DATA_VOLUME } from "../../../cluster/names.ts";
import { type Child, childMetadata, podSelector } from "../../../cluster/ownership.ts";
import type { EffectiveNode } from "../effective.ts";
import type { ClaimTemplate } from "../observed.ts";
import { allPods, CACHE_VOLUME, READER_LABELS, readersName } from "../readers/reader-names.ts";
import { placement, type podTemplate } from "./pod-template.ts";
import { claimTemplate } from "./stateful-set.ts";

interface ReadersInput {
  readonly node: EffectiveNode;
  /** The primary's StatefulSet. */
  readonly primary: Child;
  readonly claim: ClaimTemplate;
}

export function readersStatefulSet({ node, primary, claim }: ReadersInput): Child {
  const spec = primary["spec"] as { readonly template: ReturnType<typeof podTemplate> };
  const { metadata, spec: pod } = spec.template;
  const initContainers = pod.initContainers && { initContainers: pod.initContainers.map(withCache) };
  const template = {
    metadata: { ...metadata, labels: { ...metadata.labels, ...READER_LABELS } },
    spec: {
      ...pod,
      ...placement(node, allPods(node.name)),
      ...initContainers,
      containers: pod.containers.map(withCache),
    },
  };
  const cache = claimTemplate(node, claim);
  return {
    ...primary,
    metadata: {
      ...childMetadata(node, readersName(node.name)),
      annotations: { ...primary.metadata.annotations, [ANNOTATIONS.podsHash]: documentDigest(template) },
    },
    spec: {
      ...spec,
      replicas: node.readers,
      selector: { matchLabels: { ...podSelector(node.name), ...READER_LABELS } },
      // A new reader starts from a snapshot, and withdrawals would not be applied to a volume without a pod.
      persistentVolumeClaimRetentionPolicy: { whenScaled: "Delete", whenDeleted: "Delete" },
      template,
      volumeClaimTemplates: [{ ...cache, metadata: { ...cache.metadata, name: CACHE_VOLUME } }],
    },
  };
}

function withCache<C extends { readonly volumeMounts: readonly { readonly name: string }[] }>(container: C): C {
  const renamed = (mount: { readonly name: string }) =>
    mount.name === DATA_VOLUME ? { ...mount, name: CACHE_VOLUME } : mount;
  return { ...container, volumeMounts: container.volumeMounts.map(renamed) };
}
