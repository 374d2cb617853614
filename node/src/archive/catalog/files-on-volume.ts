/**
 * Lists the files of the catalog, and looks for each on the volume. A thread does this with blocking calls, because passing
 * each to the thread pool and back takes ten times as long as the call itself.
 */
import { statSync } from "node:fs";
import type { DatabaseSync } from "node:sqlite";
import { blobPath } from "../../platform/config/data-files.ts";
import { prepared } from "../storage/database.ts";

export interface FilesOnVolumeInput {
  /** Folder of the stored files. */
  readonly blobs: string;
  /** The list begins after this sequence. */
  readonly after: number;
}

export interface FilesOnVolume {
  /** Oldest first, once for each collection. A file without `isOnVolume` may be missing, truncated, or stored elsewhere. */
  readonly files: readonly { readonly hash: string; readonly size: number; readonly isOnVolume: boolean }[];
  /** `undefined` after the last file. */
  readonly next: number | undefined;
}

/** Other lookups wait for the thread, and a volume may take milliseconds for each file. */
const CALL_MS = 10;
const AFTER = "SELECT sequence, hash, size FROM blobs WHERE sequence > ? ORDER BY sequence";

export function filesOnVolume(
  database: DatabaseSync,
  { blobs, after }: FilesOnVolumeInput,
  callMs = CALL_MS,
): FilesOnVolume {
  const files: FilesOnVolume["files"][number][] = [];
  const endMs = performance.now() + callMs;
  for (const row of prepared(database, AFTER).iterate(after)) {
    const [hash, size] = [String(row["hash"]), Number(row["size"])];
    files.push({ hash, size, isOnVolume: sizeOf(blobPath(blobs, hash)) === size });
    if (performance.now() >= endMs) return { files, next: Number(row["sequence"]) };
  }
  return { files, next: undefined };
}

function sizeOf(path: string): number | undefined {
  try {
    return statSync(path, { throwIfNoEntry: false })?.size;
  } catch {
    // The caller checks such a file again, and tells a fault of the file from one of the volume.
    return undefined;
  }
}
