/** The parts of an archive that store, parse and list files, with their threads. */
import { Registry } from "prom-client";
import { catalogFiles } from "../../../node/src/archive/catalog/calls.ts";
import { CaptureIndex } from "../../../node/src/archive/catalog/capture-index.ts";
import { ArchiveParser, parseLimits } from "../../../node/src/archive/ingest/archive-parser.ts";
import { createIngestService } from "../../../node/src/archive/ingest/ingest-service.ts";
import { createIngestMetrics } from "../../../node/src/archive/ingest/metrics.ts";
import { DamagedFiles } from "../../../node/src/archive/integrity/damaged-files.ts";
import { createFileBlobStore } from "../../../node/src/archive/storage/file-blob-store.ts";
import { dataFiles } from "../../../node/src/platform/config/data-files.ts";

export async function openIngestingArchive(dataDir: string, limitsOf = parseLimits) {
  const blobs = createFileBlobStore({ dataDir, reserveBytes: 0 });
  await blobs.prepare();
  const index = new CaptureIndex({ files: catalogFiles(dataDir), readers: 1, onDamage: () => {} });
  await index.open(new AbortController().signal);
  const parser = new ArchiveParser(1, { blobs: dataFiles(dataDir).blobs }, limitsOf);
  const ingest = createIngestService({
    blobs,
    room: { check: async () => {}, admit: async () => new DisposableStack() },
    parser,
    spoolFolder: dataFiles(dataDir).incoming,
    metrics: createIngestMetrics(new Registry()),
    index,
    integrity: {
      damaged: new DamagedFiles(
        "unused",
        () => 0,
        () => {},
      ),
      replaced: async () => {},
    },
    committed: () => {},
    afterCommit: async () => {},
    beforeCommit: async () => {},
    onUnfinished: () => {},
    noteLonger: async () => {},
    withdrawn: () => {},
    onCleanupFailed: () => {},
    now: () => new Date(),
    monotonicMs: () => performance.now(),
  });
  return { blobs, index, parser, ingest };
}
