/** The condition for a node's last backup, from its pod's report. Pure. */
import type { ArchiveNodeStatus, Condition } from "@archivestream/crds";
import type { AdminStatus } from "@archivestream/node/contract";
import type { Verdict } from "../../../model/kstatus.ts";
import { requestResults } from "../backup-requests.ts";
import { hasBackups } from "../destinations.ts";
import type { EffectiveNode } from "../effective.ts";
import type { ObservedState } from "../observed.ts";
import { primaryResponse } from "../observed.ts";
import type { BackupFinding } from "../references/backup-secrets.ts";
import { type Decision, storedOrPending, verdict } from "./verdict.ts";

type BackupReport = NonNullable<AdminStatus["backup"]>;

interface BackupInput {
  readonly node: EffectiveNode;
  readonly observed: ObservedState;
  readonly backup?: BackupFinding | undefined;
  readonly storedBackup?: ArchiveNodeStatus["backup"] | undefined;
}

/** @returns undefined when backups are not configured */
export function backupCondition(input: BackupInput, before: readonly Condition[]): Decision | undefined {
  const { node, backup } = input;
  if (!hasBackups(node.spec)) return undefined;
  const last = reported(input);
  // The pods may have a role that the spec does not show. Released ones report only the result of a backup.
  const isRefused =
    last?.check === "Rejected" || (last?.check === undefined && last?.result === "Failed" && !last.backups);
  const hasRole = backup?.lacksOnlyKeys === true && !isRefused;
  if (backup?.problem !== undefined && !hasRole) {
    return verdict("BackupHealthy", "False", backup.problem.reason, backup.problem.message);
  }
  return (last && fromReport(last, input)) ?? untilChecked(input, before);
}

/** The stored condition stays, unless it is about a Secret that has been corrected. */
function untilChecked({ node, backup }: BackupInput, before: readonly Condition[]): Decision {
  const message = "waiting for the pod to read the bucket";
  const corrected = (["SecretNotFound", "SecretInvalid"] as const).filter((one) => one !== backup?.problem?.reason);
  if (node.replicas === 0) return storedOrPending("BackupHealthy", message, [...corrected, "Checking"]);
  const stored = before.find(({ type }) => type === "BackupHealthy");
  // `Pending` would make the archive ready before the new settings have been tried.
  return corrected.some((one) => one === stored?.reason)
    ? verdict("BackupHealthy", "Unknown", "Checking", message)
    : storedOrPending("BackupHealthy", message);
}

/**
 * What the backups mean for `Ready`. Mistakes and lost files gate it, because only the user can end them. An outage of
 * the service does not.
 *
 * @param healthy - the condition `BackupHealthy`
 * @returns undefined if they do not gate it
 */
export function backupGate(healthy: Condition | undefined): Verdict<"Ready"> | undefined {
  if (healthy === undefined) return undefined;
  switch (healthy.reason) {
    case "Checking":
      return verdict("Ready", "Unknown", "Pending", healthy.message);
    case "NotContinued":
      return verdict("Ready", "False", "RestoreNeeded", healthy.message);
    case "BucketUnusable":
    case "SecretNotFound":
    case "SecretInvalid":
      return verdict("Ready", "False", "BackupMisconfigured", healthy.message);
    default:
      return undefined;
  }
}

/**
 * The reasons that gate `Ready` come first, so that a failed backup does not hide them.
 *
 * @returns undefined until the pod has read the bucket
 */
function fromReport(last: BackupReport, { node, observed, storedBackup }: BackupInput): Decision | undefined {
  const { check, problem, lastSuccess } = last;
  // Only the bucket can tell whether a volume without a backup of its own is empty by accident.
  const isUnproven = lastSuccess === undefined && last.backups === undefined;
  if (problem !== undefined && (check === "Rejected" || isUnproven)) {
    return verdict("BackupHealthy", "False", "BucketUnusable", `backups will fail: ${problem}`);
  }
  const loss = lossVerdict(last, node);
  if (loss !== undefined) return loss;
  if (check === "Pending" && isUnproven) {
    return verdict("BackupHealthy", "Unknown", "Checking", "waiting for the pod to look for earlier backups");
  }
  const hadLoss = storedBackup?.uncontinued ?? storedBackup?.missingKey;
  // After a restart.
  if (check === "Pending" || (check === "Failed" && last.backups === undefined && hadLoss)) {
    return undefined;
  }
  return fromLastRun(last, primaryResponse(node, observed)?.status.restoredFrom);
}

