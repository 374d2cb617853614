/** The condition for a node's last backup, from its pod's report. Pure. */
import type { ArchiveNodeStatus } from "@archivestream/crds";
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
}

/** @returns undefined when backups are not configured */
export function backupCondition(input: BackupInput): Decision | undefined {
  const { node, backup } = input;
  if (node.spec.backup?.destinationRef === undefined) return undefined;
  if (backup?.problem !== undefined) {
    return verdict("BackupHealthy", "False", backup.problem.reason, backup.problem.message);
  }
  const last = reported(input);
  if (last === undefined) return storedOrPending("BackupHealthy", "waiting for the pod to report");
  const { result, message } = last;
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
  const { result, lastSuccess, available } = reported(input) ?? {};
  const { requested: _requested, restore: _restore, ...kept } = stored.backup ?? {};
  const backup = {
    ...kept,
    ...requestResults(input, stored.backup),
    ...(available === undefined ? {} : { available }),
    ...(result === undefined ? {} : { lastResult: result }),
    ...(lastSuccess === undefined ? {} : { lastSuccessTime: lastSuccess }),
  };
  return Object.keys(backup).length === 0 ? {} : { backup };
}

const reported = ({ node, observed }: BackupInput) => primaryResponse(node, observed)?.status.backup;
