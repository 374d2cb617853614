/** The interface of the thread that stores wanted files. Uses only plain data, which can be sent between threads. */
import type { MissingReason } from "../../../contract/reports/federation-reports.ts";

export interface PairName {
  readonly peer: string;
  readonly collection: string;
}

/** Number of missing files by reason; absent means zero. */
export type ReasonCounts = Readonly<Partial<Record<MissingReason, number>>>;

/** The stored state of one collection of one peer (a "pair"). */
export interface StoredPair extends PairName {
  readonly id: number;
  /** Position in the peer's list; absent for the beginning. */
  readonly cursor: string | undefined;
  /** Number of listed files that are stored here. */
  readonly held: number;
  readonly missing: ReasonCounts;
}

/** A file that a peer has and this archive lacks. */
export interface WantedItem {
  readonly hash: string;
  /** Size in bytes according to the peer, if given. */
  readonly size: number | undefined;
  readonly filename: string | undefined;
}

export interface DueItem extends WantedItem {
  readonly reason: MissingReason;
  /** Number of consecutive failures. */
  readonly failures: number;
  /** Earliest time of the next attempt, epoch milliseconds. */
  readonly dueMs: number;
  /** Number of peers that list it, in any collection. */
  readonly listedBy: number;
  /** This copy will exceed the policy's `maxCopies` once offline nodes return. */
  readonly isSpare?: boolean;
}

/** Limits the stored files, because a peer can claim to have any number of them. */
export const MAX_WANTED = 2_000_000;

/** The due time of files that are tried again only when the policy or the peer's list changes. */
export const NEVER_MS = Number.MAX_SAFE_INTEGER;

export interface NewItem extends WantedItem {
  readonly reason: "queued" | "too-large";
}

export interface CopyName {
  readonly collection: string;
  readonly hash: string;
}

/** A copy that this node has freed. */
export interface FreedCopy extends CopyName {
  /** Bytes. */
  readonly size: number;
  /** Epoch milliseconds. */
  readonly atMs: number;
  /** Node ids of peers that promised to keep the file. */
  readonly holders: readonly string[];
}

/** The files that are wanted from several peers, each counted once. */
export interface Backlog {
  /** Files that this node is to copy. */
  readonly files: number;
  /** Of these, the files that are not tried again. */
  readonly abandoned: number;
  /** Total known size of the others. */
  readonly bytes: number;
  /** Of the others, the files whose size is unknown. */
  readonly unsized: number;
  /** Files that are left to other nodes. */
  readonly elsewhere: number;
}

/** A position in the list of changes of a local collection. */
export interface SearchedUpTo {
  readonly epoch: string;
  readonly sequence: number;
}

