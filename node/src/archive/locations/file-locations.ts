/** Finds stored files by hash, in whichever location has them. Each thread that reads files has its own instance. */
import { stat } from "node:fs/promises";
import { dirname } from "node:path";
import type { ObjectStoreConfig } from "../../contract/config/config-schema.ts";
import { blobPath, blobTree, dataFiles } from "../../platform/config/data-files.ts";
import { StorageError, storageErrorOf } from "../storage/errors.ts";
import type { FileSource } from "../warc/index.ts";
import { type BucketLocationOptions, bucketLocation } from "./bucket-location.ts";
import type { FileLocation, FileState } from "./file-location.ts";
import { InPlaceFiles } from "./in-place/in-place-files.ts";
import { volumeLocation } from "./volume-location.ts";

/** All that a thread needs to find files. It is passed as `workerData`. */
export interface LocationSettings {
  /** Folder of the stored files, in the data folder. */
  readonly blobs: string;
  readonly objectStore?: ObjectStoreConfig | undefined;
}

export interface StoredState extends FileState {
  /** The location from which the file is read. */
  readonly location: FileLocation;
}

const UNREACHABLE: ReadonlySet<unknown> = new Set(["EACCES", "EIO"]);

export class FileLocations implements AsyncDisposable {
  readonly ownBucket: FileLocation;
  readonly inPlace: InPlaceFiles;
  readonly #folder: string;
  /** In order of preference. */
  readonly #all: readonly FileLocation[];

  constructor({ blobs, objectStore }: LocationSettings, bucket: Omit<BucketLocationOptions, "objectStore"> = {}) {
    const pathOf = (hash: string): string => blobPath(blobs, hash);
    this.#folder = blobs;
    this.ownBucket = bucketLocation(pathOf, { ...bucket, objectStore });
    this.inPlace = new InPlaceFiles(dataFiles(dirname(blobs)).inPlace);
    this.#all = [volumeLocation(pathOf), this.ownBucket, ...this.inPlace.locations];
  }

  /** @throws {StorageError} `BLOB_MISSING`, `BUCKET_FAILED`, `SOURCE_UNAVAILABLE`, `SOURCE_LOST`; the system's error */
  async open(hash: string): Promise<FileSource> {
    for (const location of this.#all) {
      const source = await location.open(hash);
      if (source !== undefined) return source;
    }
    throw new StorageError("BLOB_MISSING", { hash });
  }

  /** @throws the system's error if that is unknown */
  async has(hash: string): Promise<boolean> {
    for (const location of this.#all) if ((await location.stateOf(hash)) !== undefined) return true;
    return false;
  }

  /**
   * @returns `undefined` if no location has the file, or can find it
   * @throws {StorageError} if the whole volume fails
   */
  async stateOf(hash: string): Promise<StoredState | undefined> {
    for (const location of this.#all) {
      const state = await location.stateOf(hash).catch((error: unknown) => this.#unlessGone(error, hash));
      if (state !== undefined) return { ...state, location };
    }
    return undefined;
  }

  /** See `FileLocation.release`. The caller flushes the file's folder. */
  async release(hash: string): Promise<void> {
    for (const location of this.#all) await location.release(hash);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const location of this.#all) await location[Symbol.asyncDispose]();
  }

  /** If the folder of all files cannot be reached either, the error says nothing about this file. */
  async #unlessGone(error: unknown, hash: string): Promise<undefined> {
    const { code } = error as NodeJS.ErrnoException;
    if (error instanceof SyntaxError || code === "ENOTDIR") return undefined;
    // The dot needs the permission to enter the folder.
    const tree = `${blobTree(this.#folder)}/.`;
    if (UNREACHABLE.has(code) && (await stat(tree).catch(() => undefined)) !== undefined) return undefined;
    throw storageErrorOf(error, blobPath(this.#folder, hash)) ?? error;
  }
}
