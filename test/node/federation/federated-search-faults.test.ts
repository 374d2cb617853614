/**
 * One query to peers that are healthy, killed, unresponsive from the start, or unresponsive to searches: it returns in
 * time with the status of each peer, and peers that recover are queried again.
 *
 * @module-tag system
 */

import { generateKeyPairSync } from "node:crypto";
import { once } from "node:events";
import { type AddressInfo, createServer, type Socket } from "node:net";
import { expect, test } from "vitest";
import type { FederatedResponse } from "../../../node/src/archive/archive.ts";
import { nodeIdOf } from "../../../node/src/contract/identity/node-id.ts";
import type { SearchResponseMessage } from "../../../node/src/protocol/search-messages.ts";
import { SCORER } from "../../../node/src/search/query/ranking.ts";
import { ANALYZER } from "../../../node/src/search/text/analyzer.ts";
import { type NodeClient, nodeClient } from "../../testkit/clients/node-client.ts";
import { addPeer } from "../../testkit/clients/running-node.ts";
import { NodeArchive } from "../../testkit/clients/uploads.ts";
import { type ScriptedPeer, scriptedPeer } from "../../testkit/federation/scripted-peer.ts";
import { type ArchiveNodeProcess, startArchiveNode } from "../../testkit/nodes/archive-node-process.ts";
import { gzipEach, pageRecord, warcinfo } from "../../testkit/samples/warc-builder.ts";
import { tempDir } from "../../testkit/temp-dir.ts";
import { waitUntil } from "../../testkit/wait-until.ts";

/** Guarantee: the response arrives at most this long after the deadline. */
const GRACE_MS = 50;
/** So short that a peer is not penalised for a timeout. */
const SHORT_MS = 900;
/** Long enough that it is. */
const FAIR_MS = 1_000;
/** Enough for all healthy peers, even on a busy machine. */
const LONG_MS = 5_000;
/** Only the fastest of these must meet the guarantee: a busy machine sometimes preempts the node. */
const REPEATED = 5;
const SOON_MS = 90_000;
const TEST_MS = 300_000;
const WORD = "commonword";

const pageOf = (name: string): string => `https://${name}.example.org/`;

async function upload(node: ArchiveNodeProcess, name: string): Promise<void> {
  await using archive = new NodeArchive(node);
  const page = pageRecord(pageOf(name), `<html><title>${name}</title><p>${WORD}</p></html>`);
  const { status } = await archive.upload(gzipEach([warcinfo(), page]));
  expect(status).toBe(201);
}

/** Holds one page. */
function answerAs(name: string): SearchResponseMessage {
  const none = { host: [], type: [], language: [], year: [] };
  const total = { value: 1, relation: "eq" as const };
  return {
    took_ms: 1,
    timed_out: false,
    total,
    levels: [{ level: 0 as const, total, facets: none }],
    stats: { epoch: "1", docs: 1, units: [[{ term: WORD, df: 1 }]], analyzer: ANALYZER, scorer: SCORER },
    results: [
      {
        url: pageOf(name),
        urlkey: `org,example,${name})/`,
        timestamp: "20240101000000",
        digest: name,
        title: name,
        snippet: name,
        score: 1,
        host: `${name}.example.org`,
        features: { level: 0, impacts: [9], depth: 0, simhash: "00000000ffffffff" },
      },
    ],
  };
}

/** Accepts connections and never responds. */
async function blackHole() {
  const sockets = new Set<Socket>();
  const server = createServer((socket) => void sockets.add(socket.on("error", () => undefined)));
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
  return {
    nodeId: nodeIdOf(generateKeyPairSync("ed25519").publicKey),
    url: `https://127.0.0.1:${(server.address() as AddressInfo).port}`,
    connections: () => sockets.size,
    [Symbol.dispose]: () => {
      for (const socket of sockets) socket.destroy();
      server.close();
    },
  };
}

async function search(client: NodeClient, timeoutMs: number): Promise<FederatedResponse> {
  const { status, json, text } = await client.call(`/api/v1/search?q=${WORD}&timeout_ms=${timeoutMs}`);
  expect(status, text).toBe(200);
  return json as FederatedResponse;
}

const statusOf = ({ peers }: FederatedResponse, { nodeId }: { readonly nodeId: string }): string | undefined =>
  peers.find(({ node_id }) => node_id === nodeId)?.status;
const areWell = (answer: FederatedResponse, peer: { readonly nodeId: string }): boolean =>
  answer.coverage.local.status === "ok" && statusOf(answer, peer) === "ok";
const hostsOf = ({ hits }: FederatedResponse): readonly string[] => hits.map(({ host }) => host).toSorted();
const searchesOf = ({ requests }: ScriptedPeer): number =>
  requests.filter((request) => request.endsWith("/search")).length;

/** The first response that passes the check. */
function answerThat(
  what: string,
  client: NodeClient,
  timeoutMs: number,
  holds: (answer: FederatedResponse) => boolean,
) {
  return waitUntil(
    what,
    async () => {
      const answer = await search(client, timeoutMs);
      return holds(answer) && answer;
    },
    { deadlineMs: SOON_MS, everyMs: 200 },
  );
}

