import type { ListedBlob, LocalBlob } from "../storage/blob-store.ts";

/** Gives access to stored files by hash alone, for verifying and repairing them. */
export interface StoredFiles {
  /** All files, in no particular order. */
  list(): AsyncIterable<ListedBlob>;
  /** The same without those whose bytes are in a bucket only. */
  listLocal(): AsyncIterable<LocalBlob>;
  /** The stored bytes, unverified. @throws {StorageError} `BLOB_MISSING` */
  read(hash: string): Promise<AsyncIterable<Uint8Array>>;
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
