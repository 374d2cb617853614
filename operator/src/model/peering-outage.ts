/** What the status of an ArchiveNode says about an outage of its primary. Pure. */
import type { ArchiveNodeStatus } from "@archivestream/crds";

/** True in any restart of the primary too. Ready replicas do not help, because they neither crawl nor copy. */
export function lacksReadyPrimary({ readyReplicas, primary }: ArchiveNodeStatus = {}): boolean {
  return readyReplicas === 0 || primary?.unreadySince !== undefined;
}

/** True while its primary is down or silent, so that nothing is known about its connections. A restart of the operator or an ordinary one of the pod does not count. */
export function hasPeeringOutage(status: ArchiveNodeStatus = {}): boolean {
  const { conditions = [], primary } = status;
  const statusOf = (wanted: string) => conditions.find(({ type }) => type === wanted)?.status;
  // A new peer also makes both conditions wait for a moment.
  const isSilent = primary?.silentSince !== undefined || conditions.some(({ reason }) => reason === "PodsUnreachable");
  const isDown = isSilent || lacksReadyPrimary(status);
  return isDown && statusOf("PeersReachable") === "Unknown" && statusOf("Ready") !== "True";
}
