/** Nodes that are configured on the command line connect, disconnect and find each other again. */

import { expect, test } from "vitest";
import type { PeerRow } from "../../../node/src/federation/settings/peer-rows.ts";
import { getFrom } from "../../testkit/clients/get-from-node.ts";
import { runCommandInProcess } from "../../testkit/clients/node-command.ts";
import { addPeer, peersOf } from "../../testkit/clients/running-node.ts";
import { startArchiveNode } from "../../testkit/nodes/archive-node-process.ts";
import { startTestNode } from "../../testkit/nodes/node-in-process.ts";
import type { TestNode } from "../../testkit/nodes/test-node.ts";
import { tempDir } from "../../testkit/temp-dir.ts";
import { waitUntil } from "../../testkit/wait-until.ts";

/** The documented bound. */
const MEET_MS = 60_000;
const FIND_OUT_MS = 90_000;
const PEERS = "/api/v1/federation/peers";

async function tell(node: TestNode, ...args: readonly string[]): Promise<void> {
  const ended = await runCommandInProcess(...args, "--data", node.dataDir);
  expect(ended).toMatchObject({ exitCode: 0, stderr: "" });
}

function sees(node: TestNode, other: TestNode, as: Partial<PeerRow>, deadlineMs: number) {
  return waitUntil(
    `a peer seen as ${JSON.stringify(as)}`,
    async () => {
      const row = (await peersOf(node)).find(({ node_id }) => node_id === other.nodeId);
      const isSo =
        row !== undefined && Object.entries(as).every(([name, value]) => row[name as keyof PeerRow] === value);
      return isSo && row;
    },
    { deadlineMs },
  );
}

test("two Private nodes that added each other see each other alive; a killed one becomes suspect, then recovers", async () => {
  await using folder = await tempDir("peer-b");
  await using a = await startTestNode();
  let b = await startArchiveNode({ dataDir: folder.path });
  try {
    const claimed = await runCommandInProcess("peer", "add", b.url, "--data", a.dataDir);
    expect([claimed.exitCode, claimed.stdout]).toEqual([1, ""]);
    expect(claimed.stderr).toContain(`--node-id ${b.nodeId}`);
    await Promise.all([addPeer(a, b), addPeer(b, a)]);
    const alive = { state: "alive", trust: "verified", admission: "approved", origin: "authored" } as const;
    await Promise.all([sees(a, b, alive, MEET_MS), sees(b, a, alive, MEET_MS)]);
    expect((await getFrom(a, PEERS)).status).toBe(401);
    await b.kill();
    await sees(a, b, { state: "suspect" }, FIND_OUT_MS);
    b = await startArchiveNode({
      dataDir: folder.path,
      args: ["--listen", new URL(b.url).host.replace("localhost", "127.0.0.1")],
    });
    await Promise.all([sees(a, b, alive, FIND_OUT_MS), sees(b, a, alive, FIND_OUT_MS)]);
    await tell(a, "peer", "block", b.nodeId);
    await sees(a, b, { state: "unknown", admission: "blocked" }, MEET_MS);
    await sees(b, a, { state: "suspect" }, FIND_OUT_MS);
    await expect
      .poll(async () => (await peersOf(b))[0]?.failure?.message, { timeout: FIND_OUT_MS, interval: 1_000 })
      .toBe("the peer refuses this node: the node is blocked; ask its operator to add or approve this node");
    await tell(a, "peer", "approve", b.nodeId);
    await sees(b, a, { state: "alive" }, FIND_OUT_MS);
    await tell(a, "peer", "remove", b.nodeId);
    // It asks again, and waits for approval.
    await sees(a, b, { origin: "discovered", admission: "pending" }, FIND_OUT_MS);
  } finally {
    await b.stop();
  }
});

test("a third node is found by gossip, is counted, waits for approval, and is dialled after it", async () => {
  await using a = await startTestNode({ metrics: true });
  await using b = await startTestNode({ args: ["--trust", "Public"] });
  await using c = await startTestNode({
    args: ["--trust", "Public", "--seed", b.url, "--allow-net", "127.0.0.0/8"],
  });
  await Promise.all([addPeer(a, b), addPeer(b, a), addPeer(b, c)]);
  await sees(a, c, { origin: "discovered", admission: "pending", state: "unknown" }, FIND_OUT_MS);
  const counted = async () => (await fetch(`${a.metricsUrl}/metrics`)).text();
  expect(await counted()).toMatch(/^archivestream_discovered_peers 1$/m);
  await tell(a, "peer", "approve", c.nodeId);
  await sees(a, c, { origin: "authored", admission: "approved", state: "alive" }, MEET_MS);
  expect(await counted()).toMatch(/^archivestream_discovered_peers 0$/m);
  const told = await getFrom(b, PEERS);
  expect(told.status).toBe(200);
  const page = JSON.parse(told.body) as {
    readonly peers: readonly { readonly node_id: string }[];
    readonly count: number;
  };
  expect(page.peers.map(({ node_id }) => node_id)).toEqual(expect.arrayContaining([a.nodeId, b.nodeId, c.nodeId]));
  const again = await getFrom(b, PEERS, { "if-none-match": told.headers["etag"] ?? "" });
  expect([again.status, again.body]).toEqual([304, ""]);
});

test("a Private node lists its seed, explains how to approve it, and calls it after approval", async () => {
  await using seed = await startTestNode({ args: ["--trust", "Public"] });
  await using node = await startTestNode({ args: ["--trust", "Private", "--seed", seed.url] });
  await sees(node, seed, { origin: "discovered", admission: "pending", state: "unknown" }, MEET_MS);
  await waitUntil("the command", () => node.log().includes(`archive-node peer approve ${seed.nodeId}`), {
    deadlineMs: MEET_MS,
  });
  await tell(node, "peer", "approve", seed.nodeId);
  await sees(node, seed, { admission: "approved", state: "alive", trust: "verified" }, MEET_MS);
});

test("a different key at a peer's address is rejected, and the list says which node responds there", async () => {
  await using a = await startTestNode();
  await using absent = await startTestNode();
  await using impostor = await startTestNode({ args: ["--trust", "Public"] });
  await tell(a, "peer", "add", impostor.url, "--node-id", absent.nodeId);
  const findsOut = async () => (await peersOf(a)).find(({ failure }) => failure !== undefined);
  const row = await waitUntil("the node to find out", findsOut, { deadlineMs: FIND_OUT_MS });
  expect(row).toMatchObject({ node_id: absent.nodeId, state: "unknown", trust: "unknown" });
  expect(row.failure?.reason).toBe("IdentityMismatch");
  expect(row.failure?.message).toContain(`found ${impostor.nodeId}; correct the node id or the address`);
  expect(await peersOf(a)).toHaveLength(1);
});
