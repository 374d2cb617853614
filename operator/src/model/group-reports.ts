/** What the primary of an ArchiveNode says about its groups. Pure. */
import type { ArchiveNode } from "@archivestream/crds";
import { keyText } from "@archivestream/kube-runtime/client/objects.ts";
import type { AdminGroup } from "@archivestream/node/contract";
import type { FactBoard, FactChange } from "./facts.ts";
import { primaryPod, primaryRecord } from "./primary-record.ts";

/** `unpolled`: as after a restart of the operator, which says nothing against a stored status. */
export type GroupReports = readonly AdminGroup[] | "unpolled" | "unavailable";

export function groupReportsOf(facts: FactBoard, { metadata, status }: ArchiveNode): GroupReports {
  const primary = primaryPod({ name: metadata.name, primary: primaryRecord(metadata.annotations) });
  const pods = facts.of("pod", keyText(metadata));
  const pod = pods.get(primary);
  if (!status?.readyReplicas || pod?.state === "unreachable") return "unavailable";
  // If every ready pod has responded, the primary is not among them.
  if (pod === undefined) return pods.size < status.readyReplicas ? "unpolled" : "unavailable";
  const { hasGroups, phase } = pod.status;
  if (hasGroups === undefined || phase === "Starting" || phase === "Draining") return "unavailable";
  if (!hasGroups) return [];
  return facts.of("federation", keyText(metadata)).get(primary)?.groups?.groups ?? "unpolled";
}

export function isAboutGroups({ kind, now, before }: FactChange): boolean {
  return kind === "federation" ? now?.groups !== before?.groups : kind === "pod";
}
