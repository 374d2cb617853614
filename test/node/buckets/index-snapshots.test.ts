/**
 * Unusual or damaged index snapshots in a real S3 bucket.
 *
 * @module-tag system
 */
import { existsSync } from "node:fs";
import { rm } from "node:fs/promises";
import { Registry } from "prom-client";
import { expect, test } from "vitest";
import { createOffloadMetrics } from "../../../node/src/buckets/offload/metrics.ts";
import { createOffloading } from "../../../node/src/buckets/offload/offloading.ts";
import { restoreSnapshot } from "../../../node/src/buckets/offload/readers/restore-snapshot.ts";
import { RunningDeletions } from "../../../node/src/buckets/offload/running-deletions.ts";
import { IndexSnapshots } from "../../../node/src/buckets/offload/snapshots/index-snapshots.ts";
import { dataFiles } from "../../../node/src/platform/config/data-files.ts";
import { createLogger } from "../../../node/src/platform/observability/logging.ts";
import { sampleFile } from "../../testkit/clients/uploads.ts";
import { configOf, startedArchive, storeFile } from "../../testkit/components/archive-in-process.ts";
import { PUBLIC } from "../../testkit/components/pulling-archive.ts";
import { s3Bucket } from "../../testkit/servers/s3-bucket.ts";
import { S3_PROGRAM } from "../../testkit/servers/s3-service.ts";
import { tempDir } from "../../testkit/temp-dir.ts";
import { waitUntil } from "../../testkit/wait-until.ts";

const SOON = { deadlineMs: 90_000 };

test.skipIf(S3_PROGRAM === undefined)(
  "a damaged snapshot is replaced, and one without a full-text index works",
  async () => {
    const signal = AbortSignal.timeout(2 * SOON.deadlineMs);
    await using s3 = await s3Bucket();
    await using first = await tempDir("primary");
    await using second = await tempDir("reader");
    await using running = new AsyncDisposableStack();
    const objectStore = { endpoint: s3.endpoint, bucket: s3.name, credentials: s3.secrets.all, freePercent: 1 };
    const config = { ...configOf(first.path, PUBLIC), objectStore };
    const primary = await startedArchive(config);
    running.defer(() => primary.stop(signal));
    const logger = createLogger("error", "test");
    const parts = {
      config,
      services: primary.services,
      deletions: new RunningDeletions(primary.services.offloads),
      logger,
      identity: () => ({ nodeId: "c".repeat(64), moves: [] }),
    };
    const snapshots = new IndexSnapshots({ ...parts, objectStore });
    for (const component of [
      createOffloading({ ...parts, metrics: () => createOffloadMetrics(new Registry()) }),
      snapshots,
    ]) {
      await component.start(signal);
      running.defer(() => component.stop(signal));
    }
    expect(await snapshots.snapshot(undefined, signal)).toEqual({ state: "unneeded" });
    const file = sampleFile({ name: "only", pages: 2 });
    await storeFile(primary, "default", file.bytes);
    await primary.searchable(signal);
    await rm(dataFiles(first.path).fullText);
    const available = async () => {
      const response = await snapshots.snapshot(undefined, signal);
      return response.state === "available" && response.snapshot;
    };
    const damaged = await waitUntil("a snapshot", available, SOON);
    expect(damaged.fullText).toBeUndefined();
    await s3.put(damaged.catalog.key, Buffer.alloc(damaged.catalog.sizeBytes));

    const readOnly = { ...objectStore, credentials: s3.secrets.reading };
    await restoreSnapshot(
      { dataDir: second.path, objectStore: readOnly, primary: snapshots, note: () => {}, logger },
      signal,
    );
    expect(await available()).not.toMatchObject({ id: damaged.id });
    expect(existsSync(dataFiles(second.path).fullText)).toBe(false);
    const reader = await startedArchive({ ...configOf(second.path, PUBLIC), objectStore: readOnly });
    running.defer(() => reader.stop(signal));
    await reader.searchable(signal);
    expect(await reader.services.blobs.blob("default", file.sha256, signal)).toMatchObject({ state: "searchable" });
    expect(
      Buffer.compare(await reader.services.contents.whole({ hash: file.sha256, size: file.bytes.length }), file.bytes),
    ).toBe(0);
  },
);
