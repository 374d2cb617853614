/** Errors of coverage checks. Codes are log-stable: add, never rename. */
import { errorKind } from "../../../contract/coded-error.ts";
import type { ProblemCode } from "../../../web/responses/problem.ts";

const HTTP_PROBLEMS = {
  LIST_EMPTY: "bad-request",
  LIST_TOO_LONG: "payload-too-large",
  LIST_DAMAGED: "bad-request",
  LIST_ENCODING: "bad-request",
  CHECK_UNKNOWN: "not-found",
  CHECKS_BUSY: "overloaded",
  ARCHIVE_UNKNOWN: "bad-request",
  PEER_FAILED: "internal",
} as const satisfies Record<string, ProblemCode>;

export const CoverageError = errorKind(
  "CoverageError",
  {
    LIST_EMPTY: ({ example }: { example: string }) =>
      `the list has no web address${example === "" ? "" : `: ${example}`}`,
    LIST_TOO_LONG: ({ sites, mebibytes }: { sites: number; mebibytes: number }) =>
      `a list has at most ${sites.toLocaleString("en")} sites and ${mebibytes} MiB: divide it`,
    LIST_DAMAGED: ({ mebibytes }: { mebibytes: number }) =>
      `the compressed list is damaged, or larger than ${mebibytes} MiB`,
    LIST_ENCODING: ({ problem }: { problem: string }) => `the list cannot be read: ${problem}`,
    /** Also for the check of another user. */
    CHECK_UNKNOWN: () =>
      "there is no such check; results are kept for an hour after their last use: check the list again",
    CHECKS_BUSY: ({ running }: { running: number }) =>
      `${running} other lists are being checked: try again when one of them has finished`,
    ARCHIVE_UNKNOWN: ({ id }: { id: string }) => `no Memento or CDX archive "${id}" is switched on`,
    /** Ends the questions to that peer, not the check. */
    PEER_FAILED: ({ reason }: { reason: string }) => `it answered with ${reason}`,
  },
  HTTP_PROBLEMS,
);
export type CoverageError = typeof CoverageError.prototype;
