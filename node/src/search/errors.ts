/** Failures of a search. Codes are wire- and log-stable: add, never rename. */
import { errorKind } from "../contract/coded-error.ts";
import { FullTextError } from "./index/errors.ts";

export const SearchError = errorKind("SearchError", {
  /** The query is invalid; `hint` says what to change. */
  BAD_QUERY: ({ hint }: { hint: string }) => hint,
  DEADLINE_EXCEEDED: (_details: { afterMs: number }) => "try a narrower query",
  /** Too many searches at once. */
  OVERLOADED: (_details: { waiting: number }) => "too many searches at once: try again",
});
export type SearchError<Code = string> = Extract<typeof SearchError.prototype, { code: Code }>;

export function badQuery(hint: string): SearchError<"BAD_QUERY"> {
  return new SearchError("BAD_QUERY", { hint });
}

/** Whether the error is a timeout, of the index or of the caller. */
export function isTimeout(error: unknown): boolean {
  if (error instanceof SearchError) return error.code === "DEADLINE_EXCEEDED";
  return error instanceof Error && error.name === "TimeoutError";
}

/** Turns errors of the full-text index into errors of a search. */
export function toSearchError(error: unknown): unknown {
  if (!(error instanceof FullTextError)) return error;
  if (error.code === "QUERY_TIMEOUT") {
    return new SearchError("DEADLINE_EXCEEDED", error.details, { cause: error });
  }
  if (error.code === "OVERLOADED") {
    return new SearchError("OVERLOADED", error.details, { cause: error });
  }
  if (error.code === "TOO_COMMON") return new SearchError("BAD_QUERY", { hint: error.message }, { cause: error });
  return error;
}
