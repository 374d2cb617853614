/** Failures of a lookup in the capture index. Codes are wire- and log-stable: add, never rename. */
import { errorKind } from "../../contract/coded-error.ts";

export const CdxError = errorKind("CdxError", {
  /** `parameter` is invalid; `hint` describes the valid values. */
  BAD_QUERY: ({ parameter, hint }: { parameter: string; hint: string }) => `${parameter}: ${hint}`,
  COLLECTION_UNKNOWN: (_details: { collection: string }) => "no such collection",
});
export type CdxError<Code = string> = Extract<typeof CdxError.prototype, { code: Code }>;

/** Never echo the client's input here: the text goes into responses and logs. */
export function badQuery(parameter: string, hint: string, options?: ErrorOptions): CdxError<"BAD_QUERY"> {
  return new CdxError("BAD_QUERY", { parameter, hint }, options);
}