// A type, not an interface: it must fit the index signature of the calls.
export type WantedCalls = {
  /** Loads the state of these pairs and deletes all others. */
  readonly load: (pairs: readonly PairName[]) => readonly StoredPair[];
  /** Resets a pair, so that its list is read from the beginning. */
  readonly reset: (pair: number) => void;
  /** Stores a page of the list and its cursor atomically. @returns the number of new files, by reason */
  readonly page: (input: {
    readonly pair: number;
    /** Absent if the files were announced rather than read from the list. */
    readonly cursor: string | undefined;
    /** Number of files in the page that are stored here. */
    readonly held: number;
    readonly items: readonly NewItem[];
  }) => ReasonCounts;
  /**
   * Replaces all wanted files of the pair.
   *
   * @returns the new counts
   */
  readonly replace: (input: {
    readonly pair: number;
    readonly cursor: string;
    /** Number of the peer's files that are stored here. */
    readonly held: number;
    readonly items: readonly NewItem[];
  }) => ReasonCounts;
  /** Moves files from held to missing (`lost`), and back (`regained`). @returns the new counts */
  readonly recount: (input: {
    readonly pair: number;
    readonly lost: readonly WantedItem[];
    readonly regained: readonly string[];
  }) => Pick<StoredPair, "held" | "missing">;
  /** Makes files due for all pairs, because the archive has received them. @returns how many were waiting */
  readonly arrived: (hashes: readonly string[]) => number;
  /** The `standing-by` files after a hash, in hash order. */
  readonly standingBy: (input: {
    readonly pair: number;
    readonly after: string;
    readonly limit: number;
  }) => readonly DueItem[];
  /** The due files, oldest due time first. */
  readonly due: (input: {
    readonly pair: number;
    readonly nowMs: number;
    readonly limit: number;
    /** The last item of the previous call. */
    readonly after: Pick<DueItem, "dueMs" | "hash"> | undefined;
  }) => readonly DueItem[];
  /** The next due time, epoch milliseconds; `undefined` if there is none. */
  readonly nextDue: (pair: number) => number | undefined;
  /** Records a failure, or a delay that is not caused by the file. */
  readonly failed: (input: {
    readonly pair: number;
    readonly hash: string;
    readonly reason: MissingReason;
    readonly failures: number;
    readonly dueMs: number;
  }) => void;
  /** Marks files as stored. */
  readonly done: (input: {
    readonly pair: number;
    readonly hashes: readonly string[];
    /** The files that were newly downloaded. */
    readonly copied: readonly string[];
    /** The copies to free when offline nodes return. */
    readonly spare: readonly string[];
  }) => void;
  /**
   * Removes files that are not wanted any more.
   *
   * @returns how many were removed, by reason
   */
  readonly drop: (input: {
    readonly pair: number;
    readonly hashes: readonly string[];
    /** The peer no longer has them. */
    readonly areGone: boolean;
  }) => ReasonCounts;
  /**
   * Applies the policy's file filters. Files that an earlier policy excluded become due if this one accepts them.
   *
   * @returns the new counts
   */
  readonly limit: (input: {
    readonly pair: number;
    readonly maxBytes: number;
    /** Keeps excluding files that were found unsound. */
    readonly onlySound: boolean;
  }) => ReasonCounts;
  /** Missing files, with merely queued ones last. */
  readonly missing: (input: {
    readonly pair: number;
    readonly limit: number;
  }) => readonly { readonly hash: string; readonly reason: MissingReason }[];
  /** Total known size of the files that can still be fetched. */
  readonly missingBytes: (pair: number) => number;
  /** Peers that list the file in this collection, excluding those that failed to serve it. */
  readonly holders: (input: {
    readonly collection: string;
    readonly hash: string;
  }) => readonly { readonly peer: string; readonly size: number | undefined }[];
  /**
   * The distinct sizes, in bytes, that peers list for the file in this collection, including peers that sent wrong
   * content.
   */
  readonly sizes: (input: { readonly collection: string; readonly hash: string }) => readonly number[];
  /** The same as `holders` for many files: one entry for each file and peer. */
  readonly copies: (input: {
    readonly collection: string;
    readonly hashes: readonly string[];
  }) => readonly { readonly hash: string; readonly peer: string }[];
  /** Sets the reason and due time of files. */
  readonly place: (input: {
    readonly pair: number;
    readonly items: readonly { readonly hash: string; readonly reason: MissingReason; readonly dueMs: number }[];
  }) => void;
  /**
   * Number of under-replicated files that this node will copy before this time (epoch milliseconds) unless other nodes
   * do.
   */
  readonly standingByUntil: (beforeMs: number) => number;
  /** Makes the pair's files due that would wait beyond this time, unless they are abandoned or stand by. */
  readonly limitWaits: (input: { readonly pair: number; readonly latestMs: number }) => void;
  /** Makes all `placed-elsewhere` files due. */
  readonly reconsider: () => void;
  /** The latest end of the promises that earlier releases made for the file; `undefined` if there was none. */
  readonly promisedUntil: (hash: string) => number | undefined;
  /**
   * Records a freed copy. @returns false if `onlyCopy` is set and the archive owns the file, which must then be kept
   */
  readonly freed: (copy: FreedCopy & { readonly onlyCopy?: boolean }) => boolean;
  /** Filters the hashes to freed copies that have not been restored, with the peers that still keep them. */
  readonly freedOf: (input: {
    readonly collection: string;
    readonly hashes: readonly string[];
  }) => readonly Pick<FreedCopy, "hash" | "holders">[];
  /** Deletes the record of a freed copy, so that it is never restored automatically. */
  readonly forgetFreed: (file: CopyName) => void;
  /** Pages through the freed copies. Once it has reached the end, it returns none, also after a restart. */
  readonly earlyFreed: (after: CopyName | undefined) => readonly CopyName[];
  /** Marks files as owned by this archive, even if a policy copied them. Owned files are never freed automatically. */
  readonly own: (input: { readonly collection: string; readonly hashes: readonly string[] }) => void;
  /** The `maxCopies` of the collection at the last count; `undefined` if unlimited or never counted. */
  readonly allowance: (collection: string) => number | undefined;
  /** Starts counting the peers that have the files copied by policies. @returns whether there are any such files */
  readonly beginCount: (collection: string) => boolean;
  /** Counts one more peer that has these files. */
  readonly countListed: (input: { readonly collection: string; readonly hashes: readonly string[] }) => void;
  /** Ends the count, and marks the files that at least `maxCopies` peers have as spare. */
  readonly endCount: (input: { readonly collection: string; readonly maxCopies: number | undefined }) => void;
  /** Copies to free once enough peers have them, in random order. */
  readonly listSpare: (limit: number) => readonly CopyName[];
  /** Unmarks a spare copy that is kept or already freed. */
  readonly forgetSpare: (file: CopyName) => void;
  /** Newest first. */
  readonly listFreed: (limit: number) => readonly FreedCopy[];
  /** The saved number of bytes that a policy fetched on a day. Days are counted from 1970. */
  readonly fetched: (input: { readonly policy: string; readonly day: number }) => number;
  readonly noteFetched: (input: { readonly policy: string; readonly day: number; readonly bytes: number }) => void;
  readonly backlog: (input: { readonly collection: string; readonly peers: readonly string[] }) => Backlog;
  /** Makes the pair's files with this reason due. */
  readonly recheck: (input: { readonly pair: number; readonly reason: MissingReason }) => void;
  /** Records files to which revisit records of the collection refer, and makes them due if they were left out. */
  readonly addOriginals: (input: { readonly collection: string; readonly hashes: readonly string[] }) => number;
  /** Filters the hashes to those that `addOriginals` recorded. */
  readonly originalsAmong: (input: {
    readonly collection: string;
    readonly hashes: readonly string[];
  }) => readonly string[];
  /** Up to where the files of the collection were searched for revisit records. */
  readonly searchedUpTo: (collection: string) => SearchedUpTo | undefined;
  readonly noteSearched: (input: SearchedUpTo & { readonly collection: string }) => void;
  /** Records whether a file has revisit records whose originals were not found. */
  readonly noteUnresolved: (file: CopyName & { readonly isUnresolved: boolean }) => void;
  /** The hashes of such files, in random order. */
  readonly unresolved: (input: { readonly collection: string; readonly limit: number }) => readonly string[];
  /** Filters the hashes to those wanted by any pair. */
  readonly wanted: (hashes: readonly string[]) => readonly string[];
};
