/**
 * Which issues of an archive follow from which. Pure.
 *
 * A chain lists the stages of one kind of failure, from its cause to its last consequence. An issue follows from any issue of
 * an earlier stage that is at least as severe. The entries are a type, a reason, both, or the code of a problem.
 */
import { type Issue, SEVERITIES } from "./issue.ts";

type Finding = Pick<Issue, "condition" | "reason" | "severity">;

const POD_FAILURES =
  "Available/MinimumReplicasUnavailable Available/PodsNotCreated Available/PodsStarting Ready/PodsMissing Stalled/NewSpecFails";

const CHAINS: readonly (readonly string[])[] = [
  [
    "MachineDown StorageReady/VolumeLost StorageReady/Pending",
    POD_FAILURES,
    "PodsNotReady",
    `Promoted/FailoverPending Promoted/NoSecondWitness Promoted/PrimaryStarting Promoted/RepeatedCrashes
      Promoted/FailingOver Promoted/WaitingForPrimary Promoted/WaitingForReplica Promoted/Failover`,
    "TrustSynced/PodsUnreachable",
    `ConfigSynced/PodsUnreachable TrustSynced/Propagating ConfigSynced/Propagating ProblemFree/NotReported
      ReplicasSynced/PrimaryUnavailable ReplicasSynced/ReplicaUnreachable replica-not-following replica-stale`,
  ],
  ["Available/PodsDegraded", "storage-unwritable", "StorageReady/LimitReached", "volume-low"],
  ["CopyingStopped Ready/OwnerUnreachable Ready/Refused Ready/RunsFail", "PeersFailing"],
];

/** Whether withdrawn pages may be served, whether readers are refused, and when uploads resume. As consequences, they only lose their step. */
const ALWAYS_SHOWN = "ReplicasSynced/PrimaryUnavailable ReplicasSynced/ReplicaUnreachable replica-stale Promoted";

/** Reasons of other objects that say only that their archive has not acted. */
const WAITS_FOR_ARCHIVE = "Unavailable Pending Propagating Ready/Suspended";

function isAmong(entries: string, { condition, reason }: Finding): boolean {
  return entries.split(/\s+/).some((one) => [condition, reason, `${condition}/${reason}`].includes(one));
}

/** @param all - the issues and problems of the same object */
export function follows(finding: Finding, all: readonly Finding[]): boolean {
  const causes = all.filter(({ severity }) => SEVERITIES.indexOf(severity) <= SEVERITIES.indexOf(finding.severity));
  return CHAINS.some((stages) => {
    const own = stages.findIndex((stage) => isAmong(stage, finding));
    return stages.some((stage, at) => at < own && causes.some((cause) => isAmong(stage, cause)));
  });
}

export function isAlwaysShown(finding: Finding): boolean {
  return isAmong(ALWAYS_SHOWN, finding);
}

export function waitsForArchive(issue: Issue): boolean {
  return isAmong(WAITS_FOR_ARCHIVE, issue);
}

/**
 * Whether this issue of an archive holds up other objects.
 *
 * @param needsChanges - they wait for a change, which a suspended archive does not get although it serves
 */
export function holdsUp(issue: Issue, needsChanges: boolean): boolean {
  const entries = `MachineDown ${POD_FAILURES} ${needsChanges ? "TrustSynced/Suspended ConfigSynced/Suspended" : ""}`;
  return issue.severity === "Problem" && isAmong(entries.trim(), issue);
}
