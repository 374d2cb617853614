/** Why a document has no text. Codes are log-stable: add, never rename. */
import { errorKind } from "../../contract/coded-error.ts";
import type { Omission } from "../../model/search/text-omissions.ts";
import { isBeyondLimits } from "../../platform/threads/errors.ts";

type Cause = { reason: string; omission?: Omission };

export const DocumentError = errorKind("DocumentError", {
  /** The document is corrupt or needs a password. */
  UNREADABLE: ({ reason }: Cause) => reason,
  /** Reading was aborted because it exceeded a resource limit. */
  TOO_MUCH: ({ reason }: Cause) => reason,
});
export type DocumentError = typeof DocumentError.prototype;

export const encrypted = (): DocumentError =>
  new DocumentError("UNREADABLE", { reason: "it is encrypted", omission: "encrypted" });

/** @param error - what reading a document threw */
export function omissionOf(error: unknown): Omission {
  if (!(error instanceof DocumentError)) return isBeyondLimits(error) ? "too-large" : "damaged";
  return error.details.omission ?? (error.code === "TOO_MUCH" ? "too-large" : "damaged");
}
