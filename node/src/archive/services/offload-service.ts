/** The interface for moving archive files from the volume into a bucket. */

import type { Access } from "../bucket/access.ts";
import type { OffloadMark } from "../locations/offload-mark.ts";
import type { LostObjects } from "../storage/lost-objects.ts";

export interface OffloadService {
  /** What this member may do in the bucket. */
  readonly access: Access;
  /** Files that could not be read out of the bucket. */
  readonly lost: Pick<LostObjects, "waiting" | "missed" | "markChecked">;
  /** Identifies the order of commits. It changes when the index is rebuilt. */
  epoch(signal: AbortSignal): Promise<string>;
  /** The embedded full-text index has the files up to this position; `undefined` if there is no such index. */
  textUpTo(): number | undefined;
  /** Files of all collections after a position in the commit order, oldest first. */
  filesAfter(
    sequence: number,
    limit: number,
    signal: AbortSignal,
  ): Promise<readonly { readonly sequence: number; readonly hash: string; readonly size: number }[]>;
  /** The latest position in that order, of a file or a withdrawal. */
  lastSequence(signal: AbortSignal): Promise<number>;
  /** The earliest position of a file in that order; `undefined` if no collection holds it. */
  firstSequenceOf(hash: string, signal: AbortSignal): Promise<number | undefined>;
  /** Withdrawals in the same order. The file may still be in another collection, or may have been added again. */
  withdrawnAfter(
    sequence: number,
    limit: number,
    signal: AbortSignal,
  ): Promise<readonly { readonly sequence: number; readonly hash: string }[]>;
  /** Files that stayed in place when they were committed, and that the archive may have copied since. */
  readonly copied: { readonly next: (limit: number) => readonly string[]; readonly settle: (hash: string) => void };
  /** The location of an offloaded file; `undefined` if the file is on the volume. */
  markOf(hash: string): Promise<OffloadMark | undefined>;
  /**
   * Deletes the local copy of a file that is in a bucket. From then on it is read from there.
   *
   * @returns false if no collection holds it
   * @throws {StorageError} the file stays
   */
  offload(hash: string, mark: OffloadMark): Promise<boolean>;
}
