/** Hedged requests, and the concurrency limit for each peer. */
import { setImmediate } from "node:timers/promises";
import { expect, test } from "vitest";
import { createFakeClock } from "../../../../test/testkit/clocks/fake-clock.ts";
import { nothingWithheld } from "../../../../test/testkit/search/federation-in-process.ts";
import { never, onePageResponse } from "../../../../test/testkit/search/one-page-archives.ts";
import { Deadline } from "../../platform/lifecycle/deadline.ts";
import type { KnownPeer, PeerCalls } from "../peers/peer-calls.ts";
import { PeerClient } from "./peer-client.ts";
import { PeerHealth } from "./peer-health.ts";

const P95_MS = 200;
const QUERY = { message: { query: "word", query_id: "q" }, units: 1 };
const PEER: KnownPeer = {
  nodeId: "peer",
  state: "alive",
  trust: "verified",
  isTrusted: true,
  isConnected: true,
  weight: 100,
  rttMs: 1,
  capabilities: ["search"],
};
type Json = PeerCalls["json"];

const responding =
  (status: number, load = 0): Json =>
  async () => ({ status, headers: { "asfp-load": String(load) }, body: onePageResponse("page") });

/** Responds after a hedged request would have completed. */
const slowly =
  (load = 0): Json =>
  async (nodeId, call, options) => {
    for (let turns = 0; turns < 5; turns += 1) await setImmediate();
    return responding(200, load)(nodeId, call, options);
  };

function clientFor(primary: Json, alternate: Json) {
  const clock = createFakeClock();
  const health = new PeerHealth(() => clock.monotonicMs());
  for (let sample = 0; sample < 20; sample += 1) health.responded(PEER.nodeId, P95_MS, true);
  const sent: string[] = [];
  const aborted: string[] = [];
  const recording =
    (address: string, json: Json): Json =>
    (nodeId, call, options) => {
      sent.push(address);
      options.signal.addEventListener("abort", () => aborted.push(address));
      return json(nodeId, call, options);
    };
  const client = new PeerClient({
    calls: { json: recording("primary", primary) },
    alternates: { json: recording("alternate", alternate), isReady: () => true },
    health,
    withheld: nothingWithheld,
    hasRestrictions: async () => false,
    clock,
    metrics: { asked: () => {} },
  });
  const search = async (query = QUERY) => {
    using deadline = new Deadline(clock, 10_000, new AbortController().signal);
    const outcome = client.search(PEER, query, deadline);
    await setImmediate();
    clock.advance(P95_MS);
    return (await outcome).status;
  };
  return { search, sent, aborted, health };
}

test("a peer that cannot filter by path is not asked for one", async () => {
  const { search, sent } = clientFor(responding(200), responding(200));
  expect(await search({ ...QUERY, message: { ...QUERY.message, query: "word -site:a.org/b" } })).toBe("unsupported");
  expect(sent).toEqual([]);
});

test("a request that is larger than the protocol allows is not sent", async () => {
  const { search, sent } = clientFor(responding(413), responding(413));
  const message = { ...QUERY.message, filters: { collections: Array.from({ length: 64 }, () => "a".repeat(63)) } };
  expect([await search({ ...QUERY, message }), sent]).toEqual(["refused", []]);
});

test("a late request is repeated on the alternate address, and the slower one is aborted", async () => {
  const { search, sent, aborted } = clientFor(never, responding(200));
  expect(await search()).toBe("ok");
  expect(sent).toEqual(["primary", "alternate"]);
  expect(aborted).toContain("primary");
});

test("a peer that responds in time gets one request", async () => {
  const { search, sent } = clientFor(responding(200), responding(200));
  for (let n = 0; n < 3; n += 1) await search();
  expect(sent).toEqual(["primary", "primary", "primary"]);
});

test("a refused hedged request does not end the wait; at most one request in twenty is hedged", async () => {
  const { search, sent } = clientFor(slowly(), responding(503));
  for (let n = 0; n < 100; n += 1) expect(await search()).toBe("ok");
  const hedged = sent.filter((address) => address === "alternate").length;
  expect(hedged).toBeGreaterThan(1);
  expect(hedged).toBeLessThanOrEqual(6);
});

test("a busy peer gets no hedged requests", async () => {
  const { search, sent, health } = clientFor(slowly(95), responding(200));
  health.requestStarted(PEER.nodeId);
  health.requestEnded(PEER.nodeId, { status: 429, headers: {} });
  for (let n = 0; n < 3; n += 1) await search();
  expect(sent).toEqual(["primary", "primary", "primary"]);
});

test("each response that reports high load halves the peer's concurrency limit", async () => {
  const { search, health } = clientFor(responding(200, 95), responding(200));
  for (let n = 0; n < 3; n += 1) await search();
  const first = search();
  expect(health.isThrottled(PEER.nodeId)).toBe(false);
  const second = search();
  expect(health.isThrottled(PEER.nodeId)).toBe(true);
  await Promise.all([first, second]);
  expect(health.isThrottled(PEER.nodeId)).toBe(false);
});
