/**
 * Two nodes use client certificates where that port is reachable, and fall back to sessions where it is not.
 *
 * @module-tag system
 */
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { type AddressInfo, createServer, type Socket } from "node:net";
import { afterEach, expect, test } from "vitest";
import type { FederatedResponse } from "../../../node/src/archive/archive.ts";
import { nodeClient } from "../../testkit/clients/node-client.ts";
import { sampleFile } from "../../testkit/clients/uploads.ts";
import { type SyncNode, startSyncNode, stopNodes, untilCopied, upload } from "../../testkit/federation/sync-nodes.ts";
import { freePort } from "../../testkit/free-port.ts";
import { throttlingProxy } from "../../testkit/networks/throttling-proxy.ts";
import { waitUntil } from "../../testkit/wait-until.ts";

const MEET = { deadlineMs: 90_000 };
const SEARCH_MS = 5_000;

afterEach(stopNodes);

/** A port that behaves like a firewall that drops packets. */
async function silentPort(): Promise<Disposable & { readonly port: number }> {
  const sockets = new Set<Socket>();
  const server = createServer((socket) => void sockets.add(socket.on("error", () => undefined)));
  await once(server.listen(0, "127.0.0.1"), "listening");
  const end = () => {
    for (const socket of sockets) socket.destroy();
    server.close();
  };
  return { port: (server.address() as AddressInfo).port, [Symbol.dispose]: end };
}

/** A private node that opens the port but advertises another one. */
async function nodeWith(mtlsPort: number, told: number): Promise<SyncNode> {
  return startSyncNode(["--mtls", `127.0.0.1:${mtlsPort}`, "--advertise-mtls", `https://localhost:${told}`]);
}

const add = (one: SyncNode, other: SyncNode) => one.addPeer(other);

const calledBy = (profile: "mtls" | "token", from: SyncNode) =>
  waitUntil(
    `a peer called by ${profile}`,
    async () => (await from.metric(`archivestream_peers_connected{profile="${profile}"}`)) === 1,
    MEET,
  );

/** The search hits for the peer's page, and the peer's reported status. */
async function searched(from: SyncNode, word: string) {
  await using client = nodeClient(from.node.url, { ca: from.node.caPem });
  const { json } = await client.call(`/api/v1/search?q=${word}&timeout_ms=${SEARCH_MS}`);
  const { hits, peers } = json as FederatedResponse;
  return { found: hits.length, peers: peers.map(({ status }) => status) };
}

/** Requests to a route that arrived at the mTLS port. */
async function requests({ node }: SyncNode, route: string): Promise<number> {
  const text = await (await fetch(`${node.metricsUrl}/metrics`)).text();
  const lines = text.split("\n").filter((line) => line.startsWith("archivestream_http_request_duration_seconds_count"));
  const ours = lines.filter((line) => line.includes('listener="mtls"') && line.includes(route));
  return ours.reduce((sum, line) => sum + Number(line.split(" ").at(-1)), 0);
}

test("calls use certificates where the port is reachable, and none fails where it is or becomes unreachable", async () => {
  const port = await freePort();
  await using proxy = await throttlingProxy(() => port, Number.POSITIVE_INFINITY);
  using silent = await silentPort();
  const a = await nodeWith(port, proxy.port);
  const b = await nodeWith(await freePort(), silent.port);
  await Promise.all([add(a, b), add(b, a)]);
  const ofA = sampleFile({ name: "ofa", pages: 1 });
  const ofB = sampleFile({ name: "ofb", pages: 1 });
  await Promise.all([upload(a, ofA, "a.warc.gz"), upload(b, ofB, "b.warc.gz")]);
  await Promise.all([calledBy("mtls", b), calledBy("token", a)]);
  const isFound = (from: SyncNode, word: string) =>
    waitUntil("the peer's page", async () => (await searched(from, word)).found === 1, MEET);
  await Promise.all([isFound(b, ofA.word), isFound(a, ofB.word)]);
  await waitUntil(
    "a search by certificate",
    () => isFound(b, ofA.word).then(async () => (await requests(a, "/search")) > 0),
    MEET,
  );
  await b.command("policy", "add", "copies", "--peer", a.node.nodeId, "--interval", "1s", "--max-item-size", "16Ki");
  await untilCopied(b, 1);
  // A request is counted after its response was sent, and the file arrives before that.
  await waitUntil("the file to be counted", async () => (await requests(a, "/blob/")) > 0, MEET);
  expect(await requests(b, "/")).toBe(0);
  // A peer is not asked for what has been copied. A removed policy may run once more, so the next file exceeds its limit.
  await b.command("policy", "remove", "copies");
  const later = sampleFile({ name: "later", pages: 1, padding: randomBytes(32 * 1024) });
  await upload(a, later, "later.warc.gz");
  await isFound(b, later.word);
  // From here on nothing listens at the port that A advertises.
  await proxy[Symbol.asyncDispose]();
  // A peer is queried only for terms that its summary may contain.
  expect(await searched(b, later.word)).toEqual({ found: 1, peers: ["ok"] });
  await calledBy("token", b);
});
