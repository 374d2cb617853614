/**
 * Access requirements of real S3 buckets: a role instead of access keys, checksums, and virtual-host addressing.
 *
 * @module-tag system
 */

import { randomBytes, randomUUID } from "node:crypto";
import { once } from "node:events";
import { writeFile } from "node:fs/promises";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { Readable } from "node:stream";
import {
  CreateBucketCommand,
  HeadObjectCommand,
  PutObjectLockConfigurationCommand,
  S3Client,
} from "@aws-sdk/client-s3";
import { afterEach, expect, test, vi } from "vitest";
import { FULL_ACCESS } from "../../../node/src/archive/bucket/access.ts";
import type { BucketSettings } from "../../../node/src/archive/bucket/bucket-service.ts";
import { openBucket } from "../../../node/src/archive/bucket/open-bucket.ts";
import { s3Credentials } from "../../../node/src/archive/bucket/s3/credentials.ts";
import { fingerprint, sendFile } from "../../../node/src/archive/bucket/send-file.ts";
import { NodeArchive, sampleFile } from "../../testkit/clients/uploads.ts";
import { startArchiveNode } from "../../testkit/nodes/archive-node-process.ts";
import { BUCKET_WAIT, offloaded } from "../../testkit/nodes/archive-with-bucket.ts";
import { configuredNode } from "../../testkit/nodes/node-config.ts";
import { s3Bucket } from "../../testkit/servers/s3-bucket.ts";
import { S3_DOMAIN, S3_PROGRAM, S3_ROLE } from "../../testkit/servers/s3-service.ts";
import { tempDir } from "../../testkit/temp-dir.ts";
import { waitUntil } from "../../testkit/wait-until.ts";

const MIB = 1024 ** 2;
const signal = new AbortController().signal;
const nowSeconds = () => Math.floor(Date.now() / 1_000);
afterEach(() => void vi.unstubAllEnvs());

test.skipIf(S3_PROGRAM === undefined)(
  "a node without access keys uses its role, as soon as its token is valid",
  async () => {
    await using s3 = await s3Bucket();
    await using folder = await tempDir("role");
    const tokenFile = join(folder.path, "token");
    await writeFile(tokenFile, await s3.token(nowSeconds() - 60));
    const objectStore = { endpoint: s3.endpoint, bucket: s3.name, freePercent: 100 };
    const dataDir = join(folder.path, "data");
    await using configured = await configuredNode({ dataDir, objectStore });
    const env = { AWS_ROLE_ARN: S3_ROLE, AWS_WEB_IDENTITY_TOKEN_FILE: tokenFile, AWS_ENDPOINT_URL_STS: s3.endpoint };
    await using node = await startArchiveNode({ dataDir, env, args: ["--config", configured.configFile] });
    await using archive = new NodeArchive(node);
    const file = sampleFile({ name: "first", pages: 1, padding: randomBytes(300_000) });
    expect((await archive.upload(file.bytes)).status).toBe(201);
    const message = async () => (await configured.status()).objectStore?.message;
    await waitUntil("the complaint", async () => (await message())?.includes(`for role ${S3_ROLE}`), BUCKET_WAIT);
    await writeFile(tokenFile, await s3.token(nowSeconds() + 3_600));
    await offloaded(dataDir, file);
    const [url] = file.urls;
    expect((await archive.get(`/default/2026id_/${url}`)).text).toContain(`on ${url}</p>`);
  },
);

test.skipIf(S3_PROGRAM === undefined)("a bucket that stays open gets new credentials for each token", async () => {
  await using s3 = await s3Bucket();
  await using folder = await tempDir("role");
  const tokenFile = join(folder.path, "token");
  vi.stubEnv("AWS_ROLE_ARN", S3_ROLE);
  vi.stubEnv("AWS_WEB_IDENTITY_TOKEN_FILE", tokenFile);
  vi.stubEnv("AWS_ENDPOINT_URL_STS", s3.endpoint);
  await using bucket = await openBucket({ endpoint: s3.endpoint, bucket: s3.name }, FULL_ACCESS);
  const until = nowSeconds() + 15;
  await writeFile(tokenFile, await s3.token(until));
  expect(await bucket.find("one", signal)).toBeUndefined();
  await writeFile(tokenFile, await s3.token(nowSeconds() + 3_600));
  await waitUntil("the credentials to expire with their token", async () => nowSeconds() > until + 1, BUCKET_WAIT);
  expect(await bucket.find("one", signal)).toBeUndefined();
});

