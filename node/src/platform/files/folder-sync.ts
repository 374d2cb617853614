/**
 * Flushes a folder, so that files that were created or renamed in it survive a crash. Flushing a file does not save
 * its name.
 */
import { open } from "node:fs/promises";

/** Error codes of file systems that cannot flush folders. These order their changes themselves or not at all. */
export const NO_FOLDER_FLUSH: ReadonlySet<unknown> = new Set(["EINVAL", "ENOTSUP", "ENOSYS", "EISDIR"]);

export async function syncFolder(path: string): Promise<void> {
  await using folder = await open(path, "r");
  await folder.sync().catch((error: NodeJS.ErrnoException) => {
    if (!NO_FOLDER_FLUSH.has(error.code)) throw error;
  });
}
