/** Errors between peers, on the client and on the server side. Codes are log-stable: add, never rename. */

import { type CodedErrorOf, errorKind } from "../../contract/coded-error.ts";
import type { PeerFailure } from "../../contract/federation-reports.ts";
import { ASFP_LIMITS } from "../../protocol/limits.ts";

/** The step at which opening a connection failed, with what to do about it. */
const STEP_ADVICE = {
  resolve: "check the name, and set HTTPS_PROXY and HTTP_PROXY if this network requires a proxy",
  proxy: "check the proxy's address and certificate",
  "proxy-credentials": "check the user name and password for the proxy",
  "proxy-rules": "ask the proxy's administrator to allow this host and port",
  tcp: "check address and firewall",
} as const;
export type ConnectionStep = keyof typeof STEP_ADVICE;

const SECRETS_NEED_TRUST = "logins and secret headers are sent only to sites with a valid certificate";
/** Why a request to a crawled site failed, with what to do about it. Reports show these codes. */
const SITE_ADVICE = {
  "dns-unknown": STEP_ADVICE.resolve,
  "dns-failed": "check the name server of this machine, and that of the site",
  refused: "check the port, and whether the site's server is running",
  "no-route": "check the network of this machine",
  "connect-timeout": "the site is down, or a firewall drops the connection",
  "tls-timeout": "the site is overloaded, or does not speak TLS on this port",
  "tls-handshake": "check scheme and port; with a login or secret headers, the site needs TLS 1.2",
  "certificate-expired": SECRETS_NEED_TRUST,
  "certificate-self-signed": SECRETS_NEED_TRUST,
  "certificate-wrong-name": SECRETS_NEED_TRUST,
  "certificate-untrusted": SECRETS_NEED_TRUST,
  "response-timeout": "the site may be overloaded: try again later",
  reset: "the site may block crawlers, or expect HTTPS on this port",
  "empty-response": "the site may block crawlers, or expect HTTPS on this port",
  "not-http": "check scheme and port",
  "invalid-response": "browsers refuse it too: tell the site's owner",
  proxy: STEP_ADVICE.proxy,
  "proxy-credentials": STEP_ADVICE["proxy-credentials"],
  "proxy-rules": STEP_ADVICE["proxy-rules"],
  "proxy-gateway": "check the name, and the log of the proxy",
  "not-sent": "check the crawl's headers, and the limits and CA file of this node",
} as const;
export type SiteCause = keyof typeof SITE_ADVICE;

export interface PeerErrorDetails {
  /** Its addresses cannot be looked up or dialled, or the connection broke. */
  readonly UNREACHABLE: {
    readonly endpoint: string;
    readonly reason: string;
    /** Absent if the connection broke after it was opened. */
    readonly step?: ConnectionStep;
    /** The HTTP status with which a proxy refused. */
    readonly proxyStatus?: number;
    /** Present for crawled sites. */
    readonly siteCause?: SiteCause;
  };
  readonly TLS_FAILED: { readonly endpoint: string; readonly reason: string };
  /** Something accepts connections at the endpoint, but no tunnels. `status`: of its HTTP response, if it sent one. */
  readonly NO_TUNNEL: { readonly endpoint: string; readonly reason: string; readonly status?: number };
  /** A proxy in front of the archive does not pass the tunnel. */
  readonly TUNNEL_FAILED: { readonly endpoint: string; readonly reason: string; readonly status: number };
  /** A different node responds at the endpoint, or one that cannot prove its identity. */
  readonly IDENTITY_MISMATCH: { readonly endpoint: string; readonly expected: string; readonly actual: string };
  readonly PIN_MISMATCH: { readonly endpoint: string; readonly actual: string };
  /** Its certificate is not from a CA that is trusted for it. */
  readonly CERTIFICATE_REFUSED: { readonly endpoint: string };
  /** The address filter refuses it. The remedy depends on the client: peers and web servers have different rules. */
  readonly ADDRESS_FORBIDDEN: { readonly endpoint: string; readonly reason: string; readonly remedy: string };
  /** The endpoint is known only from a peer record, and no node has been verified there yet. */
  readonly UNPROVEN: { readonly endpoint: string; readonly retryAfterMs: number };
  readonly VERSION_UNSUPPORTED: { readonly versions: readonly string[] };
  /** The peer does not admit this node (yet). */
  readonly NOT_ADMITTED: { readonly status: "pending" | "refused"; readonly reason: string };
  /** This node's trust document does not admit the peer. */
  readonly NOT_TRUSTED: { readonly nodeId: string; readonly reason: string };
  readonly NO_ENDPOINT: { readonly nodeId: string };
  readonly OWN_NODE: { readonly endpoint: string };
  readonly ANSWER_TOO_LARGE: { readonly maxBytes: number };
  readonly BAD_ANSWER: { readonly reason: string };
  readonly TOO_MANY: { readonly retryAfterMs: number };
  readonly BREAKER_OPEN: { readonly retryAfterMs: number; readonly last: string };
}
export type PeerErrorCode = keyof PeerErrorDetails;

