/** Which peers are queried, how often, and which responses come from the cache. */
import { expect, test } from "vitest";
import { createFakeClock } from "../../../../test/testkit/clocks/fake-clock.ts";
import {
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
import { PeerError } from "../../platform/outgoing/errors.ts";
import type { SearchResultMessage } from "../../protocol/search-messages.ts";

test("at most maxPeers peers are queried, the preferred ones first", async () => {
  const peers = { far: fastPeer, near: fastPeer, light: fastPeer, untrusted: fastPeer };
  const known = { far: { rttMs: 90 }, light: { weight: 1 }, untrusted: { isTrusted: false } };
  const found = await federationOf(localServices, { peers, known, maxPeers: 2 }).search(
    federatedRequest("word"),
    new AbortController().signal,
  );
  expect(statuses(found)).toEqual({ near: "ok", far: "ok", light: "not_selected", untrusted: "not_selected" });
});

test("a peer that failed three times is skipped for 5 s, then gets a trial", async () => {
  const clock = createFakeClock();
  let calls = 0;
  const peer: PeerHandler = async () => {
    calls += 1;
    return { status: 500, body: undefined };
  };
  const federation = federationOf(localServices, { peers: { peer }, clock });
  const once = async () =>
    statuses(await federation.search(federatedRequest("word"), new AbortController().signal))["peer"];
  expect([await once(), await once(), await once()]).toEqual(["unreachable", "unreachable", "unreachable"]);
  expect([await once(), calls]).toEqual(["breaker_open", 3]);
  clock.advance(5_000);
  expect([await once(), await once(), calls]).toEqual(["breaker_open", "breaker_open", 4]);
});

test("a search does not wait for a peer that failed before, and the next one has its hits if it has recovered", async () => {
  const clock = createFakeClock();
  let state: "broken" | "silent" | "well" = "broken";
  let calls = 0;
  const peer: PeerHandler = async () => {
    calls += 1;
    if (state === "silent") return never();
    return { status: state === "well" ? 200 : 500, body: state === "well" ? onePageResponse("peer") : undefined };
  };
  const federation = federationOf(localServices, { peers: { peer, quick: fastPeer }, clock });
  const once = () => federation.search(federatedRequest("word"), new AbortController().signal);
  for (let failures = 0; failures < 3; failures += 1) await once();
  clock.advance(5_000);
  state = "silent";
  expect(await once()).toMatchObject({ tookMs: 0, coverage: { peers: { selected: 1, failed: 0 } } });
  expect(calls).toBe(4);
  // The trial itself has more time; it ends as one more failure, and the pause is doubled.
  clock.advance(2_000);
  await new Promise((resolve) => setImmediate(resolve));
  clock.advance(5_000);
  expect([statuses(await once())["peer"], calls]).toEqual(["breaker_open", 4]);
  clock.advance(5_000);
  state = "well";
  await once();
  expect([statuses(await once()), calls]).toEqual([{ peer: "ok", quick: "ok" }, 6]);
});

test("slow peers lose their slots to responsive ones, even with short timeouts", async () => {
  const clock = createFakeClock();
  const well = { far: fastPeer, further: fastPeer };
  const known = { far: { rttMs: 80 }, further: { rttMs: 90 } };
  const federation = federationOf(localServices, {
    peers: { hole: never, pit: never, ...well },
    known,
    clock,
    maxPeers: 2,
  });
  const once = async () => {
    const response = federation.search(federatedRequest("word", { timeoutMs: 50 }), new AbortController().signal);
    await new Promise((resolve) => setTimeout(resolve));
    clock.advance(50);
    return statuses(await response);
  };
  expect(await once()).toEqual({ hole: "timeout", pit: "timeout", far: "not_selected", further: "not_selected" });
  expect(await once()).toEqual({ hole: "not_selected", pit: "not_selected", far: "ok", further: "ok" });
});

test("a peer that missed a query with a short timeout gets its slot back after five minutes", async () => {
  const clock = createFakeClock();
  let isSlow = true;
  const near: PeerHandler = async () => (isSlow ? never() : { status: 200, body: onePageResponse("near") });
  const known = { far: { rttMs: 90 } };
  const federation = federationOf(localServices, { peers: { near, far: fastPeer }, known, clock, maxPeers: 1 });
  const ask = () => federation.search(federatedRequest("word", { timeoutMs: 50 }), new AbortController().signal);
  const hurried = ask();
  await new Promise((resolve) => setTimeout(resolve));
  clock.advance(50);
  expect(statuses(await hurried)).toEqual({ near: "timeout", far: "not_selected" });
  isSlow = false;
  clock.advance(299_000);
  expect(statuses(await ask())).toEqual({ near: "not_selected", far: "ok" });
  clock.advance(1_000);
  expect(statuses(await ask())).toEqual({ near: "ok", far: "not_selected" });
});

test("a timeout that is too short for a trusted peer does not give its slot to an untrusted one", async () => {
  const clock = createFakeClock();
  let isSlow = true;
  const trusted: PeerHandler = async () => (isSlow ? never() : { status: 200, body: onePageResponse("trusted") });
  const known = { untrusted: { isTrusted: false } };
  const federation = federationOf(localServices, {
    peers: { trusted, untrusted: fastPeer },
    known,
    clock,
    maxPeers: 1,
  });
  const hurried = federation.search(federatedRequest("word", { timeoutMs: 50 }), new AbortController().signal);
  await new Promise((resolve) => setTimeout(resolve));
  clock.advance(50);
  expect(statuses(await hurried)).toEqual({ trusted: "timeout", untrusted: "not_selected" });
  isSlow = false;
  const next = await federation.search(federatedRequest("word"), new AbortController().signal);
  expect(statuses(next)).toEqual({ trusted: "ok", untrusted: "not_selected" });
});

test("an overloaded peer is skipped for its Retry-After, which does not count as a failure", async () => {
  const clock = createFakeClock();
  let calls = 0;
  const peer: PeerHandler = async () => {
    calls += 1;
    return { status: 503, body: undefined, headers: { "retry-after": "7" } };
  };
  const federation = federationOf(localServices, { peers: { peer }, clock });
  const once = async () =>
    statuses(await federation.search(federatedRequest("word"), new AbortController().signal))["peer"];
  expect([await once(), await once(), await once(), calls]).toEqual(["refused", "refused", "refused", 1]);
  clock.advance(7_000);
  expect([await once(), calls]).toEqual(["refused", 2]);
});

test("a complete response is cached for the configured time, an incomplete one never", async () => {
  const clock = createFakeClock();
  let calls = 0;
  let isWell = true;
  const peer: PeerHandler = async () => {
    calls += 1;
    return { status: isWell ? 200 : 500, body: isWell ? onePageResponse("peer") : undefined };
  };
  let withdrawn = 0;
  const settings = { cacheMs: 1_000 };
  const federation = federationOf(localServices, {
    peers: { peer },
    clock,
    settings,
    textRemovedUpTo: () => withdrawn,
  });
  const once = async (more: Parameters<typeof federatedRequest>[1] = {}) =>
    (await federation.search(federatedRequest("word", more), new AbortController().signal)).hits.length;
  expect([await once(), await once({ timeoutMs: 77 }), calls]).toEqual([2, 2, 1]);
  // Another query, and one for another audience.
  expect([await once({ limit: 3 }), await once({ audience: "member" }), calls]).toEqual([2, 2, 3]);
  // A cached response may show a file that has been withdrawn since.
  withdrawn = 7;
  expect([await once(), await once(), calls]).toEqual([2, 2, 4]);
  clock.advance(1_000);
  isWell = false;
  expect([await once(), await once(), calls]).toEqual([1, 1, 6]);
});

test("a cached response is not used once one of its peers is blocked or removed", async () => {
  const answering =
    (name: string): PeerHandler =>
    async () => ({ status: 200, body: onePageResponse(name) });
  const peers: Record<string, PeerHandler> = { peer: answering("peer"), other: answering("other") };
  const federation = federationOf(localServices, { peers, settings: { cacheMs: 600_000 } });
  const hits = async () =>
    (await federation.search(federatedRequest("word"), new AbortController().signal)).hits.length;
  expect(await hits()).toBe(3);
  delete peers["peer"];
  expect(await hits()).toBe(2);
});

test("concurrent searches are limited as configured", async () => {
  const federation = federationOf(localServices, { peers: { hole: never }, settings: { maxConcurrent: 1 } });
  const signal = AbortSignal.timeout(50);
  const first = federation.search(federatedRequest("word"), signal);
  await expect(federation.search(federatedRequest("word"), signal)).rejects.toMatchObject({ code: "OVERLOADED" });
  await expect(first).rejects.toMatchObject({ name: "TimeoutError" });
});

test("from a peer that does not support url:, only the requested page is shown", async () => {
  const older =
    (name: string): PeerHandler =>
    async () => {
      const { stats, ...response } = onePageResponse(name);
      if (stats === undefined) throw new Error("the response has no statistics");
      return { status: 200, body: { ...response, stats: { ...stats, units: Array(4).fill(stats.units[0]) } } };
    };
  const federation = federationOf(localServices, { peers: { page: older("page"), other: older("other") } });
  const found = await federation.search(
    federatedRequest("word url:https://page.example/"),
    new AbortController().signal,
  );
  expect([found.hits.map(({ title }) => title), found.total]).toEqual([["own", "page"], 2]);
});

test("a peer that ignored a word of the query has the status partial", async () => {
  const large: PeerHandler = async () => ({ status: 200, body: { ...onePageResponse("large"), left_out: ["word"] } });
  const federation = federationOf(localServices, { peers: { large, quick: fastPeer } });
  const found = await federation.search(federatedRequest("word"), new AbortController().signal);
  expect(statuses(found)).toEqual({ large: "partial", quick: "ok" });
});

/** Pages of one archive, the best first. */
const PAGES = Array.from({ length: 16 }, (_none, at): SearchResultMessage => {
  const [plain] = onePageResponse(`page${at}`).results;
  if (plain?.features === undefined) throw new Error("a hit has features");
  return { ...plain, features: { ...plain.features, impacts: [200 - at], simhash: at.toString(16).repeat(16) } };
});

function firstPages(size: number) {
  const others = PAGES.slice(size).map(({ urlkey, digest, features }) => ({ urlkey, digest, host: urlkey, features }));
  return { ...onePageResponse("rich", 16), results: PAGES.slice(0, size), others };
}

const SIX_OTHERS = Object.fromEntries(Array.from({ length: 6 }, (_none, at) => [`other${at}`, fastPeer]));

test("an archive that has most of the top hits gets a follow-up request for their titles and snippets", async () => {
  const sizes: number[] = [];
  const rich: PeerHandler = async ({ size = 0 }) => {
    sizes.push(size);
    return { status: 200, body: firstPages(size) };
  };
  const federation = federationOf(localServices, { peers: { rich, ...SIX_OTHERS } });
  const { hits } = await federation.search(federatedRequest("word"), new AbortController().signal);
  expect(sizes).toEqual([7, 20]);
  expect(hits.map(({ title }) => title)).toEqual(PAGES.slice(0, 10).map(({ title }) => title));
});

test("a follow-up request that times out loses no hit of the first response", async () => {
  let calls = 0;
  const rich: PeerHandler = async ({ size = 0 }) => {
    calls += 1;
    const hurried = { ...onePageResponse("rich", 16), timed_out: true, results: PAGES.slice(7, 9) };
    return { status: 200, body: calls === 1 ? firstPages(size) : hurried };
  };
  const federation = federationOf(localServices, { peers: { rich, ...SIX_OTHERS } });
  const found = await federation.search(federatedRequest("word"), new AbortController().signal);
  expect(found.hits.slice(0, 9).map(({ title }) => title)).toEqual(PAGES.slice(0, 9).map(({ title }) => title));
  expect([calls, statuses(found)["rich"]]).toEqual([2, "partial"]);
});

test("all archives are queried again when a new archive has pages in another language, but only once", async () => {
  const asks: (readonly string[] | undefined)[] = [];
  let language = "de";
  const peer: PeerHandler = async ({ languages }) => {
    asks.push(languages);
    const { stats, ...response } = onePageResponse("peer");
    return { status: 200, body: { ...response, stats: { ...stats, languages: [language] } } };
  };
  const federation = federationOf(localServices, { peers: { peer } });
  const once = () => federation.search(federatedRequest("word"), new AbortController().signal);
  await once();
  expect(asks).toEqual([[], ["de"]]);
  language = "fr";
  await once();
  await once();
  expect(asks.slice(2)).toEqual([["de"], ["fr"]]);
});

test("a peer that stalls on a follow-up request delays one search, and then none for ten minutes", async () => {
  const clock = createFakeClock();
  let calls = 0;
  const stalling: PeerHandler = async ({ size = 0 }) => {
    calls += 1;
    return calls === 1 ? { status: 200, body: firstPages(size) } : never();
  };
  const federation = federationOf(localServices, { peers: { stalling, ...SIX_OTHERS }, clock });
  const once = async () => {
    calls = 0;
    const response = federation.search(federatedRequest("word", { timeoutMs: 2_000 }), new AbortController().signal);
    await new Promise((resolve) => setTimeout(resolve));
    clock.advance(2_000);
    return (await response).tookMs;
  };
  expect([await once(), await once(), await once(), await once()]).toEqual([2_000, 0, 0, 0]);
  clock.advance(600_000);
  expect(await once()).toBe(2_000);
});

test("connection failures are counted only by the breaker of the connection", async () => {
  const peer = failingPeer(new PeerError("UNREACHABLE", { endpoint: "https://peer.example", reason: "refused" }));
  const federation = federationOf(localServices, { peers: { peer } });
  const once = async () =>
    statuses(await federation.search(federatedRequest("word"), new AbortController().signal))["peer"];
  expect([await once(), await once(), await once(), await once()]).toEqual(Array(4).fill("unreachable"));
});

test("200 peers that were late at once are all asked by the next search, which leaves time to merge", async () => {
  const clock = createFakeClock();
  const peers: Record<string, PeerHandler> = Object.fromEntries(Array.from({ length: 200 }, (_none, n) => [n, never]));
  const federation = federationOf(localServices, { peers, clock });
  const ask = async (timeoutMs: number, waitedMs: number) => {
    const response = federation.search(federatedRequest("word", { timeoutMs }), new AbortController().signal);
    await new Promise((resolve) => setTimeout(resolve));
    clock.advance(waitedMs);
    return (await response).coverage.peers;
  };
  expect(await ask(50, 50)).toMatchObject({ selected: 200, answered: 0 });
  for (let n = 0; n < 3; n += 1) expect(await ask(2_000, 2_000)).toMatchObject({ selected: 200, answered: 0 });
  for (let n = 1; n < 200; n += 1) peers[n] = fastPeer;
  expect(await ask(2_000, 1_900)).toMatchObject({ selected: 200, answered: 199 });
});
