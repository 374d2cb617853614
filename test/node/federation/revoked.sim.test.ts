/**
 * A peer is blocked during the transfer of a large file: first by the sender, then by the receiver.
 *
 * @module-tag system
 */
import { randomBytes } from "node:crypto";
import { readdir } from "node:fs/promises";
import { join } from "node:path";
import { afterEach, expect, test } from "vitest";
import { DEFAULT_COLLECTION, NodeArchive, type SampleFile, sampleFile } from "../../testkit/clients/uploads.ts";
import {
  partSize,
  SYNC_TIMEOUT_MS,
  type SyncNode,
  startNodePair,
  stopNodes,
  untilCopied,
  untilPolicy,
  untilReceived,
  upload,
} from "../../testkit/federation/sync-nodes.ts";
import { type ThrottlingProxy, throttlingProxy } from "../../testkit/networks/throttling-proxy.ts";
import { waitUntil } from "../../testkit/wait-until.ts";

const MIB = 1024 ** 2;
const PAGES = 12;
const PADDING_BYTES = 4 * MIB;
const SLOWLY = MIB;
const STEP_BYTES = 2 * MIB;

afterEach(stopNodes);

interface Parties {
  readonly b: SyncNode;
  readonly proxy: ThrottlingProxy;
  readonly file: SampleFile;
}

/** Blocks the peer in the middle of the transfer. Returns the bytes of the file that were received. */
async function blocked({ b, proxy, file }: Parties, by: SyncNode, other: string): Promise<number> {
  const hash = file.sha256;
  await by.ask("peer-block", { nodeId: other });
  await waitUntil("the end of the connection", () => proxy.carrying(MIB) === 0, { deadlineMs: SYNC_TIMEOUT_MS });
  const row = await untilPolicy(b, "the refusal", ({ missing }) => missing[0]?.reason === "refused");
  expect(row).toMatchObject({ wanted: 1, held: 0, missing: [{ hash, reason: "refused" }] });
  // Missing files of a peer that the node itself blocked raise no alert.
  if (by !== b) expect(await b.metric('archivestream_sync_missing_files{reason="refused"}')).toBe(1);
  const kept = await partSize(b, hash);
  expect(kept).toBeLessThan(file.bytes.length);
  await using archive = new NodeArchive(b.node);
  expect((await archive.get(`/api/v1/collections/${DEFAULT_COLLECTION}/warcs/${hash}`)).status).toBe(404);
  expect(await archive.cdx(file.urls[0] ?? "")).toEqual([]);
  expect(await readdir(join(b.dataDir, "transfers"))).toEqual([`${hash}.part`]);
  return kept;
}

test("blocking a peer stops a transfer in either direction, and approving it resumes the transfer", async () => {
  let port = 0;
  await using proxy = await throttlingProxy(() => port, SLOWLY);
  const { a, b } = await startNodePair(({ node }) => {
    port = Number(new URL(node.url).port);
    return `https://127.0.0.1:${proxy.port}`;
  });
  const file = sampleFile({ name: "revoked", pages: PAGES, padding: randomBytes(PADDING_BYTES) });
  await upload(a, file, "large.warc.gz");
  await b.command("policy", "add", "copies", "--peer", a.node.nodeId, "--interval", "1s");
  await untilReceived(b, file.sha256, STEP_BYTES);
  const first = await blocked({ b, proxy, file }, a, b.node.nodeId);
  await a.ask("peer-approve", { nodeId: b.node.nodeId });
  await untilReceived(b, file.sha256, first + STEP_BYTES);
  const second = await blocked({ b, proxy, file }, b, a.node.nodeId);
  expect(second).toBeGreaterThan(first);
  proxy.pace(Number.POSITIVE_INFINITY);
  await b.ask("peer-approve", { nodeId: a.node.nodeId });
  await untilCopied(b, 1);
  // No byte was transferred twice.
  expect(await b.receivedBytes()).toBe(file.bytes.length);
  expect(await b.metric('archivestream_sync_missing_files{reason="refused"}')).toBe(0);
  await using archive = new NodeArchive(b.node);
  expect(await archive.cdx(file.urls.at(-1) ?? "")).toHaveLength(1);
  expect(await readdir(join(b.dataDir, "transfers"))).toEqual([]);
});
