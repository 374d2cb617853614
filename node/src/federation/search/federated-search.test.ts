/** Deadlines of a federated search, with a fake clock: whatever peers do, the response is ready on time. */
import { expect, test } from "vitest";
import { createFakeClock, type FakeClock } from "../../../../test/testkit/clocks/fake-clock.ts";
import {
  type FederationOptions,
  federatedRequest,
  federationOf,
  type PeerHandler,
} from "../../../../test/testkit/search/federation-in-process.ts";
import {
  failingPeer,
  fastPeer,
  localServices,
  never,
  onePageResponse,
  statuses,
} from "../../../../test/testkit/search/one-page-archives.ts";
import type { FederatedResponse } from "../../archive/archive.ts";
import { PeerError } from "../../platform/outgoing/errors.ts";

const BUDGET_MS = 2_000;

const status =
  (code: number): PeerHandler =>
  async () => ({ status: code, body: undefined });

interface Asked {
  readonly response: Promise<FederatedResponse>;
  readonly clock: FakeClock;
  /** Runs all pending callbacks. */
  readonly settle: () => Promise<void>;
}

function ask(options: FederationOptions, services = localServices, timeoutMs = BUDGET_MS): Asked {
  const clock = createFakeClock();
  const federation = federationOf(services, { ...options, clock });
  const response = federation.search(federatedRequest("word", { timeoutMs }), new AbortController().signal);
  response.catch(() => {});
  const settle = async () => {
    for (let turn = 0; turn < 10; turn += 1) await new Promise((resolve) => setImmediate(resolve));
  };
  return { response, clock, settle };
}

test("a peer that never responds delays a search until its deadline and no longer, even if it ignores the abort", async () => {
  const { response, clock, settle } = ask({ peers: { quick: fastPeer, hole: never } });
  let isAnswered = false;
  void response.then(() => {
    isAnswered = true;
  });
  await settle();
  clock.advance(BUDGET_MS - 1);
  await settle();
  expect(isAnswered).toBe(false);
  clock.advance(1);
  const found = await response;
  expect(found.tookMs).toBe(BUDGET_MS);
  expect(statuses(found)).toEqual({ quick: "ok", hole: "timeout" });
  expect(found.coverage.peers).toEqual({ selected: 2, answered: 1, partial: 0, failed: 1 });
  expect(found.hits.flatMap(({ sources }) => sources).toSorted()).toEqual(["quick", "self"]);
  expect(found.totalIsLowerBound).toBe(true);
});

test("a call that is aborted at the deadline does not count as a timeout of the connection", async () => {
  let heard: AbortSignal | undefined;
  const hole: PeerHandler = (_message, signal) => {
    heard = signal;
    return never();
  };
  const { response, clock, settle } = ask({ peers: { hole } });
  await settle();
  clock.advance(BUDGET_MS);
  expect(statuses(await response)).toEqual({ hole: "timeout" });
  expect(heard?.reason).toMatchObject({ name: "AbortError" });
});

test("a search does not wait for peers that are disconnected, dead or skipped", async () => {
  const known = { off: { isConnected: false }, dead: { state: "dead" }, idle: { capabilities: ["store"] } } as const;
  const { response, clock } = ask({ peers: { quick: fastPeer, off: never, dead: never, idle: never }, known });
  expect(statuses(await response)).toEqual({ quick: "ok", off: "unreachable", dead: "dead" });
  expect(clock.monotonicMs()).toBe(0);
});

