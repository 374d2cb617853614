/**
 * Works out whether an archive's primary needs the operator's regular confirmations to keep writing. If so, also finds the
 * addresses of that pod and of its successor, the replica that would replace it. Pure.
 */
import { type ArchiveNode, LABELS } from "@archivestream/crds";
import { podHost, podName } from "../../cluster/names.ts";
import type { PodObject } from "../../cluster/workload-objects.ts";
import type { PodReport } from "../../model/facts.ts";
import { primaryRecord } from "../../model/primary-record.ts";
import type { AdminTarget } from "./client.ts";

export interface FencedPod extends AdminTarget {
  readonly podName: string;
  readonly uid: string;
  /** As reported by the kubelet, even while the pod terminates. */
  readonly isReady: boolean;
  readonly isDeleted?: true;
}

export interface FencedArchive {
  /** The UID of the ArchiveNode and its term (the number of promotions so far). So the id changes with each promotion. */
  readonly id: string;
  readonly term: number;
  /** Of the primary record. */
  readonly revision: number;
  /**
   * Where the primary's pod is reached, even while it terminates. `starting`: the pod has a machine, but no address yet.
   * `absent`: there is no pod, or one that has no address and is unscheduled or terminating.
   */
  readonly primary: FencedPod | "starting" | "absent";
  readonly successor: FencedPod | undefined;
  readonly revokedChoice: number | undefined;
}

/**
 * @returns `undefined` if the primary may write without the operator's confirmations, because no replica is chosen to replace
 *   it
 */
export function fencedArchive(
  { metadata: { namespace, name, uid, annotations } }: ArchiveNode,
  pods: readonly PodObject[],
  reports: ReadonlyMap<string, PodReport>,
  port: number,
): FencedArchive | undefined {
  const { term, ordinal, fencing, lastChoice, revision = 0 } = primaryRecord(annotations);
  const report = reports.get(podName(name, ordinal));
  // After the operator has removed the successor from its record, the primary still expects to be confirmed until it learns
  // of that. So confirmations continue as long as the primary's own report has a successor.
  const hasSuccessor = report?.state === "answered" && report.status.role?.fencing?.choice !== undefined;
  if (lastChoice === undefined || (fencing === undefined && !hasSuccessor)) return undefined;
  const podAt = (at: number) =>
    pods.find(({ metadata }) => metadata.name === podName(name, at) && metadata.labels?.[LABELS.node] === name);
  const targetOf = (pod: PodObject | undefined): FencedPod | undefined => {
    if (pod?.status?.podIP === undefined) return undefined;
    const { name: own, uid = "", deletionTimestamp } = pod.metadata;
    const serverName = podHost(name, own, namespace);
    const isReady = pod.status.conditions?.some(({ type, status }) => type === "Ready" && status === "True") === true;
    const deleted = deletionTimestamp !== undefined && { isDeleted: true as const };
    return {
      pod: `${namespace}/${own}`,
      podName: own,
      uid,
      isReady,
      address: pod.status.podIP,
      port,
      serverName,
      ...deleted,
    };
  };
  const pod = podAt(ordinal);
  const isStarting = pod?.spec?.nodeName !== undefined && pod.metadata.deletionTimestamp === undefined;
  return {
    id: `${uid} ${term}`,
    term,
    revision,
    primary: targetOf(pod) ?? (isStarting ? "starting" : "absent"),
    successor: fencing && targetOf(podAt(fencing.successor)),
    revokedChoice: fencing?.isRevoked ? fencing.choice : undefined,
  };
}
