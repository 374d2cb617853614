/** How many peers are asked for the captures of a URL. */
import { setImmediate as nextTurn } from "node:timers/promises";
import { expect, test } from "vitest";
import { aborted } from "../../platform/lifecycle/unless-aborted.ts";
import { PeerCaptureQueries, type PeerCaptureQueriesDeps } from "./query-peers.ts";

const QUERY = { audience: "member", url: "https://example.org/", asked: {}, limit: 10 } as const;

function queriesOf(count: number, respond: (signal: AbortSignal) => Promise<unknown>) {
  const calls = { all: 0, running: 0, mostAtOnce: 0 };
  const peer = { state: "alive", isConnected: true, capabilities: [], features: ["read"], weight: 100 };
  const known = Array.from({ length: count }, (_, at) => ({ ...peer, nodeId: String(at), isTrusted: at % 2 === 0 }));
  const lookUp = async (_peer: string, _query: string, _limits: unknown, signal: AbortSignal) => {
    calls.all += 1;
    calls.mostAtOnce = Math.max(calls.mostAtOnce, ++calls.running);
    await respond(signal).finally(() => (calls.running -= 1));
    signal.throwIfAborted();
    return { captures: [] };
  };
  const deps = {
    reads: { lookUp },
    directory: { known: () => known },
    hasPagesOf: () => false,
    withheld: async () => new Set(),
    monotonicMs: () => 0,
  };
  return { calls, queries: new PeerCaptureQueries(deps as unknown as PeerCaptureQueriesDeps) };
}

test("up to 256 peers are asked, 64 at a time, and the others are reported", async () => {
  const { calls, queries } = queriesOf(300, () => nextTurn());
  const lists = await Promise.all(queries.ask(QUERY, new AbortController().signal));
  expect(calls).toMatchObject({ all: 256, mostAtOnce: 64 });
  expect(lists.filter(({ hasAnswered }) => hasAnswered)).toHaveLength(256);
  expect(lists.filter(({ isUnasked }) => isUnasked)).toHaveLength(44);
});

test("peers whose turn did not come before the deadline are asked by the next look-up", async () => {
  const { calls, queries } = queriesOf(100, aborted);
  const first = await Promise.all(queries.ask(QUERY, AbortSignal.timeout(20)));
  expect(first.filter(({ isUnasked }) => isUnasked)).toHaveLength(36);
  expect(await Promise.all(queries.ask(QUERY, AbortSignal.timeout(20)))).toHaveLength(36);
  expect(calls.all).toBe(100);
});

test.for([
  ["an address", { url: `https://example.org/${"a".repeat(8_192)}` }],
  ["a requested address", { asked: { requested_url: `https://example.org/${"a".repeat(16_384)}` } }],
  ["an encoded address", { url: `https://example.org/${"ü".repeat(6_000)}` }],
] as const)("%s that peers would refuse as too long is not sent", async ([, long]) => {
  const { calls, queries } = queriesOf(1, () => nextTurn());
  const lists = await Promise.all(queries.ask({ ...QUERY, ...long }, new AbortController().signal));
  expect([calls.all, lists]).toMatchObject([0, [{ isUnasked: true }]]);
});