/** Ends the refusal of a handshake. The refused node replaces it with advice from its own point of view. */
const ADMISSION_ADVICE = "; ask this node's operator to add yours";

const MESSAGES: { readonly [C in PeerErrorCode]: (details: PeerErrorDetails[C]) => string } = {
  UNREACHABLE: ({ endpoint, reason, step = "tcp", siteCause }) =>
    `${endpoint} cannot be reached: ${reason}; ${siteCause === undefined ? STEP_ADVICE[step] : SITE_ADVICE[siteCause]}`,
  TLS_FAILED: ({ endpoint, reason }) => `${endpoint}: ${reason}; TLS 1.3 must end at the node itself`,
  NO_TUNNEL: ({ endpoint, reason }) =>
    `${endpoint} accepts no tunnel: ${reason}; check the address, and that its proxy passes WebSockets`,
  TUNNEL_FAILED: ({ endpoint, reason }) => `no tunnel to ${endpoint}: ${reason}`,
  IDENTITY_MISMATCH: ({ endpoint, expected, actual }) =>
    `${endpoint}: expected node ${expected}, found ${actual}; correct the node id or the address`,
  PIN_MISMATCH: ({ endpoint, actual }) =>
    `${endpoint}: its certificate's key is ${actual}, which no pin names; correct the pins or the address`,
  CERTIFICATE_REFUSED: ({ endpoint }) =>
    `${endpoint}: its certificate is not from an authority that this node trusts for it; ask its operator for another certificate, or trust its authority too`,
  ADDRESS_FORBIDDEN: ({ endpoint, reason, remedy }) => `connecting to ${endpoint} is not allowed: ${reason}; ${remedy}`,
  UNPROVEN: ({ endpoint, retryAfterMs }) =>
    `${endpoint} will not be retried for ${retryAfterMs} ms, because no node has been verified there; add it to the peer's own entry`,
  VERSION_UNSUPPORTED: ({ versions }) =>
    `the peer supports versions ${versions.join(", ") || "unknown"}; upgrade whichever node is older`,
  NOT_ADMITTED: ({ status, reason }) =>
    status === "pending"
      ? `the peer has not admitted this node yet: ${reason}; its operator must add or approve this node`
      : `the peer refuses this node: ${reason.replace(ADMISSION_ADVICE, "")}; ask its operator to add or approve this node`,
  NOT_TRUSTED: ({ nodeId, reason }) => `node ${nodeId} is not trusted here: ${reason}; add or approve it first`,
  NO_ENDPOINT: ({ nodeId }) =>
    `no endpoint of node ${nodeId} is known; name one in its entry, or let it connect to this node or to a common relay`,
  OWN_NODE: ({ endpoint }) => `${endpoint} is this node itself; remove it`,
  ANSWER_TOO_LARGE: ({ maxBytes }) => `the peer's response exceeds ${maxBytes} bytes; request less at once`,
  BAD_ANSWER: ({ reason }) => `the peer's response is invalid: ${reason}; check the peer's version and log`,
  TOO_MANY: ({ retryAfterMs }) => `the peer is limiting handshakes; retry in ${retryAfterMs} ms`,
  BREAKER_OPEN: ({ retryAfterMs, last }) =>
    `calls are paused for ${retryAfterMs} ms after failures; last error: ${last}`,
};

export const PeerError = errorKind<PeerErrorDetails>("PeerError", MESSAGES);
export type PeerError<C extends PeerErrorCode = PeerErrorCode> = CodedErrorOf<PeerErrorDetails, C>;

export const siteAdvice = (cause: SiteCause): string => SITE_ADVICE[cause];

export function isPeerError(error: unknown, codes: readonly PeerErrorCode[]): boolean {
  return error instanceof PeerError && codes.includes(error.code);
}

/**
 * Codes that mean that the peer failed, with the reason shown in reports. The other codes are responses, or decisions
 * of this node.
 */
