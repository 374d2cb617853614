/**
 * What every provider of buckets must do, checked against a real server of each. A new provider adds one line here.
 *
 * @module-tag system
 */
import { randomBytes } from "node:crypto";
import { Readable } from "node:stream";
import { buffer } from "node:stream/consumers";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { type Access, FULL_ACCESS, READ_ONLY } from "../../../node/src/archive/bucket/access.ts";
import type { Bucket, StoredObject } from "../../../node/src/archive/bucket/bucket.ts";
import type { BucketSettings } from "../../../node/src/archive/bucket/bucket-service.ts";
import { initializeFolder, openBucket } from "../../../node/src/archive/bucket/open-bucket.ts";
import type { BucketProvider } from "../../../node/src/contract/config/bucket-fields.ts";
import { throttlingProxy } from "../../testkit/networks/throttling-proxy.ts";
import { startAzurite } from "../../testkit/servers/azurite.ts";
import { type S3Bucket, s3Bucket } from "../../testkit/servers/s3-bucket.ts";
import { S3_PROGRAM } from "../../testkit/servers/s3-service.ts";
import { tempDir } from "../../testkit/temp-dir.ts";

type EmptyBucket = Pick<S3Bucket, "endpoint" | "name" | "secrets">;

const SERVERS: Readonly<Record<BucketProvider, ((cleanUp: AsyncDisposableStack) => Promise<EmptyBucket>) | false>> = {
  S3: S3_PROGRAM !== undefined && (async (cleanUp) => cleanUp.use(await s3Bucket())),
  Azure: async (cleanUp) => cleanUp.use(await startAzurite()).container(),
};

const MIB = 1024 ** 2;
const signal = new AbortController().signal;
const content = (...parts: readonly (string | Buffer)[]) => Readable.from(parts.map((part) => Buffer.from(part)));
const keysOf = (bucket: Bucket, beginning = "") =>
  Readable.from(bucket.list(beginning, signal))
    .map(({ key }: StoredObject) => key)
    .toArray();

async function written(bucket: Bucket, key: string, ...parts: readonly (string | Buffer)[]): Promise<StoredObject> {
  await bucket.write(key, content(...parts), signal);
  const object = await bucket.find(key, signal);
  if (object === undefined) throw new Error(`${key} was not stored`);
  return object;
}