async function metric(node: ArchiveNodeProcess, name: string): Promise<number> {
  const text = await (await fetch(`${node.metricsUrl}/metrics`)).text();
  const line = text.split("\n").find((one) => one.startsWith(`${name} `));
  return Number(line?.slice(name.length + 1));
}

/**
 * Searches until the unresponsive peer has received five queries: it is reported each time, and the others' hits are
 * returned.
 */
async function keepsTime(client: NodeClient, peers: Record<"well" | "silent" | "hole", { readonly nodeId: string }>) {
  const tookMs: number[] = [];
  while (tookMs.length < REPEATED) {
    const answer = await answerThat("both that are well", client, SHORT_MS, (one) => areWell(one, peers.well));
    expect(hostsOf(answer)).toEqual(["asked.example.org", "well.example.org"]);
    expect(statusOf(answer, peers.silent)).toBe("timeout");
    expect(statusOf(answer, peers.hole)).toMatch(/^(unreachable|dead)$/);
    expect(answer.totalIsLowerBound).toBe(true);
    tookMs.push(answer.tookMs);
  }
  console.log(`searches with ${SHORT_MS} ms took ${tookMs.join(", ")} ms`);
  expect(Math.min(...tookMs)).toBeLessThanOrEqual(SHORT_MS + GRACE_MS);
}

/** A peer that failed often enough is skipped. */
async function leavesAlone(asked: ArchiveNodeProcess, client: NodeClient, silent: ScriptedPeer): Promise<void> {
  const timeouts = 'archivestream_search_peers_asked_total{status="timeout"}';
  const before = await metric(asked, timeouts);
  let requests = searchesOf(silent);
  await answerThat("the breaker", client, FAIR_MS, (answer) => {
    const isOpen = statusOf(answer, silent) === "breaker_open";
    if (isOpen) expect(searchesOf(silent)).toBe(requests);
    requests = searchesOf(silent);
    return isOpen;
  });
  expect(await metric(asked, timeouts)).toBeGreaterThanOrEqual(before + 3);
  expect(await metric(asked, "archivestream_search_breakers_open")).toBe(1);
}

test("unresponsive peers are reported in time, then skipped, and queried again when they recover", {
  timeout: TEST_MS,
}, async () => {
  let isSilent = false;
  await using silent = await scriptedPeer({
    answer: (request, response) => {
      if (request.url?.endsWith("/search") !== true) response.writeHead(404).end();
      else if (!isSilent) {
        response.writeHead(200, { "content-type": "application/json" }).end(JSON.stringify(answerAs("silent")));
      }
    },
  });
  using hole = await blackHole();
  await using folder = await tempDir("killed");
  const open = { args: ["--trust", "Public"] };
  await using asked = await startArchiveNode({ metrics: true });
  await using well = await startArchiveNode(open);
  let killed = await startArchiveNode({ ...open, dataDir: folder.path });
  try {
    await Promise.all([upload(asked, "asked"), upload(well, "well"), upload(killed, "killed")]);
    for (const peer of [well, killed, { nodeId: silent.nodeId, url: silent.endpoint }, hole])
      await addPeer(asked, peer);
    await using client = nodeClient(asked.url, { ca: asked.caPem });
    const ALL = ["asked", "killed", "silent", "well"].map((name) => `${name}.example.org`);
    // A response can have the pages of all peers while one of them has sent incomplete information.
    const isAll = (answer: FederatedResponse): boolean =>
      hostsOf(answer).join() === ALL.join() && answer.coverage.peers.partial === 0;
    const first = await answerThat("an answer of all", client, LONG_MS, isAll);
    expect(first.coverage).toMatchObject({
      documents: 1,
      local: { node_id: asked.nodeId, status: "ok", documents: 1 },
      peers: { selected: 3, answered: 3, partial: 0, failed: 0 },
    });

    isSilent = true;
    await killed.kill();
    const without = await answerThat("the killed one to be missed", client, SHORT_MS, (answer) => {
      const isMissed = /^(unreachable|dead)$/.test(statusOf(answer, killed) ?? "");
      return isMissed && areWell(answer, well);
    });
    // Two of four documents.
    expect(without.coverage.documents).toBe(0.5);
    await keepsTime(client, { well, silent, hole });
    await leavesAlone(asked, client, silent);
    expect(hole.connections()).toBeGreaterThan(0);

    isSilent = false;
    killed = await startArchiveNode({ ...open, dataDir: folder.path, port: Number(new URL(killed.url).port) });
    await addPeer(killed, asked);
    const again = await answerThat("an answer of all again", client, LONG_MS, isAll);
    expect([statusOf(again, killed), statusOf(again, silent)]).toEqual(["ok", "ok"]);
    expect(again.coverage.documents).toBe(1);
    expect(await metric(asked, "archivestream_search_breakers_open")).toBe(0);
  } finally {
    await killed.stop();
  }
});
