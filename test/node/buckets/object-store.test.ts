/**
 * An archive whose files are in a real S3 bucket, and on the volume only until they are uploaded.
 *
 * @module-tag system
 */

import { randomBytes } from "node:crypto";
import { cp } from "node:fs/promises";
import { expect, test } from "vitest";
import { FULL_ACCESS } from "../../../node/src/archive/bucket/access.ts";
import { openBucket } from "../../../node/src/archive/bucket/open-bucket.ts";
import { fingerprint } from "../../../node/src/archive/bucket/send-file.ts";
import { exportedPackage } from "../../testkit/clients/exported-package.ts";
import { runCommandInProcess, runNodeCommand } from "../../testkit/clients/node-command.ts";
import { sampleFile } from "../../testkit/clients/uploads.ts";
import {
  archiveWithBucket,
  BUCKET_WAIT,
  bucketSetup,
  expectServedIntact,
} from "../../testkit/nodes/archive-with-bucket.ts";
import { S3_PROGRAM } from "../../testkit/servers/s3-service.ts";
import { tempDir } from "../../testkit/temp-dir.ts";
import { waitUntil } from "../../testkit/wait-until.ts";

const MIB = 1024 ** 2;

/** The same as when the file is read from the volume. */
async function* chunksOf(bytes: Buffer): AsyncGenerator<Buffer, void> {
  for (let at = 0; at < bytes.length; at += MIB) yield bytes.subarray(at, at + MIB);
}

test.skipIf(S3_PROGRAM === undefined)("files are evicted from the volume and read from the bucket", async () => {
  await using place = await bucketSetup();
  await using world = await archiveWithBucket(place);
  await using bucket = await openBucket(place.objectStore, FULL_ACCESS);
  const small = sampleFile({ name: "small", pages: 2, padding: randomBytes(20_000) });
  // Large enough for a multipart upload.
  const large = sampleFile({ name: "large", pages: 3, padding: randomBytes(3 * MIB) });
  const unwanted = sampleFile({ name: "unwanted", pages: 1, padding: randomBytes(20_000) });
  {
    await using node = await world.start();
    // Simulates corruption in the bucket.
    await place.s3.put(node.object(small), Buffer.alloc(small.bytes.length));
    for (const { bytes } of [small, large]) expect((await node.archive.upload(bytes)).status).toBe(201);
    for (const file of [small, large]) {
      await world.offloaded(file);
      // A file whose object has different metadata must be read back before it is evicted.
      const key = node.object(file).slice("files-of/".length);
      const object = await bucket.find(key, AbortSignal.timeout(10_000));
      const { etag } = await fingerprint(chunksOf(file.bytes), file.bytes.length);
      expect(object?.etag.replaceAll('"', "")).toBe(etag);
      expect(Buffer.compare(await place.s3.get(node.object(file)), file.bytes)).toBe(0);
      await expectServedIntact(node, file);
    }
    expect((await exportedPackage(node.webUrl)).verifiedRecords).toBe(5);
    expect((await node.archive.upload(small.bytes)).status).toBe(200);
    expect((await world.configured.status()).objectStore).toEqual({ isWell: true });
    await node.archive.upload(unwanted.bytes);
    await world.offloaded(unwanted);
  }
  const withdrawn = await runCommandInProcess("withdraw", unwanted.sha256, "--erase", "--data", world.dataDir);
  expect(withdrawn).toMatchObject({
    exitCode: 0,
    stderr:
      "archive-node: warning: promised and last copies were not checked, because the node is stopped\n" +
      "archive-node: warning: read replicas, if there are any, lack this change until the node runs again\n",
  });
  const rebuilt = await runNodeCommand("rebuild", "--data", world.dataDir, "--config", world.configured.configFile);
  expect(rebuilt.exitCode).toBe(0);
  expect(rebuilt.stdout).toContain("rebuilt: 2 files, 5 captures");
  await using node = await world.start();
  for (const file of [small, large]) {
    await expectServedIntact(node, file);
    await node.archive.searchable(file.sha256);
    expect(await node.archive.search(file.word)).toHaveLength(file.urls.length);
  }
  expect(await node.archive.search(unwanted.word)).toEqual([]);
});

test.skipIf(S3_PROGRAM === undefined)("backups include files that are only in the bucket", async () => {
  await using place = await bucketSetup();
  const { all } = place.s3.secrets;
  const file = sampleFile({ name: "kept", pages: 2, padding: randomBytes(6 * MIB) });
  await using world = await archiveWithBucket(place);
  {
    await using node = await world.start();
    expect((await node.archive.upload(file.bytes)).status).toBe(201);
    await world.offloaded(file);
  }
  {
    await using withBackups = await archiveWithBucket(place, { dataDir: world.dataDir, backup: { destination: all } });
    await using _node = await withBackups.start();
    const { status } = withBackups.configured;
    await waitUntil("the backup", async () => (await status()).backup?.result === "Succeeded", BUCKET_WAIT);
  }
  await using restored = await archiveWithBucket(place, { restoreFrom: all });
  await using node = await restored.start();
  await expectServedIntact(node, file);
});

test.skipIf(S3_PROGRAM === undefined)(
  "nodes with one bucket and one prefix do not touch each other's files",
  async () => {
    await using place = await bucketSetup();
    await using original = await archiveWithBucket(place);
    await using folder = await tempDir("copied-volume");
    const file = sampleFile({ name: "shared", pages: 1, padding: randomBytes(300_000) });
    {
      await using node = await original.start();
      expect((await node.archive.upload(file.bytes)).status).toBe(201);
      await original.offloaded(file);
    }
    // A volume created from a snapshot: its markers refer to objects of the first node.
    await cp(original.dataDir, folder.path, { recursive: true });
    await using copied = await archiveWithBucket(place, { dataDir: folder.path });
    await using first = await original.start();
    await using second = await copied.start();
    const has = (node: typeof first) =>
      place.s3.get(node.object(file)).then(
        (bytes) => bytes.equals(file.bytes),
        () => false,
      );
    await waitUntil("an object of its own", () => has(second), BUCKET_WAIT);
    await waitUntil(
      "the mark to name it",
      async () => (await copied.configured.status()).objectStore?.isWell,
      BUCKET_WAIT,
    );
    expect((await first.archive.withdraw(file.sha256)).status).toBe(204);
    // A new file makes the node check the bucket immediately.
    expect((await first.archive.upload(sampleFile({ name: "next", pages: 1 }).bytes)).status).toBe(201);
    await waitUntil("the object of the first to go", async () => !(await has(first)), BUCKET_WAIT);
    await expectServedIntact(second, file);
  },
);