/** A missing key comes first in the message, because a restore with it also brings the files back. */
function lossVerdict(
  { lastUnchecked = "", uncontinued = [], missingKey, result, problem }: BackupReport,
  { name, spec }: EffectiveNode,
): Decision | undefined {
  const { backup: chosen, ifPresent } = spec.restoreFrom ?? {};
  const isChosen = chosen !== undefined && ifPresent !== true;
  const lost = uncontinued.find(({ backup }) => backup >= lastUnchecked && !isChosen);
  if (missingKey === undefined) return lost && verdict("BackupHealthy", "False", "NotContinued", lossMessage(lost));
  const key = `the identity key is missing: the backups were made by node ${missingKey.archive}, and peers know only that id; delete this ArchiveNode with its volumes and its new key, run kubectl archive identity import ${name} FILE, and create it again with spec.restoreFrom`;
  if (lost !== undefined)
    return verdict("BackupHealthy", "False", "NotContinued", `${key}. Also, ${lossMessage(lost)}`);
  // No backup is superseded until these have ended.
  if (result === "Failed" || problem !== undefined) return undefined;
  const message = `${key}, or keep the new identity with spec.backup.supersede: ["${missingKey.backup}"]`;
  return verdict("BackupHealthy", "False", "IdentityMissing", message);
}

function lossMessage({ backup, archive, files }: NonNullable<BackupReport["uncontinued"]>[number]): string {
  const remedy = `add them with spec.backup.restore: { request: "${backup}", backup: "${backup}", archive: ${archive} }, or continue without them with spec.backup.supersede: ["${backup}"]`;
  return `the archive lacks files or restrictions of its backup ${backup} (${files} files), which new backups do not supersede: ${remedy}`;
}

function fromLastRun(
  { result, message, problem, drill, leftAtSources, uncontinued: [lost] = [] }: BackupReport,
  restoredFrom: AdminStatus["restoredFrom"],
): Decision {
  if (problem !== undefined && result !== "Failed") {
    return verdict("BackupHealthy", "False", "BucketUnavailable", `backups will fail: ${problem}`);
  }
  if (lost !== undefined && result !== "Failed") {
    return verdict("BackupHealthy", "False", "EarlierLoss", lossMessage(lost));
  }
  if (drill?.result === "Failed" && message === undefined) {
    return verdict("BackupHealthy", "False", "DrillFailed", `the last restore drill failed: ${drill.message}`);
  }
  if (result === undefined) {
    const since = restoredFrom === undefined ? "yet" : `since the restore of backup ${restoredFrom.backup}`;
    return verdict(
      "BackupHealthy",
      "Unknown",
      "NeverRan",
      `no backup has run ${since}; wait for spec.backup.schedule, or set spec.backup.request to start one now`,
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
  return succeeded(leftAtSources, drill);
}

function succeeded(leftAtSources: number | undefined, drill: BackupReport["drill"]): Decision {
  const note = leftAtSources
    ? `; it does not contain ${leftAtSources} files that stay in place at their sources (see spec.backup.includeInPlace)`
    : "";
  const untested = drill?.result === "Untested" ? `; ${drill.message}` : "";
  return verdict("BackupHealthy", "True", "Succeeded", `the last backup succeeded${note}${untested}`);
}

export function backupStatus(input: BackupInput, stored: ArchiveNodeStatus): Pick<ArchiveNodeStatus, "backup"> {
  if (!hasBackups(input.node.spec)) return {};
  const { result, lastSuccess, available, backups } = reported(input) ?? {};
  const {
    requested: _requested,
    restore: _restore,
    uncontinued: _lost,
    missingKey: _key,
    ...kept
  } = stored.backup ?? {};
  const { uncontinued, missingKey } = (backups === undefined ? stored.backup : reported(input)) ?? {};
  const backup = {
    ...kept,
    ...requestResults(input, stored.backup),
    ...drillStatus(reported(input)),
    ...(available === undefined ? {} : { available }),
    ...(backups === undefined ? {} : { backups }),
    ...(uncontinued === undefined ? {} : { uncontinued }),
    ...(missingKey && { missingKey }),
    ...(result === undefined ? {} : { lastResult: result }),
    ...(lastSuccess === undefined ? {} : { lastSuccessTime: lastSuccess }),
  };
  return Object.keys(backup).length === 0 ? {} : { backup };
}

/** A later primary may not know of the restore, so the spec can end a stored `isKeyMissing`. */
export function restoredStatus(
  { node, observed }: BackupInput,
  stored: ArchiveNodeStatus,
): Pick<ArchiveNodeStatus, "restoredFrom"> {
  const last = primaryResponse(node, observed)?.status.restoredFrom ?? stored.restoredFrom;
  if (last === undefined) return {};
  const { isKeyMissing: _key, ...settled } = last;
  return { restoredFrom: node.spec.restoreFrom === undefined || hasBackups(node.spec) ? settled : last };
}

function drillStatus({ drill }: BackupReport = {}): Pick<NonNullable<ArchiveNodeStatus["backup"]>, "lastDrill"> {
  if (drill?.lastSuccess === undefined) return {};
  const { time, backup, files, sample, replayedCaptures } = drill.lastSuccess;
  return { lastDrill: { time, backup, files, sampledFiles: sample.length, replayedCaptures } };
}

const reported = ({ node, observed }: BackupInput) => primaryResponse(node, observed)?.status.backup;