test.skipIf(S3_PROGRAM === undefined)("without access keys, those of a Pod Identity agent are used", async () => {
  await using s3 = await s3Bucket();
  await using folder = await tempDir("agent");
  const tokenFile = join(folder.path, "token");
  await writeFile(tokenFile, await s3.token(nowSeconds() + 3_600));
  vi.stubEnv("AWS_ROLE_ARN", S3_ROLE);
  vi.stubEnv("AWS_WEB_IDENTITY_TOKEN_FILE", tokenFile);
  vi.stubEnv("AWS_ENDPOINT_URL_STS", s3.endpoint);
  const keys = (await s3Credentials({})?.()) as Readonly<Record<string, unknown>> | undefined;
  vi.unstubAllEnvs();

  let served = { token: "first", validSeconds: 120 };
  let requests = 0;
  await using agent = createServer(({ headers }, response) => {
    requests += 1;
    const Expiration = new Date(Date.now() + served.validSeconds * 1_000).toISOString();
    const { accessKeyId: AccessKeyId, secretAccessKey: SecretAccessKey, sessionToken: Token } = keys ?? {};
    if (headers.authorization !== served.token) response.writeHead(400).end();
    else response.end(JSON.stringify({ AccessKeyId, SecretAccessKey, Token, Expiration }));
  });
  await once(agent.listen(0, "127.0.0.1"), "listening");
  const url = `http://127.0.0.1:${(agent.address() as AddressInfo).port}/v1/credentials`;
  vi.stubEnv("AWS_CONTAINER_CREDENTIALS_FULL_URI", url);
  vi.stubEnv("AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE", tokenFile);
  await using bucket = await openBucket({ endpoint: s3.endpoint, bucket: s3.name }, FULL_ACCESS);
  await expect(bucket.find("one", signal)).rejects.toThrow(`no credentials could be obtained from ${url}`);
  await writeFile(tokenFile, "first");
  await bucket.write("one", Readable.from([Buffer.from("content")]), signal);

  // Keys that expire soon stay in use until the agent accepts the rotated token.
  served = { token: "second", validSeconds: 3_600 };
  expect(await bucket.find("one", signal)).toBeDefined();
  await writeFile(tokenFile, "second");
  await bucket.find("one", signal);
  const renewals = requests;
  expect(await bucket.find("one", signal)).toBeDefined();
  expect(requests).toBe(renewals);
});

test.skipIf(S3_PROGRAM === undefined)(
  "a bucket with a default retention period accepts small and large files",
  async () => {
    await using s3 = await s3Bucket();
    const credentials = { accessKeyId: "archive", secretAccessKey: "archive+/secret" };
    const admin = new S3Client({ endpoint: s3.endpoint, region: "us-east-1", forcePathStyle: true, credentials });
    const name = `locked-${randomUUID()}`;
    await admin.send(new CreateBucketCommand({ Bucket: name, ObjectLockEnabledForBucket: true }));
    const Rule = { DefaultRetention: { Mode: "GOVERNANCE", Days: 1 } } as const;
    const ObjectLockConfiguration = { ObjectLockEnabled: "Enabled", Rule } as const;
    await admin.send(new PutObjectLockConfigurationCommand({ Bucket: name, ObjectLockConfiguration }));
    await using bucket = await openBucket(
      { endpoint: s3.endpoint, bucket: name, credentials: s3.secrets.all },
      FULL_ACCESS,
    );
    for (const size of [0, 1_000, 20 * MIB]) {
      const bytes = randomBytes(size);
      const chunks = () =>
        Readable.from(bytes.length === 0 ? [] : [bytes.subarray(0, 9 * MIB), bytes.subarray(9 * MIB)]);
      const { etag, sha256: hash } = await fingerprint(chunks(), size);
      await sendFile(bucket, { key: `${size}`, hash, size }, chunks(), signal);
      const object = await bucket.find(`${size}`, signal);
      expect(object).toEqual({ key: `${size}`, sizeBytes: size, etag: `"${etag}"` });
      const { ObjectLockMode } = await admin.send(new HeadObjectCommand({ Bucket: name, Key: `${size}` }));
      expect(ObjectLockMode).toBe("GOVERNANCE");
      if (object !== undefined) expect(Buffer.concat(await bucket.read(object, signal).toArray())).toEqual(bytes);
    }
    admin.destroy();
  },
);

test.skipIf(S3_PROGRAM === undefined)("virtual-host addressing works, with any character in the keys", async () => {
  await using s3 = await s3Bucket();
  const { port } = new URL(s3.endpoint);
  const lookup: BucketSettings["lookup"] = async () => [{ address: "127.0.0.1" }];
  const place = { bucket: s3.name, credentials: s3.secrets.all, addressing: "VirtualHost" } as const;
  const settings = { ...place, endpoint: `http://${S3_DOMAIN}:${port}`, prefix: "of a+b/", lookup };
  await using bucket = await openBucket(settings, FULL_ACCESS);
  const key = "ä (1)+&=%2F'~*!/#?.warc.gz";
  await bucket.write(key, Readable.from([Buffer.from("content")]), signal);
  const objects = await Readable.from(bucket.list("", signal)).toArray();
  expect(objects).toEqual([{ key, sizeBytes: 7, etag: expect.any(String) as string }]);
  expect(String(await s3.get(`of%20a%2Bb/${key.split("/").map(encodeURIComponent).join("/")}`))).toBe("content");
  await bucket.delete(key, signal);
  expect(await bucket.find(key, signal)).toBeUndefined();
});
