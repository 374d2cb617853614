/**
 * Files in the archive's own bucket. A mark on the volume names the object of each. `buckets/offload` writes the
 * objects, and deletes those of withdrawn files, with the access that this location states.
 */
import type { ObjectStoreConfig } from "../../contract/config/config-schema.ts";
import { type Access, READ_ONLY } from "../bucket/access.ts";
import { StorageError } from "../storage/errors.ts";
import type { BucketFiles } from "./bucket-files.ts";
import type { FileLocation } from "./file-location.ts";
import { readMark, removeMark } from "./offload-mark.ts";

const NO_STORE = "the configuration no longer has an objectStore: restore the previous setting";

export interface BucketLocationOptions {
  /** Absent: opening a file that has a mark fails. */
  readonly objectStore?: ObjectStoreConfig | undefined;
  /** Absent: read-only. */
  readonly access?: Access;
  /** Called whenever a file is opened. */
  readonly onOpened?: ((hash: string) => void) | undefined;
  /** Called when a read finds that a file's object was deleted or replaced. */
  readonly onLost?: (hash: string) => void;
}

/** @param pathOf - the path that a file would have on the volume */
export function bucketLocation(pathOf: (hash: string) => string, options: BucketLocationOptions): FileLocation {
  const { objectStore, access = READ_ONLY, onOpened, onLost } = options;
  let files: Promise<BucketFiles> | undefined;
  return {
    ...access,
    isLocal: false,
    isSampled: objectStore === undefined || !("folder" in objectStore),
    stateOf: async (hash) => {
      const mark = await readMark(pathOf(hash));
      return mark && { size: mark.size, version: `${mark.key} ${mark.etag}` };
    },
    open: async (hash) => {
      const mark = await readMark(pathOf(hash));
      if (mark === undefined) return undefined;
      if (objectStore === undefined) throw new StorageError("BUCKET_FAILED", { hash, reason: NO_STORE });
      onOpened?.(hash);
      files ??= openFiles(objectStore, onLost);
      return (await files).open(hash, mark);
    },
    release: (hash) => removeMark(pathOf(hash)),
    [Symbol.asyncDispose]: async () => (await files)?.[Symbol.asyncDispose](),
  };
}

/** Loaded lazily, because most threads never read from a bucket. */
async function openFiles(objectStore: ObjectStoreConfig, onLost?: (hash: string) => void): Promise<BucketFiles> {
  const [{ BucketFiles }, { openBucket }] = await Promise.all([
    import("./bucket-files.ts"),
    import("../bucket/open-bucket.ts"),
  ]);
  return new BucketFiles(await openBucket(objectStore, READ_ONLY), onLost);
}
