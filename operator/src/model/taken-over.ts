/**
 * The accepted invitations and lost peers of an ArchiveNode that were written to the cluster. An annotation records them,
 * so that a FederationPeer that a user deletes is never written again. Pure.
 */
import { ANNOTATIONS, type ArchiveNode } from "@archivestream/crds";

/** Twice what a pod reports at once. */
const KEPT = 512;
const ID = /^[a-z0-9]{8,64}$/;

/** Oldest first. */
export function takenOverAt({ metadata }: ArchiveNode): string[] {
  const ids = metadata.annotations?.[ANNOTATIONS.takenOver]?.split(",") ?? [];
  return ids.filter((id) => ID.test(id)).slice(-KEPT);
}

export function takenOverAnnotation(node: ArchiveNode, added: readonly string[]): Readonly<Record<string, string>> {
  return { [ANNOTATIONS.takenOver]: [...takenOverAt(node), ...added].slice(-KEPT).join(",") };
}
