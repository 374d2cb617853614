/**
 * An archive is backed up to a real S3 bucket, and another one is restored from it.
 *
 * @module-tag system
 */
import { randomBytes } from "node:crypto";
import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { runCommandInProcess, runNodeCommand } from "../../testkit/clients/node-command.ts";
import { NodeArchive, sampleFile } from "../../testkit/clients/uploads.ts";
import { type ConfiguredNode, configuredNode } from "../../testkit/nodes/node-config.ts";
import { startTestNode } from "../../testkit/nodes/node-in-process.ts";
import { s3Bucket } from "../../testkit/servers/s3-bucket.ts";
import { s3Proxy } from "../../testkit/servers/s3-proxy.ts";
import { S3_PROGRAM } from "../../testkit/servers/s3-service.ts";
import { tempDir } from "../../testkit/temp-dir.ts";
import { waitUntil } from "../../testkit/wait-until.ts";

const SOON = { deadlineMs: 120_000 };

const stored = (dataDir: string, hash: string) =>
  join(dataDir, "blobs/sha256", hash.slice(0, 2), hash.slice(2, 4), hash);

async function running(dataDir: string, { configFile }: ConfiguredNode) {
  const cleanUp = new AsyncDisposableStack();
  const node = cleanUp.use(await startTestNode({ dataDir, args: ["--config", configFile] }));
  const archive = cleanUp.use(new NodeArchive(node));
  return { nodeId: node.nodeId, archive, [Symbol.asyncDispose]: () => cleanUp.disposeAsync() };
}

test.skipIf(S3_PROGRAM === undefined)(
  "a new archive is restored with everything that was backed up, and the bucket holds nothing else",
  async () => {
    await using s3 = await s3Bucket();
    await using folder = await tempDir("bucket-backups");
    const first = join(folder.path, "1");
    const second = join(folder.path, "2");
    const third = join(folder.path, "3");
    const small = sampleFile({ name: "small", pages: 2 });
    // Large enough for a multipart upload.
    const large = sampleFile({ name: "large", pages: 2, padding: randomBytes(6 * 1024 ** 2) });
    const gone = sampleFile({ name: "gone", pages: 1 });
    const { all } = s3.secrets;
    const backup = { destination: all, copies: 1 };
    await using withBackups = await configuredNode({ dataDir: first, backup });
    await using withoutBackups = await configuredNode({ dataDir: first });
    const backedUp = async () => (await withBackups.status()).backup?.result === "Succeeded";
    {
      await using node = await running(first, withoutBackups);
      expect((await node.archive.upload(gone.bytes)).status).toBe(201);
    }
    const object = await (async () => {
      await using node = await running(first, withBackups);
      await waitUntil("the first backup", backedUp, SOON);
      for (const { bytes } of [small, large]) expect((await node.archive.upload(bytes)).status).toBe(201);
      expect((await node.archive.withdraw(gone.sha256)).status).toBe(204);
      const name = (hash: string) => `files/${node.nodeId}/${hash}`;
      expect(await s3.get(name(gone.sha256))).toEqual(gone.bytes);
      // The next backup is due in a day.
      expect(await runNodeCommand("backup", "--data", first)).toMatchObject({ exitCode: 0, stderr: "" });
      return name;
    })();
    expect(await s3.get(object(large.sha256))).toEqual(large.bytes);
    await expect(s3.get(object(gone.sha256))).rejects.toThrow("404");

    // Like a volume that was retained after an empty archive was deleted.
    await using empty = await configuredNode({ dataDir: second });
    await (await running(second, empty))[Symbol.asyncDispose]();
    await using restoring = await configuredNode({ dataDir: second, restoreFrom: all });
    {
      await using node = await running(second, restoring);
      for (const { sha256, bytes, urls } of [small, large]) {
        expect(await node.archive.cdx(urls[0] ?? "")).toHaveLength(1);
        expect(await readFile(stored(second, sha256))).toEqual(bytes);
      }
      expect(await node.archive.hashes()).toHaveLength(2);
      expect((await node.archive.upload(gone.bytes)).status).toBe(409);
    }
    // An existing archive is left unchanged, whatever the bucket holds.
    await s3.put(object(small.sha256), Buffer.from("damaged"));
    await (await running(second, restoring))[Symbol.asyncDispose]();
    await using refused = await configuredNode({ dataDir: third, restoreFrom: all });
    await expect(running(third, refused)).rejects.toThrow(`${small.sha256} of the backup is damaged`);

    // A file that the bucket lost is reported until it is uploaded again, also across restarts.
    await s3.remove(object(small.sha256));
    const isTold = async () => (await refused.status()).message.includes(`lacks 1 files, such as ${small.sha256}`);
    await (await running(third, refused))[Symbol.asyncDispose]();
    await using again = await running(third, refused);
    await waitUntil("the file to be named after a restart", isTold, SOON);
    expect((await again.archive.upload(small.bytes)).status).toBe(201);
    await waitUntil("it to be named no more", async () => !(await isTold()), SOON);
  },
);

test.skipIf(S3_PROGRAM === undefined)("a backup and a restore that hang can be cancelled and repeated", async () => {
  await using s3 = await s3Bucket();
  await using proxy = await s3Proxy(s3.endpoint);
  await writeFile(join(s3.secrets.all, "endpoint"), proxy.endpoint);
  await using folder = await tempDir("cancelled-backup");
  await using configured = await configuredNode({ dataDir: folder.path, backup: { destination: s3.secrets.all } });
  await using node = await running(folder.path, configured);
  const run = (...args: string[]) => runCommandInProcess(...args, "--data", folder.path);
  await waitUntil("the first backup", async () => (await configured.status()).backup?.result === "Succeeded", SOON);
  const file = sampleFile({ name: "late", pages: 1 });
  await node.archive.upload(file.bytes);

  for (const task of ["backup", "restore"]) {
    proxy.fault = (request) => (task === "restore" || request.includes(file.sha256) ? "hang" : undefined);
    await run("call", `${task}-start`);
    await waitUntil("a request to hang", () => proxy.held.length > 0, SOON);
    const status = async () => (await run("call", `${task}-status`)).stdout;
    expect(await status()).toMatch(/running/i);
    expect((await run(task, "cancel")).stdout).toBe(`${task} cancelled\n`);
    await waitUntil("its end", async () => (await status()).includes(`the ${task} was cancelled`), SOON);
    expect(await run(task, "cancel")).toMatchObject({ exitCode: 0, stdout: `no ${task} is running\n` });
    proxy.release();
    expect(await run(task)).toMatchObject({ exitCode: 0 });
  }
  expect(await s3.get(`files/${node.nodeId}/${file.sha256}`)).toEqual(file.bytes);
});
