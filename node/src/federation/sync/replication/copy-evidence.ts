/** What is known about the copies of other archives, beyond what they list. The copy map keeps it. */
import type { AuditedFile, AuditOutcome } from "./audit-peer.ts";

/** Node ids. Nothing is known for or against the copy of a peer that is in neither set. */
export interface FileEvidence {
  /** The copy map counts their copies, and no holder disputes them. */
  readonly verified: ReadonlySet<string>;
  /** Nothing may rely on their copies: they failed an audit, here or at another holder, or stay unverified. */
  readonly unreliable: ReadonlySet<string>;
}

export interface CopyEvidence {
  /** By hash. It is empty while the copy map cannot be read. */
  readonly of: (collection: string, hashes: readonly string[]) => Promise<ReadonlyMap<string, FileEvidence>>;
  /** Never fails. */
  readonly record: (peer: string, file: AuditedFile, outcome: AuditOutcome) => Promise<void>;
  /** Changes whenever other copies may have become unreliable. */
  readonly revision: () => number;
}
