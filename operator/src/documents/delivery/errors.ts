/**
 * Errors from calls to a pod's admin port, with explanations for users. Codes appear in logs: add new ones, but never
 * rename them.
 */
import { type CodedErrorOf, errorKind } from "@archivestream/node/contract";

export interface AdminErrorDetails {
  /** No connection: refused, no route, or connect timeout. */
  readonly UNREACHABLE: { readonly pod: string; readonly reason: string };
  /** The two sides do not accept each other's certificates. */
  readonly TLS_FAILED: { readonly pod: string; readonly reason: string };
  readonly TIMEOUT: { readonly pod: string; readonly afterMs: number };
  /** The connection closed before the response was complete. */
  readonly CUT: { readonly pod: string; readonly reason: string };
  readonly TOO_LARGE: { readonly pod: string; readonly limitBytes: number };
  readonly BAD_ANSWER: { readonly pod: string; readonly status: number; readonly reason: string };
  /** The operator has no certificate to present yet. */
  readonly NO_CREDENTIALS: Record<never, never>;
}

export type AdminErrorCode = keyof AdminErrorDetails;

/**
 * What happened, after the words "the admin port of pod x", and what to do about it. The same text for the same cause.
 */
const MESSAGES: { readonly [C in AdminErrorCode]: (details: AdminErrorDetails[C]) => string } = {
  UNREACHABLE: ({ reason }) => `cannot be reached (${reason}); check the pod's log and NetworkPolicies`,
  TLS_FAILED: ({ reason }) =>
    `and the operator refuse each other's certificates (${reason}); a renewed one is loaded within two minutes, delete the pod if this lasts`,
  TIMEOUT: ({ afterMs }) => `does not respond within ${afterMs / 1_000} s; check the pod's log, CPU and disk`,
  CUT: ({ reason }) => `closes the connection before its response is complete (${reason}); check the pod's log`,
  TOO_LARGE: ({ limitBytes }) =>
    `responds with more than ${limitBytes} bytes; check that spec.image is an archive node of this release`,
  BAD_ANSWER: ({ status, reason }) => {
    if (status === FORBIDDEN) return "refuses the operator's certificate; delete the pod if this lasts two minutes";
    const next =
      status >= SERVER_ERROR ? "check the pod's log" : "check that spec.image is an archive node of this release";
    return `responds with ${status} (${reason}); ${next}`;
  },
  NO_CREDENTIALS: () => "is not polled: the operator has no certificate yet; see the Stalled condition",
};
const FORBIDDEN = 403;
const SERVER_ERROR = 500;

export const AdminError = errorKind<AdminErrorDetails>("AdminError", MESSAGES);
export type AdminError<C extends AdminErrorCode = AdminErrorCode> = CodedErrorOf<AdminErrorDetails, C>;
