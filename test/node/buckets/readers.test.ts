/**
 * Read replicas of an archive whose files are in a bucket of a real S3 service.
 *
 * @module-tag full
 */
import { randomBytes } from "node:crypto";
import { rm } from "node:fs/promises";
import { gunzipSync } from "node:zlib";
import { describe, expect, test } from "vitest";
import { runCommandInProcess } from "../../testkit/clients/node-command.ts";
import { type NodeArchive, type SampleFile, sampleFile } from "../../testkit/clients/uploads.ts";
import { archiveWithBucket, offloaded } from "../../testkit/nodes/archive-with-bucket.ts";
import { membersWithBucket } from "../../testkit/nodes/members-with-bucket.ts";
import { isOnVolume } from "../../testkit/nodes/stored-files.ts";
import { s3Bucket } from "../../testkit/servers/s3-bucket.ts";
import { s3Proxy } from "../../testkit/servers/s3-proxy.ts";
import { S3_PROGRAM } from "../../testkit/servers/s3-service.ts";
import { waitUntil } from "../../testkit/wait-until.ts";

const SOON = { deadlineMs: 90_000 };
const signal = () => AbortSignal.timeout(SOON.deadlineMs);
/** Large enough to be evicted. */
const fileNamed = (name: string) => sampleFile({ name, pages: 2, padding: randomBytes(20_000) });
const isOfSnapshot = (text: string) => text.includes("/snapshots/");

async function stored(archive: NodeArchive, ...files: readonly SampleFile[]): Promise<void> {
  for (const { bytes } of files) expect((await archive.upload(bytes)).status).toBe(201);
  for (const { sha256 } of files) await archive.searchable(sha256);
}

async function expectServed(archive: NodeArchive, { urls: [url = ""], word, sha256 }: SampleFile): Promise<void> {
  await archive.searchable(sha256);
  expect(await archive.search(word)).toHaveLength(2);
  expect((await archive.get(`/default/2026id_/${url}`)).text).toContain(`on ${url}</p>`);
}

