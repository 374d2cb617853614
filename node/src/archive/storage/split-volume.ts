/** Finds out whether received files can be moved into `blobs/`, which fails if a share is mounted there. */
import { rename } from "node:fs/promises";
import { join } from "node:path";
import { blobTree, dataFiles } from "../../platform/config/data-files.ts";
import { StorageError } from "./errors.ts";

/**
 * It tries a rename, because device numbers differ within some file systems and are equal for a bind mount. Linux compares
 * the mounts before it looks for the file, so none is written.
 *
 * @returns what to do, if they cannot. Such a node still serves the files that it has
 */
export async function splitVolumeProblem(dataDir: string): Promise<string | undefined> {
  const { incoming, blobs } = dataFiles(dataDir);
  const failure = await rename(join(incoming, "none"), join(blobTree(blobs), "none")).then(
    () => undefined,
    (error: NodeJS.ErrnoException) => error.code,
  );
  return failure === "EXDEV" ? new StorageError("VOLUME_SPLIT", {}).message : undefined;
}
