/** A node logs that a peer refused its request as malformed, and that fails a test unless the test expects it. */
import { once } from "node:events";
import { createServer } from "node:https";
import type { AddressInfo } from "node:net";
import { afterEach, expect, test } from "vitest";
import { HANDSHAKE_NEEDS_TLS, MALFORMED_LOG } from "../../../node/src/protocol/malformed-requests.ts";
import { scriptedPeer } from "../../testkit/federation/scripted-peer.ts";
import { startSyncNode, stopNodes } from "../../testkit/federation/sync-nodes.ts";
import { checkNoMalformedRequests, takeMalformedRequests, watchLog } from "../../testkit/nodes/malformed-requests.ts";

afterEach(stopNodes);

test("a refused request is logged with the peer's reason, and the peer is not blamed", async () => {
  const problem = JSON.stringify({ code: "bad-query", detail: "querystring/limit must be <= 10" });
  await using peer = await scriptedPeer({
    answer: ({ url = "" }, response) => {
      const headers = { "content-type": "application/problem+json", "content-length": problem.length };
      if (url.endsWith("/collections")) response.writeHead(400, headers).end(problem);
      else response.writeHead(404).end();
    },
  });
  const here = await startSyncNode();
  await here.ask("peer-add", { endpoint: peer.endpoint, nodeId: peer.nodeId });
  await here.ask("policy-add", { name: "copies", intervalSeconds: 3_600 });
  await expect.poll(here.node.log).toContain("the peer refused this node's request as malformed (400)");
  expect(takeMalformedRequests(/GET \/collections/)).toEqual([expect.stringContaining("limit must be <= 10")]);
});

test("a refused handshake is logged too, unless a proxy has caused the refusal", async () => {
  await using peer = await scriptedPeer();
  let detail = HANDSHAKE_NEEDS_TLS;
  await using server = createServer(peer.keys.tls, (_request, response) => {
    const problem = JSON.stringify({ code: "bad-request", detail });
    response
      .writeHead(400, { "content-type": "application/problem+json", "content-length": problem.length })
      .end(problem);
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const here = await startSyncNode();
  const add = () => here.ask("peer-add", { endpoint: `https://127.0.0.1:${(server.address() as AddressInfo).port}` });
  await expect(add()).rejects.toThrow();
  detail = "body/nonce must be string";
  await expect(add()).rejects.toThrow();
  await expect.poll(here.node.log).toContain(MALFORMED_LOG.sent);
  expect(takeMalformedRequests(/POST \/handshake/)).toEqual([expect.stringContaining(detail)]);
});

test("a refusal that the test has not taken fails it", () => {
  const write = watchLog();
  const line = `${JSON.stringify({ call: "POST /blobs", msg: MALFORMED_LOG.sent })}\n`;
  for (const chunk of [line.slice(0, 40), line.slice(40)]) write(chunk);
  expect(takeMalformedRequests(/POST \/search/)).toEqual([]);
  expect(checkNoMalformedRequests).toThrow("POST /blobs");
});
