/**
 * Peers that are configured with a node's old id keep trusting its new identity, if the move is signed with the old
 * key or, after a theft, with the recovery key. The holder of a stolen or revoked key is refused.
 *
 * @module-tag system
 */

import { cp } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import type { FederatedResponse } from "../../../node/src/archive/archive.ts";
import { ensureLocalIdentity } from "../../../node/src/federation/identity/local-identity.ts";
import { rotateIdentityKey } from "../../../node/src/federation/identity/rotate-identity.ts";
import type { PeerRow } from "../../../node/src/federation/settings/peer-rows.ts";
import { nodeClient } from "../../testkit/clients/node-client.ts";
import { runCommandInProcess } from "../../testkit/clients/node-command.ts";
import { addPeer, peersOf, sendNodeCommand } from "../../testkit/clients/running-node.ts";
import { NodeArchive, sampleFile } from "../../testkit/clients/uploads.ts";
import { localFiles, startArchiveNode } from "../../testkit/nodes/archive-node-process.ts";
import { startTestNode } from "../../testkit/nodes/node-in-process.ts";
import type { TestNode } from "../../testkit/nodes/test-node.ts";
import { tempDir } from "../../testkit/temp-dir.ts";
import { waitUntil } from "../../testkit/wait-until.ts";

const MEET_MS = 120_000;
/** Long enough that a busy machine does not cause a timeout. */
const PATIENT_MS = 10_000;

// A node that cannot call its peer cannot announce the move: the peer notices it when a signed request is refused.
test.concurrent.each([
  { calls: "calls its peer", args: [] },
  { calls: "cannot call its peer", args: ["--trust", "Public"] },
])(
  "a running node that $calls moves to a new identity, and no query to it fails",
  async ({ args }) => {
    await using peer = await startTestNode({ metrics: true });
    await using node = await startTestNode({ args });
    await Promise.all([addPeer(peer, node), args.length === 0 ? addPeer(node, peer) : undefined]);
    // A peer that has none of the query's terms is not queried.
    const file = sampleFile({ name: "held", pages: 1 });
    await using archive = new NodeArchive(node);
    await archive.upload(file.bytes);
    await archive.searchable(file.sha256);
    await using client = nodeClient(peer.url, { ca: peer.caPem });
    const ask = async () => {
      const headers = { authorization: `Bearer ${peer.token}` };
      const { json } = await client.call(`/api/v1/search?q=${file.word}&timeout_ms=${PATIENT_MS}`, { headers });
      return (json as FederatedResponse).peers.map(({ node_id, status }) => [node_id, status]);
    };
    const isAnsweredBy = (nodeId: string) => async () => {
      const [[id, status] = []] = await ask();
      return id === nodeId && status === "ok";
    };
    await waitUntil("an answer of both", isAnsweredBy(node.nodeId), { deadlineMs: MEET_MS });
    // What the operator does to the Secret that the pods have mounted.
    const { keys, token: accessTokenFile } = localFiles(node.dataDir);
    const moved = await rotateIdentityKey(keys, new Date());
    await ensureLocalIdentity({ keys, accessTokenFile }, new Date());
    const answered: unknown[] = [];
    const hasFollowed = async () => {
      const peers = await ask();
      answered.push(...peers.map(([, status]) => status));
      return peers[0]?.[0] === moved.new;
    };
    await waitUntil("an answer of the new identity", hasFollowed, { deadlineMs: MEET_MS });
    expect(new Set(answered)).toEqual(new Set(["ok"]));
    const metrics = await (await fetch(`${peer.metricsUrl}/metrics`)).text();
    expect(metrics).toContain('archivestream_handshakes_total{direction="out",result="identity_mismatch"} 0');
  },
  600_000,
);

/** The only peer that a node lists. */
async function peerOf(dataDir: string): Promise<PeerRow | undefined> {
  const rows = await peersOf({ dataDir });
  expect(rows.length).toBe(1);
  return rows[0];
}

async function meets(what: string, dataDir: string): Promise<void> {
  const isAlive = async () => (await peerOf(dataDir))?.state === "alive";
  await waitUntil(`${what} alive to its peer`, isAlive, { deadlineMs: MEET_MS });
}

