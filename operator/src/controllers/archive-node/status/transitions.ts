/** Which changes of an ArchiveNode's status are worth an Event. Pure. */
import type { ArchiveNodeConditionType, ArchiveNodeStatus, Condition } from "@archivestream/crds";
import type { EventNote } from "@archivestream/kube-runtime/runtime/event-recorder.ts";
import { hasReason, notesOf } from "../../../wiring/transitions.ts";
import { unmergedWarning } from "../promotion/former-primaries.ts";
import { crawlNotes } from "./crawl-results.ts";

/** Conditions that users wait for or must act on. */
const ANNOUNCED: readonly ArchiveNodeConditionType[] = [
  "OpenSearchHealthy",
  "IndexMigrated",
  "Ready",
  "Stalled",
  "StorageReady",
  "CertificateValid",
  "Suspended",
  "Reconciling",
  "RedisHealthy",
  "ObjectStoreHealthy",
  "BackupHealthy",
  "FilesDamaged",
  "SourcesAvailable",
  "CrawlsFailed",
  "ProblemFree",
  "IdentityNotExported",
  "CopiesSufficient",
  "CopyingStopped",
  "ConsentPending",
  "Restored",
  "DiscoveryLimited",
  "BackupRestored",
  "Promoted",
];

const BAD_WHEN_TRUE: ReadonlySet<string> = new Set([
  "Stalled",
  "Reconciling",
  "FilesDamaged",
  "CrawlsFailed",
  "IdentityNotExported",
  "CopyingStopped",
  "ConsentPending",
  "DiscoveryLimited",
]);

/** Announced when they become False, even at once, and when they recover. */
const ONLY_PROBLEMS: ReadonlySet<string> = new Set(["CopiesSufficient", "SourcesAvailable", "ProblemFree"]);

/** Reasons of `Promoted` that are announced even if the condition is new. */
const FAILOVER: ReadonlySet<string> = new Set([
  "FailoverPending",
  "FailingOver",
  "PrimaryStarting",
  "RepeatedCrashes",
  "WaitingForReplica",
]);

/** Intermediate steps, which the first `Ready` implies. */
const STEPS: ReadonlySet<string> = new Set(["StorageReady", "CertificateValid", "ObjectStoreHealthy", "RedisHealthy"]);

/** Events for the changes in a status write. For an object's first status, only problems are announced. */
export function transitionNotes(before: ArchiveNodeStatus | undefined, after: ArchiveNodeStatus): EventNote[] {
  // No pod has reported its version yet.
  const isFirstRollout = before?.version?.current === undefined;
  const isQuiet = (was: Condition | undefined, is: Condition) =>
    (was === undefined && is.status === "False" && !ONLY_PROBLEMS.has(is.type) && !FAILOVER.has(is.reason)) ||
    (ONLY_PROBLEMS.has(is.type) && is.status === "True" && was?.status !== "False") ||
    // The condition of that name has its own Event.
    (was?.status === "True" && is.reason === "CrawlsFailed") ||
    (isFirstRollout && isStep(was, is)) ||
    isWaiting(is, isFirstRollout);
  const ofConditions = notesOf({ types: ANNOUNCED, badWhenTrue: BAD_WHEN_TRUE, isQuiet }, before, after);
  return [
    ...ofConditions,
    ...crawlNotes(before, after),
    ...restoreNotes(before, after),
    ...rolloutNotes(before, after),
    ...backupNotes(before, after),
    ...unmergedNotes(before, after),
    ...keyNotes(before, after),
  ];
}

/** Whether the archive is not ready only because a document is on its way to the pods. */
export function isPropagating(status: ArchiveNodeStatus): boolean {
  if (hasReason(status, ["Ready/TrustNotSynced"])) return hasReason(status, ["TrustSynced/Propagating"]);
  return hasReason(status, ["Ready/ConfigNotSynced"]) && hasReason(status, ["ConfigSynced/Propagating"]);
}

function keyNotes(before: ArchiveNodeStatus | undefined, { nodeID }: ArchiveNodeStatus): EventNote[] {
  if (before?.nodeID === undefined || nodeID === undefined || nodeID === before.nodeID) return [];
  const note = `the archive has a new identity key: its node id changed from ${before.nodeID} to ${nodeID}`;
  return [{ type: "Normal", reason: "KeyChanged", action: "Reconcile", note }];
}

/** The condition and its alert end with the backups, although nobody may have touched the ArchiveNode. */
function backupNotes(before: ArchiveNodeStatus | undefined, { effective }: ArchiveNodeStatus): EventNote[] {
  if (before?.effective?.backup === undefined || effective?.backup !== undefined) return [];
  const note = "the archive makes no more backups, because it has no destination in spec.backup or from the chart";
  return [{ type: "Warning", reason: "BackupsEnded", action: "Reconcile", note }];
}

function unmergedNotes(before: ArchiveNodeStatus | undefined, { primary }: ArchiveNodeStatus): EventNote[] {
  const added = primary?.unmerged?.filter((pod) => !before?.primary?.unmerged?.includes(pod)) ?? [];
  if (added.length === 0) return [];
  return [{ type: "Warning", reason: "TakedownsMayBeMissing", action: "Reconcile", note: unmergedWarning(added) }];
}

function rolloutNotes(before: ArchiveNodeStatus | undefined, { rollout }: ArchiveNodeStatus): EventNote[] {
  if (rollout?.state !== "Failed" || before?.rollout?.state === "Failed") return [];
  return [{ type: "Warning", reason: "RolloutFailed", action: "Reconcile", note: `the archive ${rollout.message}` }];
}

function restoreNotes(before: ArchiveNodeStatus | undefined, { restoredFrom }: ArchiveNodeStatus): EventNote[] {
  if (restoredFrom === undefined || restoredFrom.time === before?.restoredFrom?.time) return [];
  const { backup, files, archive, name = "an archive" } = restoredFrom;
  const note = `restored backup ${backup} (${files} files) of ${name} with the node id ${archive}`;
  return [{ type: "Normal", reason: "RestoredFromBackup", action: "Restore", note }];
}

/**
 * Starting pods take a while, also when they are replaced. If they take too long, `Reconciling` reports that with the
 * reason.
 */
function isWaiting({ type, reason }: Condition, isFirstRollout: boolean): boolean {
  if (type === "Reconciling") return !["TakesLong", "FieldContested", "DefaultSecretMissing"].includes(reason);
  if (type === "BackupRestored") return reason === "Pending" || reason === "Running";
  if (type === "Restored") return reason === "Restoring";
  return (
    type === "Ready" &&
    (reason === "Starting" || reason === "Updating" || (isFirstRollout && reason === "NotAvailable"))
  );
}

/** The condition is healthy, and no Event reported it as unhealthy. */
function isStep(was: Condition | undefined, is: Condition): boolean {
  return STEPS.has(is.type) && is.status === "True" && (was?.status !== "False" || was.reason === "Pending");
}
