/**
 * When the route to one of a peer's two addresses becomes slow, queries use the other without delay.
 *
 * @module-tag system
 */
import { expect, test } from "vitest";
import type { FederatedResponse } from "../../../node/src/archive/archive.ts";
import { nodeClient } from "../../testkit/clients/node-client.ts";
import { nodeWithPeers } from "../../testkit/federation/node-with-peers.ts";
import { scriptedPeer } from "../../testkit/federation/scripted-peer.ts";
import { throttlingProxy } from "../../testkit/networks/throttling-proxy.ts";
import { onePageResponse } from "../../testkit/search/one-page-archives.ts";
import { world } from "../../testkit/simulation/world.ts";
import { waitUntil } from "../../testkit/wait-until.ts";

const FAST = 100_000_000;
const SLOW = 1;
const BUDGET_MS = 8_000;
const MEET_MS = 60_000;

test("a peer that is slow at one address responds at the other", { timeout: 3 * MEET_MS }, async () => {
  await using cleanUp = new AsyncDisposableStack();
  const peer = cleanUp.use(
    await scriptedPeer({
      answer: (request, response) => {
        if (request.method === "HEAD") response.writeHead(200).end();
        else if (request.url?.endsWith("/search") !== true) response.writeHead(404).end();
        else
          response.writeHead(200, { "content-type": "application/json" }).end(JSON.stringify(onePageResponse("peer")));
      },
    }),
  );
  const port = Number(new URL(peer.endpoint).port);
  const usual = cleanUp.use(await throttlingProxy(() => port, FAST));
  const other = cleanUp.use(await throttlingProxy(() => port, FAST));
  const [endpoint = "", second = ""] = [usual, other].map((way) => peer.endpoint.replace(`:${port}`, `:${way.port}`));
  const node = await nodeWithPeers([{ nodeId: peer.nodeId, endpoint, others: [second] }], cleanUp);
  const client = cleanUp.use(nodeClient(node.url, { ca: node.caPem }));
  const ask = async () => {
    const { json } = await client.call(`/api/v1/search?q=word&timeout_ms=${BUDGET_MS}`, {
      headers: { authorization: `Bearer ${node.token}` },
    });
    return json as FederatedResponse;
  };
  // After some responses the peer's usual latency is known, and a session is opened at its other address.
  const isReady = async () => (await ask()).peers[0]?.status === "ok" && other.carried() > 0;
  await waitUntil("a session at the other address", isReady, { deadlineMs: MEET_MS });
  // Its first bytes show only that the handshake has begun.
  await world.pass("1s");
  // Data in flight still arrives, so only the query after the next one sees the slow route.
  usual.pace(SLOW);
  await ask();
  const { peers, tookMs } = await ask();
  expect(peers).toMatchObject([{ node_id: peer.nodeId, status: "ok" }]);
  expect(tookMs).toBeLessThan(BUDGET_MS / 2);
});
