/**
 * How the pods of an archive are divided between its two StatefulSets. The operator and the kubectl plugin both use this
 * file. Pure.
 */
import type { ArchiveNode, ArchiveNodeSpec } from "../archive-node.ts";

/** Whether the files are in a bucket or on a share, so that the pods' own volumes hold only some of them. */
export const hasFileStore = ({ storage }: ArchiveNodeSpec): boolean =>
  (storage?.objectStore ?? storage?.filesVolume) !== undefined;

/** Whether an archive with a file store asks for a second pod that can be the primary. */
export const hasPromotableReplica = (spec: ArchiveNodeSpec): boolean =>
  hasFileStore(spec) && spec.failover?.promotableReplica === true;

/** The number of pods that can be the primary: `NAME-0`, `NAME-1` and so on. The others are cache replicas. */
export function promotablePods(spec: ArchiveNodeSpec): number {
  const { replicas = 1 } = spec;
  if (!hasFileStore(spec)) return replicas;
  return Math.min(replicas, hasPromotableReplica(spec) ? 2 : 1);
}

/** Whether a pod of the archive is in the StatefulSet `NAME-reader`. */
export const isCacheReplica = (archive: string, pod: string): boolean => pod.startsWith(`${archive}-reader-`);

/**
 * Whether a pod counts for the warning that pods share a machine. A cache replica on another machine does not help a
 * primary that shares one with its only possible successor.
 */
export const mustBeApart = ({ metadata, spec }: Pick<ArchiveNode, "metadata" | "spec">, pod: string): boolean =>
  !hasPromotableReplica(spec) || !isCacheReplica(metadata.name, pod);
