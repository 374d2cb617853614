/**
 * Records the primary. The annotation of the ArchiveNode is authoritative, and is written only if the object has not
 * changed since it was read. The claims carry a copy, because they outlive the annotation and the ArchiveNode.
 */
import { isDeepStrictEqual } from "node:util";
import type { ArchiveNode } from "@archivestream/crds";
import { KubeError } from "@archivestream/kube-runtime/client/api-errors.ts";
import type { KubeClient } from "@archivestream/kube-runtime/client/client.ts";
import type { Caches } from "../../../cluster/caches.ts";
import { childNames } from "../../../cluster/names.ts";
import { isOwnedBy, MERGE_PATCH } from "../../../cluster/ownership.ts";
import { RESOURCES } from "../../../cluster/resource-types.ts";
import type { PodObject } from "../../../cluster/workload-objects.ts";
import {
  type PrimaryRecord,
  primaryPod,
  primaryRecord,
  recordAnnotations,
  revised,
} from "../../../model/primary-record.ts";
import type { EffectiveNode } from "../effective.ts";
import type { ObservedState } from "../observed.ts";
import { POD_NAME_LABEL } from "../resources/services.ts";

/** Does nothing when the object has changed; the caller has to recheck in any case. */
export function recordPrimary(
  client: KubeClient,
  node: ArchiveNode,
  next: PrimaryRecord,
  signal: AbortSignal,
): Promise<void> {
  return writeRecord(client, node, revised(primaryRecord(node.metadata.annotations), next), signal);
}

/** As {@link recordPrimary}, for a record that has its revision. */
export async function writeRecord(
  client: KubeClient,
  { metadata: { namespace, name, resourceVersion } }: ArchiveNode,
  record: PrimaryRecord,
  signal: AbortSignal,
): Promise<void> {
  const body = { metadata: { resourceVersion, annotations: recordAnnotations(record) } };
  try {
    await client.patch({ resource: RESOURCES.ArchiveNode, key: { namespace, name } }, body, MERGE_PATCH, signal);
  } catch (error) {
    if (!(error instanceof KubeError && error.code === "CONFLICT")) throw error;
  }
}

/**
 * Whether `next` names the wrong pod as the one that may not know of the release. Every other pod of that name then counts as
 * informed, so the cache is not enough: it may lack a pod that started before the documents were stored.
 */
export async function missesUninformedPod(
  client: KubeClient,
  node: EffectiveNode,
  { uninformedPod }: PrimaryRecord,
  signal: AbortSignal,
): Promise<boolean> {
  if (uninformedPod === undefined || uninformedPod === node.primary.uninformedPod) return false;
  const options = { namespace: node.namespace, fieldSelector: `metadata.name=${primaryPod(node)}` };
  const { items } = await client.list<PodObject>(RESOURCES.Pod, options, signal);
  return items.some(({ metadata, spec }) => spec?.nodeName !== undefined && metadata.uid !== uninformedPod);
}

/**
 * Changes only the selector of the Service, because the rest may come from a spec that the pods do not have.
 *
 * @returns false if the archive has no Service of its own
 */
export async function routeToPrimary(
  { client, caches }: { readonly client: KubeClient; readonly caches: Pick<Caches, "services"> },
  node: EffectiveNode,
  signal: AbortSignal,
): Promise<boolean> {
  const key = { namespace: node.namespace, name: childNames(node.name).service };
  const service = caches.services.get(key);
  if (service === undefined || !isOwnedBy(service.metadata, node.uid)) return false;
  if (node.primary.term === 0 || service.spec?.selector?.[POD_NAME_LABEL] === primaryPod(node)) return true;
  const body = { spec: { selector: { [POD_NAME_LABEL]: primaryPod(node) } } };
  await client.patch({ resource: RESOURCES.Service, key }, body, MERGE_PATCH, signal);
  return true;
}

/** Makes no request for claims that have the current record. */
export async function copyPrimaryToClaims(
  client: KubeClient,
  { namespace, primary: record }: EffectiveNode,
  { claims }: ObservedState,
  signal: AbortSignal,
): Promise<void> {
  const body = { metadata: { annotations: recordAnnotations(record) } };
  for (const { name } of claims.filter(
    ({ primary = primaryRecord(undefined) }) => !isDeepStrictEqual(primary, record),
  )) {
    const target = { resource: RESOURCES.PersistentVolumeClaim, key: { namespace, name } };
    await client.patch(target, body, MERGE_PATCH, signal);
  }
}
