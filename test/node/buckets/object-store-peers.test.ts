/**
 * Archives that keep their files in a bucket, and peers that copy from them and repair their files.
 *
 * @module-tag system
 */

import { randomBytes } from "node:crypto";
import { writeFile } from "node:fs/promises";
import { Readable } from "node:stream";
import { Registry } from "prom-client";
import { afterEach, expect, test } from "vitest";
import { FULL_ACCESS } from "../../../node/src/archive/bucket/access.ts";
import { openBucket } from "../../../node/src/archive/bucket/open-bucket.ts";
import { createOffloadMetrics } from "../../../node/src/buckets/offload/metrics.ts";
import { createOffloading } from "../../../node/src/buckets/offload/offloading.ts";
import { RunningDeletions } from "../../../node/src/buckets/offload/running-deletions.ts";
import type { NodeConfig } from "../../../node/src/contract/config/config-schema.ts";
import { createLogger } from "../../../node/src/platform/observability/logging.ts";
import type { Archive } from "../../../node/src/start/archive/open-archive.ts";
import { sampleFile } from "../../testkit/clients/uploads.ts";
import { configOf, storeFile } from "../../testkit/components/archive-in-process.ts";
import {
  DEADLINE_MS,
  eventually,
  holder,
  PEER,
  PUBLIC,
  puller,
  stopArchives,
  untilPolicyLine,
} from "../../testkit/components/pulling-archive.ts";
import { bucketSetup, objectOf, offloaded } from "../../testkit/nodes/archive-with-bucket.ts";
import { S3_PROGRAM } from "../../testkit/servers/s3-service.ts";
import { tempDir } from "../../testkit/temp-dir.ts";

const MIB = 1024 ** 2;
const OWN = "c".repeat(64);

afterEach(stopArchives);

async function offloading(config: NodeConfig, { services }: Archive, nodeId: string) {
  const component = createOffloading({
    config,
    services,
    deletions: new RunningDeletions(services.offloads),
    logger: createLogger("error", "test"),
    identity: () => ({ nodeId, moves: [] }),
    metrics: () => createOffloadMetrics(new Registry()),
  });
  await component.start(AbortSignal.timeout(DEADLINE_MS));
  return { ...component, [Symbol.asyncDispose]: async () => component.stop(AbortSignal.timeout(DEADLINE_MS)) };
}

async function contentOf({ services }: Archive, hash: string): Promise<Buffer> {
  const chunks: Uint8Array[] = [];
  for await (const chunk of await services.stored.read(hash)) chunks.push(chunk);
  return Buffer.concat(chunks);
}

test.skipIf(S3_PROGRAM === undefined)("a peer copies a file that its holder has in the bucket only", async () => {
  await using place = await bucketSetup();
  const a = await holder(PUBLIC, PEER, { objectStore: place.objectStore });
  const file = sampleFile({ name: "far", pages: 2, padding: randomBytes(5 * MIB) });
  await storeFile(a.archive, "default", file.bytes);
  await using _ = await offloading(a.config, a.archive, OWN);
  await offloaded(a.dir, file);
  const b = await puller({ address: () => a.url });
  await untilPolicyLine(b, ({ held }) => held === 1);
  expect(Buffer.compare(await contentOf(b.archive, file.sha256), file.bytes)).toBe(0);
});

test.skipIf(S3_PROGRAM === undefined)("a rewritten object is recognised by its content", async () => {
  await using place = await bucketSetup();
  await using bucket = await openBucket(place.objectStore, FULL_ACCESS);
  const a = await holder(PUBLIC, PEER, { objectStore: place.objectStore });
  const sample = sampleFile({ name: "anew", pages: 2, padding: randomBytes(6 * MIB) });
  const { bytes, sha256: hash } = sample;
  const file = { hash, size: bytes.length };
  const signal = AbortSignal.timeout(DEADLINE_MS);
  await storeFile(a.archive, "default", bytes);
  await using node = await offloading(a.config, a.archive, OWN);
  await offloaded(a.dir, sample);
  // In two parts, as another program might copy it, so the service reports different metadata for the same bytes.
  await bucket.write(
    `warcs/${OWN}/${hash}`,
    Readable.from([bytes.subarray(0, 5 * MIB), bytes.subarray(5 * MIB)]),
    signal,
  );
  await expect(contentOf(a.archive, hash)).rejects.toMatchObject({ code: "BUCKET_LOST" });
  // A read makes the node verify its content.
  const isWhole = async () => Buffer.compare(await contentOf(a.archive, hash), bytes) === 0;
  await eventually("the file to be read again", () => isWhole().catch(() => false));
  // A damaged copy on the volume is dropped in favour of the one in the bucket.
  await writeFile(a.archive.services.stored.pathOf(hash), "damaged");
  expect(await node.recover(file, signal)).toBe(true);
  expect(Buffer.compare(await contentOf(a.archive, hash), bytes)).toBe(0);
});

test.skipIf(S3_PROGRAM === undefined)("a file whose object was replaced is restored from a peer", async () => {
  await using place = await bucketSetup();
  await using folder = await tempDir("object-store-mended");
  const { objectStore } = place;
  const a = await holder();
  const file = sampleFile({ name: "lost", pages: 2, padding: randomBytes(2 * MIB) });
  await storeFile(a.archive, "default", file.bytes);
  const b = await puller({
    address: () => a.url,
    dataDir: folder.path,
    objectStore,
    checksEveryMs: 100,
    beforeSync: async (archive) => {
      await storeFile(archive, "default", file.bytes);
      await using _ = await offloading({ ...configOf(folder.path, PUBLIC), objectStore }, archive, OWN);
      await offloaded(folder.path, file);
      await place.s3.put(objectOf(OWN, file), Buffer.alloc(file.bytes.length));
      await expect(contentOf(archive, file.sha256)).rejects.toMatchObject({ code: "BUCKET_LOST" });
    },
  });
  await eventually("the copy of the peer", async () => (await contentOf(b.archive, file.sha256)).equals(file.bytes));
  // Before the folder is removed.
  await stopArchives();
});
