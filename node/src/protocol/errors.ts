/** Errors in protocol messages that are not JSON. Codes are log-stable: add, never rename. */
import { errorKind } from "../contract/coded-error.ts";

export const BatchError = errorKind("BatchError", {
  BAD_FRAME: ({ reason }: { reason: string }) =>
    `the peer's batch response cannot be read (${reason}): ask its operator`,
});

export const ReconcileError = errorKind("ReconcileError", {
  BAD_MESSAGE: ({ reason }: { reason: string }) =>
    `invalid reconciliation message (${reason}): ask the sender's operator`,
});
export type ReconcileError = typeof ReconcileError.prototype;
