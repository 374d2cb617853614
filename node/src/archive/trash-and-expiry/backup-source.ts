/** What a recovery needs of the archive's backups. All calls throw as the bucket does. */
import type { CollectionConfig } from "../../contract/settings/collections.ts";
import type { NewEdit } from "../edits/edits.ts";

export interface BackedUpFile {
  readonly hash: string;
  readonly filename?: string | undefined;
  readonly withdrawnAt?: string | undefined;
}

/** What the backups can give back to one collection. */
export interface BackedUp {
  /** Of an erased collection, those that come back with it. Otherwise its withdrawn files, or the named ones. */
  readonly files: readonly BackedUpFile[];
  /** The files that were erased with the collection, and that no backup has. */
  readonly missing: readonly string[];
  /** The files that had left an erased collection for another reason. */
  readonly withdrawn: readonly string[];
  /** Those of `files` that stand in for a missing longer version, with its hash. */
  readonly shorter: ReadonlyMap<string, string>;
  /** The last rules in the journal, and those that only backups know. */
  readonly rules: readonly CollectionConfig[];
  /** Stricter rules or takedowns may have been lost. */
  readonly isInDoubt: boolean;
  /** The description, image, tags and notes on sites before the erasure. */
  readonly values: readonly NewEdit[];
  /** Records the takedowns in this collection that only backups know. */
  readonly applyTakedowns: () => Promise<void>;
}

export interface BackupCopy {
  readonly collection: string;
  /** They are readmitted. One that is withdrawn again before it has arrived stays away. */
  readonly hashes: readonly string[];
  /** Is asked before each file. */
  readonly isWanted: () => boolean;
}

export interface BackupSource {
  /** Keeps backups from expiring. */
  readonly guard: { hold(): Disposable; holdWhile(isNeeded: () => boolean): unknown };
  /** @returns nothing for a deleted mirror, or if the archive has no backups */
  readonly find: (
    wanted: { readonly collections: readonly string[]; readonly hashes?: readonly string[] },
    signal: AbortSignal,
  ) => Promise<ReadonlyMap<string, BackedUp>>;
  /** @returns the files that it could not copy */
  readonly copy: (copy: BackupCopy, signal: AbortSignal) => Promise<ReadonlyMap<string, "missing" | "damaged">>;
}
