/**
 * Errors from calls to a pod's admin port, with explanations for users. Codes appear in logs: add new ones, but never
 * rename them.
 */
import { errorKind } from "@archivestream/node/contract";

const FORBIDDEN = 403;
const SERVER_ERROR = 500;

/**
 * What happened, after the words "the admin port of pod x", and what to do about it. The same text for the same cause.
 */
export const AdminError = errorKind("AdminError", {
  /** No connection: refused, no route, or connect timeout. */
  UNREACHABLE: ({ reason }: { pod: string; reason: string }) =>
    `cannot be reached (${reason}); check the pod's log and NetworkPolicies`,
  /** The two sides do not accept each other's certificates. */
  TLS_FAILED: ({ reason }: { pod: string; reason: string }) =>
    `and the operator refuse each other's certificates (${reason}); a renewed one is loaded within two minutes, delete the pod if this lasts`,
  TIMEOUT: ({ afterMs }: { pod: string; afterMs: number }) =>
    `does not respond within ${afterMs / 1_000} s; check the pod's log, CPU and disk`,
  /** The connection closed before the response was complete. */
  CUT: ({ reason }: { pod: string; reason: string }) =>
    `closes the connection before its response is complete (${reason}); check the pod's log`,
  TOO_LARGE: ({ limitBytes }: { pod: string; limitBytes: number }) =>
    `responds with more than ${limitBytes} bytes; check that spec.image is an archive node of this release`,
  BAD_ANSWER: ({ status, reason }: { pod: string; status: number; reason: string }) => {
    if (status === FORBIDDEN) return "refuses the operator's certificate; delete the pod if this lasts two minutes";
    const next =
      status >= SERVER_ERROR ? "check the pod's log" : "check that spec.image is an archive node of this release";
    return `responds with ${status} (${reason}); ${next}`;
  },
  /** The pod's contract is below `ADMIN_CONTRACT`. */
  RELEASE_TOO_OLD: (_details: { pod: string }) =>
    "belongs to a release that is too old for this operator; remove spec.version and spec.image, or set a newer release",
  /** The operator has no certificate to present yet. */
  NO_CREDENTIALS: () => "is not polled: the operator has no certificate yet; see the Stalled condition",
});
export type AdminError = typeof AdminError.prototype;

/** Whether the call got no answer at all. A refused or closed connection proves that the machine runs. */
export function isSilence(error: AdminError): boolean {
  return error.code === "TIMEOUT" || (error.code === "UNREACHABLE" && error.details.reason !== "ECONNREFUSED");
}
