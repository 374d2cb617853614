/** Errors of copies from other archives. Codes are log-stable: add, never rename. */
import { errorKind } from "../../../contract/coded-error.ts";
import type { ProblemCode } from "../../../web/responses/problem.ts";

const HTTP_PROBLEMS = {
  COPY_INVALID: "bad-request",
  COPY_UNKNOWN: "not-found",
  COPIES_BUSY: "overloaded",
  COPY_FAILED: "internal",
} as const satisfies Record<string, ProblemCode>;

export const ArchiveCopyError = errorKind(
  "ArchiveCopyError",
  {
    COPY_INVALID: ({ field, problem }: { field: string; problem: string }) => `${field}: ${problem}`,
    COPY_UNKNOWN: ({ id }: { id: string }) => `there is no copy ${id}`,
    COPIES_BUSY: ({ active }: { active: number }) =>
      `${active} copies are running or waiting: try again when one of them has ended`,
    /** Ends a copy, not a request. */
    COPY_FAILED: ({ reason }: { reason: string }) => reason,
  },
  HTTP_PROBLEMS,
);
export type ArchiveCopyError = typeof ArchiveCopyError.prototype;
