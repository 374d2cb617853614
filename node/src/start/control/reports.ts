/** The data that `freed --json` prints. Pure. */
import type { FreedCopy } from "../../federation/sync/wanted/calls.ts";

export type { PolicyRow } from "../../features/policies/policy-rows.ts";

/** A copy that this node deleted because peers keep the file. */
export interface FreedRow {
  readonly collection: string;
  readonly hash: string;
  /** Bytes. */
  readonly size: number;
  /** RFC 3339. */
  readonly freed_at: string;
  /** Node ids of peers that promised to keep the file. */
  readonly holders: readonly string[];
}

export function freedRows(copies: readonly FreedCopy[]): readonly FreedRow[] {
  return copies.map(({ atMs, ...copy }) => ({ ...copy, freed_at: new Date(atMs).toISOString() }));
}
