/** Errors of the archive-node controller. Codes appear in logs: add new ones, but never rename them. */
import { errorKind } from "@archivestream/node/contract";

export const ArchiveNodeError = errorKind("ArchiveNodeError", {
  /** A rendered document violates the node's schema. */
  CONFIG_INVALID: ({ document, path, problem }: { document: string; path: string; problem: string }) =>
    `the operator rendered an invalid ${document}: ${path} ${problem}`,
  /** An object with a child's name has another owner. */
  CHILD_NOT_OWNED: ({ kind, name, owner }: { kind: string; name: string; owner: string }) =>
    `${kind} ${name} exists and belongs to ${owner}`,
});
export type ArchiveNodeError = typeof ArchiveNodeError.prototype;
