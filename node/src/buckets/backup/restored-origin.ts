/**
 * Decides the origin (how a file arrived, such as by a crawl) of a file that is copied from a backup into a running archive.
 * Pure.
 */
import type { FileOrigin } from "../../model/files/file-origin.ts";

/**
 * A restored file keeps the origin that the backup records, such as the crawl that made it. If the backup is of another
 * archive, its node id is added as `restoredFrom`, because this archive must not claim the other's crawl as its own.
 */
export function restoredOrigin(
  origin: FileOrigin | undefined,
  archive: string,
  ownIds: readonly string[],
): FileOrigin | undefined {
  return origin === undefined || ownIds.includes(archive) ? origin : { ...origin, restoredFrom: archive };
}
