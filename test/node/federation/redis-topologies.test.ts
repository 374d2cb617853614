/**
 * What the pods of an archive share through real Redis servers: a single one, one behind a sentinel, and a cluster.
 *
 * @module-tag system
 */
import { writeFile } from "node:fs/promises";
import { Registry } from "prom-client";
import { expect, test } from "vitest";
import { createCoordination } from "../../../node/src/federation/coordination/create-coordination.ts";
import type { LoadedConfig } from "../../../node/src/platform/config/config.ts";
import { NodeState } from "../../../node/src/platform/lifecycle/node-state.ts";
import { createLogger } from "../../../node/src/platform/observability/logging.ts";
import { RequestCounts } from "../../../node/src/web/limits/request-counts.ts";
import { freePort } from "../../testkit/free-port.ts";
import { testAuthority } from "../../testkit/servers/certificate-authority.ts";
import { REDIS_PASSWORD, type RedisServer, startRedis } from "../../testkit/servers/redis-server.ts";
import { tempDir } from "../../testkit/temp-dir.ts";
import { waitUntil } from "../../testkit/wait-until.ts";

const SOON = { deadlineMs: 60_000, everyMs: 50 };
const LONG_MS = 600_000;
const LOGIN = `archive:${encodeURIComponent(REDIS_PASSWORD)}`;
const NODE_ID = "ab".repeat(32);

async function pod({ urlFile, caFile }: RedisServer, { nodeId = NODE_ID, dataDir = "" } = {}) {
  const cleanUp = new AsyncDisposableStack();
  const folder = dataDir === "" ? cleanUp.use(await tempDir("redis-pod")).path : dataDir;
  const config = { dataDir: folder, coordination: { redis: { urlFile, caFile } } } as LoadedConfig["config"];
  const logger = createLogger("error", "test");
  const shared = createCoordination({
    config,
    nodeId: () => nodeId,
    logger,
    registry: new Registry(),
    state: new NodeState(),
  });
  for (const component of shared.components) {
    await component.start(AbortSignal.timeout(SOON.deadlineMs));
    cleanUp.defer(() => component.stop(AbortSignal.timeout(SOON.deadlineMs)));
  }
  return {
    ...shared,
    /** As for a request that can have arrived at this time or later. */
    use: (nonce: string, earliestMs = Date.now() + 1) => shared.coordination.useOnce(nonce, LONG_MS, earliestMs),
    [Symbol.asyncDispose]: () => cleanUp.disposeAsync(),
  };
}

type Pod = Awaited<ReturnType<typeof pod>>;

async function expectShared(one: Pod, other: Pod, name: string): Promise<void> {
  for (const each of [one, other]) {
    await expect
      .poll(() => each.counter?.(`ready ${name}`, LONG_MS).then((count) => count ?? each.status()), { timeout: 30_000 })
      .toBeTypeOf("number");
  }
  expect([await one.use(name), await other.use(name)]).toEqual([true, false]);
  one.coordination.keep(name, "response", LONG_MS);
  await waitUntil("the response", async () => (await other.coordination.recall(name)) === "response", SOON);
  expect([await one.counter?.(name, LONG_MS), await other.counter?.(name, LONG_MS)]).toEqual([1, 2]);
}

test("after Redis lost its data, no pod accepts a replay, also not one that restarted meanwhile", async () => {
  await using redis = await startRedis();
  await using volume = await tempDir("redis-pod");
  await using running = await pod(redis);
  const sentMs = Date.now();
  {
    await using first = await pod(redis, { dataDir: volume.path });
    expect(await first.use("before the restart", sentMs)).toBe(true);
    expect(first.status()).toEqual({ redis: { state: "Connected" } });
  }
  await redis.server.stop(0);
  await waitUntil("the outage", () => running.status().redis?.state === "Unavailable", SOON);
  await redis.server.startAgain();
  await waitUntil("the loss", () => running.status().redis?.state === "DataLost", SOON);
  await using restarted = await pod(redis, { dataDir: volume.path });
  await expect(restarted.use("before the restart", sentMs)).rejects.toMatchObject({ code: "DATA_LOST" });
  expect(await running.use("before the restart", sentMs)).toBe(false);

  // A flush ends no connection.
  const laterMs = Date.now() + 1;
  expect(await restarted.use("before the flush", laterMs)).toBe(true);
  await redis.admin("FLUSHALL");
  await expect(running.use("before the flush", laterMs)).rejects.toMatchObject({ code: "DATA_LOST" });

  // A failover or an older dump loses the newest keys and keeps the generation.
  expect(await running.use("newest")).toBe(true);
  expect(await redis.admin("DEL", `archivestream:${NODE_ID}:used:newest`)).toBe("1");
  expect(await running.use("newest")).toBe(false);
});

