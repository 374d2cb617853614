/** Failures of requests to archives that do not speak ASFP. Codes are log-stable: add, never rename. */
import { type CodedErrorOf, errorKind } from "../../contract/coded-error.ts";

interface OtherArchiveErrorDetails {
  readonly UNREACHABLE: { readonly reason: string };
  /** It has asked for a pause, or no request is free at its pace. */
  readonly BUSY: { readonly waitMs: number };
  /** Its access rules forbid the request. */
  readonly REFUSED: { readonly status: number };
  readonly FAILED: { readonly status: number };
  readonly BAD_RESPONSE: { readonly reason: string };
  readonly TOO_LARGE: { readonly maxBytes: number };
  readonly PREFIX_UNSUPPORTED: Record<never, never>;
  /** Only its index is known. */
  readonly NO_REPLAY: Record<never, never>;
}
type Code = keyof OtherArchiveErrorDetails;

export const OtherArchiveError = errorKind<OtherArchiveErrorDetails>("OtherArchiveError", {
  UNREACHABLE: ({ reason }) => `the archive does not respond: ${reason}`,
  BUSY: ({ waitMs }) => `the archive takes no more requests now: try again in ${Math.ceil(waitMs / 1_000)} s`,
  REFUSED: ({ status }) => `the archive refuses the request with status ${status}: ask its operator for access`,
  FAILED: ({ status }) => `the archive responds with status ${status}: check its address, or try again later`,
  BAD_RESPONSE: ({ reason }) => `${reason}: check the address and the protocol of the archive`,
  TOO_LARGE: ({ maxBytes }) => `the response of the archive is larger than ${maxBytes} bytes: ask for less`,
  PREFIX_UNSUPPORTED: () => "Memento lists only single URLs: add the archive with the protocol cdx",
  NO_REPLAY: () => "the address at which the archive replays its captures is unknown: set its replay URL",
});
export type OtherArchiveError<C extends Code = Code> = CodedErrorOf<OtherArchiveErrorDetails, C>;