test("each kind of failure has its status", async () => {
  const peers = {
    refusing: status(403),
    busy: status(429),
    lacking: status(501),
    broken: status(500),
    overdue: status(504),
    closed: failingPeer(new PeerError("UNREACHABLE", { endpoint: "https://closed.example", reason: "refused" })),
    large: failingPeer(new PeerError("ANSWER_TOO_LARGE", { maxBytes: 1 })),
    garbled: failingPeer(new PeerError("BAD_ANSWER", { reason: "no JSON" })),
    paused: failingPeer(new PeerError("BREAKER_OPEN", { retryAfterMs: 1, last: "" })),
    lying: (async () => ({ status: 200, body: { results: "many" } })) satisfies PeerHandler,
    late: (async () => ({ status: 200, body: { ...onePageResponse("late"), timed_out: true } })) satisfies PeerHandler,
    simple: (async () => ({
      status: 200,
      body: { results: onePageResponse("simple").results.map(({ features: _features, ...result }) => result) },
    })) satisfies PeerHandler,
  };
  const found = await ask({ peers }).response;
  expect(statuses(found)).toEqual({
    refusing: "refused",
    busy: "refused",
    lacking: "incompatible",
    broken: "unreachable",
    overdue: "timeout",
    closed: "unreachable",
    large: "incompatible",
    garbled: "incompatible",
    paused: "breaker_open",
    lying: "incompatible",
    late: "partial",
    simple: "incompatible",
  });
  // Hits of a peer that supports only the original protocol come last.
  expect(found.hits.at(-1)?.sources).toEqual(["simple"]);
});

test("the local index has the same deadline; if it is late, the hits of peers are returned", async () => {
  const { response, clock, settle } = ask(
    { peers: { quick: fastPeer } },
    { ...localServices, leaf: { ...localServices.leaf, ask: never } },
  );
  await settle();
  clock.advance(BUDGET_MS);
  const found = await response;
  expect(found.hits.map(({ title }) => title)).toEqual(["quick"]);
  expect(found.notice).toContain("did not respond in time");
  expect(found.totalIsLowerBound).toBe(true);
  expect(found.coverage.local).toEqual({
    node_id: "self",
    status: "timeout",
    took_ms: BUDGET_MS,
    returned: 0,
    used: 0,
    reason: "it did not respond in time",
  });
});

test("when no archive responds in time, the response is empty and lists them all", async () => {
  const { response, clock, settle } = ask(
    { peers: { hole: never } },
    { ...localServices, leaf: { ...localServices.leaf, ask: never } },
  );
  await settle();
  clock.advance(BUDGET_MS);
  const found = await response;
  expect([found.hits, found.total, found.totalIsLowerBound, found.tookMs]).toEqual([[], 0, true, BUDGET_MS]);
  expect([found.coverage.local.status, statuses(found)]).toEqual(["timeout", { hole: "timeout" }]);
  expect(found.coverage).toMatchObject({ documents: 0, peers: { selected: 1, answered: 0, failed: 1 } });
});

const slow: typeof localServices = {
  ...localServices,
  search: {
    search: (_request, signal) =>
      new Promise((_resolve, reject) => signal.addEventListener("abort", () => reject(signal.reason as Error))),
  },
};

test("a timeout of the local index without peers is a status with scope=federation, and an error with scope=local", async () => {
  const { response, clock, settle } = ask({ peers: { dead: never }, known: { dead: { state: "dead" } } }, slow);
  await settle();
  clock.advance(BUDGET_MS);
  const found = await response;
  expect(found).toMatchObject({
    hits: [],
    total: 0,
    totalIsLowerBound: true,
    notice: expect.stringContaining("timeout_ms") as string,
    coverage: { documents: 0, local: { node_id: "self", status: "timeout", took_ms: BUDGET_MS } },
    peers: [{ node_id: "dead", status: "dead" }],
  });
  const federation = federationOf(slow, { clock });
  const alone = federation.search(
    federatedRequest("word", { scope: "local", timeoutMs: BUDGET_MS }),
    new AbortController().signal,
  );
  clock.advance(BUDGET_MS);
  await expect(alone).rejects.toMatchObject({ name: "TimeoutError" });
});

