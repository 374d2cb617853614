/** Profile `mtls`: a port where the client certificate identifies the peer. The usual trust rules apply. */
import { once } from "node:events";
import type { IncomingMessage } from "node:http";
import { request } from "node:https";
import { connect } from "node:tls";
import { afterAll, beforeAll, expect, test } from "vitest";
import { FEDERATION_PATH } from "../../../node/src/contract/identity/federation-url.ts";
import { HTTP_LIMITS } from "../../../node/src/web/app.ts";
import { runCommandInProcess } from "../../testkit/clients/node-command.ts";
import { type ScriptedPeer, scriptedPeer } from "../../testkit/federation/scripted-peer.ts";
import { freePort } from "../../testkit/free-port.ts";
import { startTestNode } from "../../testkit/nodes/node-in-process.ts";
import type { TestNode } from "../../testkit/nodes/test-node.ts";
import { testAuthority } from "../../testkit/servers/certificate-authority.ts";

/** Shorter than the idle timeout of a connection. */
const CLOSED_MS = HTTP_LIMITS.keepAliveMs - 3_000;

let node: TestNode;
let peer: ScriptedPeer;
let port: number;

beforeAll(async () => {
  port = await freePort();
  node = await startTestNode({ args: ["--trust", "Private", "--mtls", `127.0.0.1:${port}`] });
  peer = await scriptedPeer();
}, 180_000);
afterAll(async () => {
  await peer[Symbol.asyncDispose]();
  await node.stop();
}, 120_000);

/** Sends a request over a new connection. @param tls - PEM; without it no certificate is presented */
async function ask(path: string, tls?: { readonly key: string; readonly cert: string }, headers = {}) {
  const sent = request({
    host: "127.0.0.1",
    port,
    path: `${FEDERATION_PATH}${path}`,
    headers,
    agent: false,
    rejectUnauthorized: false,
    key: tls?.key,
    cert: tls?.cert,
  });
  sent.end();
  const [answer] = (await once(sent, "response")) as [IncomingMessage];
  answer.resume();
  return answer.statusCode;
}

/** A connection that stays open after its first response. */
async function connected({ key, cert }: { readonly key: string; readonly cert: string }) {
  const socket = connect({ host: "127.0.0.1", port, key, cert, rejectUnauthorized: false });
  socket.write(`GET ${FEDERATION_PATH}/peers HTTP/1.1\r\nHost: localhost\r\n\r\n`);
  const [answer] = (await once(socket, "data")) as [Buffer];
  expect(answer.toString()).toMatch(/^HTTP\/1.1 200 /);
  return socket.resume();
}

test("the certificate in a trusted peer's record identifies that peer until it is blocked", async () => {
  const { tls } = peer.keys;
  expect(await ask("/peers", tls), "before it is known").toBe(401);
  expect((await peer.handshake(node.url, node.nodeId)).status).toBe(202);
  expect(await ask("/peers", tls), "before it is approved").toBe(401);
  const tell = (command: string) => runCommandInProcess("peer", command, peer.nodeId, "--data", node.dataDir);
  expect(await tell("approve")).toMatchObject({ exitCode: 0 });
  expect(await ask("/peers", tls)).toBe(200);
  expect(await ask("/peers"), "without a certificate").toBe(401);
  await using unknownPeer = await scriptedPeer();
  expect(await ask("/peers", unknownPeer.keys.tls), "with another one").toBe(401);
  expect(await ask("/peers", tls, { authorization: "ASFP AAAA" }), "with a wrong session beside").toBe(401);
  const idle = await connected(tls);
  const closed = once(idle, "close", { signal: AbortSignal.timeout(CLOSED_MS) });
  expect(await tell("block")).toMatchObject({ exitCode: 0 });
  await closed;
  expect(await ask("/peers", tls), "after it was blocked").toBe(401);
});

test("a server-only certificate also identifies a peer, since public CAs issue no others", async () => {
  const tls = await (await testAuthority()).issue({ commonName: "archive.example.org", usage: "serverAuth" });
  await using certified = await scriptedPeer({ tls });
  expect((await certified.handshake(node.url, node.nodeId)).status).toBe(202);
  expect(await runCommandInProcess("peer", "approve", certified.nodeId, "--data", node.dataDir)).toMatchObject({
    exitCode: 0,
  });
  expect(await ask("/peers", tls)).toBe(200);
});
