/**
 * Faults of the bucket that holds an archive's files must never lose a file or cause a wrong response.
 *
 * @module-tag system
 */
import { randomBytes } from "node:crypto";
import { expect, test } from "vitest";
import { exportedPackage } from "../../testkit/clients/exported-package.ts";
import { runNodeCommand } from "../../testkit/clients/node-command.ts";
import { type SampleFile, sampleFile } from "../../testkit/clients/uploads.ts";
import {
  archiveWithBucket,
  BUCKET_WAIT,
  bucketSetup,
  expectServedIntact,
} from "../../testkit/nodes/archive-with-bucket.ts";
import { isOnVolume } from "../../testkit/nodes/stored-files.ts";
import { S3_PROGRAM } from "../../testkit/servers/s3-service.ts";
import { waitUntil } from "../../testkit/wait-until.ts";

const sample = (name: string) => sampleFile({ name, pages: 1, padding: randomBytes(300_000) });

test.skipIf(S3_PROGRAM === undefined)("an unavailable bucket is detected without any upload", async () => {
  await using place = await bucketSetup();
  place.away(true);
  await using world = await archiveWithBucket(place);
  await using _node = await world.start();
  await waitUntil(
    "the complaint",
    async () => (await world.configured.status()).objectStore?.isWell === false,
    BUCKET_WAIT,
  );
});

test.skipIf(S3_PROGRAM === undefined)(
  "neither an unavailable bucket nor a kill loses a file",
  { tags: "full" },
  async () => {
    await using place = await bucketSetup();
    await using world = await archiveWithBucket(place);
    const kept = sample("kept");
    const gone = sample("gone");
    const late = sample("late");
    {
      await using node = await world.start();
      for (const { bytes } of [kept, gone]) expect((await node.archive.upload(bytes)).status).toBe(201);
      for (const file of [kept, gone]) await world.offloaded(file);
      place.away(true);
    }
    await using node = await world.start();
    const refused = await node.archive.content(kept.sha256);
    expect(refused).toMatchObject({ status: 503, json: { code: "bucket-unavailable", retryable: true } });
    expect(refused.headers["retry-after"]).toBe("30");
    expect((await node.archive.get(`/default/2026id_/${kept.urls[0]}`)).status).toBe(503);
    expect(await node.archive.search(kept.word)).toEqual(kept.urls);
    expect((await node.archive.upload(late.bytes)).status).toBe(201);
    expect((await node.archive.withdraw(gone.sha256)).status).toBe(204);
    await waitUntil(
      "the complaint",
      async () => (await world.configured.status()).objectStore?.isWell === false,
      BUCKET_WAIT,
    );
    expect((await world.configured.status()).objectStore?.message).toMatch(/cannot be reached/);
    await expectServedIntact(node, late);
    expect(await place.s3.get(node.object(gone))).toEqual(gone.bytes);
    const rebuilding = ["rebuild", "--data", world.dataDir, "--config", world.configured.configFile];
    await node.kill();
    // Without the bucket, an index would lack the files stored there.
    const refusedToRebuild = await runNodeCommand(...rebuilding);
    expect(refusedToRebuild.exitCode).toBe(3);
    expect(refusedToRebuild.stderr).toContain("bucket");
    place.away(false);
    expect(await runNodeCommand(...rebuilding)).toMatchObject({ exitCode: 0 });
    await using again = await world.start();
    await world.offloaded(late);
    for (const file of [kept, late]) await expectServedIntact(again, file);
    await expect(place.s3.get(node.object(gone))).rejects.toThrow("404");
    expect((await again.archive.content(gone.sha256)).status).toBe(410);
  },
);

test.skipIf(S3_PROGRAM === undefined)("a node killed during an upload to the bucket resumes it", async () => {
  await using place = await bucketSetup();
  await using world = await archiveWithBucket(place);
  const files: SampleFile[] = [];
  for (const name of ["one", "two", "three"]) {
    const file = sample(name);
    files.push(file);
    await using node = await world.start();
    expect((await node.archive.upload(file.bytes)).status).toBe(201);
    const isSent = () =>
      place.s3.get(node.object(file)).then(
        () => true,
        () => false,
      );
    await waitUntil("the object", isSent, { ...BUCKET_WAIT, everyMs: 1 });
    await node.kill();
  }
  await using node = await world.start();
  for (const file of files) {
    await world.offloaded(file);
    await expectServedIntact(node, file);
  }
});

test.skipIf(S3_PROGRAM === undefined)(
  "an object that was replaced or deleted is never served, and can be uploaded again",
  async () => {
    await using place = await bucketSetup();
    await using world = await archiveWithBucket(place);
    const replaced = sample("replaced");
    const deleted = sample("deleted");
    const files = [replaced, deleted];
    {
      await using node = await world.start();
      for (const { bytes } of files) expect((await node.archive.upload(bytes)).status).toBe(201);
      for (const file of files) await world.offloaded(file);
      const other = Buffer.from(replaced.bytes);
      other.write("other", 1_000);
      await place.s3.put(node.object(replaced), other);
      await place.s3.remove(node.object(deleted));
    }
    const rebuilding = ["rebuild", "--data", world.dataDir, "--config", world.configured.configFile];
    const named = expect.stringContaining("2 files are lost or cannot be read") as string;
    expect(await runNodeCommand(...rebuilding)).toMatchObject({ exitCode: 1, stderr: named });
    await using node = await world.start();
    const whole = sample("whole");
    expect((await node.archive.upload(whole.bytes)).status).toBe(201);
    const resources = [{ hash: `sha256:${whole.sha256}` }, {}, {}, {}];
    expect((await exportedPackage(node.webUrl)).description).toMatchObject({ missing: [{}, {}], resources });
    for (const file of files) {
      const refused = await node.archive.content(file.sha256);
      expect(refused).toMatchObject({ status: 503, json: { code: "storage-unavailable" } });
      expect(refused.text).toContain("upload the file again");
      expect((await node.archive.upload(file.bytes)).status).toBe(200);
      // Also its captures, which the rebuild could not read.
      await expectServedIntact(node, file);
    }
    // A new file makes the node check the bucket immediately.
    expect((await node.archive.upload(sample("next").bytes)).status).toBe(201);
    await waitUntil(
      "both to be in the bucket again",
      () => files.every((file) => !isOnVolume(world.dataDir, file)),
      BUCKET_WAIT,
    );
    for (const file of files) expect(await place.s3.get(node.object(file))).toEqual(file.bytes);
  },
);
