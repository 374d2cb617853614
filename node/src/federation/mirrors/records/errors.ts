/** Errors in fetching and restoring collection records. Codes are log-stable: add, never rename. */
import { errorKind } from "../../../contract/coded-error.ts";

export interface RecordErrorDetails {
  readonly RECORD_INVALID: { readonly reason: string };
  readonly RECORD_UNAVAILABLE: { readonly status: number };
  readonly RECORD_NOT_READY: { readonly collection: string };
  readonly RESTORE_REFUSED: { readonly reason: string };
  readonly RESTORE_INCOMPLETE: { readonly restored: readonly string[]; readonly problems: readonly string[] };
  readonly RECOVERY_REFUSED: { readonly collection: string; readonly reason: string };
}

export const RecordError = errorKind<RecordErrorDetails>("RecordError", {
  RECORD_INVALID: ({ reason }) => `the record of the collection is invalid (${reason}): ask the operator of its owner`,
  RECORD_UNAVAILABLE: ({ status }) => `the peer cannot send the record now (status ${status}): try again later`,
  RECORD_NOT_READY: ({ collection }) =>
    `a mirror has a record of "${collection}" that this archive has not restored yet: try again later`,
  RESTORE_REFUSED: ({ reason }) => `cannot restore from this mirror: ${reason}`,
  RESTORE_INCOMPLETE: ({ restored, problems }) =>
    `${restored.length === 0 ? "nothing was restored" : `only ${restored.join(", ")} can be restored`}: ${problems.join("; ")}`,
  RECOVERY_REFUSED: ({ collection, reason }) => `nothing of "${collection}" was recovered: ${reason}`,
});
