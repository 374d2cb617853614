/**
 * Recognizes the error responses which say that a request broke the protocol. They point to a bug in the program that sent it.
 * Pure.
 */

/**
 * The warnings that a node logs when a peer refuses its request as malformed (`sent`), and when it gets a malformed request
 * from another replica of its own archive (`received`). Tests that run whole nodes fail if either appears in a log.
 */
export const MALFORMED_LOG = {
  sent: "a peer refused a request of this node as malformed: report this to the developers",
  received: "another member of this archive sent a malformed request: report this to the developers",
} as const;

export const MALFORMED_STATUSES: ReadonlySet<number> = new Set([400, 413, 414, 422, 431]);

const CODES: ReadonlySet<string> = new Set([
  "bad-request",
  "headers-too-large",
  "payload-too-large",
  "too-many-items",
  "uri-too-long",
]);

/**
 * The error code `bad-query` has two causes. If its message begins with one of these words, the request violated the route's
 * schema, which is a bug in the sender. Otherwise the error is about what a user searched for.
 */
const SCHEMA_VIOLATION = /^(?:body|querystring|params|headers)\b/;

/**
 * The message with which a node refuses a handshake that arrives without TLS. Its code is `bad-request`, but it does not count
 * as a malformed request: the cause is a proxy that forwards plain HTTP, not a bug in the sender.
 */
export const HANDSHAKE_NEEDS_TLS = "handshakes need TLS";

export function isMalformed({ code, detail }: { readonly code: string; readonly detail: string }): boolean {
  if (detail === HANDSHAKE_NEEDS_TLS) return false;
  return CODES.has(code) || (code === "bad-query" && SCHEMA_VIOLATION.test(detail));
}
