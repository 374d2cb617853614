/** Errors of copies from other archives. Codes are log-stable: add, never rename. */
import { type CodedErrorOf, errorKind } from "../../contract/coded-error.ts";
import type { ProblemCode } from "../../web/responses/problem.ts";

export interface ArchiveCopyErrorDetails {
  readonly COPY_INVALID: { readonly field: string; readonly problem: string };
  readonly COPY_UNKNOWN: { readonly id: string };
  readonly COPIES_BUSY: { readonly active: number };
  /** Ends a copy, not a request. */
  readonly COPY_FAILED: { readonly reason: string };
}

const HTTP_PROBLEMS: Readonly<Record<keyof ArchiveCopyErrorDetails, ProblemCode>> = {
  COPY_INVALID: "bad-request",
  COPY_UNKNOWN: "not-found",
  COPIES_BUSY: "overloaded",
  COPY_FAILED: "internal",
};

export const ArchiveCopyError = errorKind<ArchiveCopyErrorDetails>(
  "ArchiveCopyError",
  {
    COPY_INVALID: ({ field, problem }) => `${field}: ${problem}`,
    COPY_UNKNOWN: ({ id }) => `there is no copy ${id}`,
    COPIES_BUSY: ({ active }) => `${active} copies are running or waiting: try again when one of them has ended`,
    COPY_FAILED: ({ reason }) => reason,
  },
  HTTP_PROBLEMS,
);
export type ArchiveCopyError = CodedErrorOf<ArchiveCopyErrorDetails>;
