/** Whether the status of an ArchiveNode says that nothing is known about its connections. Pure. */
import type { ArchiveNodeStatus } from "@archivestream/crds";

/** True while its primary is down or silent. A restart of the operator or an ordinary one of the pod does not count. */
export function hasPeeringOutage({ conditions = [] }: ArchiveNodeStatus = {}): boolean {
  const statusOf = (wanted: string) => conditions.find(({ type }) => type === wanted)?.status;
  return statusOf("PeersReachable") === "Unknown" && statusOf("Ready") !== "True";
}
