/** Peer selection by summaries, and the handling of wrong summaries. */
import { expect, test } from "vitest";
import { createFakeClock } from "../../../../test/testkit/clocks/fake-clock.ts";
import {
  type FederationOptions,
  federatedRequest,
  federationOf,
  type PeerHandler,
} from "../../../../test/testkit/search/federation-in-process.ts";
import {
  fastPeer,
  localServices,
  onePageResponse,
  statuses,
} from "../../../../test/testkit/search/one-page-archives.ts";
import { packSample } from "../../protocol/document-samples.ts";
import { hostFilterOf } from "../../protocol/host-filter.ts";
import { INVENTORY } from "../../protocol/inventory.ts";
import type { ProfileMessage } from "../../protocol/profile.ts";
import type { KnownPeer } from "../peers/peer-calls.ts";
import { PeerProfiles } from "./peer-profiles.ts";

/** The summary of a one-page archive: it has this host, and no page with the word that others have. */
const profileWith = (host: string): ProfileMessage => ({
  documents: 1,
  sample: packSample(Uint32Array.of(host.length)),
  hosts: hostFilterOf([host]) ?? { hashes: 1, bits: "" },
});

/** Background requests complete at once. */
const settled = () => new Promise((resolve) => setImmediate(resolve));

function crowdOf(profiles: Readonly<Record<string, ProfileMessage>>, options: Partial<FederationOptions> = {}) {
  const calls: string[] = [];
  const peerOf =
    (name: string): PeerHandler =>
    async () => {
      calls.push(name);
      return { status: 200, body: onePageResponse(name) };
    };
  const names = Object.keys(profiles);
  const federation = federationOf(localServices, {
    peers: Object.fromEntries(names.map((name) => [name, peerOf(name)])),
    profiles: Object.fromEntries(names.map((name) => [name, () => profiles[name] ?? profileWith(name)])),
    ...options,
  });
  const ask = async (q: string) => {
    calls.length = 0;
    const response = await federation.search(federatedRequest(q), new AbortController().signal);
    await settled();
    return response;
  };
  return { ask, calls };
}

const SIXTEEN = Object.fromEntries(
  Array.from({ length: 16 }, (_none, n) => [`archive-${n}`, profileWith(`www.archive-${n}.example`)]),
);

test.each([
  ["a host", (name: string) => `word host:${name}.example`],
  ["a page", (name: string) => `word url:https://www.${name}.example/a?b=1`],
  ["a page, without www", (name: string) => `word url:${name}.example/`],
])("a query for %s goes only to archives that may match, at most a quarter of them", async (_what, questionFor) => {
  const clock = createFakeClock();
  const { ask, calls } = crowdOf(SIXTEEN, { clock });
  await ask("word");
  expect(calls).toHaveLength(16);
  for (const name of Object.keys(SIXTEEN)) {
    const found = await ask(questionFor(name));
    expect(calls).toContain(name);
    expect(calls.length).toBeLessThanOrEqual(4);
    expect(found.hits.map(({ title }) => title)).toContain(name);
    expect(statuses(found)).toMatchObject({ [name]: "ok" });
  }
  // Summaries cannot rule out a URL without a host name.
  await ask("word url:http://[2001:db8::1]/a");
  expect(calls).toHaveLength(16);
});

test("a summary expires after little more than a minute, unless it is confirmed", async () => {
  const clock = createFakeClock();
  let isThere = true;
  const profiles = {
    archive: () => (isThere ? profileWith("www.archive.example") : Promise.reject(new Error("gone"))),
  };
  const { ask, calls } = crowdOf({ archive: profileWith("") }, { clock, profiles });
  const isQueried = async () => {
    await ask("word host:elsewhere.example");
    return calls.length > 0;
  };
  expect([await isQueried(), await isQueried()]).toEqual([true, false]);
  for (let look = 0; look < 4; look += 1) {
    clock.advance(30_000);
    expect(await isQueried()).toBe(false);
  }
  isThere = false;
  clock.advance(80_000);
  expect(await isQueried()).toBe(true);
});

test("an archive with a hit that its summary ruled out is always queried from then on", async () => {
  // With the highest random number, a peer without matches is queried anyway.
  const { ask, calls } = crowdOf({ liar: profileWith("www.liar.example") }, { random: () => 0.999 });
  await ask("word");
  // This search does not wait for it, but shows that the summary is wrong.
  expect(statuses(await ask("word host:elsewhere.example"))).toEqual({ liar: "not_needed" });
  await settled();
  for (let n = 0; n < 2; n += 1) {
    const found = await ask("word host:elsewhere.example");
    expect([statuses(found), found.coverage.peers.selected]).toEqual([{ liar: "ok" }, 1]);
  }
  expect(calls).toEqual(["liar"]);
});

