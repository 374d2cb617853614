/** Why a document has no text. Codes are log-stable: add, never rename. */
import { errorKind } from "../../contract/coded-error.ts";

export const DocumentError = errorKind("DocumentError", {
  /** The document is corrupt or needs a password. */
  UNREADABLE: ({ reason }: { reason: string }) => reason,
  /** Reading was aborted because it exceeded a resource limit. */
  TOO_MUCH: ({ reason }: { reason: string }) => reason,
});
export type DocumentError = typeof DocumentError.prototype;