for (const [provider, start] of [...Object.entries(SERVERS), ["Folder", undefined] as const]) {
  describe.skipIf(start === false)(provider, () => {
    const cleanUp = new AsyncDisposableStack();
    let server: EmptyBucket;
    let folder: string | undefined;
    /** `folder-faults.test.ts` has what can go wrong with a folder. */
    const overNetwork = (name: string, run: () => Promise<void>): void => {
      if (start !== undefined) test(name, run);
    };
    beforeAll(async () => {
      if (start === undefined) {
        folder = cleanUp.use(await tempDir("bucket")).path;
        await initializeFolder(folder, signal);
      } else if (start !== false) server = await start(cleanUp);
    });
    afterAll(() => cleanUp.disposeAsync());
    const open = (prefix: string, changed: Partial<BucketSettings> = {}, access: Access = FULL_ACCESS) => {
      if (folder !== undefined) return openBucket({ folder, prefix }, access);
      const place = { provider: provider as BucketProvider, endpoint: server.endpoint, bucket: server.name };
      return openBucket({ ...place, prefix, credentials: server.secrets.all, ...changed }, access);
    };

    test("objects are listed in key order, below the prefix only, with any character in their keys", async () => {
      await using bucket = await open("of a+b/");
      await using neighbour = await open("of a+bc/");
      const keys = ["a/1", "a/10", "b", "ä (1)+&=%2F'~*!/#?.warc.gz"];
      for (const key of keys.toReversed()) {
        expect(String(await buffer(bucket.read(await written(bucket, key, key), signal)))).toBe(key);
      }
      await written(neighbour, "other", "content");
      expect(await keysOf(bucket)).toEqual(keys);
      expect(await keysOf(bucket, "a/")).toEqual(["a/1", "a/10"]);
      expect(await bucket.find("a/", signal)).toBeUndefined();
    });

    test("a list continues beyond the service's page", { tags: "full" }, async () => {
      await using bucket = await open("many/");
      const keys = Array.from({ length: provider === "Azure" ? 5_001 : 1_001 }, (_none, at) => `${10_000 + at}`);
      for (const key of keys) await bucket.write(key, content("x"), signal);
      expect(await keysOf(bucket)).toEqual(keys);
    });

    test("an object is as written, whether or not a similar one begins with the same bytes", async () => {
      await using bucket = await open("similar a+b/");
      const first = randomBytes(5 * MIB);
      const similar = await written(bucket, "12:00", first, "old end");
      for (const part of [first, randomBytes(5 * MIB)]) {
        await bucket.write("13:00", content(part, "the new end"), signal, similar);
        const stored = await buffer(bucket.read((await bucket.find("13:00", signal)) as StoredObject, signal));
        expect(stored.equals(Buffer.concat([part, Buffer.from("the new end")]))).toBe(true);
      }
    });

    test("an empty object, and one of several parts, are read as written: whole, from a position and in ranges", async () => {
      await using bucket = await open("sizes/");
      expect(await written(bucket, "empty")).toMatchObject({ sizeBytes: 0 });
      const bytes = randomBytes(5 * MIB + 100);
      const object = await written(bucket, "large", bytes.subarray(0, 5 * MIB), bytes.subarray(5 * MIB));
      expect(object).toEqual({
        key: "large",
        sizeBytes: bytes.length,
        etag: expect.stringMatching(/^"[^"]+"$/) as unknown,
      });
      expect(bytes.equals(await buffer(bucket.read(object, signal)))).toBe(true);
      expect(await buffer(bucket.read(object, signal, 5 * MIB + 1))).toEqual(bytes.subarray(5 * MIB + 1));
      for (const [start, end] of [
        [0, 0],
        [5 * MIB - 2, 5 * MIB + 2],
        [bytes.length - 1, bytes.length - 1],
      ] as const) {
        expect(await bucket.readPart(object, { start, end }, true, signal)).toEqual(bytes.subarray(start, end + 1));
      }
      // A reader may stop early.
      for await (const _chunk of bucket.read(object, signal)) break;
    });

    overNetwork("a download continues after its connection breaks", async () => {
      const url = new URL(server.endpoint);
      await using direct = await open("broken/");
      const bytes = randomBytes(2 * MIB);
      const object = await written(direct, "one", bytes);
      await using proxy = await throttlingProxy(() => Number(url.port), 4 * MIB);
      await using bucket = await open("broken/", { endpoint: server.endpoint.replace(url.port, `${proxy.port}`) });
      const chunks: Buffer[] = [];
      for await (const chunk of bucket.read(object, signal)) if (chunks.push(chunk as Buffer) === 1) proxy.cut();
      expect(bytes.equals(Buffer.concat(chunks))).toBe(true);
    });

    test("an upload whose source fails leaves the previous object", async () => {
      await using bucket = await open("failed/");
      const before = await written(bucket, "one", "before");
      async function* failing() {
        yield* [Buffer.alloc(5 * MIB), Buffer.alloc(5 * MIB)];
        throw new Error("the source failed");
      }
      await expect(bucket.write("one", failing(), signal)).rejects.toThrow("the source failed");
      expect(String(await buffer(bucket.read(before, signal)))).toBe("before");
    });

    test("an object that was replaced or deleted is never read in place of the listed one", async () => {
      await using bucket = await open("changed/");
      const first = await written(bucket, "one", "first");
      const second = await written(bucket, "one", "other");
      await expect(buffer(bucket.read(first, signal))).rejects.toMatchObject({ code: "CHANGED" });
      await bucket.delete("one", signal);
      await bucket.delete("one", signal);
      await expect(bucket.readPart(second, { start: 0, end: 1 }, true, signal)).rejects.toMatchObject({
        code: "CHANGED",
      });
      expect(await keysOf(bucket)).toEqual([]);
    });

    overNetwork("errors name their cause", async () => {
      await using missing = await open("", { bucket: "nowhere" });
      await expect(keysOf(missing)).rejects.toMatchObject({ code: "NO_BUCKET" });
      await using wrong = await open("", { credentials: server.secrets.wrong });
      await expect(keysOf(wrong)).rejects.toMatchObject({ code: "BAD_CREDENTIALS" });
      await using reading = await open("denied/", { credentials: server.secrets.reading });
      expect(await keysOf(reading)).toEqual([]);
      await expect(reading.write("one", content("x"), signal)).rejects.toMatchObject({ code: "DENIED" });
      const reason = new Error("the node stops");
      await expect(reading.find("one", AbortSignal.abort(reason))).rejects.toBe(reason);
    });

    overNetwork("the address filter applies", async () => {
      await using bucket = await open("", { isNamed: () => false });
      await expect(keysOf(bucket)).rejects.toMatchObject({ code: "ADDRESS_FORBIDDEN" });
    });

    test("a bucket that is opened read-only is not changed, whatever the credentials allow", async () => {
      await using owner = await open("kept/");
      await written(owner, "one", "content");
      await using bucket = await open("kept/", {}, READ_ONLY);
      await expect(bucket.write("two", content("x"), signal)).rejects.toMatchObject({ code: "READ_ONLY" });
      await expect(bucket.delete("one", signal)).rejects.toMatchObject({ code: "READ_ONLY" });
      expect(await keysOf(bucket)).toEqual(["one"]);
    });
  });
}
