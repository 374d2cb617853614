/** What a rebuild tells the groups, which are created later and only on demand. */
import type { CollectionRecord } from "../../../protocol/collection-record.ts";

/** What no signed document says. */
export interface GroupChoices {
  /** Bytes for the collections of others, in all rejoined groups together. */
  readonly space?: number | undefined;
  /** Members to approve, besides those that the records show as approved. */
  readonly approve?: readonly string[] | undefined;
}

export interface Rebuilt {
  /** The holder that is asked first. */
  readonly peer: string;
  /** All of this archive. */
  readonly records: readonly CollectionRecord[];
  /** The peers that have an entry only because the rebuild had to call them. */
  readonly added: ReadonlySet<string>;
  /** Absent unless an administrator asks. Only groups that have an entry are rejoined then. */
  readonly choices?: (GroupChoices & { readonly author: string }) | undefined;
}

/** It can be repeated. @returns the other members of the groups that the peer or the records name */
export type RejoinGroups = (rebuilt: Rebuilt, signal: AbortSignal) => Promise<readonly string[]>;

/** The members that wait for approval since this archive has returned to their group. They may keep its collections. */
export type UndecidedMembers = () => readonly string[];
