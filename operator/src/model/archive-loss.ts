/** What it means for other objects that an archive has come back without its identity key or its files. Pure. */
import type { ArchiveNode, ArchiveNodeStatus } from "@archivestream/crds";
import { keyText } from "@archivestream/kube-runtime/client/objects.ts";
import type { CopyState } from "@archivestream/node/contract";
import type { Kept, Verdict } from "./kstatus.ts";

export interface ArchiveLoss {
  readonly lacksFiles: boolean;
  readonly message: string;
}

const backupReason = (status: ArchiveNodeStatus | undefined): string | undefined =>
  status?.conditions?.find(({ type }) => type === "BackupHealthy")?.reason;

export function lossOf(node: Pick<ArchiveNode, "metadata" | "status"> | undefined): ArchiveLoss | undefined {
  if (node === undefined) return undefined;
  if (node.status?.restoredFrom?.isKeyMissing) {
    const message = `ArchiveNode ${keyText(node.metadata)} lacks the identity key of the backup that it restored (restore it with that key, or remove spec.restoreFrom to keep the new identity)`;
    return { lacksFiles: false, message };
  }
  const lacksFiles = backupReason(node.status) === "NotContinued";
  if (!lacksFiles && node.status?.conditions?.some(({ reason }) => reason === "StartedEmpty")) {
    const message = `ArchiveNode ${keyText(node.metadata)} has started on an empty volume (see its condition StorageReady)`;
    return { lacksFiles: true, message };
  }
  const lacking = [node.status?.backup?.missingKey && "the identity key", lacksFiles && "files"].filter(Boolean);
  if (lacking.length === 0) return undefined;
  const message = `ArchiveNode ${keyText(node.metadata)} lacks ${lacking.join(" and ")} of its backups (see its condition BackupHealthy)`;
  return { lacksFiles, message };
}

/** Whether its node id may be the result of a lost key: the pod says so, or has not looked for earlier backups yet. */
export function hasProvisionalId({ spec, status }: ArchiveNode): boolean {
  const { missingKey, backups, lastSuccessTime } = status?.backup ?? {};
  if (missingKey !== undefined || status?.restoredFrom?.isKeyMissing) return true;
  const isReady = status?.conditions?.some((one) => one.type === "Ready" && one.status === "True");
  const hasReported = (status?.restoredFrom ?? backups) !== undefined || isReady;
  if ((spec.restoreFrom?.backupRef ?? spec.restoreFrom?.volume) && !hasReported) return true;
  // Released pods may never list the backups.
  return (backups ?? lastSuccessTime) === undefined && ![undefined, "NeverRan"].includes(backupReason(status));
}

/** Counts of what is left prove nothing, and the failures that follow from the loss name it. */
export function afterLoss<D extends Verdict | Kept<string>>(decision: D, loss: ArchiveLoss | undefined): D {
  if (loss === undefined || "keep" in decision) return decision;
  const { type, status, message } = decision;
  if (type === "CopiesSufficient" && status !== "False")
    return { ...decision, status: "Unknown", reason: "RestoreNeeded", message: loss.message };
  const follows = status === "False" && ["CopiesSufficient", "MembersReady"].includes(type);
  return follows ? { ...decision, message: `${loss.message}; ${message}` } : decision;
}

export function stateAfterLoss(state: CopyState, loss: ArchiveLoss | undefined): CopyState {
  return loss !== undefined && state === "Enough" ? "Unknown" : state;
}
