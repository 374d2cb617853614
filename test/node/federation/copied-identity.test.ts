/**
 * A node notices that a copy of its data folder runs too.
 *
 * @module-tag full
 */
import { cp } from "node:fs/promises";
import { afterEach, expect, test } from "vitest";
import { peersOf } from "../../testkit/clients/running-node.ts";
import { SYNC_TIMEOUT_MS, startNodePair, stopNodes } from "../../testkit/federation/sync-nodes.ts";
import { startArchiveNode } from "../../testkit/nodes/archive-node-process.ts";
import { tempDir } from "../../testkit/temp-dir.ts";
import { waitUntil } from "../../testkit/wait-until.ts";

/** The finding takes rounds of gossip, which are ten seconds apart. */
const FINDING = "another node runs with the same identity";
const WAIT = { deadlineMs: SYNC_TIMEOUT_MS, everyMs: 250 };

afterEach(stopNodes);

test("a node reports the address of a running copy of its data folder, and the remedy", async () => {
  const { a: original, b: peer } = await startNodePair();
  const isAlive = async () => (await peersOf(peer)).some(({ state }) => state === "alive");
  await waitUntil("the peers to meet", isAlive, WAIT);
  await original.end();
  await using folder = await tempDir("copy");
  await cp(original.dataDir, folder.path, { recursive: true });
  await original.start();
  await using copy = await startArchiveNode({ dataDir: folder.path });
  expect(copy.nodeId).toBe(original.node.nodeId);

  const finding = () =>
    original.node
      .log()
      .split("\n")
      .find((line) => line.includes(FINDING));
  const line = await waitUntil("the finding in the log", finding, WAIT);
  expect(line).toContain(`:${new URL(copy.url).port}`);
  expect(line).toContain("keys/");
  expect(peer.node.log()).not.toContain(FINDING);
});
