/** Whether the read replicas report having the primary's files. Pure. */

import type { ProblemCode } from "@archivestream/node/contract";
import { saysCannotFollow } from "@archivestream/node/contract";
import { primaryPod } from "../../../model/primary-record.ts";
import type { EffectiveNode } from "../effective.ts";
import type { LeavingPod, ObservedPod, ObservedState } from "../observed.ts";
import { type PodResponse, podResponses, primaryResponse, reportOf } from "../observed.ts";
import { type Decision, storedOrPending, verdict } from "./verdict.ts";

interface ReplicasInput {
  readonly node: EffectiveNode;
  readonly observed: ObservedState;
}

/** A replica is always a few files behind during ingest. A lag of this size is brief and is not reported. */
export const MAX_NORMAL_LAG_FILES = 100;

const NOT_FOLLOWING: ReadonlySet<string> = new Set<ProblemCode>(["replica-not-following", "replica-outdated"]);

/** @returns undefined when there are no replicas */
export function replicasCondition({ node, observed }: ReplicasInput): Decision | undefined {
  if (node.replicas <= 1) return undefined;
  const primary = primaryPod(node);
  const replicas = podResponses(observed).filter(({ pod }) => pod !== primary);
  const ofPrimary = primaryResponse(node, observed)?.status;
  // A primary that lost its volume stays in this phase, and says why, until it has the files of the replicas.
  if (
    ofPrimary?.phase === "Starting" &&
    ofPrimary.message !== "" &&
    replicas.some(({ report }) => isServing(report.status))
  ) {
    const message = `the read replicas receive no new files, because pod ${primary} is not serving: ${ofPrimary.message}`;
    return verdict("ReplicasSynced", "False", "NotFollowing", message);
  }
  if (isPrimaryUnavailable({ node, observed }) && replicas.some(({ report }) => isServing(report.status))) {
    const message = `pod ${primary} is not serving, so the read replicas may lack its last changes, including takedowns, and still serve withdrawn pages`;
    return verdict("ReplicasSynced", "False", "PrimaryUnavailable", message);
  }
  const stopped = replicas
    .map(({ pod, report }) => ({ pod, why: whyNotFollowing(report.status) }))
    .find(({ why }) => why !== undefined);
  if (stopped !== undefined) {
    const message = `pod ${stopped.pod} receives no new files from pod ${primary}: ${stopped.why}`;
    return verdict("ReplicasSynced", "False", "NotFollowing", message);
  }
  const unreachable = unreachableReplica({ node, observed });
  if (unreachable !== undefined) {
    const where = unreachable.machine === undefined ? "" : ` on machine ${unreachable.machine}`;
    const message = `pod ${unreachable.name}${where} does not respond, so it may lack takedowns and still serve those pages`;
    return verdict("ReplicasSynced", "Unknown", "ReplicaUnreachable", message);
  }
  const lagging = replicas.find(({ report }) => (report.status.behind ?? 0) > MAX_NORMAL_LAG_FILES);
  if (lagging !== undefined) {
    // Exact numbers would cause constant status writes for hours while a large archive is copied.
    const rounded = Number(lagging.report.status.behind?.toPrecision(1));
    const message = `pod ${lagging.pod} has yet to copy about ${rounded} files from pod ${primary}; until then, requests that are routed to it do not find them`;
    return verdict("ReplicasSynced", "False", "CopyingFiles", message);
  }
  return confirmedCondition({ node, observed });
}

/** True needs the word of every replica. A stored True is kept only while a restarted operator polls ready pods. */
function confirmedCondition({ node, observed }: ReplicasInput): Decision {
  const primary = primaryPod(node);
  const waiting = "waiting for the read replicas to report";
  const isInDoubt = (pod: ObservedPod) => {
    const report = reportOf(observed, pod);
    if (!pod.ready) return true;
    if (pod.name === primary || report?.state !== "answered") return false;
    // A replica of an earlier term follows the former primary.
    const { behind, role } = report.status;
    return behind === undefined || (role !== undefined && role.term < node.primary.term);
  };
  const isComplete = observed.pods.length >= node.replicas && !observed.pods.some(isInDoubt);
  if (observed.pods.some((pod) => pod.ready && reportOf(observed, pod) === undefined))
    return storedOrPending("ReplicasSynced", waiting, isComplete ? [] : ["Synced"]);
  if (!isComplete) return verdict("ReplicasSynced", "Unknown", "Pending", waiting);
  return verdict("ReplicasSynced", "True", "Synced", `the read replicas have the files of pod ${primary}`);
}

function isPrimaryUnavailable({ node, observed }: ReplicasInput): boolean {
  const status = primaryResponse(node, observed)?.status;
  const pod = observed.pods.find(({ name, ready }) => ready && name === primaryPod(node));
  if (pod === undefined) return true;
  if (status !== undefined) return !isServing(status);
  // The pod of a dead machine counts as ready for almost a minute. The operator's own connection may be at fault too.
  const isMissed = podResponses(observed).some(({ report }) => whyNotFollowing(report.status) !== undefined);
  return isMissed && reportOf(observed, pod)?.state === "unreachable";
}

function unreachableReplica({ node, observed }: ReplicasInput): ObservedPod | LeavingPod | undefined {
  const silent = observed.pods.filter((pod) => pod.ready && reportOf(observed, pod)?.state === "unreachable");
  const down = [...observed.pods, ...observed.leavingPods].filter(({ isMachineDown }) => isMachineDown);
  return [...down, ...silent].find(({ name }) => name !== primaryPod(node));
}

/** `behind` is from the replica's last contact with the primary, however long ago, so it proves nothing. */
function whyNotFollowing(status: PodResponse["status"]): string | undefined {
  const { problems, behind, message } = status;
  const problem = problems?.find(({ code }) => NOT_FOLLOWING.has(code));
  if (problem !== undefined) return problem.message;
  // The list of problems can be a few seconds older than the message.
  const isCutOff = behind === undefined || saysCannotFollow(message);
  return isCutOff && message !== "" && isServing(status) ? message : undefined;
}

function isServing(status: PodResponse["status"] | undefined): boolean {
  return status?.phase === "Serving" || status?.phase === "Degraded";
}
