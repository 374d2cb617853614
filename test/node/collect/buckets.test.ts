/**
 * A node imports archive files from real S3 buckets, and reports why it cannot read a bucket.
 *
 * @module-tag system
 */
import { randomBytes } from "node:crypto";
import { afterAll, beforeAll, expect, test } from "vitest";
import type { SourceConfig } from "../../../node/src/contract/settings/sources.ts";
import { nodeClient } from "../../testkit/clients/node-client.ts";
import { NodeArchive, sampleFile } from "../../testkit/clients/uploads.ts";
import { throttlingProxy } from "../../testkit/networks/throttling-proxy.ts";
import { startArchiveNode } from "../../testkit/nodes/archive-node-process.ts";
import { configuredNode } from "../../testkit/nodes/node-config.ts";
import { startTestNode } from "../../testkit/nodes/node-in-process.ts";
import { gzipEach, pageRecord } from "../../testkit/samples/warc-builder.ts";
import { type S3Bucket, s3Bucket } from "../../testkit/servers/s3-bucket.ts";
import { S3_PROGRAM } from "../../testkit/servers/s3-service.ts";
import { tempDir } from "../../testkit/temp-dir.ts";
import { waitUntil } from "../../testkit/wait-until.ts";

const MIB = 1024 ** 2;
const SOON = { deadlineMs: 60_000 };
const warc = (name: string) => gzipEach([pageRecord(`https://${name}.example/`)]);

const cleanUp = new AsyncDisposableStack();
let s3: S3Bucket;

beforeAll(async () => {
  if (S3_PROGRAM !== undefined) s3 = cleanUp.use(await s3Bucket());
});
afterAll(async () => {
  await cleanUp.disposeAsync();
});

test.skipIf(S3_PROGRAM === undefined)("files of a bucket are imported once, and again when they change", async () => {
  await using data = await tempDir("buckets");
  await s3.put("2026/a%20b%2B(1).warc.gz", warc("first"));
  await s3.put("2026/notes.txt", Buffer.from("no archive"));
  await s3.put("2025/old.warc.gz", warc("old"));
  const { all, reading, wrong } = s3.secrets;
  const place = { s3: s3.endpoint, bucket: s3.name, prefix: "2026/" };
  const from: Readonly<Record<string, SourceConfig["from"]>> = {
    crawls: { ...place, credentials: reading },
    stranger: { ...place, credentials: wrong },
    nowhere: { ...place, bucket: "nowhere", credentials: all },
  };
  const sources = Object.entries(from).map(([name, one]) => ({ name, collection: "default", from: one }));
  await using configured = await configuredNode({ dataDir: data.path, sources });
  const start = () => startTestNode({ dataDir: data.path, args: ["--config", configured.configFile], metrics: true });
  const taken = async (node: Awaited<ReturnType<typeof start>>) => {
    const metrics = await (await fetch(`${node.metricsUrl}/metrics`)).text();
    const count = /source_files_total\{source="crawls",outcome="stored"\} (\d)/.exec(metrics)?.[1];
    return metrics.includes('source_up{source="crawls"} 1') ? Number(count ?? 0) : undefined;
  };
  {
    await using node = await start();
    await waitUntil("the file", async () => (await taken(node)) === 1, SOON);
    await using client = nodeClient(node.url, { ca: node.caPem });
    expect((await client.call("/default/cdx?url=https://first.example/")).text).toContain("a b+(1).warc.gz");
    const message = async () => (await configured.status()).message;
    await waitUntil(
      "both complaints",
      async () => /nowhere:/.test(await message()) && /stranger:/.test(await message()),
      SOON,
    );
    expect(await message()).toMatch(/source stranger: .* does not accept the credentials for bucket \S+: correct/);
    expect(await message()).toMatch(/source nowhere: .* has no bucket nowhere: create it/);
  }
  {
    await using node = await start();
    await waitUntil("another look", async () => (await taken(node)) === 0, SOON);
  }
  await s3.put("2026/a%20b%2B(1).warc.gz", warc("second"));
  await using node = await start();
  await waitUntil("the changed file", async () => (await taken(node)) === 1, SOON);
});

const ENDS = ["the connection broke", "the node was killed"] as const;

test.skipIf(S3_PROGRAM === undefined).each(ENDS)("the download of a large file resumes where %s", async (end) => {
  await using data = await tempDir("large-object");
  const { bytes, sha256 } = sampleFile({ name: "large", pages: 2, padding: randomBytes(4 * MIB) });
  await s3.put("large/file.warc.gz", bytes);
  await using proxy = await throttlingProxy(() => Number(new URL(s3.endpoint).port), 2 * MIB);
  const from = {
    s3: `http://127.0.0.1:${proxy.port}`,
    bucket: s3.name,
    prefix: "large/",
    credentials: s3.secrets.reading,
  };
  const sources = [{ name: "crawls", collection: "default", from }];
  await using configured = await configuredNode({ dataDir: data.path, sources });
  const start = () => startArchiveNode({ dataDir: data.path, args: ["--config", configured.configFile] });
  await using nodes = new AsyncDisposableStack();
  let node = nodes.use(await start());
  await waitUntil("half of the file", () => proxy.carrying(bytes.length / 2) > 0, SOON);
  if (end === "the node was killed") await node.kill();
  else proxy.cut();
  // The remainder fits, but the whole file would not.
  const before = proxy.carried();
  if (end === "the node was killed") node = nodes.use(await start());
  await using archive = new NodeArchive(node);
  await waitUntil("the file", async () => (await archive.state(sha256)) !== undefined, SOON);
  expect(proxy.carried() - before).toBeLessThan(bytes.length * 0.6);
});
