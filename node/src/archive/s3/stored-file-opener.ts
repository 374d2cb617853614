/**
 * Opens stored files by their paths on the volume, including those whose bytes are in a bucket only. Each thread that
 * reads files has its own instance.
 */
import { basename } from "node:path";
import type { ObjectStoreConfig } from "../../contract/config-schema.ts";
import { StorageError } from "../storage/errors.ts";
import { readMark } from "../storage/offload-mark.ts";
import { type FileSource, openFileSource } from "../warc/byte-source.ts";
import type { BucketFiles } from "./bucket-files.ts";

const NO_STORE = "the configuration no longer has an objectStore: restore the previous setting";

export class StoredFileOpener implements AsyncDisposable {
  readonly #objectStore: ObjectStoreConfig | undefined;
  readonly #missed: ((hash: string) => void) | undefined;
  readonly #openedInBucket: ((hash: string) => void) | undefined;
  #bucketFiles: Promise<BucketFiles> | undefined;

  /**
   * @param objectStore - absent: all files are on the volume
   * @param missed - called when a read finds that a file's object was deleted or replaced
   * @param openedInBucket - called whenever a file is opened that is not on the volume
   */
  constructor(
    objectStore: ObjectStoreConfig | undefined,
    missed?: (hash: string) => void,
    openedInBucket?: (hash: string) => void,
  ) {
    this.#openedInBucket = openedInBucket;
    this.#objectStore = objectStore;
    this.#missed = missed;
  }

  /** @throws the system's error, such as `ENOENT`; {StorageError} `BUCKET_FAILED` when the configuration names no bucket any more */
  readonly open = async (path: string): Promise<FileSource> => {
    try {
      return await openFileSource(path);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== "ENOENT") throw error;
      const hash = basename(path);
      const mark = await readMark(path);
      if (mark === undefined) throw error;
      if (this.#objectStore === undefined) throw new StorageError("BUCKET_FAILED", { hash, reason: NO_STORE });
      this.#openedInBucket?.(hash);
      this.#bucketFiles ??= openBucketFiles(this.#objectStore, this.#missed);
      return (await this.#bucketFiles).open(hash, mark);
    }
  };

  async [Symbol.asyncDispose](): Promise<void> {
    await (await this.#bucketFiles)?.[Symbol.asyncDispose]();
  }
}

/** Loaded lazily: the S3 client takes memory and time to load, and most threads never need it. */
async function openBucketFiles(
  objectStore: ObjectStoreConfig,
  missed: ((hash: string) => void) | undefined,
): Promise<BucketFiles> {
  const [{ BucketFiles }, { Bucket }, { configuredBucket }] = await Promise.all([
    import("./bucket-files.ts"),
    import("./bucket.ts"),
    import("./settings.ts"),
  ]);
  return new BucketFiles(new Bucket(configuredBucket(objectStore)), missed);
}
