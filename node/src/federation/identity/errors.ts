/** Failures of keys, certificates, delegations and documents. Codes are log-stable: add, never rename. */
import { errorKind } from "../../contract/coded-error.ts";

export const IdentityError = errorKind("IdentityError", {
  /** A key file is missing, unreadable or of the wrong kind. */
  BAD_KEY_FILE: (details: { file: string; reason: string }) =>
    `${details.file}: ${details.reason}; restore it, or replace it with a valid one`,
  /** A file of the identity is missing, or is not what the archive has written. */
  KEY_DAMAGED: (details: { file: string; reason: string }) =>
    `${details.file} ${details.reason}; stop the archive, and run archive-node identity import with its exported key. Without an export, see docs/reference/identity-keys.md`,
  NO_IDENTITY_KEY: ({ folder }: { folder: string }) =>
    `${folder} has no identity key: check the data folder; in Kubernetes, use kubectl archive identity export`,
  /** An import would replace this identity. */
  OTHER_IDENTITY: ({ nodeId }: { nodeId: string }) =>
    `this folder already has the identity ${nodeId}: import into an empty folder`,
  IDENTITY_IN_USE: () =>
    "a running archive takes another identity only while it has no files, peers, groups, bucket or backups, and not in Kubernetes: import the key before the first start",
  BAD_DELEGATION: (details: { reason: string }) => `delegation refused: ${details.reason}`,
  /** A document does not match its schema. */
  BAD_DOCUMENT: (details: { reason: string }) => `document refused: ${details.reason}`,
  /** A document's digest is not the digest of its content. */
  DOCUMENT_DIGEST_MISMATCH: (details: { expected: string; actual: string }) =>
    `digest is ${details.actual}, the document says ${details.expected}`,
  /** A document is not newer than the one in use. */
  DOCUMENT_SEQUENCE_OLD: (details: { held: number; offered: number }) =>
    `sequence ${details.offered} is not higher than ${details.held}`,
});
export type IdentityError = typeof IdentityError.prototype;
