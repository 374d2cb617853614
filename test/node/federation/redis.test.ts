/**
 * Coordination through a real Redis over TLS, with a least-privilege user, and its failure modes.
 *
 * @module-tag system
 */
import { writeFile } from "node:fs/promises";
import { Registry } from "prom-client";
import { afterAll, beforeAll, expect, test } from "vitest";
import { createCoordinationMetrics } from "../../../node/src/federation/coordination/metrics.ts";
import { RedisConnection } from "../../../node/src/federation/coordination/redis-connection.ts";
import { redisCoordination } from "../../../node/src/federation/coordination/redis-coordination.ts";
import { RedisGeneration } from "../../../node/src/federation/coordination/redis-generation.ts";
import { coordinationCompliance } from "../../compliance/coordination.ts";
import { federatedRequest, federationOf, type PeerHandler } from "../../testkit/search/federation-in-process.ts";
import { localServices, onePageResponse } from "../../testkit/search/one-page-archives.ts";
import { REDIS_PASSWORD, type RedisServer, startRedis } from "../../testkit/servers/redis-server.ts";
import { waitUntil } from "../../testkit/wait-until.ts";

const LONG_MS = 600_000;
/** Longest pause between two attempts to connect, and what an attempt takes on a busy machine. */
const AGAIN = { deadlineMs: 30_000 };
const signal = new AbortController().signal;
let redis: RedisServer;
const opened: RedisConnection[] = [];

async function replica(prefix = "archivestream:test:") {
  const problems: (string | undefined)[] = [];
  const { urlFile, caFile } = redis;
  const told = (problem: string | undefined) => void problems.push(problem);
  const connection = new RedisConnection({
    urlFile,
    caFile,
    prefix: () => prefix,
    onStatus: told,
    random: Math.random,
  });
  opened.push(connection);
  await connection.start(signal);
  const metrics = createCoordinationMetrics(new Registry(), () => connection.isConnected);
  const file = `${urlFile}.generation-${opened.length}`;
  const generation = new RedisGeneration({ file, nowMs: Date.now, lost: () => {}, notSaved: () => {} });
  const coordination = redisCoordination({ connection, generation, metrics });
  const recovers = (value: string) =>
    waitUntil("Redis to be used again", () => coordination.useOnce(value, LONG_MS), AGAIN);
  return { coordination, connection, problems, recovers };
}

beforeAll(async () => {
  redis = await startRedis();
});

afterAll(async () => {
  await Promise.all(opened.map((connection) => connection.stop()));
  await redis[Symbol.asyncDispose]();
});

coordinationCompliance("Redis", async () => [(await replica()).coordination, (await replica()).coordination]);

test("archives that share a Redis do not see each other's nonces and cache entries", async () => {
  const { coordination: one } = await replica();
  const { coordination: other } = await replica("archivestream:other:");
  one.keep("shared", "secret", LONG_MS);
  expect([await one.useOnce("shared", LONG_MS), await other.useOnce("shared", LONG_MS)]).toEqual([true, true]);
  expect([await one.recall("shared"), await other.recall("shared")]).toEqual(["secret", undefined]);
});

test("a response cached by one replica is served by the other, and searches do not wait when Redis hangs", async () => {
  const one = await replica();
  const other = await replica();
  let calls = 0;
  const peer: PeerHandler = async () => {
    calls += 1;
    return { status: 200, body: onePageResponse("peer") };
  };
  const searching = ({ coordination }: typeof one) => {
    const federation = federationOf(localServices, {
      peers: { peer },
      store: coordination,
      settings: { cacheMs: LONG_MS },
    });
    return () => federation.search(federatedRequest("word"), signal);
  };
  const found = await searching(one)();
  const search = searching(other);
  const isKept = async () => {
    const before = calls;
    expect((await search()).hits).toEqual(JSON.parse(JSON.stringify(found.hits)));
    return calls === before;
  };
  await waitUntil("the answer to be kept", isKept, AGAIN);
  redis.server.signal("SIGSTOP");
  try {
    const startedMs = performance.now();
    const before = calls;
    expect([(await search()).hits.length, calls - before]).toEqual([found.hits.length, 1]);
    expect(performance.now() - startedMs).toBeLessThan(400);
  } finally {
    redis.server.signal("SIGCONT");
  }
});

test("calls to a killed server fail immediately, and it is used again when it is back", async () => {
  const { coordination, recovers } = await replica();
  expect(await coordination.useOnce("before", LONG_MS)).toBe(true);
  await redis.server.stop(0);
  await expect(coordination.useOnce("during", LONG_MS)).rejects.toMatchObject({ name: "CoordinationError" });
  expect(await coordination.recall("during")).toBeUndefined();
  await redis.server.startAgain();
  await recovers("after the kill");
});

test("a hung server delays one call by half a second, and the next ones not at all", async () => {
  const { coordination, recovers } = await replica();
  redis.server.signal("SIGSTOP");
  try {
    await expect(coordination.useOnce("hanging", LONG_MS)).rejects.toMatchObject({ code: "FAILED" });
    const startedMs = performance.now();
    for (let call = 0; call < 100; call += 1)
      await expect(coordination.useOnce("hanging", LONG_MS)).rejects.toMatchObject({ code: "NOT_CONNECTED" });
    expect(performance.now() - startedMs).toBeLessThan(400);
  } finally {
    redis.server.signal("SIGCONT");
  }
  await recovers("after the hang");
});

test("calls to a full server fail with a reason, and it is used again when there is space", async () => {
  const { coordination, problems, recovers } = await replica();
  await redis.admin("CONFIG", "SET", "maxmemory", "1");
  await expect(coordination.useOnce("full", LONG_MS)).rejects.toMatchObject({ code: "FAILED" });
  await waitUntil("the problem", () => problems.at(-1)?.includes("give it more memory"), AGAIN);
  await redis.admin("CONFIG", "SET", "maxmemory", "0");
  await recovers("full");
  expect(problems.at(-1)).toBeUndefined();
});

test("a wrong password is reported without being revealed; a new one is read from the file", async () => {
  await redis.usePassword("wrong-password");
  const { coordination, problems, recovers } = await replica();
  await expect(coordination.useOnce("password", LONG_MS)).rejects.toMatchObject({ code: "NOT_CONNECTED" });
  expect(problems).toEqual([expect.stringContaining("correct the user and the password") as string]);
  expect(JSON.stringify(problems)).not.toContain("wrong-password");
  await redis.usePassword(REDIS_PASSWORD);
  await recovers("password");
});

test("the URL may name the default user and a database, and an invalid URL is reported", async () => {
  const url = `rediss://:admin@localhost:${redis.port}`;
  await writeFile(redis.urlFile, `${url}/first`);
  const { coordination, problems, recovers } = await replica();
  expect(problems).toEqual([expect.stringContaining("expected a URL") as string]);
  await writeFile(redis.urlFile, `${url}/1`);
  await recovers("in another database");
  expect(await coordination.useOnce("in another database", LONG_MS)).toBe(false);
  expect(await redis.admin("-n", "1", "EXISTS", "archivestream:test:used:in another database")).toBe("1");
  await redis.usePassword(REDIS_PASSWORD);
});
