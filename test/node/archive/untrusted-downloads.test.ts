/**
 * Anonymous clients that hold many downloads open block neither other networks nor trusted peers.
 *
 * @module-tag system
 */

import { randomBytes } from "node:crypto";
import { once } from "node:events";
import type { IncomingMessage } from "node:http";
import { request } from "node:https";
import { expect, test } from "vitest";
import { addPeer } from "../../testkit/clients/running-node.ts";
import { NodeArchive, sampleFile } from "../../testkit/clients/uploads.ts";
import { scriptedPeer } from "../../testkit/federation/scripted-peer.ts";
import { startTestNode } from "../../testkit/nodes/node-in-process.ts";
import type { TestNode } from "../../testkit/nodes/test-node.ts";
import { waitUntil } from "../../testkit/wait-until.ts";

const PER_NETWORK = 16;

/** A download whose body is not read yet. */
async function open(node: TestNode, path: string, localAddress = "127.0.0.1"): Promise<IncomingMessage> {
  const { port } = new URL(node.url);
  const sent = request({ host: "127.0.0.1", port, path, localAddress, agent: false, rejectUnauthorized: false });
  sent.on("error", () => undefined).end();
  const [answer] = (await once(sent, "response")) as [IncomingMessage];
  return answer.on("error", () => undefined);
}

test("one network is limited to sixteen concurrent downloads; other networks and trusted peers are unaffected", async () => {
  await using node = await startTestNode({ args: ["--trust", "Public"] });
  await using archive = new NodeArchive(node);
  // Larger than the socket buffers of a stalled reader.
  const file = sampleFile({ name: "large", pages: 16, padding: randomBytes(2 * 1024 * 1024) });
  expect((await archive.upload(file.bytes)).status).toBe(201);
  const paths = [
    `/api/v1/collections/default/warcs/${file.sha256}/content`,
    `/api/v1/federation/blob/${file.sha256}`,
  ] as const;
  const held = await Promise.all(Array.from({ length: PER_NETWORK }, (_, at) => open(node, paths[at % 2] ?? "")));
  expect(held.map(({ statusCode }) => statusCode)).toEqual(held.map(() => 200));
  for (const path of paths) {
    const refused = await open(node, path);
    expect([refused.statusCode, Number(refused.headers["retry-after"]) > 0]).toEqual([503, true]);
    const elsewhere = await open(node, path, "127.1.0.1");
    expect(elsewhere.statusCode).toBe(200);
    elsewhere.destroy();
  }

  await using peer = await scriptedPeer();
  await addPeer(node, { url: peer.endpoint, nodeId: peer.nodeId });
  const { body, connection } = await peer.handshake(node.url, node.nodeId);
  const { token } = body["session"] as { readonly token: string };
  const some = { authorization: `ASFP ${token}`, range: "bytes=0-99" };
  expect((await connection.get(`/blob/${file.sha256}`, some)).status).toBe(206);

  held[0]?.destroy();
  const isFree = async () => {
    const answer = await open(node, paths[0]);
    answer.destroy();
    return answer.statusCode === 200;
  };
  await waitUntil("the place of the one who left", isFree, { deadlineMs: 20_000 });
  for (const answer of held) answer.destroy();
});
