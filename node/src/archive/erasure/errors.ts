/** Errors of the erasure of pages. Codes are log-stable: add, never rename. */
import { errorKind } from "../../contract/coded-error.ts";

export const ErasureError = errorKind(
  "ErasureError",
  {
    NOT_REWRITABLE: ({ cause }: { cause: string }) =>
      `the page cannot be erased, and nothing was changed; withdraw it to hide it. ${cause}`,
    REVISITS_LOST: ({ revisits, isCut }: { revisits: number; isCut: boolean }) =>
      `other captures are revisits of this page and would lose their content for good (${isCut ? "at least " : ""}${revisits}), ` +
      "so nothing was changed: confirm that with --lose-revisits, or loseRevisits in the API",
    ERASURE_UNKNOWN: ({ collection }: { collection: string }) => `the collection ${collection} has no such erasure`,
    REWRITE_FAILED: ({ reason }: { reason: string }) => `the file was not rewritten, because ${reason}`,
  },
  {
    NOT_REWRITABLE: "operation-refused",
    REVISITS_LOST: "operation-refused",
    ERASURE_UNKNOWN: "not-found",
    REWRITE_FAILED: "internal",
  },
);
export type ErasureError = typeof ErasureError.prototype;

export const rewriteFailure = (reason: string): ErasureError => new ErasureError("REWRITE_FAILED", { reason });
