/**
 * A peer that renews its certificate is still queried, even if the connection to it broke meanwhile.
 *
 * @module-tag system
 */
import { X509Certificate } from "node:crypto";
import { copyFile } from "node:fs/promises";
import { join } from "node:path";
import { connect } from "node:tls";
import { expect, test } from "vitest";
import type { FederatedResponse } from "../../../node/src/archive/archive.ts";
import { nodeClient } from "../../testkit/clients/node-client.ts";
import { runNodeCommand } from "../../testkit/clients/node-command.ts";
import { addPeer } from "../../testkit/clients/running-node.ts";
import { NodeArchive, sampleFile } from "../../testkit/clients/uploads.ts";
import { throttlingProxy } from "../../testkit/networks/throttling-proxy.ts";
import { localFiles } from "../../testkit/nodes/archive-node-process.ts";
import { startTestNode } from "../../testkit/nodes/node-in-process.ts";
import type { TestNode } from "../../testkit/nodes/test-node.ts";
import { waitUntil } from "../../testkit/wait-until.ts";

const WAIT = { deadlineMs: 120_000 };

function servedSerial(node: TestNode): Promise<string | undefined> {
  return new Promise((done, failed) => {
    const port = Number(new URL(node.url).port);
    const socket = connect({ port, host: "127.0.0.1", servername: "localhost", rejectUnauthorized: false }, () => {
      done(socket.getPeerX509Certificate()?.serialNumber);
      socket.destroy();
    });
    socket.once("error", failed);
  });
}

test("a peer with a new certificate answers a query that needs a new connection", async () => {
  await using asking = await startTestNode();
  await using peer = await startTestNode();
  await using other = await startTestNode();
  await using proxy = await throttlingProxy(() => Number(new URL(peer.url).port), 1e9);
  const address = `https://127.0.0.1:${proxy.port}`;
  await runNodeCommand("peer", "add", address, "--node-id", peer.nodeId, "--data", asking.dataDir);
  await addPeer(peer, asking);
  const file = sampleFile({ name: "held", pages: 1 });
  await using archive = new NodeArchive(peer);
  await archive.upload(file.bytes);
  await archive.searchable(file.sha256);
  await using client = nodeClient(asking.url, { ca: asking.caPem });
  const ask = async () => {
    const headers = { authorization: `Bearer ${asking.token}` };
    const { json } = await client.call(`/api/v1/search?q=${file.word}&timeout_ms=10000`, { headers });
    return (json as FederatedResponse).peers.map(({ status }) => status);
  };
  await waitUntil("an answer of both", async () => (await ask())[0] === "ok", WAIT);

  const from = localFiles(other.dataDir).keys;
  const to = localFiles(peer.dataDir).keys;
  for (const name of ["tls.key", "tls.crt"]) await copyFile(join(from, name), join(to, name));
  const serial = new X509Certificate(other.caPem).serialNumber;
  await waitUntil("the new certificate", async () => (await servedSerial(peer)) === serial, WAIT);
  proxy.cut();
  expect(await ask()).toEqual(["ok"]);
});
