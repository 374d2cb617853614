/** Errors in fetching and restoring collection records. Codes are log-stable: add, never rename. */
import { errorKind } from "../../../contract/coded-error.ts";

export const RecordError = errorKind("RecordError", {
  RECORD_INVALID: ({ reason }: { reason: string }) =>
    `the record of the collection is invalid (${reason}): ask the operator of its owner`,
  RECORD_UNAVAILABLE: ({ status }: { status: number }) =>
    `the peer cannot send the record now (status ${status}): try again later`,
  RECORD_NOT_READY: ({ collection }: { collection: string }) =>
    `a mirror has a record of "${collection}" that this archive has not restored yet: try again later`,
  RESTORE_REFUSED: ({ reason }: { reason: string }) => `cannot restore from this mirror: ${reason}`,
  RESTORE_INCOMPLETE: ({ restored, problems }: { restored: readonly string[]; problems: readonly string[] }) =>
    `${restored.length === 0 ? "nothing was restored" : `only ${restored.join(", ")} can be restored`}: ${problems.join("; ")}`,
  RECOVERY_REFUSED: ({ collection, reason }: { collection: string; reason: string }) =>
    `nothing of "${collection}" was recovered: ${reason}`,
});