const REASONS: { readonly [C in PeerErrorCode]: PeerFailure["reason"] | undefined } = {
  UNREACHABLE: "DialFailed",
  TLS_FAILED: "TLSFailed",
  NO_TUNNEL: "DialFailed",
  TUNNEL_FAILED: "DialFailed",
  IDENTITY_MISMATCH: "IdentityMismatch",
  PIN_MISMATCH: "PinMismatch",
  CERTIFICATE_REFUSED: "TLSFailed",
  ADDRESS_FORBIDDEN: "AddressForbidden",
  UNPROVEN: undefined,
  VERSION_UNSUPPORTED: "ProtocolTooOld",
  NOT_ADMITTED: "NotAdmitted",
  NOT_TRUSTED: undefined,
  NO_ENDPOINT: "DialFailed",
  OWN_NODE: "IdentityMismatch",
  ANSWER_TOO_LARGE: undefined,
  BAD_ANSWER: "DialFailed",
  TOO_MANY: undefined,
  BREAKER_OPEN: undefined,
};

/** The failure as shown in reports; `undefined` if the error does not indicate a failure of the peer. */
export function peerFailure(error: PeerError): PeerFailure | undefined {
  const reason = REASONS[error.code];
  if (reason === undefined) return undefined;
  const isNewer = error.code === "VERSION_UNSUPPORTED" && error.details.versions.some(isNewerThanOurs);
  return { reason: isNewer ? "ProtocolTooNew" : reason, message: peerText(error.message) };
}

const isNewerThanOurs = (version: string) => Number(version.split(".")[0]) > 1;

/** Sanitises a peer's text for logs, reports and errors: replaces control characters and truncates it. */
export function peerText(text: string): string {
  return text.replace(/[\p{Cc}\u2028\u2029\u202a-\u202e]/gu, "?").slice(0, ASFP_LIMITS.peerTextChars);
}

export interface SignatureRefusalDetails {
  readonly BAD_SIGNATURE: { readonly reason: string };
  /** Epoch milliseconds of this node, and how far the signer's clock is ahead of it. */
  readonly CLOCK_SKEW: { readonly serverTime: number; readonly aheadMs: number };
  /** The replay check is currently unavailable. */
  readonly CANNOT_TELL: object;
}
export type SignatureRefusalCode = keyof SignatureRefusalDetails;

/** Why a signed request is refused. */
export const SignatureRefusal = errorKind<SignatureRefusalDetails>("SignatureRefusal", {
  BAD_SIGNATURE: ({ reason }) =>
    `the request's signature is refused: ${reason}; sign it again, for this node and this path`,
  CLOCK_SKEW: ({ aheadMs }) =>
    `the signer's clock is ${aheadMs} ms ahead of this node's; set the clocks, or sign by server_time`,
  CANNOT_TELL: () => "the replay check is unavailable; sign the request again and retry",
});
export type SignatureRefusal<C extends SignatureRefusalCode = SignatureRefusalCode> = CodedErrorOf<
  SignatureRefusalDetails,
  C
>;

export interface HandshakeErrorDetails {
  /** The body is not a valid handshake message. */
  readonly BAD_ROUND: { readonly reason: string };
  readonly NOT_WHITELISTED: { readonly reason: string };
  /** The caller used the short form of the handshake, without a proof. */
  readonly UNPROVEN_KEY: object;
  readonly BAD_PROOF: { readonly reason: string; readonly challenge: string };
  readonly CHALLENGE_EXPIRED: { readonly challenge: string };
  readonly VERSION_UNSUPPORTED: { readonly versions: readonly string[] };
  readonly RATE_LIMITED: { readonly retryAfterMs: number };
}
export type HandshakeErrorCode = keyof HandshakeErrorDetails;

const REFUSALS: { readonly [C in HandshakeErrorCode]: (details: HandshakeErrorDetails[C]) => string } = {
  BAD_ROUND: ({ reason }) => reason,
  NOT_WHITELISTED: ({ reason }) => `${reason}${ADMISSION_ADVICE}`,
  UNPROVEN_KEY: () => "this node admits only peers that prove their key; handshake with a record and a proof",
  BAD_PROOF: ({ reason }) => `${reason}; begin the handshake again, on one connection`,
  CHALLENGE_EXPIRED: () => "the challenge is older than a minute; begin the handshake again",
  VERSION_UNSUPPORTED: ({ versions }) => `this node speaks ${versions.join(", ")}`,
  RATE_LIMITED: () => "too many handshakes; wait as long as Retry-After says",
};

/** Why an incoming handshake is refused. */
export const HandshakeError = errorKind<HandshakeErrorDetails>("HandshakeError", REFUSALS);
export type HandshakeError<C extends HandshakeErrorCode = HandshakeErrorCode> = CodedErrorOf<HandshakeErrorDetails, C>;
