/**
 * Describes which files still wait to be added to the full-text index. The catalog gives each file a sequence number when it
 * arrives, but files are indexed in any order, so a single "done up to" number would not be enough. Pure.
 */

export interface CollectionBacklog {
  readonly files: number;
  /** The total size of the files that wait to be indexed. Of a partly indexed file, only the estimated rest counts. */
  readonly bytes: number;
  /** The lowest sequence number of a waiting file. */
  readonly first: number;
}

export interface BacklogState {
  /**
   * The indexer has fetched the catalog's list of files up to this sequence number. All later files count as not yet
   * indexed.
   */
  readonly listed: number;
  /**
   * For each collection, how many of its files up to `listed` wait to be indexed. Collections whose full-text search is
   * switched off are included; those without such files are not.
   */
  readonly collections: ReadonlyMap<string, CollectionBacklog>;
  /**
   * A bitmap with one bit for each sequence number, which is set if that file waits to be indexed. The first `offset` bytes
   * of the bitmap are all zero, and are left out of `bits`.
   */
  readonly waiting: { readonly offset: number; readonly bits: Uint8Array };
  /** How many files and bytes the indexing thread has finished since it started. A new thread counts from zero. */
  readonly done: Pick<CollectionBacklog, "files" | "bytes">;
}

export type IsOff = (collection: string) => boolean;

/** The state in which all files up to the sequence number `listed` are indexed, and all later ones wait. */
export const backlogAfter = (listed: number): BacklogState => ({
  listed,
  collections: new Map(),
  waiting: { offset: 0, bits: new Uint8Array() },
  done: { files: 0, bytes: 0 },
});

export function isWaiting({ listed, waiting: { offset, bits } }: BacklogState, sequence: number): boolean {
  return sequence > listed || ((bits[Math.floor(sequence / 8) - offset] ?? 0) & (1 << (sequence % 8))) !== 0;
}

/**
 * Returns the sequence number up to which no file waits to be indexed. Collections whose full-text search is switched off
 * are ignored.
 */
export function completeUpTo({ listed, collections }: BacklogState, isOff: IsOff): number {
  let sequence = listed;
  for (const [name, { first }] of collections) if (!isOff(name)) sequence = Math.min(sequence, first - 1);
  return sequence;
}

/**
 * The progress of indexing, from 0 to 1: the share of all files, up to the catalog's last sequence number, that no longer
 * wait.
 */
export function doneShare({ listed, collections }: BacklogState, lastSequence: number): number {
  let done = listed;
  for (const { files } of collections.values()) done -= files;
  return Math.max(0, done) / Math.max(1, listed, lastSequence);
}

/**
 * Sums up the files and bytes that the indexer knows of and still has to index. Collections whose full-text search is
 * switched off are left out.
 */
export function waitingIn({ collections }: BacklogState, isOff: IsOff): BacklogState["done"] {
  const total = { files: 0, bytes: 0 };
  for (const [name, { files, bytes }] of collections) {
    if (isOff(name)) continue;
    total.files += files;
    total.bytes += bytes;
  }
  return total;
}
