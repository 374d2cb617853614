/** Errors between peers, on the client and on the server side. Codes are log-stable: add, never rename. */

import { errorKind } from "../../contract/coded-error.ts";
import type { PeerFailure } from "../../contract/reports/federation-reports.ts";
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

/** Ends the refusal of a handshake. The refused node replaces it with advice from its own point of view. */
const ADMISSION_ADVICE = "; ask this node's operator to add yours";
export const withoutAdmissionAdvice = (reason: string): string => reason.replace(ADMISSION_ADVICE, "");

interface FailedConnection {
  readonly endpoint: string;
  readonly reason: string;
  /** Absent if the connection broke after it was opened. */
  readonly step?: ConnectionStep;
  /** The HTTP status with which a proxy refused. */
  readonly proxyStatus?: number;
  /** Present for crawled sites. */
  readonly siteCause?: SiteCause;
  /** The time for the whole handshake ran out. */
  readonly isHandshakeLate?: true;
  /** Replaces the advice for the step. */
  readonly advice?: string;
}

export const PeerError = errorKind("PeerError", {
  /** Its addresses cannot be looked up or dialled, or the connection broke. */
  UNREACHABLE: ({ endpoint, reason, step = "tcp", siteCause, advice = STEP_ADVICE[step] }: FailedConnection) =>
    `${endpoint} cannot be reached: ${reason}; ${siteCause === undefined ? advice : SITE_ADVICE[siteCause]}`,
  TLS_FAILED: ({ endpoint, reason }: { endpoint: string; reason: string }) =>
    `${endpoint}: ${reason}; TLS 1.3 must end at the node itself`,
  /** Something accepts connections at the endpoint, but no tunnels. `status`: of its HTTP response, if it sent one. */
  NO_TUNNEL: ({ endpoint, reason }: { endpoint: string; reason: string; status?: number }) =>
    `${endpoint} accepts no tunnel: ${reason}; check the address, and that its proxy passes WebSockets`,
  /** A proxy in front of the archive does not pass the tunnel. */
  TUNNEL_FAILED: ({ endpoint, reason }: { endpoint: string; reason: string; status: number }) =>
    `no tunnel to ${endpoint}: ${reason}`,
  /** A different node responds at the endpoint, or one that cannot prove its identity. */
  IDENTITY_MISMATCH: ({
    endpoint,
    expected,
    actual,
  }: {
    endpoint: string;
    expected: string;
    actual: string;
    lacksProof?: true;
  }) => `${endpoint}: expected node ${expected}, found ${actual}; correct the node id or the address`,
  PIN_MISMATCH: ({ endpoint, actual }: { endpoint: string; actual: string }) =>
    `${endpoint}: its certificate's key is ${actual}, which no pin names; correct the pins or the address`,
  /** Its certificate is not from a CA that is trusted for it. */
  CERTIFICATE_REFUSED: ({ endpoint }: { endpoint: string }) =>
    `${endpoint}: its certificate is not from an authority that this node trusts for it; ask its operator for another certificate, or trust its authority too`,
  /** The address filter refuses it. The remedy depends on the client: peers and web servers have different rules. */
  ADDRESS_FORBIDDEN: ({ endpoint, reason, remedy }: { endpoint: string; reason: string; remedy: string }) =>
    `connecting to ${endpoint} is not allowed: ${reason}; ${remedy}`,
  /** The endpoint is known only from a peer record, and no node has been verified there yet. */
  UNPROVEN: ({ endpoint, retryAfterMs }: { endpoint: string; retryAfterMs: number }) =>
    `${endpoint} will not be retried for ${retryAfterMs} ms, because no node has been verified there; add it to the peer's own entry`,
  VERSION_UNSUPPORTED: ({ versions }: { versions: readonly string[] }) =>
    `the peer supports versions ${versions.join(", ") || "unknown"}; upgrade whichever node is older`,
  /** The peer does not admit this node (yet). */
  NOT_ADMITTED: ({ status, reason }: { status: "pending" | "refused"; reason: string }) =>
    status === "pending"
      ? `the peer has not admitted this node yet: ${reason}; its operator must add or approve this node`
      : `the peer refuses this node: ${withoutAdmissionAdvice(reason)}; ask its operator to add or approve this node`,
  /** This node's trust document does not admit the peer. */
  NOT_TRUSTED: ({ nodeId, reason }: { nodeId: string; reason: string }) =>
    `node ${nodeId} is not trusted here: ${reason}; add or approve it first`,
  NO_ENDPOINT: ({ nodeId }: { nodeId: string }) =>
    `no endpoint of node ${nodeId} is known; name one in its entry, or let it connect to this node or to a common relay`,
  OWN_NODE: ({ endpoint }: { endpoint: string }) => `${endpoint} is this node itself; remove it`,
  ANSWER_TOO_LARGE: ({ maxBytes }: { maxBytes: number }) =>
    `the peer's response exceeds ${maxBytes} bytes; request less at once`,
  BAD_ANSWER: ({ reason }: { reason: string; skew?: "future" | "past" | undefined }) =>
    `the peer's response is invalid: ${reason}; check the peer's version and log`,
  TOO_MANY: ({ retryAfterMs }: { retryAfterMs: number }) =>
    `the peer is limiting handshakes; retry in ${retryAfterMs} ms`,
  BREAKER_OPEN: ({ retryAfterMs, last }: { retryAfterMs: number; last: string }) =>
    `calls are paused for ${retryAfterMs} ms after failures; last error: ${last}`,
});
export type PeerError<Code = string> = Extract<typeof PeerError.prototype, { code: Code }>;

