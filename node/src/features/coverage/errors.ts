/** Errors of coverage checks. Codes are log-stable: add, never rename. */
import { type CodedErrorOf, errorKind } from "../../contract/coded-error.ts";
import type { ProblemCode } from "../../web/responses/problem.ts";

export interface CoverageErrorDetails {
  readonly LIST_EMPTY: { readonly example: string };
  readonly LIST_TOO_LONG: { readonly sites: number; readonly mebibytes: number };
  readonly LIST_DAMAGED: { readonly mebibytes: number };
  /** Also for the check of another user. */
  readonly CHECK_UNKNOWN: Record<string, never>;
  readonly CHECKS_BUSY: { readonly running: number };
  readonly ARCHIVE_UNKNOWN: { readonly id: string };
  /** Ends the questions to that peer, not the check. */
  readonly PEER_FAILED: { readonly reason: string };
}

const HTTP_PROBLEMS: Readonly<Record<keyof CoverageErrorDetails, ProblemCode>> = {
  LIST_EMPTY: "bad-request",
  LIST_TOO_LONG: "payload-too-large",
  LIST_DAMAGED: "bad-request",
  CHECK_UNKNOWN: "not-found",
  CHECKS_BUSY: "overloaded",
  ARCHIVE_UNKNOWN: "bad-request",
  PEER_FAILED: "internal",
};

export const CoverageError = errorKind<CoverageErrorDetails>(
  "CoverageError",
  {
    LIST_EMPTY: ({ example }) => `the list has no web address${example === "" ? "" : `: ${example}`}`,
    LIST_TOO_LONG: ({ sites, mebibytes }) =>
      `a list has at most ${sites.toLocaleString("en")} sites and ${mebibytes} MiB: divide it`,
    LIST_DAMAGED: ({ mebibytes }) => `the compressed list is damaged, or larger than ${mebibytes} MiB`,
    CHECK_UNKNOWN: () =>
      "there is no such check; results are kept for an hour after their last use: check the list again",
    CHECKS_BUSY: ({ running }) => `${running} other lists are being checked: try again when one of them has finished`,
    ARCHIVE_UNKNOWN: ({ id }) => `no Memento or CDX archive "${id}" is switched on`,
    PEER_FAILED: ({ reason }) => `it answered with ${reason}`,
  },
  HTTP_PROBLEMS,
);
export type CoverageError = CodedErrorOf<CoverageErrorDetails>;
