/**
 * The interface of the store for archive files. They are kept exactly as received, and named by the SHA-256 of their
 * bytes.
 */
import type { FileLocations } from "../locations/file-locations.ts";
import type { OffloadMark } from "../locations/offload-mark.ts";
import type { FileSource } from "../warc/index.ts";

/** A file that is on disk but not visible yet. Finish it with `settle` or `discard`. */
export interface ReceivedBlob {
  readonly hash: string;
  /** Bytes. */
  readonly size: number;
  /** A path that a reader can open until `keep`. */
  readonly path: string;
  /**
   * Moves the file to its final name; durable when it returns. Calls for the same content must not overlap. Idempotent;
   * also restores a stored file that is missing or damaged.
   */
  keep(): Promise<void>;
  /** Call once its row is committed: clears the pending state. */
  settle(): Promise<void>;
  /** Rolls back. `named`: no row refers to these bytes, so the name created by `keep` is removed too. */
  discard(options: { readonly named: boolean }): Promise<void>;
}

export interface ListedBlob {
  readonly hash: string;
  /** Bytes; 0 if unknown. */
  readonly size: number;
  /**
   * Access time, epoch milliseconds. Some volumes update it once a day, and some never. `undefined` if the bytes are
   * only in a bucket.
   */
  readonly lastReadMs: number | undefined;
}

/** Its bytes are on the volume. */
export interface LocalBlob extends ListedBlob {
  readonly lastReadMs: number;
}

export interface BlobStore {
  /** Where the bytes are. New files are written to the volume. */
  readonly locations: FileLocations;
  /** Call once, before any other method. @throws {StorageError} `DISK_FULL`, `DISK_READ_ONLY` */
  prepare(): Promise<void>;
  /** Writes and removes a tiny file. @throws {StorageError} `DISK_FULL`, `DISK_READ_ONLY` */
  checkWrites(): Promise<void>;
  /** Every blob, in no particular order. */
  list(): AsyncIterable<ListedBlob>;
  /** The same without those whose bytes are in a bucket only. */
  listLocal(): AsyncIterable<LocalBlob>;
  /**
   * Writes a stream to disk and flushes it.
   *
   * @throws {StorageError} `DISK_FULL`, `DISK_READ_ONLY`; whatever the body throws; the signal's reason. Nothing is
   * left behind.
   */
  receive(body: AsyncIterable<Uint8Array>, signal: AbortSignal): Promise<ReceivedBlob>;
  /**
   * Claims a file that the caller wrote and flushed on the store's volume, outside its folders. It stays where it is
   * until `keep`, so that a crash before that leaves it there.
   */
  claim(file: { readonly path: string; readonly hash: string; readonly size: number }): ReceivedBlob;
  /**
   * Stores many small files, with one flush for all. They are durable when it returns.
   *
   * @throws {StorageError} `DISK_FULL`, `DISK_READ_ONLY`; some of them may stay: see `doubt`
   */
  keepAll(files: readonly { readonly hash: string; readonly bytes: Uint8Array }[]): Promise<void>;
  /** Stops background work, and closes the locations. */
  stop(): Promise<void>;
  /**
   * Replaces a missing or damaged file with a flushed file of this hash on the store's volume. Open readers keep the old file.
   * Durable.
   */
  repair(file: { readonly path: string; readonly hash: string }): Promise<void>;
  /** Files that a crash left between `keep` and `settle`. */
  unsettled(): Promise<readonly ReceivedBlob[]>;
  /**
   * Durably marks a stored file as possibly obsolete. Unless `settle` or `discard` is called, the next start decides
   * whether to keep it.
   *
   * @throws {StorageError} `DISK_FULL`, `DISK_READ_ONLY`
   */
  markUnsettled(hash: string): Promise<Pick<ReceivedBlob, "settle" | "discard">>;
  /** @throws {StorageError} `BLOB_MISSING` when it is not held */
  open(hash: string): Promise<FileSource>;
  /** The location of an offloaded file; `undefined` if it is on the volume. */
  markOf(hash: string): Promise<OffloadMark | undefined>;
  /**
   * Frees the space of a file whose bytes are in a bucket: from now on, `open` reads them there.
   *
   * @throws {StorageError} of the volume; the file stays
   */
  offload(hash: string, mark: OffloadMark): Promise<void>;
  /**
   * Adds a file whose bytes are in a bucket and never were on the volume. Durable when it returns. As with a received file, the next
   * recovery removes it unless a collection holds it by then.
   *
   * @throws {StorageError} of the volume
   */
  link(hash: string, mark: OffloadMark): Promise<void>;
  /** The path of its copy on the volume, if it has one. */
  pathOf(hash: string): string;
  /** @throws {StorageError} `DISK_FULL` when fewer than `bytes` are free beyond the reserve, `DISK_READ_ONLY` */
  checkRoom(bytes: number): Promise<void>;
}
