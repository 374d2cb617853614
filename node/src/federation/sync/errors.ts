/** Reasons why a peer's list or file could not be fetched. Codes are log-stable: add, never rename. */
import { errorKind } from "../../contract/coded-error.ts";
import type { MissingReason } from "../../contract/reports/federation-reports.ts";
import { requestedWaitMs } from "../../model/crawls/retry-after.ts";
import { MALFORMED_STATUSES } from "../../protocol/malformed-requests.ts";

export const SyncError = errorKind("SyncError", {
  /** The peer sent no data, or too little, within the timeout. */
  PEER_SILENT: ({ afterMs }: { afterMs: number }) =>
    `the peer sent little or no data for ${Math.round(afterMs / 1000)} s: will retry`,
  /** The connection closed before the end of the file. */
  CUT_OFF: ({ received }: { received: number }) =>
    `the connection closed after ${received} bytes: the download will resume later`,
  /** 401, 403, 451: access denied. */
  REFUSED: ({ status }: { status: number }) =>
    `the peer responded with ${status}: ask its operator to trust this node, or to share the collection`,
  /** 404, 410 for a file that the peer listed. */
  NOT_THERE: ({ status }: { status: number }) =>
    `the peer responded with ${status} for a file that it had listed: ask its operator`,
  /** 429, 503: retry later. */
  PEER_BUSY: ({ status }: { status: number; retryAfterMs: number }) =>
    `the peer responded with ${status}: will retry after the delay it requested`,
  /** 400, 413, 414, 422, 431: the fault is probably this program's. */
  REQUEST_REFUSED: ({ status }: { status: number }) =>
    `the peer refused this node's request as malformed (${status}): check for a proxy that limits requests, or report it to the developers`,
  UNEXPECTED_STATUS: ({ status }: { status: number }) =>
    `the peer responded with ${status}: ask its operator to check its log`,
  /** The list violates the protocol. */
  BAD_LIST: ({ reason }: { reason: string }) =>
    `the peer's list cannot be read (${reason}): ask its operator which version it runs`,
  TOO_LARGE: ({ size, limit }: { size: number; limit: number }) =>
    `the file has ${size} bytes, the limit is ${limit}: raise maxItemBytes of the policy or limits.uploadBytes`,
  WRONG_BYTES: ({ reason }: { reason: string }) =>
    `the peer's data does not match the requested file (${reason}): ask its operator to check it`,
  /** The peer sent the wrong content, and the holders disagree on the file's size. */
  DISPUTED: ({ sizes }: { sizes: readonly number[] }) =>
    `the peer sent the wrong content, and peers list this file with ${sizes.join(" or ")} bytes: ask their operators to check it`,
  /** This archive restricts or withdrew the file in another collection. */
  RESTRICTED_HERE: ({ collection }: { collection: string }) =>
    `another collection of this archive restricts or withdrew the file: upload it to "${collection}" if it belongs there, or consent to the opening if that is a mirror`,
});
export type SyncError = typeof SyncError.prototype;

/** Exhaustive by type: a new code does not compile until someone decides what is reported for it. */
const REASONS: Readonly<Record<SyncError["code"], MissingReason>> = {
  PEER_SILENT: "holder-offline",
  CUT_OFF: "holder-offline",
  REFUSED: "refused",
  NOT_THERE: "no-holder",
  PEER_BUSY: "queued",
  REQUEST_REFUSED: "failed",
  UNEXPECTED_STATUS: "failed",
  BAD_LIST: "failed",
  TOO_LARGE: "too-large",
  WRONG_BYTES: "corrupt",
  DISPUTED: "disputed",
  RESTRICTED_HERE: "access-wider",
};
/**
 * Reasons for errors from other folders, by class name and code. An unlisted `PeerError` means that the peer is
 * offline; any other unlisted error counts as `failed`.
 */
const OTHERS: Readonly<Record<string, MissingReason>> = {
  "StorageError.DISK_FULL": "disk-reserve",
  "StorageError.NO_ROOM_FOR_COPIES": "disk-reserve",
  "StorageError.QUOTA_REACHED": "collection-quota",
  "IngestError.NOT_AN_ARCHIVE": "not-an-archive",
  "IngestError.UNSOUND": "unsound",
  "ErasureError.REWRITE_FAILED": "unsound",
  "PeerError.NOT_ADMITTED": "refused",
  "PeerError.NOT_TRUSTED": "refused",
  "PeerError.ANSWER_TOO_LARGE": "failed",
  "PeerError.BAD_ANSWER": "failed",
};

/** The retry delay that the peer requested, in milliseconds; 0 if none. */
export function retryAfterMsOf(error: unknown): number {
  const waitMs = (error as { readonly details?: { readonly retryAfterMs?: unknown } }).details?.retryAfterMs;
  return typeof waitMs === "number" && waitMs > 0 ? waitMs : 0;
}

/** True when the peer is unreachable or denies access, in which case no other file can be fetched from it either. */
export function isPeerFault(error: unknown): boolean {
  return (error as { readonly name?: unknown }).name === "PeerError";
}

export function missingReasonOf(error: unknown): MissingReason {
  if (error instanceof SyncError) return REASONS[error.code];
  const { name, code } = error as { readonly name?: unknown; readonly code?: unknown };
  return OTHERS[`${String(name)}.${String(code)}`] ?? (name === "PeerError" ? "holder-offline" : "failed");
}

/** Pause for an overloaded peer that sends no `Retry-After`. */
const DEFAULT_BACKOFF_MS = 1_000;

export function statusError(status: number, retryAfter: string | undefined): SyncError {
  if (status === 401 || status === 403 || status === 451) return new SyncError("REFUSED", { status });
  if (status === 404 || status === 410) return new SyncError("NOT_THERE", { status });
  if (status === 429 || status === 503) {
    const retryAfterMs = requestedWaitMs(retryAfter, Date.now()) ?? DEFAULT_BACKOFF_MS;
    return new SyncError("PEER_BUSY", { status, retryAfterMs });
  }
  return new SyncError(MALFORMED_STATUSES.has(status) ? "REQUEST_REFUSED" : "UNEXPECTED_STATUS", { status });
}
