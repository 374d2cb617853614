/** Failures of showing captures of other archives. Codes are wire- and log-stable: add, never rename. */
import { errorKind } from "../../contract/coded-error.ts";

export const MementoError = errorKind("MementoError", {
  /** Too many captures of peers are being relayed. */
  OVERLOADED: (_details: { running: number }) => "too many pages are being read from other archives: try again",
  /** A holder stopped responding in the middle of a list, or after it had listed a capture. */
  HOLDER_FAILED: () => "an archive that keeps a part of this collection stopped responding: try again",
  /** The capture exceeds the size limit for relaying. */
  TOO_LARGE: ({ maxBytes }: { maxBytes: number }) =>
    `the capture is larger than ${maxBytes} bytes: open it at the archive that holds it`,
});
export type MementoError = typeof MementoError.prototype;
