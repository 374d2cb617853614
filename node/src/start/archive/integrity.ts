/** Creates the parts that find and list missing and damaged files. */
import type { CaptureIndex } from "../../archive/catalog/capture-index.ts";
import type { FilesOnVolume } from "../../archive/catalog/files-on-volume.ts";
import { DamagedFiles } from "../../archive/integrity/damaged-files.ts";
import { type CatalogFile, FileIntegrity } from "../../archive/integrity/file-integrity.ts";
import { type WatchParts, watchFiles } from "../../archive/integrity/watch-files.ts";
import type { BlobStore } from "../../archive/storage/blob-store.ts";
import type { FileEvents } from "../../archive/storage/file-events.ts";
import { dataFiles } from "../../platform/config/data-files.ts";
import type { Logger } from "../../platform/observability/logging.ts";

interface Parts {
  readonly dataDir: string;
  readonly blobs: BlobStore;
  readonly index: CaptureIndex;
  readonly fileEvents: FileEvents;
  readonly logger: Logger;
}

interface Watch {
  /** Reads the list of the last run. */
  readonly load: () => Promise<void>;
  /** Call when the catalog and the volume are consistent. */
  readonly start: () => void;
  readonly stop: () => Promise<void>;
}

const FILES_PER_CALL = 1_000;
/** Larger archives are checked at intervals of several minutes or more. */
const MAX_REMEMBERED_FILES = 5_000;

export function createIntegrity({ dataDir, blobs, index, fileEvents, logger }: Parts): {
  readonly integrity: FileIntegrity;
  readonly watch: Watch;
} {
  const monotonicMs = () => performance.now();
  const damaged = new DamagedFiles(dataFiles(dataDir).damaged, monotonicMs, () => fileEvents.notify());
  const sizeOf = async (hash: string) => (await index.read("filesOf", [hash]))[0]?.size;
  const integrity = new FileIntegrity({ blobs, damaged, sizeOf, monotonicMs, logger });
  const lifetime = new AbortController();
  let watching: Promise<void> | undefined;
  const watch: Watch = {
    load: () => damaged.load(),
    start: () => {
      const files = rememberedFiles(index, fileEvents, dataFiles(dataDir).blobs);
      watching = watchFiles({ integrity, files, logger }, lifetime.signal);
    },
    stop: async () => {
      lifetime.abort(new DOMException("the node is stopping", "AbortError"));
      await Promise.all([integrity.stop(), watching]);
    },
  };
  return { integrity, watch };
}

/** Reuses the list until the archive changes, so that the frequent checks of a small one need no thread of the catalog. */
function rememberedFiles(index: CaptureIndex, fileEvents: FileEvents, blobs: string): WatchParts["files"] {
  let last: { readonly until: Promise<void>; readonly files: readonly CatalogFile[] } | undefined;
  return async function* (signal) {
    const until = fileEvents.next;
    if (last?.until === until) {
      yield last.files;
      return;
    }
    const files: CatalogFile[] = [];
    for (let after: number | undefined = 0; after !== undefined;) {
      const page: FilesOnVolume = await index.read("filesOnVolume", { blobs, after }, signal);
      if (files.length < MAX_REMEMBERED_FILES) files.push(...page.files.map(({ hash, size }) => ({ hash, size })));
      yield page.files;
      after = page.next;
    }
    last = files.length < MAX_REMEMBERED_FILES ? { until, files } : undefined;
  };
}

/** Oldest first, once for each collection that has the file. */
export async function* catalogFilesOf(index: CaptureIndex, signal: AbortSignal): AsyncGenerator<CatalogFile, void> {
  for (let sequence: number | undefined = 0; sequence !== undefined;) {
    const files: readonly (CatalogFile & { readonly sequence: number })[] = await index.read(
      "sizesAfter",
      { sequence, limit: FILES_PER_CALL },
      signal,
    );
    for (const { hash, size } of files) yield { hash, size };
    sequence = files.length < FILES_PER_CALL ? undefined : files.at(-1)?.sequence;
  }
}
