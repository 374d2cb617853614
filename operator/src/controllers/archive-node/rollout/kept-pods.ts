/** Decides whether an archive that waits keeps the pods of another release of the operator. Pure. */
import { ANNOTATIONS, type ArchiveNode } from "@archivestream/crds";
import type { Child } from "../../../cluster/ownership.ts";
import type { EffectiveNode } from "../effective.ts";
import type { ObservedState } from "../observed.ts";

interface Archive {
  readonly object: ArchiveNode;
  readonly node: EffectiveNode;
  readonly observed: ObservedState;
  readonly turn: { readonly mayKeepPods: boolean };
}

/**
 * Edits and missing pods do not wait. They get this release's pods, with the archive's old image.
 *
 * @param wanted - the StatefulSet as this release renders it
 */
export function keepsPods(
  { object, node, turn, observed: { statefulSet: set } }: Archive,
  wanted: Child | undefined,
): boolean {
  const podsHash = wanted?.metadata.annotations?.[ANNOTATIONS.podsHash];
  if (!turn.mayKeepPods || set === undefined || podsHash === undefined || set.podsHash === podsHash) return false;
  if (object.metadata.generation !== object.status?.observedGeneration) return false;
  return node.replicas > 0 && node.updateStrategy !== "OnDelete" && set.readyReplicas >= node.replicas;
}
