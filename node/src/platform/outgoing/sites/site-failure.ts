/** Names the cause of a failed request to a crawled site. Pure. */
import { messageOf } from "../../../contract/coded-error.ts";
import { PeerError, peerText, type SiteCause } from "../errors.ts";
import { failureReason } from "../open-socket.ts";

type Unreachable = PeerError<"UNREACHABLE">["details"];
type Named = readonly [cause: SiteCause, reason: string];

const SELF_SIGNED: Named = ["certificate-self-signed", "its certificate is self-signed"];
const UNTRUSTED: Named = ["certificate-untrusted", "its certificate is not from a trusted authority"];
const NOT_TLS: Named = ["tls-handshake", "it does not speak TLS on this port"];
/** By the code that Node.js gives the error of a handshake. */
const TLS_FAILURES: Readonly<Record<string, Named>> = {
  CERT_HAS_EXPIRED: ["certificate-expired", "its certificate has expired"],
  CERT_NOT_YET_VALID: ["certificate-expired", "its certificate is not valid yet"],
  DEPTH_ZERO_SELF_SIGNED_CERT: SELF_SIGNED,
  SELF_SIGNED_CERT_IN_CHAIN: UNTRUSTED,
  UNABLE_TO_GET_ISSUER_CERT: UNTRUSTED,
  UNABLE_TO_GET_ISSUER_CERT_LOCALLY: UNTRUSTED,
  UNABLE_TO_VERIFY_LEAF_SIGNATURE: UNTRUSTED,
  ERR_TLS_CERT_ALTNAME_INVALID: ["certificate-wrong-name", "its certificate is for another host name"],
  ERR_SSL_WRONG_VERSION_NUMBER: NOT_TLS,
  ERR_SSL_PACKET_LENGTH_TOO_LONG: NOT_TLS,
  ECONNRESET: ["tls-handshake", "it closed the connection during the TLS handshake"],
  ABORT_ERR: ["tls-timeout", "it accepted the connection, but did not finish the TLS handshake in time"],
};
const NO_ROUTE = /^(?:ENETUNREACH|ENETDOWN|EHOSTUNREACH|EHOSTDOWN|EADDRNOTAVAIL)$/;
const GATEWAY_TIMEOUT = 504;

/** The endpoint is added by `namedFailure`. @param reason - may quote the site */
export function siteFailure(siteCause: SiteCause, reason: string, cause?: unknown): PeerError {
  return new PeerError("UNREACHABLE", { endpoint: "", reason: peerText(reason), siteCause }, { cause });
}

export function handshakeFailure(error: unknown): PeerError {
  // The message of an OpenSSL error is a line of its log.
  const reason = (error as { reason?: string } | undefined)?.reason ?? messageOf(error);
  const [cause, text] = TLS_FAILURES[codeOf(error)] ?? ["tls-handshake", `the TLS handshake failed (${reason})`];
  return siteFailure(cause, text, error);
}

/** For a connection that ended before the response began. @param error - `undefined` if it was closed normally */
export function endedFailure(error: unknown): PeerError {
  if (error instanceof PeerError) return error;
  const code = codeOf(error);
  // With TLS 1.3, a server rejects a client after the client has finished its handshake.
  if (code.startsWith("ERR_SSL_")) return handshakeFailure(error);
  if (error === undefined) return siteFailure("empty-response", "it closed the connection without a response");
  return siteFailure("reset", `it reset the connection before it responded (${code || messageOf(error)})`, error);
}

/** Any error of a request, as one that names the URL and the cause. */
export function namedFailure(error: unknown, endpoint: string): PeerError {
  if (!(error instanceof PeerError)) {
    const details = { endpoint, reason: messageOf(error), siteCause: "not-sent" } as const;
    return new PeerError("UNREACHABLE", details, { cause: error });
  }
  if (error.code !== "UNREACHABLE") return error;
  const { details, cause } = error;
  const [siteCause, reason] =
    details.siteCause === undefined ? connectionFailure(details, cause) : [details.siteCause, details.reason];
  return new PeerError("UNREACHABLE", { ...details, endpoint, reason, siteCause }, { cause });
}

function connectionFailure({ step = "tcp", reason, proxyStatus }: Unreachable, cause: unknown): Named {
  if (step === "resolve") return [cause === undefined || isUnknownName(cause) ? "dns-unknown" : "dns-failed", reason];
  if (step !== "tcp") return [step, reason];
  if (proxyStatus !== undefined) return [proxyStatus === GATEWAY_TIMEOUT ? "connect-timeout" : "proxy-gateway", reason];
  // Only a proxy that stays silent leaves no error of the system.
  return cause === undefined ? ["connect-timeout", reason] : tcpFailure(cause);
}

/** Of several addresses, the one that got furthest counts. */
function tcpFailure(error: unknown): Named {
  const codes = (error instanceof AggregateError ? error.errors : [error]).map(codeOf);
  const detail = failureReason(error);
  if (codes.includes("ECONNREFUSED")) return ["refused", `it refused the connection (${detail})`];
  if (codes.includes("ECONNRESET")) return ["reset", `it reset the connection (${detail})`];
  if (codes.every((code) => NO_ROUTE.test(code))) return ["no-route", `there is no route to it (${detail})`];
  const isLate = codes.includes("ETIMEDOUT") || codes.includes("ABORT_ERR");
  return isLate ? ["connect-timeout", "it did not accept the connection in time"] : ["not-sent", detail];
}

const isUnknownName = (error: unknown): boolean => /^(?:ENOTFOUND|ENODATA|EAI_NODATA|EAI_NONAME)$/.test(codeOf(error));

function codeOf(error: unknown): string {
  const code = (error as { code?: unknown } | undefined)?.code;
  return typeof code === "string" ? code : "";
}