test("a spelling is suggested only within the remaining time", async () => {
  const clock = createFakeClock();
  const none: typeof localServices.leaf = {
    ...localServices.leaf,
    ask: async () => {
      clock.advance(BUDGET_MS / 2);
      return { ...onePageResponse("own"), results: [], levels: [], total: { value: 0, relation: "eq" } };
    },
  };
  const given: unknown[] = [];
  const search: typeof slow.search = {
    search: (request, signal) => {
      given.push(request.budgetMs);
      return slow.search.search(request, signal);
    },
  };
  const profiles = { idle: () => ({ documents: 1, sample: "", years: [] }) };
  const federation = federationOf({ leaf: none, search }, { peers: { idle: fastPeer }, profiles, clock });
  const ask = () => federation.search(federatedRequest("word", { timeoutMs: undefined }), new AbortController().signal);
  // With the first query, the archive learns that its peer has nothing.
  expect(statuses(await ask())).toEqual({ idle: "ok" });
  const response = ask();
  await expect.poll(() => given).toEqual([BUDGET_MS / 2]);
  clock.advance(BUDGET_MS / 2);
  expect(await response).toMatchObject({
    total: 0,
    coverage: { local: { status: "ok" } },
    peers: [{ status: "not_needed" }],
  });
});

test("archives that do not respond count with their last statistics for the same audience and collections", async () => {
  const clock = createFakeClock();
  let isWell = true;
  const moody: PeerHandler = async () =>
    isWell ? { status: 200, body: onePageResponse("moody", 6) } : { status: 500, body: undefined };
  const untrustedPeer: PeerHandler = async () => ({ status: 500, body: undefined });
  const federation = federationOf(localServices, {
    peers: { quick: fastPeer, moody, untrusted: untrustedPeer },
    clock,
  });
  const search = (more: Parameters<typeof federatedRequest>[1] = {}) =>
    federation.search(federatedRequest("word", { timeoutMs: BUDGET_MS, ...more }), new AbortController().signal);
  const documents = ({ coverage, peers }: FederatedResponse) => ({
    covered: coverage.documents,
    ...Object.fromEntries([coverage.local, ...peers].map((one) => [one.node_id, one.documents])),
  });
  expect(documents(await search())).toEqual({ covered: 1, self: 1, quick: 1, moody: 6, untrusted: undefined });
  isWell = false;
  // Two of eight.
  expect(documents(await search())).toEqual({ covered: 0.25, self: 1, quick: 1, moody: 6, untrusted: undefined });
  expect(documents(await search({ audience: "member" }))).toMatchObject({ covered: 1, moody: undefined });
  expect(documents(await search({ scope: "local" }))).toEqual({ covered: 1, self: 2 });
  clock.advance(25 * 3_600_000);
  expect(documents(await search())).toMatchObject({ covered: 1, moody: undefined });
});

test("peers are sent the remaining time and the audience", async () => {
  const seen: unknown[] = [];
  const peer: PeerHandler = async (message) => {
    seen.push(message);
    return { status: 200, body: onePageResponse("peer") };
  };
  await ask({ peers: { peer }, known: { peer: { rttMs: 140 } } }).response;
  expect(seen).toMatchObject([{ query: "word", timeout_ms: 1_850, hops: 0, size: 14, audience: "public" }]);
});

test("anonymous users over the rate limit get local results with a notice", async () => {
  const federation = federationOf(localServices, { peers: { quick: fastPeer }, mayAskAnonymously: () => false });
  const signal = new AbortController().signal;
  const alone = await federation.search(federatedRequest("word"), signal);
  expect([alone.peers, alone.notice]).toEqual([[], expect.stringContaining("only this archive was searched")]);
  const member = await federation.search(federatedRequest("word", { audience: "member" }), signal);
  expect([statuses(member), member.notice]).toEqual([{ quick: "ok" }, undefined]);
});

test("an invalid query is rejected before any archive is queried", async () => {
  const federation = federationOf(localServices, { peers: { never } });
  const signal = new AbortController().signal;
  await expect(federation.search(federatedRequest('""'), signal)).rejects.toMatchObject({ code: "BAD_QUERY" });
  await expect(federation.search(federatedRequest("word", { offset: 995 }), signal)).rejects.toThrow("first 1000");
});

test("a hit that this archive has names its own collection, not that of a peer's mirror", async () => {
  const own = onePageResponse("own");
  const body = { ...own, results: own.results.map((hit) => ({ ...hit, collection: "library-web" })) };
  const { response } = ask({ peers: { mirror: async () => ({ status: 200, body }) } });
  expect((await response).hits).toMatchObject([{ collection: "web", sources: ["mirror", "self"] }]);
});
