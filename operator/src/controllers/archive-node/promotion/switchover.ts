/**
 * Decides about a switchover: the planned promotion that begins when the primary's pod terminates, as in a drain or a
 * rollout. Pure.
 */
import { type PrimaryRecord, primaryPod } from "../../../model/primary-record.ts";
import { type EffectiveNode, replicasOf } from "../effective.ts";
import { type LeavingPod, type ObservedState, reportOf } from "../observed.ts";
import { enabledOpenSearch } from "../resources/node-config.ts";
import { candidatesOf, isNearlyCurrent, type Member, podAt } from "./promotion-candidates.ts";

interface Archive {
  readonly node: EffectiveNode;
  readonly observed: ObservedState;
}

/** @returns no record if the primary stays, or is simply to be restarted */
export function switchover(archive: Archive): { readonly next?: PrimaryRecord } {
  const { node, observed } = archive;
  const { term, state, ordinal } = node.primary;
  if (state !== "Active" || node.spec.failover?.mode === "Manual") return {};
  const pod = terminatingPrimary(archive);
  const report = pod && reportOf(observed, pod);
  // A report from before the deletion does not show that the pod's machine is alive.
  if (report?.state !== "answered" || report.isTerminating !== true) return {};
  const { phase, member, role } = report.status;
  const isServing = member === "primary" && (phase === "Serving" || phase === "Degraded");
  if (!isServing || !canSwitch(node, role)) return {};
  const best = possibleSuccessors(archive).find(isFollowing);
  if (best === undefined) return {};
  return { next: { term, state: "Released", ordinal, successor: best.ordinal, isPlanned: true, isSwitchover: true } };
}

export function terminatingPrimary({ node, observed }: Archive): LeavingPod | undefined {
  return observed.leavingPods.find(({ name }) => name === primaryPod(node));
}

/**
 * The ordinals of the replicas that could stand in for the chosen one. Ready pods that have not reported yet are included,
 * because a new leader must first hear from them.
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
 * Whether a member can take part in a switchover. With OpenSearch it must be able to hand over the ledger, because
 * rebuilding the index takes longer than a restart.
 */
function canSwitch(node: EffectiveNode, role: Member["role"] | undefined): boolean {
  return role?.hasSwitchover === true && (!enabledOpenSearch(node) || role.canHandOverLedger === true);
}

/** Whether a replica follows the primary. It reports the length of its journal only while it does not. */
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
  // With `OnDelete`, no rollout is about to replace the outdated pods.
  const revisions = [set.updateRevision, ...(node.updateStrategy === "OnDelete" ? [leaving.revision] : [])];
  const stays = ({ ordinal, pod }: Member) =>
    ordinal < replicasOf(node.spec) && pod.machine !== leaving.machine && revisions.includes(pod.revision);
  const isAble = ({ status, role }: Member) =>
    status.phase === "Serving" && role.term === node.primary.term && canSwitch(node, role);
  const behind = ({ status }: Member) => status.behind ?? 0;
  return candidatesOf(node, observed)
    .filter((member) => stays(member) && isAble(member) && isNearlyCurrent(member))
    .toSorted((one, other) => behind(one) - behind(other) || other.pod.createdAt.localeCompare(one.pod.createdAt));
}
