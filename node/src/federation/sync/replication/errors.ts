/** Why this node cannot free its copy of a file. Codes are log-stable: add, never rename. */
import { errorKind } from "../../../contract/coded-error.ts";

export const CopyError = errorKind("CopyError", {
  /** A peer relies on this copy. */
  PROMISED: ({ hash, until }: { hash: string; until: string }) =>
    `this node has promised a peer to keep ${hash} until ${until}: free it then, or remove it permanently with archive-node withdraw --erase`,
  TOO_FEW_COPIES: (details: {
    hash: string;
    needed: number;
    found: number;
    /** Peers that could not confirm having the file, or did not promise to keep it. */
    unclear: number;
    reasons: readonly string[];
  }) =>
    `${details.needed} trusted peers have to keep ${details.hash} before this copy is freed, and ${details.found} do${details.reasons.length === 0 ? "" : ` (${details.reasons.join("; ")})`}: let them copy it first`,
  /** The file was ingested here while the peers were being asked. */
  SENT_HERE: ({ hash }: { hash: string }) => `${hash} was ingested by this archive, so policies do not remove it`,
  /** Only a holder hears of the source's takedowns. */
  HAS_SOURCE: ({ hash }: { hash: string }) =>
    `${hash} is a copy of another archive's file, and the mirrors of this collection learn of its takedowns only while it is here`,
  IN_PLACE: ({ hash, source }: { hash: string; source: string }) =>
    `${hash} stays in place at source ${source}, so freeing it would gain no space`,
  /** Revisit records of a mirror need the file. */
  HAS_ORIGINALS: ({ hash }: { hash: string }) =>
    `revisit records in other files of this mirror refer to ${hash}, so it is kept`,
  /** Another operation is already freeing the file. */
  BEING_FREED: ({ hash }: { hash: string }) => `${hash} is already being freed: wait for that to finish`,
});
export type CopyError<Code = string> = Extract<typeof CopyError.prototype, { code: Code }>;
