/** Recognizes the refusal of a request that breaks the protocol, which is a fault of the sender's program. Pure. */

/** The log messages for such requests. Tests of whole nodes fail when one of them appears. */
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
 * `bad-query` is a fault of the sender only if it reports a violation of the schema, which begins with one of these words.
 * Otherwise it is about what a user searched for.
 */
const SCHEMA_VIOLATION = /^(?:body|querystring|params|headers)\b/;

/** This refusal is not the sender's fault: it is caused by a proxy that forwards plain HTTP. */
export const HANDSHAKE_NEEDS_TLS = "handshakes need TLS";

export function isMalformed({ code, detail }: { readonly code: string; readonly detail: string }): boolean {
  if (detail === HANDSHAKE_NEEDS_TLS) return false;
  return CODES.has(code) || (code === "bad-query" && SCHEMA_VIOLATION.test(detail));
}
