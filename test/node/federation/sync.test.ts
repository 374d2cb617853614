/** Sync between real nodes over real connections, while either of them is killed. */
import { randomBytes } from "node:crypto";
import { readdir } from "node:fs/promises";
import { join } from "node:path";
import { afterEach, expect, test } from "vitest";
import { seededRandom } from "../../fuzz/random.ts";
import { NodeArchive, sampleFile } from "../../testkit/clients/uploads.ts";
import {
  partSize,
  startNodePair,
  stopNodes,
  untilCopied,
  untilReceived,
  upload,
} from "../../testkit/federation/sync-nodes.ts";
import { testSeed } from "../../testkit/seeded-random.ts";

/** Large enough that its transfer can be interrupted. */
const LARGE_PAGES = 24;
const LARGE_PADDING_BYTES = 4 * 1024 ** 2;

afterEach(stopNodes);

const large = (name: string) => sampleFile({ name, pages: LARGE_PAGES, padding: randomBytes(LARGE_PADDING_BYTES) });

test("two private nodes that added each other sync files with their names and index them", async () => {
  const { a, b } = await startNodePair();
  const files = ["one", "two"].map((name) => sampleFile({ name, pages: 3 }));
  for (const [at, file] of files.entries()) await upload(a, file, `${at}.warc.gz`);
  await b.command("policy", "add", "copies", "--peer", a.node.nodeId, "--collection", "default", "--interval", "1s");
  expect(await untilCopied(b, 2)).toEqual({
    name: "copies",
    peer: a.node.nodeId,
    peer_name: new URL(a.node.url).host,
    collection: "default",
    wanted: 2,
    held: 2,
    missing: [],
  });
  const bytes = files.reduce((sum, file) => sum + file.bytes.length, 0);
  for (const [node, direction, other] of [
    [a, "sent", "received"],
    [b, "received", "sent"],
  ] as const) {
    const of = (what: "files" | "bytes", which: string) =>
      node.metric(`archivestream_sync_${what}_total{direction="${which}"}`);
    expect([await of("files", direction), await of("bytes", direction)]).toEqual([2, bytes]);
    expect([await of("files", other), await of("bytes", other)]).toEqual([0, 0]);
  }
  await using archive = new NodeArchive(b.node);
  for (const [at, { sha256, urls, word, bytes }] of files.entries()) {
    const info = await archive.get(`/api/v1/collections/default/warcs/${sha256}`);
    expect(info.json).toMatchObject({ filename: `${at}.warc.gz`, size: bytes.length });
    expect(await archive.cdx(urls[0] ?? "")).toHaveLength(1);
    await archive.searchable(sha256);
    expect(await archive.search(word)).toContain(urls[0]);
  }
});

test("a transfer resumes without loss when either node is killed in the middle of it", { tags: "full" }, async () => {
  const { a, b } = await startNodePair();
  const file = large("killed");
  await upload(a, file, "large.warc.gz");
  await b.command("policy", "add", "copies", "--peer", a.node.nodeId, "--interval", "1s");
  // The receiver, then the sender, each at a random time.
  const random = seededRandom(testSeed());
  const first = await untilReceived(b, file.sha256, 1 + random.below(file.bytes.length >> 2));
  await b.kill();
  const kept = await partSize(b, file.sha256);
  await b.start();
  const second = await untilReceived(b, file.sha256, kept + 1 + random.below(file.bytes.length >> 2));
  await a.kill();
  await a.start();
  await untilCopied(b, 1);
  // Less than the whole file was transferred since the restart: the rest was already there.
  expect([first > 1, second > 1, kept > 0]).toEqual([true, true, true]);
  expect(await b.receivedBytes()).toBe(file.bytes.length - kept);
  await using archive = new NodeArchive(b.node);
  expect((await archive.cdx(file.urls.at(-1) ?? "")).length).toBe(1);
  expect(await readdir(join(b.dataDir, "transfers"))).toEqual([]);
});
