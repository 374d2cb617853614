/**
 * Unknown peers advertise a third party's address so that nodes call it. That address gets one small connection,
 * however many peers do so, and no node relays an address at which it did not reach the peer.
 *
 * @module-tag system
 */
import { once } from "node:events";
import { type AddressInfo, createServer } from "node:net";
import { expect, test } from "vitest";
import { FEDERATION_PATH } from "../../../node/src/contract/identity/federation-url.ts";
import { type ScriptedPeer, scriptedPeer } from "../../testkit/federation/scripted-peer.ts";
import { startTestNode } from "../../testkit/nodes/node-in-process.ts";
import { waitUntil } from "../../testkit/wait-until.ts";

/** A server without TLS that counts connections and the bytes they send. */
async function bystander() {
  const connections: { bytes: number; isOver: boolean }[] = [];
  const server = createServer((socket) => {
    const connection = { bytes: 0, isOver: false };
    connections.push(connection);
    socket.on("data", (chunk: Buffer) => {
      connection.bytes += chunk.length;
      socket.end("no");
    });
    socket.on("error", () => undefined);
    socket.once("close", () => {
      connection.isOver = true;
    });
  });
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
  const { port } = server.address() as AddressInfo;
  const endpoint = `https://127.0.0.1:${port}${FEDERATION_PATH}`;
  return { connections, endpoint, [Symbol.asyncDispose]: async () => void server.close() };
}

test("an address that three unknown peers forged is called once and never relayed", async () => {
  await using victim = await bystander();
  await using node = await startTestNode({ args: ["--trust", "Public", "--allow-net", "127.0.0.0/8"] });
  const forgers = await Promise.all([scriptedPeer(), scriptedPeer(), scriptedPeer()]);
  await using honest = await scriptedPeer({ answer: (_request, response) => void response.writeHead(200).end() });
  const tell = async (peer: ScriptedPeer, endpoint: string) => {
    const connection = await peer.connect(node.url);
    const first = peer.firstRound(node.nodeId, { endpoint, record: peer.record({ endpoint, seq: Date.now() }) });
    const answer = await connection.post("/handshake", first);
    const met = await connection.post("/handshake", peer.secondRound(first, answer.body as never, connection));
    expect(met.status).toBe(200);
  };
  try {
    for (const forger of forgers) await tell(forger, victim.endpoint);
    await waitUntil("the failed call to the victim", () => victim.connections[0]?.isOver === true, {
      deadlineMs: 60_000,
    });
    await tell(honest, honest.endpoint);
    // The node checks all new peers in each period. Once it relays the last one, it has rechecked the earlier ones.
    const listed = await waitUntil(
      "the honest one on the node's list",
      async () => {
        const { text } = await (await honest.connect(node.url)).get("/peers");
        return text.includes(honest.nodeId) && text;
      },
      { deadlineMs: 120_000 },
    );
    for (const { nodeId } of forgers) expect(listed).not.toContain(nodeId);
    expect(victim.connections.length).toBe(1);
    expect(victim.connections[0]?.bytes).toBeLessThan(2_048);
  } finally {
    for (const forger of forgers) await forger[Symbol.asyncDispose]();
  }
}, 300_000);
