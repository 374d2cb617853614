/** Files on the node's volume. `storage/file-blob-store.ts` writes them. */

import { rm, stat } from "node:fs/promises";
import { EXACT, exactStats } from "../../platform/files/exact-stats.ts";
import { FULL_ACCESS } from "../bucket/access.ts";
import { fileVersion, openFileSource } from "../warc/index.ts";
import type { FileLocation } from "./file-location.ts";

export function volumeLocation(pathOf: (hash: string) => string): FileLocation {
  return {
    ...FULL_ACCESS,
    isLocal: true,
    isSampled: false,
    stateOf: (hash) =>
      stat(pathOf(hash), EXACT)
        .then(exactStats)
        .then((stats) => ({ size: stats.size, version: fileVersion(stats) }), unlessAbsent),
    open: (hash) => openFileSource(pathOf(hash)).catch(unlessAbsent),
    release: (hash) => rm(pathOf(hash), { force: true }),
    [Symbol.asyncDispose]: async () => undefined,
  };
}

function unlessAbsent(error: unknown): undefined {
  if ((error as NodeJS.ErrnoException).code === "ENOENT") return undefined;
  throw error;
}
