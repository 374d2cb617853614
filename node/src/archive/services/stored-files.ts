import type { DamageList } from "../integrity/damaged-files.ts";
import type { CatalogFile } from "../integrity/file-integrity.ts";
import type { SharedPlace } from "../locations/in-place/shared-places.ts";
import type { LocalBlob } from "../storage/blob-store.ts";

/** Gives access to stored files by hash alone, for verifying and repairing them. */
export interface StoredFiles {
  /** The files that are known to be missing or damaged. */
  readonly damaged: DamageList;
  /** All files of the catalog, oldest first, once for each collection that has them. */
  all(signal: AbortSignal): AsyncIterable<CatalogFile>;
  /** The files whose hashes sort after `after`, up to and including `last`, in that order and each only once. */
  inHashOrder(
    range: { readonly after: string; readonly last: string; readonly limit: number },
    signal: AbortSignal,
  ): Promise<readonly CatalogFile[]>;
  /** The number and size of the files in `all`, without reading the list. */
  total(signal: AbortSignal): Promise<{ readonly files: number; readonly bytes: number }>;
  /** See `FileLocation.isSampled`. */
  isSampled(hash: string): Promise<boolean>;
  /** The name of the source from which it is read in place; `undefined` if the archive has its own copy. */
  sourceOf(hash: string): Promise<string | undefined>;
  /** Where other members of the archive can read it in place; nothing if the archive has its own copy. */
  placesOf(hash: string): readonly SharedPlace[];
  /** See `FileIntegrity.check`. */
  check(hash: string, signal: AbortSignal, isComplete?: boolean): Promise<boolean>;
  /** See `FileIntegrity.onVerified`. */
  readonly onVerified: (listener: (hash: string) => void) => void;
  /** The files on the volume, in no particular order. */
  listLocal(): AsyncIterable<LocalBlob>;
  /**
   * The stored bytes.
   *
   * @param memory - holds the chunks, so that each is valid only until the next one is requested
   * @throws {StorageError} if the file is missing or damaged: here, or before the last chunk
   */
  read(hash: string, memory?: Buffer): Promise<AsyncIterable<Uint8Array>>;
  /** Its size when it was received; `undefined` if no collection holds it. */
  sizeOf(hash: string, signal: AbortSignal): Promise<number | undefined>;
  /** A path to copy it from, if it is on the volume. */
  pathOf(hash: string): string;
  /**
   * Replaces the stored file with a flushed file of this hash on the same volume. Durable when it returns.
   *
   * @returns false when it was withdrawn meanwhile
   */
  repair(file: { readonly path: string; readonly hash: string }): Promise<boolean>;
}
