/**
 * Takes the indexes of a restored archive from its snapshot: the catalog before the start, and the full-text index after
 * it. That is only a shortcut. After a failure or a crash at any step, the start builds what is missing from the files.
 */
import { createReadStream } from "node:fs";
import { rename, rm } from "node:fs/promises";
import { createInterface } from "node:readline";
import Type from "typebox";
import { READ_ONLY } from "../../../archive/bucket/access.ts";
import type { Bucket } from "../../../archive/bucket/bucket.ts";
import { openBucket } from "../../../archive/bucket/open-bucket.ts";
import type { RewoundCatalog } from "../../../archive/catalog/rewind.ts";
import { DatabaseCopier } from "../../../archive/storage/database-copy.ts";
import type { NodeConfig } from "../../../contract/config/config-schema.ts";
import { dataFiles } from "../../../platform/config/data-files.ts";
import { readIfExists, writeDurably } from "../../../platform/files/durable-file.ts";
import { syncFolder } from "../../../platform/files/folder-sync.ts";
import type { Logger } from "../../../platform/observability/logging.ts";
import { parseReport } from "../../backup/requests.ts";
import { ATTEMPTS, downloadWithRetries } from "../snapshots/download-part.ts";
import type { MarkLine } from "../snapshots/snapshot-marks.ts";
import { PartSchema, type SnapshotRecord } from "../snapshots/snapshot-record.ts";

interface Target {
  readonly config: NodeConfig;
  readonly logger: Pick<Logger, "info" | "warn">;
}

interface Source extends Target {
  readonly bucket: Pick<Bucket, "read">;
  readonly record: SnapshotRecord;
}

export interface PreparedCatalog extends RewoundCatalog {
  /** Call it once the journal is in place: without that, the catalog would show files without their restrictions. */
  readonly install: () => Promise<void>;
}

/** `epoch`: of the catalog to which the text belongs. */
const PendingTextSchema = Type.Object({ epoch: Type.String(), part: PartSchema });

async function unlessUnusable<T>(
  { logger }: Target,
  signal: AbortSignal,
  use: () => Promise<T>,
): Promise<T | undefined> {
  try {
    return await use();
  } catch (error) {
    signal.throwIfAborted();
    logger.warn({ err: error }, "a part of the index snapshot cannot be used; reading the files instead");
    return undefined;
  }
}

/** The `ETag` with which each object was verified, by key. */
export function verifiedEtags(source: Source, signal: AbortSignal): Promise<ReadonlyMap<string, string> | undefined> {
  return unlessUnusable(source, signal, async () => {
    const path = `${dataFiles(source.config.dataDir).incoming}/marks.ndjson`;
    await downloadWithRetries(source.bucket, source.record.marks, path, signal);
    const etags = new Map<string, string>();
    for await (const text of createInterface({ input: createReadStream(path) })) {
      const line = JSON.parse(text) as MarkLine;
      if ("etag" in line) etags.set(line.key, line.etag);
    }
    return etags;
  });
}

/** @param restored - the path of the journal, and the hashes of its files that are nowhere */
export function prepareCatalog(
  source: Source,
  restored: { readonly journal: string; readonly missing: readonly string[] },
  signal: AbortSignal,
): Promise<PreparedCatalog | undefined> {
  const { config, bucket, record } = source;
  const { incoming, catalog, restoringText } = dataFiles(config.dataDir);
  // A start empties this folder.
  const file = `${incoming}/catalog.db`;
  return unlessUnusable(source, signal, async () => {
    await downloadWithRetries(bucket, record.catalog, file, signal);
    await using copier = new DatabaseCopier();
    const rewound = await copier.run("rewindCatalog", { file, ...restored }, signal);
    const install = async (): Promise<void> => {
      await replaceDatabase(config, file, catalog);
      if (record.fullText === undefined || config.openSearch?.embeddedIndex === "Delete") return;
      await writeDurably(restoringText, JSON.stringify({ epoch: rewound.epoch, part: record.fullText }));
    };
    return { ...rewound, install };
  });
}

/** Call it while the full-text index is closed. @throws the signal's reason; the next start then begins again */
export async function restoreText(
  target: Target & { readonly mayStartEarly: boolean },
  epoch: string,
  signal: AbortSignal,
): Promise<void> {
  const { config, logger } = target;
  const { incoming, fullText, restoringText } = dataFiles(config.dataDir);
  await unlessUnusable(target, signal, async () => {
    const pending = parseReport(PendingTextSchema, await readIfExists(restoringText));
    if (pending?.epoch !== epoch || config.objectStore === undefined) return;
    await using bucket = await openBucket(config.objectStore, READ_ONLY);
    const file = `${incoming}/fulltext.db`;
    const attempts = target.mayStartEarly ? ATTEMPTS.inBackground : ATTEMPTS.atStart;
    await downloadWithRetries(bucket, pending.part, file, signal, attempts);
    await replaceDatabase(config, file, fullText);
    logger.info("restored the full-text index from the snapshot");
  });
  await rm(restoringText, { force: true });
}

async function replaceDatabase({ dataDir }: NodeConfig, from: string, to: string): Promise<void> {
  for (const suffix of ["", "-wal", "-shm"]) await rm(`${to}${suffix}`, { force: true });
  await syncFolder(dataDir);
  await rename(from, to);
  await syncFolder(dataDir);
}
