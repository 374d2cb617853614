/** Why this node cannot free its copy of a file. Codes are log-stable: add, never rename. */
import { type CodedErrorOf, errorKind } from "../../../contract/coded-error.ts";

export interface CopyErrorDetails {
  /** A peer relies on this copy. */
  readonly PROMISED: { readonly hash: string; readonly until: string };
  readonly TOO_FEW_COPIES: {
    readonly hash: string;
    readonly needed: number;
    readonly found: number;
    /** Peers that could not confirm having the file, or did not promise to keep it. */
    readonly unclear: number;
    readonly reasons: readonly string[];
  };
  /** The file was ingested here while the peers were being asked. */
  readonly SENT_HERE: { readonly hash: string };
  /** Revisit records of a mirror need the file. */
  readonly IN_PLACE: { readonly hash: string; readonly source: string };
  readonly HAS_ORIGINALS: { readonly hash: string };
  /** Another operation is already freeing the file. */
  readonly BEING_FREED: { readonly hash: string };
}

const MESSAGES: { readonly [C in keyof CopyErrorDetails]: (details: CopyErrorDetails[C]) => string } = {
  PROMISED: ({ hash, until }) =>
    `this node has promised a peer to keep ${hash} until ${until}: free it then, or remove it permanently with archive-node withdraw`,
  TOO_FEW_COPIES: ({ hash, needed, found, reasons }) =>
    `${needed} trusted peers have to keep ${hash} before this copy is freed, and ${found} do${reasons.length === 0 ? "" : ` (${reasons.join("; ")})`}: let them copy it first`,
  SENT_HERE: ({ hash }) => `${hash} was ingested by this archive, so policies do not remove it`,
  IN_PLACE: ({ hash, source }) => `${hash} stays in place at source ${source}, so freeing it would gain no space`,
  HAS_ORIGINALS: ({ hash }) => `revisit records in other files of this mirror refer to ${hash}, so it is kept`,
  BEING_FREED: ({ hash }) => `${hash} is already being freed: wait for that to finish`,
};

export const CopyError = errorKind<CopyErrorDetails>("CopyError", MESSAGES);
export type CopyError<C extends keyof CopyErrorDetails = keyof CopyErrorDetails> = CodedErrorOf<CopyErrorDetails, C>;