describe.skipIf(S3_PROGRAM === undefined)("an archive with a bucket", () => {
  test("a replica starts from a snapshot although both members are killed, follows, and only reads the bucket", async () => {
    await using archive = await membersWithBucket(2);
    const first = await archive.member(0);
    const second = await archive.member(1);
    const old = fileNamed("old");
    const secret = fileNamed("secret");
    const later = fileNamed("later");
    const small = sampleFile({ name: "small", pages: 2 });
    let primary = await first.start();
    await stored(primary, old, secret, small);
    await offloaded(first.dataDir, old);

    // The primary is killed in the middle of the snapshot, and the replica in the middle of its download.
    first.proxy.fault = (request) => (/^PUT .*journal/.test(request) ? "hang" : undefined);
    second.proxy.fault = (request) => (/^GET .*marks/.test(request) ? "hang" : undefined);
    const killing = new AbortController();
    const killed = second.start({ killed: killing.signal }).catch(() => "killed");
    await waitUntil("half a snapshot", () => first.proxy.held.length > 0, SOON);
    await primary.node.kill();
    first.proxy.fault = () => undefined;
    primary = await first.start();
    await waitUntil("half a download", () => second.proxy.held.length > 0, SOON);
    killing.abort();
    expect(await killed).toBe("killed");
    const snapshot = (await archive.keys()).filter(isOfSnapshot);
    expect(snapshot).toHaveLength(4);

    // A file of the snapshot is withdrawn while the replica downloads it.
    const starting = second.start({ objectStore: { freePercent: 1 } });
    await waitUntil("another download", () => second.proxy.held.length > 1, SOON);
    first.proxy.fault = (request) => (request.startsWith("DELETE") && isOfSnapshot(request) ? "hang" : undefined);
    expect((await primary.withdraw(secret.sha256)).status).toBe(204);
    second.proxy.release();
    const replica = await starting;
    first.proxy.release();
    expect(await replica.search(secret.word)).toEqual([]);
    expect(await replica.cdx(secret.urls[0] ?? "")).toEqual([]);
    expect(await replica.search(old.word)).toHaveLength(2);
    expect(second.proxy.requests.filter((request) => /[0-9a-f]{64}\/[0-9a-f]{64}/.test(request))).toEqual([]);
    expect([old, small].map((file) => isOnVolume(second.dataDir, file))).toEqual([false, false]);
    for (const file of [old, small]) await expectServed(replica, file);

    const command = (...args: readonly string[]) => runCommandInProcess(...args, "--data", second.dataDir);
    expect(await command("token", "list", "--json")).toEqual({ exitCode: 0, stdout: "[]\n", stderr: "" });
    expect(await command("verify")).toMatchObject({
      exitCode: 0,
      stdout: expect.stringContaining(" 0 found") as unknown,
    });

    // A file that is read often is cached, and a new one comes from the primary while the bucket lacks it.
    for (let read = 0; read < 3; read += 1) expect((await replica.content(old.sha256)).status).toBe(200);
    await waitUntil("the cached file", () => isOnVolume(second.dataDir, old), SOON);
    first.proxy.fault = (request) => (request.startsWith("PUT") && request.includes(later.sha256) ? "hang" : undefined);
    await stored(replica, later);
    await expectServed(replica, later);
    first.proxy.release();

    const replaced = await waitUntil(
      "a snapshot in the place of that with the withdrawn file",
      async () => {
        const keys = (await archive.keys()).filter(isOfSnapshot);
        return keys.length === 4 && keys.every((key) => !snapshot.includes(key)) && keys;
      },
      SOON,
    );
    for (const key of replaced) {
      const object = await archive.bucket.find(key, signal());
      const content = object && gunzipSync(Buffer.concat(await archive.bucket.read(object, signal()).toArray()));
      expect(content?.includes(secret.word)).toBe(false);
    }
    expect(second.proxy.requests.filter((request) => !request.startsWith("GET "))).toEqual([]);
  });

  test("a replica with all files evicts them when a bucket is added, and gives the primary its journal back", async () => {
    await using archive = await membersWithBucket(2);
    const first = await archive.member(0);
    const second = await archive.member(1);
    const before = fileNamed("before");
    const meanwhile = fileNamed("meanwhile");
    const rewritten = fileNamed("rewritten");
    let primary = await first.start({ objectStore: null });
    await stored(primary, before, rewritten);
    // As in a rolling update, the replica has the bucket before the primary.
    let replica = await second.start();
    await expectServed(replica, before);
    expect(isOnVolume(second.dataDir, before)).toBe(true);
    await replica.node.kill();
    await primary.node.kill();
    primary = await first.start();
    await stored(primary, meanwhile);
    await offloaded(first.dataDir, meanwhile);
    replica = await second.start();
    for (const file of [before, meanwhile, rewritten]) await offloaded(second.dataDir, file);
    for (const file of [before, meanwhile]) await expectServed(replica, file);

    // Other bytes in the bucket are never served. The primary got the file again, which the journal does not show.
    await offloaded(first.dataDir, rewritten);
    const key = (await archive.keys()).find((one) => one.endsWith(rewritten.sha256)) ?? "";
    first.proxy.fault = (request) => (request.includes(rewritten.sha256) ? "hang" : undefined);
    await archive.bucket.write(key, ReadableStream.from([Buffer.alloc(rewritten.bytes.length)]), signal());
    expect((await primary.upload(rewritten.bytes)).status).toBe(200);
    expect((await replica.get(`/default/2026id_/${rewritten.urls[0]}`)).status).toBe(503);
    await waitUntil("the file from the primary", () => isOnVolume(second.dataDir, rewritten), SOON);
    await expectServed(replica, rewritten);

    await primary.node.kill();
    await rm(first.dataDir, { recursive: true });
    first.proxy.fault = () => undefined;
    primary = await first.start({ objectStore: { freePercent: 1 } });
    for (const file of [before, meanwhile, rewritten]) await expectServed(primary, file);
    expect([before, rewritten].map((file) => isOnVolume(first.dataDir, file))).toEqual([false, true]);
    expect(second.proxy.requests.filter((request) => !request.startsWith("GET "))).toEqual([]);
  });

  test("a service that rejects requests or is slow is reported, and no acknowledged file is lost", async () => {
    await using s3 = await s3Bucket();
    await using proxy = await s3Proxy(s3.endpoint);
    const objectStore = { endpoint: proxy.endpoint, bucket: s3.name, credentials: s3.secrets.all, freePercent: 100 };
    await using world = await archiveWithBucket({ objectStore });
    const status = async () => (await world.configured.status()).objectStore;
    const rejected = fileNamed("rejected");
    const slow = fileNamed("slow");
    proxy.fault = () => "reject";
    await using node = await world.start();
    await stored(node.archive, rejected);
    await waitUntil("the failure", async () => (await status())?.message?.includes("503"), SOON);
    expect(await status()).not.toHaveProperty("reason");
    proxy.fault = () => "hang";
    await stored(node.archive, slow);
    await waitUntil("the slowness", async () => (await status())?.reason === "Slow", SOON);
    for (const file of [rejected, slow]) await expectServed(node.archive, file);
    await node.kill();
    proxy.fault = () => undefined;
    await using next = await world.start();
    for (const file of [rejected, slow]) {
      await world.offloaded(file);
      await expectServed(next.archive, file);
    }
    await waitUntil("the recovery", async () => (await status())?.isWell, SOON);
  });
});
