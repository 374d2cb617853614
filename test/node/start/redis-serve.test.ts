/**
 * A node process with a real Redis: a signed request is valid once, also across restarts, and never while replay cannot
 * be checked.
 *
 * @module-tag system
 */
import { expect, test } from "vitest";
import { FEDERATION_PATH } from "../../../node/src/contract/identity/federation-url.ts";
import { signRequest } from "../../../node/src/protocol/message-signature.ts";
import { scriptedPeer } from "../../testkit/federation/scripted-peer.ts";
import { freePort } from "../../testkit/free-port.ts";
import { startTestNode } from "../../testkit/nodes/node-in-process.ts";
import { startRedis } from "../../testkit/servers/redis-server.ts";
import { tempDir } from "../../testkit/temp-dir.ts";
import { waitUntil } from "../../testkit/wait-until.ts";

const DEADLINE = { deadlineMs: 60_000 };
const BODY = JSON.stringify({ peers: [] });

test("a signed request is accepted once, even across a restart, and rejected with 503 while Redis is down", async () => {
  await using redis = await startRedis();
  await using folder = await tempDir("remembering-node");
  await using peer = await scriptedPeer();
  const port = await freePort();
  const args = ["--trust", "Public", "--redis", redis.urlFile, "--redis-ca", redis.caFile];
  const start = () => startTestNode({ dataDir: folder.path, port, args, metrics: true });
  let node = await start();
  try {
    const signed = (aheadMs = 0) => {
      const url = `https://localhost:${port}${FEDERATION_PATH}/peers`;
      const request = { method: "POST", url, headers: { "content-type": "application/json" }, body: BODY };
      return signRequest(request, node.nodeId, peer.keys, Date.now() + aheadMs);
    };
    /** After a handshake, because the node has to know the peer's key. */
    const connected = async () => {
      const { status, connection } = await peer.handshake(node.url, node.nodeId);
      expect(status).toBe(200);
      return async (headers = signed()) => (await connection.post("/peers", BODY, headers)).status;
    };
    const once = signed();
    const unseen = signed();
    const before = await connected();
    expect([await before(once), await before(once), await before(unseen)]).toEqual([200, 401, 200]);
    await node.stop();
    node = await start();
    const after = await connected();
    expect([await after(once), await after()]).toEqual([401, 200]);

    await redis.server.stop(0);
    expect(await after()).toBe(503);
    expect((await fetch(`${node.webUrl ?? node.metricsUrl}/readyz`)).status).toBe(200);
    await waitUntil("the log message", () => node.log().includes("Redis cannot be used"), DEADLINE);
    await redis.server.startAgain();
    // Redis is empty now. A request dated ahead by the maximum clock skew cannot have been sent before that.
    await waitUntil(
      "signed requests to be accepted again",
      async () => (await after(signed(29_000))) === 200,
      DEADLINE,
    );
    // This process never saw it: the previous one accepted it.
    expect(await after(unseen)).toBe(503);
    const metrics = await (await fetch(`${node.metricsUrl}/metrics`)).text();
    expect(metrics).toMatch(/^archivestream_redis_data_losses_total 1$/m);
    expect(metrics).toMatch(/^archivestream_redis_connected 1$/m);

    // Connections opened before the change would keep working with the old password.
    const own = async () => /^id=(\d+).*user=archive/m.exec(await redis.admin("CLIENT", "LIST"))?.[1];
    const connection = await own();
    await redis.admin("ACL", "SETUSER", "archive", ">another-password");
    await redis.usePassword("another-password");
    await waitUntil(
      "a connection with the new password",
      async () => ![undefined, connection].includes(await own()),
      DEADLINE,
    );
    expect(node.log()).not.toContain("another-password");
  } finally {
    await node.stop();
  }
});