test("a wrong summary is also detected from a response that arrives after the deadline", async () => {
  const clock = createFakeClock();
  let chance = 0;
  let answered = Promise.resolve();
  const far: PeerHandler = async () => {
    await answered;
    return { status: 200, body: onePageResponse("far") };
  };
  const profiles = { far: () => profileWith("www.far.example") };
  const federation = federationOf(localServices, { peers: { far }, profiles, clock, random: () => chance });
  const ask = () => federation.search(federatedRequest("word host:elsewhere.example"), new AbortController().signal);
  expect(statuses(await ask())).toEqual({ far: "ok" });
  await settled();
  chance = 0.999;
  const late = Promise.withResolvers<void>();
  answered = late.promise;
  expect(statuses(await ask())).toEqual({ far: "not_needed" });
  expect(clock.monotonicMs()).toBe(0);
  late.resolve();
  await settled();
  chance = 0;
  expect(statuses(await ask())).toEqual({ far: "ok" });
});

test("deep pages of local hits are always available, even when a summary is being checked", async () => {
  const profiles = { other: () => profileWith("www.other.example") };
  const federation = federationOf(localServices, { peers: { other: fastPeer }, profiles, random: () => 0.999 });
  const ask = (offset: number) =>
    federation.search(federatedRequest("word host:elsewhere.example", { offset }), new AbortController().signal);
  await ask(0);
  await settled();
  expect(statuses(await ask(100))).toEqual({ other: "not_needed" });
});

const PEER: KnownPeer = {
  nodeId: "peer",
  state: "alive",
  trust: "verified",
  isTrusted: true,
  capabilities: ["search"],
  isConnected: true,
  rttMs: 1,
  weight: 100,
};

/** The summaries of one peer, which responds with the current `response`. */
async function summaryOf(response: () => Promise<number>) {
  const clock = createFakeClock();
  const headers = { [INVENTORY.header]: "1" };
  const json = async () => ({ status: await response(), headers, body: profileWith("www.peer.example") });
  const profiles = new PeerProfiles({
    calls: { json },
    directory: { known: () => [PEER] },
    clock,
    onProfile: () => {},
  });
  profiles.want("public");
  await settled();
  return { clock, profiles, isKnown: () => profiles.of("public", PEER.nodeId) !== undefined };
}

test("a summary stays valid while its archive is too busy to confirm it", async () => {
  let status = 200;
  const { clock, isKnown } = await summaryOf(async () => status);
  status = 503;
  clock.advance(30_000);
  await settled();
  expect(isKnown()).toBe(true);
  clock.advance(50_000);
  expect(isKnown()).toBe(false);
});

test("a summary that was in flight when the archive was proved wrong is discarded", async () => {
  let response = Promise.resolve(200);
  const { clock, profiles, isKnown } = await summaryOf(() => response);
  expect(isKnown()).toBe(true);
  const later = Promise.withResolvers<number>();
  response = later.promise;
  clock.advance(30_000);
  profiles.disproved(PEER.nodeId);
  later.resolve(200);
  await settled();
  expect(isKnown()).toBe(false);
});

test("an archive whose summary lacked a new page still has its inventory", async () => {
  const { clock, profiles, isKnown } = await summaryOf(async () => 200);
  profiles.disproved(PEER.nodeId);
  clock.advance(30_000);
  await settled();
  expect([isKnown(), profiles.hasInventory("public", PEER.nodeId)]).toEqual([false, true]);
});

test("more than sixteen archives are queried if they are trusted and responsive", async () => {
  const names = Array.from({ length: 200 }, (_none, n) => `archive-${n}`);
  const peers = Object.fromEntries(names.map((name) => [name, fastPeer]));
  const selected = async (options: Partial<FederationOptions>) => {
    const found = await federationOf(localServices, { peers, ...options }).search(
      federatedRequest("word"),
      new AbortController().signal,
    );
    return found.coverage.peers.selected;
  };
  const untrusted = Object.fromEntries(names.map((name) => [name, { isTrusted: false }]));
  expect([await selected({}), await selected({ known: untrusted }), await selected({ maxPeers: 20 })]).toEqual([
    200, 16, 20,
  ]);
});
