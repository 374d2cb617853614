/** Digest of a JSON value that does not depend on the order of its keys. */
import { hash } from "node:crypto";
import canonicalize from "canonicalize";

/** RFC 8785 canonical form, SHA-256, 32 hex digits: enough to distinguish the documents of one object. */
export function documentDigest(value: unknown): string {
  return hash("sha256", canonicalize(value) ?? "", "buffer").toString("hex", 0, 16);
}
