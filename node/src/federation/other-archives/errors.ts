/** Failures of requests to archives that do not speak ASFP. Codes are log-stable: add, never rename. */
import { errorKind } from "../../contract/coded-error.ts";

export const OtherArchiveError = errorKind("OtherArchiveError", {
  UNREACHABLE: ({ reason }: { reason: string }) => `the archive does not respond: ${reason}`,
  /** It has asked for a pause, or no request is free at its pace. */
  BUSY: ({ waitMs }: { waitMs: number }) =>
    `the archive takes no more requests now: try again in ${Math.ceil(waitMs / 1_000)} s`,
  /** Its access rules forbid the request. */
  REFUSED: ({ status }: { status: number }) =>
    `the archive refuses the request with status ${status}: ask its operator for access`,
  FAILED: ({ status }: { status: number }) =>
    `the archive responds with status ${status}: check its address, or try again later`,
  BAD_RESPONSE: ({ reason }: { reason: string }) => `${reason}: check the address and the protocol of the archive`,
  TOO_LARGE: ({ maxBytes }: { maxBytes: number }) =>
    `the response of the archive is larger than ${maxBytes} bytes: ask for less`,
  PREFIX_UNSUPPORTED: () => "Memento lists only single URLs: add the archive with the protocol cdx",
  /** Only its index is known. */
  NO_REPLAY: () => "the address at which the archive replays its captures is unknown: set its replay URL",
});
export type OtherArchiveError = typeof OtherArchiveError.prototype;