test("a peer that changed its key is blocked, approved and removed by either id", async () => {
  await using peer = await startTestNode();
  await using node = await startTestNode();
  await Promise.all([addPeer(peer, node), addPeer(node, peer)]);
  await meets("the node", peer.dataDir);
  const { keys, token: accessTokenFile } = localFiles(node.dataDir);
  const moved = await rotateIdentityKey(keys, new Date());
  const send = (command: "peer-block" | "peer-unblock" | "peer-approve" | "peer-remove", nodeId: string) =>
    sendNodeCommand(peer.dataDir, command, { nodeId });
  const listed = async () => (await peersOf(peer)).map((row) => `${row.node_id} ${row.admission}`).join();

  await send("peer-block", moved.new);
  await ensureLocalIdentity({ keys, accessTokenFile }, new Date());
  await waitUntil("the block to apply to the entry", async () => (await listed()) === `${moved.old} blocked`, {
    deadlineMs: MEET_MS,
  });
  await send("peer-unblock", moved.old);
  expect(await listed()).toBe(`${moved.old} approved`);
  await send("peer-block", moved.old);
  await expect(addPeer(peer, { url: node.url, nodeId: moved.new })).rejects.toThrow(/blocked/);
  await send("peer-approve", moved.new);
  expect(await listed()).toBe(`${moved.old} approved`);
  await meets("the new identity", peer.dataDir);
  await node.stop();
  await send("peer-remove", moved.new);
  expect(await listed()).not.toContain("approved");
}, 600_000);

test("peers of a Private federation follow a node to its new identity, and refuse the old one", async () => {
  await using folder = await tempDir("moving");
  const [own, others, stolen, recoveryKey] = ["own", "others", "stolen", "recovery.pem"].map((name) =>
    join(folder.path, name),
  ) as [string, string, string, string];
  const command = async (...args: readonly string[]) => {
    const ended = await runCommandInProcess(...args);
    expect(ended.exitCode, ended.stderr).toBe(0);
    return ended.stdout.trim();
  };
  const before = await command("identity", "protect", recoveryKey, "--data", own);
  const running: TestNode[] = [];
  const start = async (dataDir: string, port?: number) => {
    const node = await startArchiveNode({ dataDir, ...(port === undefined ? {} : { port }) });
    running.push(node);
    return { ...node, port: Number(new URL(node.url).port) };
  };
  try {
    let node = await start(own);
    let peer = await start(others);
    expect(node.nodeId).toBe(before);
    await command("peer", "add", node.url, "--node-id", before, "--data", others);
    await command("peer", "add", peer.url, "--node-id", peer.nodeId, "--data", own);
    await meets("the node", others);
    const whileRunning = await runCommandInProcess("identity", "rotate", "--data", own);
    expect([whileRunning.exitCode === 0, whileRunning.stderr.includes("stop it first")]).toEqual([false, true]);

    await node.stop();
    const rotated = await command("identity", "rotate", "--data", own);
    node = await start(own, node.port);
    expect([node.nodeId, node.nodeId === before]).toEqual([rotated, false]);
    await meets("the peer", own);
    await meets("the moved node", others);

    await node.stop();
    await cp(own, stolen, { recursive: true });
    const recovered = await command("identity", "recover", recoveryKey, "--data", own);
    await peer.kill();
    peer = await start(others, peer.port);
    node = await start(own, node.port);
    expect([node.nodeId, node.nodeId === rotated]).toEqual([recovered, false]);
    await meets("the peer", own);
    await meets("the recovered node", others);
    await start(stolen);
    const isRefused = async () => (await peerOf(stolen))?.failure?.message.includes("the node is revoked") === true;
    await waitUntil("who has the stolen key refused", isRefused, { deadlineMs: MEET_MS });

    await node.stop();
    expect(await command("identity", "revoke", "--data", own)).toBe(recovered);
    await start(own, node.port);
    await waitUntil("the peer's word on the revocation", () => peer.log().includes("revoked its identity"), {
      deadlineMs: MEET_MS,
    });
  } finally {
    await Promise.all(running.map((node) => node.stop()));
  }
}, 600_000);
