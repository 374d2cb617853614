/**
 * Backups and the archive's own bucket get files that stay in place only on request.
 *
 * @module-tag system
 */
import { randomBytes } from "node:crypto";
import { expect, test } from "vitest";
import { runCommandInProcess } from "../../testkit/clients/node-command.ts";
import { sendNodeCommand } from "../../testkit/clients/running-node.ts";
import { NodeArchive, type SampleFile, sampleFile } from "../../testkit/clients/uploads.ts";
import { BUCKET_WAIT } from "../../testkit/nodes/archive-with-bucket.ts";
import { membersWithBucket } from "../../testkit/nodes/members-with-bucket.ts";
import { type ConfiguredNodeOptions, configuredNode } from "../../testkit/nodes/node-config.ts";
import { startTestNode } from "../../testkit/nodes/node-in-process.ts";
import { isOnVolume } from "../../testkit/nodes/stored-files.ts";
import { sourceFolder } from "../../testkit/samples/source-folder.ts";
import { s3Bucket } from "../../testkit/servers/s3-bucket.ts";
import { S3_PROGRAM } from "../../testkit/servers/s3-service.ts";
import { tempDir } from "../../testkit/temp-dir.ts";
import { waitUntil } from "../../testkit/wait-until.ts";

const file = (name: string) => sampleFile({ name, pages: 2, padding: randomBytes(20_000) });
const [placed, secret, uploaded] = [file("placed"), file("secret"), file("uploaded")];
const replays = (at: NodeArchive, { urls: [url], word }: SampleFile, status = 200) =>
  waitUntil(
    `${status} for ${word}`,
    async () => (await at.get(`/default/2026id_/${url}`)).status === status,
    BUCKET_WAIT,
  );

async function startNode(options: Omit<ConfiguredNodeOptions, "dataDir">) {
  const cleanUp = new AsyncDisposableStack();
  const dataDir = cleanUp.use(await tempDir("in-place")).path;
  const { configFile, status } = cleanUp.use(await configuredNode({ ...options, dataDir }));
  const node = cleanUp.use(await startTestNode({ dataDir, args: ["--config", configFile] }));
  return {
    ...{ dataDir, status, nodeId: node.nodeId },
    archive: cleanUp.use(new NodeArchive(node)),
    command: (...args: string[]) => runCommandInProcess(...args, "--data", dataDir),
    [Symbol.asyncDispose]: () => cleanUp.disposeAsync(),
  };
}

test.skipIf(S3_PROGRAM === undefined)(
  "a backup says that it leaves them out, and a restore takes them from the source",
  async () => {
    await using s3 = await s3Bucket();
    await using folder = await sourceFolder(placed, secret);
    const sources = [folder.source];
    await using first = await startNode({ sources, backup: { destination: s3.secrets.all } });
    for (const sample of [placed, secret]) await replays(first.archive, sample);
    expect((await first.archive.upload(uploaded.bytes)).status).toBe(201);
    await first.archive.withdraw(secret.sha256);
    expect(await first.command("backup")).toMatchObject({
      exitCode: 0,
      stdout: expect.stringContaining("not included: 1 files that stay in place") as string,
    });
    expect((await first.command("backups")).stdout).toContain("without 1 files that stay in place");
    expect((await first.status()).backup).toMatchObject({
      leftAtSources: 1,
      backups: expect.arrayContaining([expect.objectContaining({ files: 1, leftAtSources: 1 })]) as unknown,
    });
    await expect(s3.get(`files/${first.nodeId}/${placed.sha256}`)).rejects.toThrow("404");

    await using second = await startNode({ sources, restoreFrom: s3.secrets.all });
    await second.command("source", "show", "old", "--wait");
    for (const sample of [placed, uploaded]) await replays(second.archive, sample);
    await replays(second.archive, secret, 404);
    expect(isOnVolume(second.dataDir, placed)).toBe(false);
    await waitUntil(
      "only the key to be lacking",
      async () => /^the identity key is missing[^;]*$/.test((await second.status()).message),
      BUCKET_WAIT,
    );

    await using third = await startNode({});
    expect(await third.command("restore", "--from", s3.secrets.all)).toMatchObject({
      exitCode: 0,
      stdout: expect.stringMatching(/1 files added.*\nnot in the backup: 1 files/) as string,
    });
  },
);

test.skipIf(S3_PROGRAM === undefined)("a backup that includes them is restored without the source", async () => {
  await using s3 = await s3Bucket();
  await using folder = await sourceFolder(placed);
  await using first = await startNode({
    sources: [folder.source],
    backup: { destination: s3.secrets.all, includeInPlace: true },
  });
  await replays(first.archive, placed);
  expect(await first.command("backup")).toMatchObject({
    exitCode: 0,
    stderr: "",
    stdout: expect.not.stringContaining("not included") as string,
  });
  await using second = await startNode({ restoreFrom: s3.secrets.all });
  await replays(second.archive, placed);
});

test.skipIf(S3_PROGRAM === undefined)(
  "the archive's bucket gets them only when they are copied; a cache replica needs none",
  async () => {
    await using folder = await sourceFolder(placed);
    await using members = await membersWithBucket(2, { allowInBrowser: { folders: [folder.path] } });
    const [first, second] = [await members.member(0), await members.member(1)];
    const isInBucket = async ({ sha256 }: SampleFile) => (await members.keys()).some((key) => key.endsWith(sha256));
    const primary = await first.start();
    await sendNodeCommand(first.dataDir, "source-add", folder.source);
    await replays(primary, placed);
    await primary.upload(uploaded.bytes);
    await waitUntil("the later file to be sent", () => isInBucket(uploaded), BUCKET_WAIT);
    const replica = await second.start();
    for (const sample of [placed, uploaded]) await replays(replica, sample);
    expect(await members.keys()).toContainEqual(expect.stringContaining("marks.ndjson"));
    expect([await isInBucket(placed), isOnVolume(second.dataDir, placed)]).toEqual([false, false]);

    await sendNodeCommand(first.dataDir, "collection-copy", { name: "default", copy: true });
    await waitUntil(
      "the copy to move into the bucket",
      async () => (await isInBucket(placed)) && !isOnVolume(first.dataDir, placed),
      BUCKET_WAIT,
    );
    await replays(primary, placed);
  },
);
