/** Recognizes the refusal of a request that breaks the protocol, which is a fault of the sender's program. Pure. */

/** The messages in the log. Tests of whole nodes fail when they appear. */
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

/** A violation of a schema begins with its place. Other `bad-query` problems are about what a user searched for. */
const SCHEMA_VIOLATION = /^(?:body|querystring|params|headers)\b/;

/** A proxy that forwards plain HTTP causes this refusal, and not the sender. */
export const HANDSHAKE_NEEDS_TLS = "handshakes need TLS";

export function isMalformed({ code, detail }: { readonly code: string; readonly detail: string }): boolean {
  if (detail === HANDSHAKE_NEEDS_TLS) return false;
  return CODES.has(code) || (code === "bad-query" && SCHEMA_VIOLATION.test(detail));
}
