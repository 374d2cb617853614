/**
 * A real S3 service that accepts archive files, but rejects index snapshots.
 *
 * @module-tag full
 */
import { readFile, writeFile } from "node:fs/promises";
import { expect, test } from "vitest";
import { dataFiles } from "../../../node/src/platform/config/data-files.ts";
import { sampleFile } from "../../testkit/clients/uploads.ts";
import { archiveWithBucket, BUCKET_WAIT } from "../../testkit/nodes/archive-with-bucket.ts";
import { s3Bucket } from "../../testkit/servers/s3-bucket.ts";
import { s3Proxy } from "../../testkit/servers/s3-proxy.ts";
import { S3_PROGRAM } from "../../testkit/servers/s3-service.ts";
import { waitUntil } from "../../testkit/wait-until.ts";

// The node's retries take half a minute.
test.skipIf(S3_PROGRAM === undefined)(
  "a snapshot that cannot be written is reported as SnapshotFailed until a retry succeeds",
  async () => {
    await using s3 = await s3Bucket();
    await using proxy = await s3Proxy(s3.endpoint);
    const objectStore = { endpoint: proxy.endpoint, bucket: s3.name, credentials: s3.secrets.all, freePercent: 100 };
    await using world = await archiveWithBucket({ objectStore });
    const { configFile, status } = world.configured;
    const primary = { name: "archive-0", url: "https://127.0.0.1:1" };
    await writeFile(configFile, JSON.stringify({ ...JSON.parse(await readFile(configFile, "utf8")), primary }));
    // This file exists once a reader has requested a snapshot.
    const snapshotFile = dataFiles(world.dataDir).snapshot;
    await writeFile(snapshotFile, "{}");
    proxy.fault = (request) => (/^PUT .*\/snapshots\//.test(request) ? "reject" : undefined);
    await using node = await world.start();
    expect((await node.archive.upload(sampleFile({ name: "accepted", pages: 2 }).bytes)).status).toBe(201);

    await waitUntil("the failure", async () => (await status()).objectStore?.reason === "SnapshotFailed", BUCKET_WAIT);
    expect((await status()).objectStore).toMatchObject({
      isWell: false,
      message: expect.stringContaining("503") as unknown,
    });
    proxy.release();
    await waitUntil("the recovery", async () => (await status()).objectStore?.isWell, BUCKET_WAIT);
    expect(JSON.parse(await readFile(snapshotFile, "utf8"))).toHaveProperty("current.snapshot.id");
  },
);
