/**
 * Stops an archive that has unfit pods: those that cannot receive restrictions. A pod is unfit if its release is too
 * old, or if it takes its entries from the configuration file.
 *
 * All pods stop before the archive gets anything else, because an unfit pod that read the new configuration file would
 * lose its collections, and a new replica might wait for an unfit primary. They then start with the current template,
 * unless its image is the refused one.
 */
import { ANNOTATIONS } from "@archivestream/crds";
import { APPLIED_HASH_ANNOTATION } from "@archivestream/kube-runtime/client/apply.ts";
import type { KubeClient } from "@archivestream/kube-runtime/client/client.ts";
import { childNames } from "../../../cluster/names.ts";
import { MERGE_PATCH } from "../../../cluster/ownership.ts";
import { RESOURCES } from "../../../cluster/resource-types.ts";
import type { EffectiveNode } from "../effective.ts";
import { type LeavingPod, type ObservedPod, type ObservedPods, type ObservedState, reportOf } from "../observed.ts";
import { readersName } from "../readers/reader-names.ts";
import { replacePod } from "./replace-pods.ts";

interface Archive {
  readonly node: EffectiveNode;
  readonly observed: ObservedState;
}

/** A hibernated archive may have any image. */
export function isImageRefused({ node, observed }: Archive): boolean {
  return node.replicas > 0 && observed.statefulSet?.refusedImage === node.image;
}

export function refusalMessage({ name, image }: EffectiveNode): string {
  const retry = `kubectl annotate statefulset ${childNames(name).statefulSet} ${ANNOTATIONS.refusedImage}-`;
  return `image ${image} is too old for this operator and could miss restrictions, so its pods are stopped; the files are kept. Remove spec.version and spec.image, or set a newer release there or in the chart. If this tag now has a newer image: ${retry}`;
}

export function mustStop(archive: Archive): boolean {
  const { observed } = archive;
  return isImageRefused(archive) || [observed, observed.readers].some((one) => one && hasUnfitPods(observed, one));
}

function hasUnfitPods(observed: ObservedState, { statefulSet: set, pods, leavingPods }: ObservedPods): boolean {
  if (set?.readsEntriesFromFile === true && (set.specReplicas > 0 || !set.upToDate)) return true;
  // On a machine that is down, a deleted pod gets no new file and may never terminate.
  const running = [...pods, ...leavingPods.filter(({ isMachineDown }) => !isMachineDown)];
  return running.some((pod) => pod.readsEntriesFromFile === true || isTooOld(observed, pod));
}

function isTooOld(observed: ObservedState, pod: ObservedPod | LeavingPod): boolean {
  const report = reportOf(observed, pod);
  return report?.state === "unreachable" && report.isTooOld === true;
}

/**
 * The template's image, if one of its pods is too old. A webhook may have changed the image in the pod itself, and a pod
 * of an earlier template says nothing about this one.
 */
function imageToRefuse(observed: ObservedState): string | undefined {
  const isProven = ({ statefulSet: set, pods }: ObservedPods) =>
    set?.upToDate === true && pods.some((pod) => pod.revision === set.updateRevision && isTooOld(observed, pod));
  return [observed, observed.readers].find((one) => one && isProven(one))?.statefulSet?.image;
}

/** Scales the StatefulSets to zero by a patch, which also works while the spec cannot be applied. Pods without one are deleted. */
export async function stopPods(
  client: Pick<KubeClient, "get" | "patch" | "delete">,
  { node, observed }: Archive,
  signal: AbortSignal,
): Promise<void> {
  const { namespace } = node;
  const groups = [
    { ...observed, name: childNames(node.name).statefulSet, refused: imageToRefuse(observed) },
    { ...observed.readers, name: readersName(node.name), refused: undefined },
  ];
  for (const { name, statefulSet: set, pods = [], refused } of groups) {
    if (set === undefined) await Promise.all(pods.map((pod) => replacePod(client, node, pod, signal)));
    else if (set.specReplicas > 0 || (refused ?? set.refusedImage) !== set.refusedImage) {
      const annotations = { [APPLIED_HASH_ANNOTATION]: null, ...(refused && { [ANNOTATIONS.refusedImage]: refused }) };
      const body = { metadata: { uid: set.uid, annotations }, spec: { replicas: 0 } };
      await client.patch({ resource: RESOURCES.StatefulSet, key: { namespace, name } }, body, MERGE_PATCH, signal);
    }
  }
}
