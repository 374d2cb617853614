/** The interface to collections whose files are divided among several archives. Types only. */
import type { Audience } from "./view.ts";

export interface Holder {
  readonly nodeId: string;
  /** Its name for the collection. */
  readonly collection: string;
}

/** What decides whether a holder's capture is shown. */
export interface HolderCapture {
  readonly urlkey: string;
  /** Absent: it may be from any time. */
  readonly timestamp?: string | undefined;
  /** Hash of its archive file. */
  readonly file?: string | undefined;
}

export interface DividedCollection {
  readonly name: string;
  /** A `mirror` is complete on every read path. A collection that a `policy` fills is supplemented only in replay. */
  readonly kind: "mirror" | "policy";
  /** The other archives to ask. A mirror that copies every file has none. */
  readonly holders: readonly Holder[];
  /** Of a mirror: the owner, and then the other holders. They are searched while it has no complete index. */
  readonly allHolders?: readonly Holder[];
  /** Of an index-only mirror: the archives that are asked for the content of its captures, and for nothing else. */
  readonly contentHolders?: readonly Holder[];
  /** On whose behalf they are asked. It follows from the collection, because its readers are already admitted. */
  readonly audience: Audience;
  /** Inclusive, 14 digits. No capture of a holder is shown outside it. */
  readonly period: { readonly from: string | undefined; readonly to: string | undefined };
  /** Whether only captures of some sites are shown. */
  readonly hasSites: boolean;
  /** Whether the mirror copies only some sites or a period. An embargo, which `period` includes, is no such limit. */
  readonly isLimited: boolean;
  /** Those that this collection's rules, withdrawals and limits allow now. */
  readonly shown: <C extends HolderCapture>(captures: readonly C[], signal: AbortSignal) => Promise<readonly C[]>;
}

/** @returns `undefined` for a collection that is neither a mirror nor filled by a policy with `replication` */
export type DividedOf = (collection: string) => DividedCollection | undefined;
