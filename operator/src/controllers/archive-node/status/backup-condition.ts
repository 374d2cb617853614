/** The condition for a node's last backup, from its pod's report. Pure. */
import type { ArchiveNodeStatus } from "@archivestream/crds";
import type { AdminStatus } from "@archivestream/node/contract";
import { requestResults } from "../backup-requests.ts";
import type { EffectiveNode } from "../effective.ts";
import type { ObservedState } from "../observed.ts";
import { primaryResponse } from "../observed.ts";
import type { BackupFinding } from "../references/backup-secrets.ts";
import { type Decision, storedOrPending, verdict } from "./verdict.ts";

interface BackupInput {
  readonly node: EffectiveNode;
  readonly observed: ObservedState;
  readonly backup?: BackupFinding | undefined;
  readonly storedBackup?: ArchiveNodeStatus["backup"] | undefined;
}

/** @returns undefined when backups are not configured */
export function backupCondition(input: BackupInput): Decision | undefined {
  const { node, backup } = input;
  if (node.spec.backup?.destinationRef === undefined) return undefined;
  const last = reported(input);
  // The pods may have a role that the spec does not show.
  const hasRole = backup?.lacksOnlyKeys === true && last?.backups !== undefined && last.problem === undefined;
  if (backup?.problem !== undefined && !hasRole) {
    return verdict("BackupHealthy", "False", backup.problem.reason, backup.problem.message);
  }
  if (last === undefined) return storedOrPending("BackupHealthy", "waiting for the pod to report");
  return fromReport(last, input.storedBackup);
}

function fromReport(last: NonNullable<AdminStatus["backup"]>, stored: ArchiveNodeStatus["backup"]): Decision {
  const { result, message, problem, uncontinued: [lost] = [] } = last;
  if (problem !== undefined && result !== "Failed") {
    return verdict("BackupHealthy", "False", "BucketUnusable", `backups will fail: ${problem}`);
  }
  if (lost !== undefined && result !== "Failed") {
    const remedy = `add them with spec.backup.restore: { request: "${lost.backup}", backup: "${lost.backup}", archive: ${lost.archive} }, or continue without them with spec.backup.supersede: ["${lost.backup}"]`;
    const text = `the archive lacks files or withdrawals of its backup ${lost.backup} (${lost.files} files), which new backups do not supersede: ${remedy}`;
    return verdict("BackupHealthy", "False", "NotContinued", text);
  }
  // After a restart, until the pod has read the bucket.
  if (last.backups === undefined && result === "Succeeded" && stored?.uncontinued !== undefined) {
    return storedOrPending("BackupHealthy", "waiting for the pod to read the bucket");
  }
  if (result === undefined) {
    return verdict(
      "BackupHealthy",
      "Unknown",
      "NeverRan",
      "no backup has run yet; the first one starts according to spec.backup.schedule",
    );
  }
  if (result === "Failed") {
    return verdict(
      "BackupHealthy",
      "False",
      "Failed",
      `the last backup failed: ${message}; it is retried within an hour`,
    );
  }
  if (message !== undefined) return verdict("BackupHealthy", "False", "Incomplete", message);
  return verdict("BackupHealthy", "True", "Succeeded", "the last backup succeeded");
}

export function backupStatus(input: BackupInput, stored: ArchiveNodeStatus): Pick<ArchiveNodeStatus, "backup"> {
  if (input.node.spec.backup?.destinationRef === undefined) return {};
  const { result, lastSuccess, available, backups, uncontinued: found } = reported(input) ?? {};
  const { requested: _requested, restore: _restore, uncontinued: former, ...kept } = stored.backup ?? {};
  const uncontinued = backups === undefined ? former : found;
  const backup = {
    ...kept,
    ...requestResults(input, stored.backup),
    ...(available === undefined ? {} : { available }),
    ...(backups === undefined ? {} : { backups }),
    ...(uncontinued === undefined ? {} : { uncontinued }),
    ...(result === undefined ? {} : { lastResult: result }),
    ...(lastSuccess === undefined ? {} : { lastSuccessTime: lastSuccess }),
  };
  return Object.keys(backup).length === 0 ? {} : { backup };
}

const reported = ({ node, observed }: BackupInput) => primaryResponse(node, observed)?.status.backup;
