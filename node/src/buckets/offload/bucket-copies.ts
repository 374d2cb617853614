/** Manages the bucket's copies of the archive's files: uploads, verifies and deletes them. */
import type { StoredFiles } from "../../archive/archive.ts";
import type { Bucket, StoredObject } from "../../archive/bucket/bucket.ts";
import { BucketError } from "../../archive/bucket/errors.ts";
import { fingerprint, sendStoredFile } from "../../archive/bucket/send-file.ts";
import type { OffloadMark } from "../../archive/locations/offload-mark.ts";
import { StorageError } from "../../archive/storage/errors.ts";
import type { Logger } from "../../platform/observability/logging.ts";
import { type ArchiveFile, VerifiedObjects, verifiedMark } from "./verified-objects.ts";

export type { ArchiveFile };

export interface BucketCopiesDeps {
  readonly bucket: Pick<Bucket, "find" | "write" | "read" | "readPart" | "delete">;
  /** Key prefix, followed by the hash. */
  readonly folder: string;
  readonly stored: Pick<StoredFiles, "read" | "sourceOf">;
  readonly sent: (bytes: number) => void;
  /** Called when a file cannot be read, or has no intact copy. */
  readonly unsent: (hash: string, error: unknown) => void;
  readonly logger: Logger;
}

/**
 * Its methods throw {BucketError} {PeerError} {StorageError} `BUCKET_FAILED` when the bucket cannot be used, and the
 * signal's reason. A problem with one file is reported and does not block the others.
 */
export class BucketCopies {
  readonly #deps: BucketCopiesDeps;

  constructor(deps: BucketCopiesDeps) {
    this.#deps = deps;
  }

  keyOf(hash: string): string {
    return `${this.#deps.folder}${hash}`;
  }

  /** @returns the object; `undefined` when the file was withdrawn meanwhile, is damaged on the volume, or stays in place at a source */
  async ensure(file: ArchiveFile, signal: AbortSignal): Promise<StoredObject | undefined> {
    if ((await this.#deps.stored.sourceOf(file.hash)) !== undefined) return undefined;
    const there = await this.find(file.hash, signal);
    return there?.sizeBytes === file.size ? there : this.#send(file, signal);
  }

  async #send({ hash, size }: ArchiveFile, signal: AbortSignal): Promise<StoredObject | undefined> {
    const { bucket, stored, sent } = this.#deps;
    const key = this.keyOf(hash);
    const isSent = await this.#unlessAtFault(hash, async () => {
      await sendStoredFile(bucket, { key, hash, size }, stored, signal);
      return true;
    });
    if (isSent === undefined) return undefined;
    sent(size);
    return bucket.find(key, signal);
  }

  /**
   * Returns the location of a file once its object is verified, by the service's metadata or else by reading it. A copy
   * that turns out to be wrong is replaced.
   *
   * @returns `undefined` when there is no such object; the file must stay on the volume then
   */
  async checked(file: ArchiveFile, signal: AbortSignal): Promise<OffloadMark | undefined> {
    const { bucket, stored, logger } = this.#deps;
    const { hash, size } = file;
    if ((await stored.sourceOf(hash)) !== undefined) return undefined;
    const local = await this.#unlessAtFault(hash, async () => fingerprint(await stored.read(hash), size, signal));
    const isSound = local?.sha256 === hash;
    for (const isWrong of [false, true]) {
      // A wrong object is overwritten, because a deletion could arrive after the file has left the volume.
      const object = await (isWrong ? this.#send(file, signal) : this.ensure(file, signal));
      if (object === undefined || !(await this.#isGiven(object, signal))) return undefined;
      const mark = await verifiedMark(bucket, { file, object, localEtag: isSound ? local.etag : undefined }, signal);
      // The list of damaged files reports one that has no intact copy.
      if (mark !== undefined || !isSound) return mark;
      logger.error({ hash, key: object.key }, "a file differs in the bucket; keeping its copy on the volume");
    }
    return undefined;
  }

  /** Whether the object has the bytes of a file on the volume. It is read only if its `ETag` does not tell. */
  async isIntact(file: ArchiveFile, signal: AbortSignal): Promise<boolean> {
    const { bucket, folder, stored } = this.#deps;
    try {
      return (await new VerifiedObjects(bucket, [folder]).markOf(file, stored, signal)) !== undefined;
    } catch (error) {
      // The file may have been withdrawn meanwhile.
      if (error instanceof BucketError && error.code === "CHANGED") return false;
      throw error;
    }
  }

  /** Checks that the bucket is usable when there are no other requests. */
  async probe(signal: AbortSignal): Promise<void> {
    await this.#deps.bucket.find(this.keyOf("none"), signal);
  }

  find(hash: string, signal: AbortSignal): Promise<StoredObject | undefined> {
    return this.#deps.bucket.find(this.keyOf(hash), signal);
  }

  async delete(hash: string, signal: AbortSignal): Promise<void> {
    await this.#deps.bucket.delete(this.keyOf(hash), signal);
  }

  /** Some services keep listing deleted objects for a while, or do not accept the `ETag` that they list. */
  async #isGiven(object: StoredObject, signal: AbortSignal): Promise<boolean> {
    try {
      await this.#deps.bucket.readPart(object, { start: 0, end: 0 }, false, signal);
      return true;
    } catch (error) {
      if (!(error instanceof BucketError) || error.code !== "CHANGED") throw error;
      this.#deps.logger.warn(
        { key: object.key },
        "the bucket lists an object that cannot be read; keeping the file on the volume",
      );
      return false;
    }
  }

  /** @returns `undefined` if the file is unreadable or damaged */
  async #unlessAtFault<T>(hash: string, work: () => Promise<T>): Promise<T | undefined> {
    try {
      return await work();
    } catch (error) {
      const isAtFault =
        (error instanceof BucketError && error.code === "NOT_THE_FILE") ||
        (error instanceof StorageError && error.code !== "BUCKET_FAILED");
      if (!isAtFault) throw error;
      this.#deps.unsent(hash, error);
      return undefined;
    }
  }
}