test("a user with only GET and SET keeps working, with rate limits for each pod", async () => {
  await using redis = await startRedis();
  await using one = await pod(redis);
  await using other = await pod(redis);
  const counts = new RequestCounts(() => 0, one.counter);
  expect(await one.counter?.("denied", LONG_MS)).toBeUndefined();
  await counts.add("192.0.2.1", LONG_MS);
  expect((await counts.add("192.0.2.1", LONG_MS)).current).toBe(2);
  expect([await one.use("nonce"), await other.use("nonce")]).toEqual([true, false]);
  expect(one.status()).toEqual({ redis: { state: "Connected" } });
});

test("a user that is limited to the keys of one archive cannot be used by another", async () => {
  await using redis = await startRedis({ rights: `+incr resetkeys ~archivestream:${NODE_ID}:*` });
  await using one = await pod(redis);
  await using other = await pod(redis);
  await expectShared(one, other, "own");
  await using foreign = await pod(redis, { nodeId: "cd".repeat(32) });
  expect(foreign.status().redis).toMatchObject({
    state: "Unavailable",
    message: expect.stringContaining("NOPERM") as string,
  });
});

test("pods find the master through a sentinel, and follow its failover", async () => {
  const authority = await testAuthority("redis-ca");
  const settings = {
    "tls-replication": "yes",
    masterauth: "admin",
    "replica-announce-ip": "localhost",
    "repl-diskless-sync-delay": "0",
  };
  await using master = await startRedis({ authority, settings, rights: "+incr" });
  await using replica = await startRedis({ authority, settings, rights: "+incr" });
  await replica.admin("REPLICAOF", "localhost", String(master.port));
  await waitUntil(
    "replication",
    async () => (await master.admin("INFO", "replication")).includes("state=online"),
    SOON,
  );
  const lines = [
    "resolve-hostnames yes",
    "announce-hostnames yes",
    `monitor main localhost ${master.port} 1`,
    "auth-pass main admin",
    "down-after-milliseconds main 1000",
  ];
  await using sentinel = await startRedis({
    authority,
    settings: { "tls-replication": "yes" },
    rights: "+sentinel|get-master-addr-by-name",
    sentinel: lines.map((line) => `sentinel ${line}\n`).join(""),
  });
  const sentinelLogin = new URLSearchParams({ sentinelUsername: "archive", sentinelPassword: REDIS_PASSWORD });
  const hosts = `localhost:${await freePort()},localhost:${sentinel.port}`;
  await writeFile(sentinel.urlFile, `rediss+sentinel://${LOGIN}@${hosts}/main?${sentinelLogin.toString()}`);
  await using one = await pod(sentinel);
  await using other = await pod(sentinel);
  await expectShared(one, other, "before");
  const isReplicated = async () => (await replica.admin("EXISTS", `archivestream:${NODE_ID}:count:before`)) === "1";
  await waitUntil("the keys at the replica", isReplicated, SOON);
  await waitUntil(
    "the sentinel to know it",
    async () => /master-link-status\nok/.test(await sentinel.admin("SENTINEL", "REPLICAS", "main")),
    SOON,
  );
  await master.server.stop(0);
  await expectShared(one, other, "after");
  expect(await other.use("before")).toBe(false);
  expect(one.status()).toEqual({ redis: { state: "Connected" } });
});

test("pods share a cluster, whichever of its nodes has their keys", async () => {
  const authority = await testAuthority("redis-ca");
  const start = async (slots: readonly string[]) => {
    const bus = String(await freePort());
    const settings = {
      "cluster-enabled": "yes",
      "cluster-port": bus,
      "cluster-announce-hostname": "localhost",
      "cluster-preferred-endpoint-type": "hostname",
    };
    const server = await startRedis({ authority, settings, rights: "+incr +cluster|slots" });
    // The bus between the nodes has no TLS, so they would announce the port without it.
    await server.admin("CONFIG", "SET", "cluster-announce-port", String(server.port));
    await server.admin("CLUSTER", "ADDSLOTSRANGE", ...slots);
    return { ...server, bus };
  };
  await using seed = await start(["0", "0"]);
  await using holder = await start(["1", "16383"]);
  await seed.admin("CLUSTER", "MEET", "127.0.0.1", String(holder.port), holder.bus);
  for (const node of [seed, holder]) {
    await waitUntil(
      "the cluster",
      async () => (await node.admin("CLUSTER", "INFO")).includes("cluster_state:ok"),
      SOON,
    );
  }
  {
    await using mistaken = await pod(seed);
    expect(mistaken.status().redis?.message).toContain("rediss+cluster://");
  }
  await writeFile(seed.urlFile, `rediss+cluster://${LOGIN}@localhost:${await freePort()},localhost:${seed.port}`);
  await using one = await pod(seed);
  await using other = await pod(seed);
  await expectShared(one, other, "before");
  expect(await holder.admin("EXISTS", `archivestream:{${NODE_ID}}:used:before`)).toBe("1");
  await holder.server.stop(0);
  await expect(one.use("during")).rejects.toMatchObject({ name: "CoordinationError" });
  await holder.server.startAgain();
  await waitUntil(
    "its return",
    () => holder.admin("CONFIG", "SET", "cluster-announce-port", String(holder.port)),
    SOON,
  );
  await expectShared(one, other, "after");
  expect(one.status().redis?.state).toBe("DataLost");
});
