/** Says which files an index still lacks. Files are indexed in any order, so a single sequence number cannot say that. Pure. */

export interface CollectionBacklog {
  readonly files: number;
  /** The size of the waiting files, without the parts that are indexed. */
  readonly bytes: number;
  /** The lowest sequence number of a waiting file. */
  readonly first: number;
}

export interface BacklogState {
  /** The indexer knows the files up to this sequence number. All later ones wait. */
  readonly listed: number;
  /** The collections in which listed files wait, including those whose full text is switched off. */
  readonly collections: ReadonlyMap<string, CollectionBacklog>;
  /** One bit for each sequence number, set if its file waits. The first `offset` bytes are zero, and left out. */
  readonly waiting: { readonly offset: number; readonly bits: Uint8Array };
  /** What the current thread has worked off. */
  readonly done: Pick<CollectionBacklog, "files" | "bytes">;
}

export type IsOff = (collection: string) => boolean;

/** The state in which exactly the files after a sequence number wait. */
export const backlogAfter = (listed: number): BacklogState => ({
  listed,
  collections: new Map(),
  waiting: { offset: 0, bits: new Uint8Array() },
  done: { files: 0, bytes: 0 },
});

export function isWaiting({ listed, waiting: { offset, bits } }: BacklogState, sequence: number): boolean {
  return sequence > listed || ((bits[Math.floor(sequence / 8) - offset] ?? 0) & (1 << (sequence % 8))) !== 0;
}

/** No file up to this sequence number waits, except in collections whose full text is switched off. */
export function completeUpTo({ listed, collections }: BacklogState, isOff: IsOff): number {
  let sequence = listed;
  for (const [name, { first }] of collections) if (!isOff(name)) sequence = Math.min(sequence, first - 1);
  return sequence;
}

/** The share of the files up to the catalog's last sequence number that no longer wait, from 0 to 1. */
export function doneShare({ listed, collections }: BacklogState, lastSequence: number): number {
  let done = listed;
  for (const { files } of collections.values()) done -= files;
  return Math.max(0, done) / Math.max(1, listed, lastSequence);
}

/** The listed files that wait, except in collections whose full text is switched off. */
export function waitingIn({ collections }: BacklogState, isOff: IsOff): BacklogState["done"] {
  const total = { files: 0, bytes: 0 };
  for (const [name, { files, bytes }] of collections) {
    if (isOff(name)) continue;
    total.files += files;
    total.bytes += bytes;
  }
  return total;
}
