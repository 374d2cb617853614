/** The origin of a file that is copied from a backup into a running archive. Pure. */
import type { FileOrigin } from "../../contract/file-origin.ts";

/**
 * A file keeps the origin that the backup records. If that is another archive's backup, the origin says so, because this
 * archive must not claim the other's crawl as its own.
 */
export function restoredOrigin(
  origin: FileOrigin | undefined,
  archive: string,
  ownIds: readonly string[],
): FileOrigin | undefined {
  return origin === undefined || ownIds.includes(archive) ? origin : { ...origin, restoredFrom: archive };
}
