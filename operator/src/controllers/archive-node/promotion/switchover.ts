/**
 * Decides about a switchover: the planned promotion that begins when the primary is about to stop. Either its pod is
 * deleted, as in a drain or a rollout, or it reports that it was told to stop, as when its machine shuts down. Pure.
 */
import { promotablePods } from "@archivestream/crds";
import { type PrimaryRecord, primaryPod } from "../../../model/primary-record.ts";
import type { EffectiveNode } from "../effective.ts";
import { type LeavingPod, type ObservedPod, type ObservedState, reportOf } from "../observed.ts";
import { enabledOpenSearch } from "../resources/node-config.ts";
import { bucketFailoverObstacle } from "./bucket-failover.ts";
import { candidatesOf, isNearlyCurrent, type Member, podAt } from "./promotion-candidates.ts";

interface Archive {
  readonly node: EffectiveNode;
  readonly observed: ObservedState;
}

/**
 * Begins a switchover if the primary's pod is terminating but still serves, and a replica can take over. `next` is then the
 * record to store, which names that replica. Without `next`, the primary keeps its role, even if its pod restarts.
 */
export function switchover(archive: Archive): { readonly next?: PrimaryRecord } {
  const { node, observed } = archive;
  const { term, state, ordinal } = node.primary;
  if (state !== "Active" || node.spec.failover?.mode === "Manual") return {};
  const pod = terminatingPrimary(archive);
  const report = pod && reportOf(observed, pod);
  if (report?.state !== "answered") return {};
  const { phase, member, role } = report.status;
  // The status report must have been fetched while the pod was terminating. An older one does not show that the pod's machine
  // is still alive.
  if (report.isTerminating !== true && role?.isStopping !== true) return {};
  const isServing = member === "primary" && (phase === "Serving" || phase === "Degraded");
  if (!isServing || !canSwitch(node, role) || bucketFailoverObstacle(archive) !== undefined) return {};
  const best = possibleSuccessors(archive).find(isFollowing);
  if (best === undefined) return {};
  return { next: { term, state: "Released", ordinal, successor: best.ordinal, isPlanned: true, isSwitchover: true } };
}

/** The primary's pod, if it is being deleted, or still runs a process that was told to stop. */
export function terminatingPrimary({ node, observed }: Archive): LeavingPod | ObservedPod | undefined {
  const deleted = observed.leavingPods.find(({ name }) => name === primaryPod(node));
  const pod = podAt(node, observed, node.primary.ordinal);
  if (pod === undefined || pod.hasEnded) return deleted;
  const report = reportOf(observed, pod);
  return report?.state === "answered" && report.status.role?.isStopping === true ? pod : undefined;
}

/**
 * The pod ordinals of the replicas that could take over in a switchover if the chosen replica is slow, or is evicted too.
 * Ready pods without a status report are included, because an operator that has just started has not polled them yet.
 */
export function standIns(archive: Archive): readonly number[] {
  const { node, observed } = archive;
  const unpolled = Array.from({ length: node.replicas }, (_none, ordinal) => ordinal).filter((ordinal) => {
    const pod = podAt(node, observed, ordinal);
    return pod?.ready === true && reportOf(observed, pod) === undefined;
  });
  return [...possibleSuccessors(archive).map(({ ordinal }) => ordinal), ...unpolled];
}

/**
 * Whether a pod can take part in a switchover. With OpenSearch, the pod must be able to hand over or receive the
 * ledger, the primary's database of what OpenSearch holds. Otherwise the new primary would rebuild the index, which takes
 * longer than simply restarting the old one.
 */
function canSwitch(node: EffectiveNode, role: Member["role"] | undefined): boolean {
  return role !== undefined && (!enabledOpenSearch(node) || role.canHandOverLedger === true);
}

/** Whether a replica is getting new files from the primary. A replica reports `journalBytes` only while it cannot get them. */
function isFollowing({ role }: Member): boolean {
  return role.state === "Active" && role.journalBytes === undefined;
}

/**
 * The replicas that may take over from a terminating primary, the best first. Among equals that is the newest pod,
 * because a rolling drain is least likely to reach its machine next.
 */
function possibleSuccessors(archive: Archive): readonly Member[] {
  const { node, observed } = archive;
  const { statefulSet: set } = observed;
  const leaving = terminatingPrimary(archive);
  if (leaving === undefined || set === undefined || set.terminating || !set.upToDate) return [];
  // The operator updates the replicas first, so a new primary must run the newest pod template. A person or Kubernetes
  // may replace the primary first, and its template is then acceptable as well.
  const isUnordered = node.updateStrategy === "OnDelete" || set.strategy?.type === "RollingUpdate";
  const revisions = [set.updateRevision, ...(isUnordered ? [leaving.revision] : [])];
  const stays = ({ ordinal, pod }: Member) =>
    ordinal < promotablePods(node.spec) && pod.machine !== leaving.machine && revisions.includes(pod.revision);
  const isAble = ({ status, role }: Member) =>
    status.phase === "Serving" && role.isStopping !== true && role.term === node.primary.term && canSwitch(node, role);
  const behind = ({ status }: Member) => status.behind ?? 0;
  const outdated = ({ pod }: Member) => Number(pod.revision !== set.updateRevision);
  return candidatesOf(node, observed)
    .filter((member) => stays(member) && isAble(member) && isNearlyCurrent(member))
    .toSorted(
      (one, other) =>
        outdated(one) - outdated(other) ||
        behind(one) - behind(other) ||
        other.pod.createdAt.localeCompare(one.pod.createdAt),
    );
}
