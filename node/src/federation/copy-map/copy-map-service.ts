/** The interface of the copy map for pages, commands, metrics and status documents. It runs on the primary only. */
import type { CopyMap, CopySummary, FileCopies, FileCopiesPage } from "../../contract/reports/copy-map.ts";

export interface FileCopiesQuery {
  /** False lists all files. */
  readonly onlyAtRisk: boolean;
  /** The `next` of the previous page. An invalid cursor starts at the beginning. */
  readonly after?: string | undefined;
  /** At most 1000. */
  readonly limit: number;
}

/** Selects the files of which another archive has a verified and undisputed copy. */
export type KeptElsewhere = (hashes: readonly string[]) => Promise<ReadonlySet<string>>;

/** A holder has given up files of an own collection of which this archive has no intact copy. */
export interface DroppedCopies {
  readonly collection: string;
  readonly peer: string;
  readonly files: number;
  /** How many of them no other holder lists. */
  readonly last: number;
}

/** Collections are given by their local names. The result is `undefined` if there is no such collection. */
export interface CopyMapService {
  /** One for each collection, from memory. They follow changes within about a second. */
  readonly summaries: () => readonly CopySummary[];
  /** @param listener - called when `summaries` has changed @returns a function that unsubscribes */
  readonly subscribe: (listener: (summaries: readonly CopySummary[]) => void) => () => void;
  /** Node ids of the archives that `holders` of the summary counts, sorted. From memory. */
  readonly holderIdsOf: (collection: string) => readonly string[];
  /** Node ids of the other archives that have the collection or its index, as far as is known. From memory. */
  readonly keepersOf: (collection: string) => readonly string[];
  readonly map: (collection: string, signal: AbortSignal) => Promise<CopyMap | undefined>;
  readonly files: (
    collection: string,
    query: FileCopiesQuery,
    signal: AbortSignal,
  ) => Promise<FileCopiesPage | undefined>;
  /** Without its name. `undefined` also if no holder has ever listed it. */
  readonly file: (collection: string, hash: string, signal: AbortSignal) => Promise<FileCopies | undefined>;
  /** Keeps other holders from counting the copies here until the result is disposed. */
  readonly leave: (collection: string) => Disposable;
  /** Asks the holders first, except for a preview in an own collection. `undefined` also while the map cannot be read. */
  readonly keptElsewhere: (
    collection: string,
    isPreview: boolean,
    signal: AbortSignal,
  ) => Promise<KeptElsewhere | undefined>;
  /** How many verified copies every file has at these archives. `undefined` while that is unknown. */
  readonly verifiedAmong: (
    collection: string,
    nodeIds: readonly string[],
    signal: AbortSignal,
  ) => Promise<number | undefined>;
  /**
   * Makes this archive and the other holders check their copies against the hashes, and audits a sample of each. It
   * returns once they have been asked; `CopyHolder.verification` shows the progress. A run in progress continues.
   */
  readonly verify: (collection: string, signal: AbortSignal) => Promise<VerifyReceipt | undefined>;
}

/** Node ids. */
export interface VerifyReceipt {
  /** Includes this archive. */
  readonly accepted: readonly string[];
  /** Holders that did not respond, refused, or are plain peers. */
  readonly skipped: readonly string[];
}

/** The archives that have a file, or say so. */
export const listersOf = (file: FileCopies | undefined): readonly string[] =>
  file === undefined ? [] : [...file.verifiedBy, ...file.claimedBy];
