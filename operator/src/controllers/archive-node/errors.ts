/** Errors of the archive-node controller. Codes appear in logs: add new ones, but never rename them. */
import { type CodedErrorOf, errorKind } from "@archivestream/node/contract";

export interface ArchiveNodeErrorDetails {
  /** A rendered document violates the node's schema. */
  readonly CONFIG_INVALID: { readonly document: string; readonly path: string; readonly problem: string };
  /** An object with a child's name has another owner. */
  readonly CHILD_NOT_OWNED: { readonly kind: string; readonly name: string; readonly owner: string };
}

type Messages = { readonly [C in keyof ArchiveNodeErrorDetails]: (details: ArchiveNodeErrorDetails[C]) => string };

const MESSAGES: Messages = {
  CONFIG_INVALID: ({ document, path, problem }) => `the operator rendered an invalid ${document}: ${path} ${problem}`,
  CHILD_NOT_OWNED: ({ kind, name, owner }) => `${kind} ${name} exists and belongs to ${owner}`,
};

export const ArchiveNodeError = errorKind<ArchiveNodeErrorDetails>("ArchiveNodeError", MESSAGES);
export type ArchiveNodeError<C extends keyof ArchiveNodeErrorDetails = keyof ArchiveNodeErrorDetails> = CodedErrorOf<
  ArchiveNodeErrorDetails,
  C
>;
