/** Failures of a search. Codes are wire- and log-stable: add, never rename. */
import { type CodedErrorOf, errorKind } from "../contract/coded-error.ts";
import { FullTextError } from "./index/errors.ts";

export interface SearchErrorDetails {
  /** The query is invalid; `hint` says what to change. */
  readonly BAD_QUERY: { readonly hint: string };
  readonly DEADLINE_EXCEEDED: { readonly afterMs: number };
  /** Too many searches at once. */
  readonly OVERLOADED: { readonly waiting: number };
}
export type SearchErrorCode = keyof SearchErrorDetails;

const MESSAGES: { readonly [C in SearchErrorCode]: (details: SearchErrorDetails[C]) => string } = {
  BAD_QUERY: ({ hint }) => hint,
  DEADLINE_EXCEEDED: () => "try a narrower query",
  OVERLOADED: () => "too many searches at once: try again",
};

export const SearchError = errorKind<SearchErrorDetails>("SearchError", MESSAGES);
export type SearchError<C extends SearchErrorCode = SearchErrorCode> = CodedErrorOf<SearchErrorDetails, C>;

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