export const siteAdvice = (cause: SiteCause): string => SITE_ADVICE[cause];

export function isPeerError(error: unknown, codes: readonly PeerError["code"][]): boolean {
  return error instanceof PeerError && codes.includes(error.code);
}

/**
 * Codes that mean that the peer failed, with the reason shown in reports. The other codes are responses, or decisions
 * of this node.
 */
const REASONS: { readonly [C in PeerError["code"]]: PeerFailure["reason"] | undefined } = {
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
  return { reason: isNewer ? "ProtocolTooNew" : reason, message: peerText(inWords(error.message)) };
}

const SYSTEM_ERRORS: Readonly<Record<string, string>> = {
  ECONNREFUSED: "connection refused",
  ECONNRESET: "connection reset",
  EPIPE: "connection closed",
  ETIMEDOUT: "connection timed out",
  EHOSTUNREACH: "no route to the host",
  ENETUNREACH: "no route to the network",
};

/** Rewrites Node's `connect ECONNREFUSED ADDRESS` and the like. */
function inWords(message: string): string {
  return message.replace(
    /\b(?:connect|read|write) (E[A-Z_]+)(?: ([^\s,;)]+))?/g,
    (raw, code: string, address?: string) => {
      const words = SYSTEM_ERRORS[code];
      if (words === undefined) return raw;
      return address === undefined ? words : `${words} (${address})`;
    },
  );
}

const isNewerThanOurs = (version: string) => Number(version.split(".")[0]) > 1;

/** Sanitises a peer's text for logs, reports and errors: replaces control characters and truncates it. */
export function peerText(text: string): string {
  return text.replace(/[\p{Cc}\u2028\u2029\u202a-\u202e]/gu, "?").slice(0, ASFP_LIMITS.peerTextChars);
}

/** Why a signed request is refused. */
export const SignatureRefusal = errorKind("SignatureRefusal", {
  BAD_SIGNATURE: ({ reason }: { reason: string }) =>
    `the request's signature is refused: ${reason}; sign it again, for this node and this path`,
  /** Epoch milliseconds of this node, and how far the signer's clock is ahead of it. */
  CLOCK_SKEW: ({ aheadMs }: { serverTime: number; aheadMs: number }) =>
    `the signer's clock is ${aheadMs} ms ahead of this node's; set the clocks, or sign by server_time`,
  /** The replay check is currently unavailable. */
  CANNOT_TELL: () => "the replay check is unavailable; sign the request again and retry",
});
export type SignatureRefusal = typeof SignatureRefusal.prototype;

/** Why an incoming handshake is refused. */
export const HandshakeError = errorKind("HandshakeError", {
  /** The body is not a valid handshake message. */
  BAD_ROUND: ({ reason }: { reason: string }) => reason,
  NOT_WHITELISTED: ({ reason }: { reason: string }) => `${reason}${ADMISSION_ADVICE}`,
  /** The caller used the short form of the handshake, without a proof. */
  UNPROVEN_KEY: () => "this node admits only peers that prove their key; handshake with a record and a proof",
  BAD_PROOF: ({ reason }: { reason: string; challenge: string }) =>
    `${reason}; begin the handshake again, on one connection`,
  CHALLENGE_EXPIRED: (_details: { challenge: string }) =>
    "the challenge is older than a minute; begin the handshake again",
  VERSION_UNSUPPORTED: ({ versions }: { versions: readonly string[] }) => `this node speaks ${versions.join(", ")}`,
  RATE_LIMITED: (_details: { retryAfterMs: number }) => "too many handshakes; wait as long as Retry-After says",
});
export type HandshakeError = typeof HandshakeError.prototype;
