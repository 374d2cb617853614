import { buffer } from "node:stream/consumers";
import { expect, test } from "vitest";
import { nothingWithheld } from "../../../../test/testkit/search/federation-in-process.ts";
import type { CaptureListService, ListedCapture, RawCapture, View } from "../../archive/archive.ts";
import { ReplayError } from "../../replay/errors.ts";
import type { KnownPeer } from "../peers/peer-calls.ts";
import { createFederatedCaptures } from "./federated-captures.ts";
import { PeerCaptures } from "./peer-capture.ts";
import { PeerCaptureQueries } from "./query-peers.ts";

const URL = "http://example.org/";
const VIEW: View = { name: "memento", collections: [], audience: "public" };
const signal = new AbortController().signal;

const listed = (timestamp: string, url = URL): ListedCapture => ({
  collection: "web",
  timestamp,
  url,
  mime: "text/html",
  status: 200,
  digest: "-",
});

interface Peer extends Partial<KnownPeer> {
  readonly has?: ListedCapture;
  /** Default: the peer serves the captures that it has. */
  readonly isSilent?: boolean;
  readonly bytes?: number;
  /** The status that it sends in place of a listed capture. */
  readonly refusal?: number;
}

/** @param own - the capture that this archive has */
function setUp(
  peers: Readonly<Record<string, Peer>>,
  own?: ListedCapture,
  limits = { atOnce: 2, bytes: 100, ms: 9_000 },
  withheld = nothingWithheld,
) {
  const asked: string[] = [];
  let nowMs = 0;
  const reads = {
    lookUp: async (nodeId: string) => {
      asked.push(nodeId);
      if (peers[nodeId]?.isSilent === true) throw new Error("unreachable");
      const { has } = peers[nodeId] ?? {};
      return { captures: has === undefined ? [] : [has] };
    },
  };
  const calls = {
    stream: async (nodeId: string) => ({
      status: peers[nodeId]?.refusal ?? 200,
      headers: peers[nodeId]?.refusal
        ? {}
        : { "memento-datetime": "Wed, 01 Jan 2020 00:00:00 GMT", "x-archive-orig-status": "999" },
      body: (async function* () {
        yield Buffer.alloc(peers[nodeId]?.bytes ?? 1);
      })(),
    }),
  };
  const directory = {
    known: () =>
      Object.entries(peers).map(
        ([nodeId, peer]): KnownPeer => ({
          nodeId,
          state: "alive",
          trust: "verified",
          isTrusted: true,
          capabilities: ["search"],
          features: ["read"],
          isConnected: true,
          rttMs: 1,
          weight: 100,
          ...peer,
        }),
      ),
  };
  const lists: Pick<CaptureListService, "best" | "list"> = {
    best: async () => own,
    list: async () => (own === undefined ? [] : [own]),
  };
  const service = createFederatedCaptures({
    lists,
    captures: { nearest: async () => own && openHere(own) },
    peers: new PeerCaptureQueries({
      reads,
      directory,
      hasPagesOf: () => true,
      withheld,
      monotonicMs: () => nowMs,
    }),
    remote: new PeerCaptures(calls, limits),
    dividedOf: () => undefined,
    mayAskAnonymously: () => true,
  });
  const open = (timestamp = "2020") => service.nearest(VIEW, timestamp, URL, signal);
  return { asked, open, service, wait: (ms: number) => (nowMs += ms) };
}

test.each([
  ["is withheld", "20200101000000", undefined],
  ["is not withheld", "20100101000000", "20200101000000"],
])("a peer serves another capture than it listed, which %s", async (_, hidden, expected) => {
  const withheld: typeof nothingWithheld = async (captures) =>
    new Set(captures.filter(({ timestamp }) => timestamp === hidden));
  const { open } = setUp({ a: { has: listed("20190101000000") } }, undefined, undefined, withheld);
  await using opened = await open();
  expect(opened?.timestamp).toBe(expected);
});

test("the failure of a peer is an error only if it was asked by its id", async () => {
  const has = listed("20200101000000");
  const { open, service } = setUp({
    hides: { has, refusal: 404 },
    fails: { has, refusal: 503 },
    silent: { isSilent: true },
  });
  const openAt = (nodeId: string) =>
    service.nearest({ ...VIEW, peers: { kind: "trusted", nodeId } }, "2020", URL, signal);
  expect(await openAt("hides")).toBeUndefined();
  await expect(openAt("fails")).rejects.toThrow("503");
  await expect(openAt("silent")).rejects.toThrow("stopped responding");
  expect(await open()).toBeUndefined();
});

/** A capture with this digest refers to content that is missing. */
const MISSING = "missing";

function openHere(own: ListedCapture): RawCapture {
  if (own.digest === MISSING) throw new ReplayError("ORIGINAL_MISSING", own);
  return raw(own);
}

function raw({ url, timestamp }: ListedCapture): RawCapture {
  return {
    url,
    timestamp,
    status: 200,
    headers: [],
    length: 0,
    body: nothing(),
    [Symbol.asyncDispose]: async () => {},
  };
}

async function* nothing(): AsyncGenerator<Uint8Array, void> {}

test("an untrusted peer's capture is shown only if no other archive has the page", async () => {
  const stranger = { has: listed("20200101000000"), isTrusted: false };
  const friend = { has: listed("20100101000000") };
  expect(await setUp({ stranger, friend }).open()).toMatchObject({ heldBy: "friend" });
  expect((await setUp({ stranger }, listed("19990101000000")).open())?.heldBy).toBeUndefined();
  expect(await setUp({ stranger }).open()).toMatchObject({ heldBy: "stranger", status: 999 });
});

test("a capture that cannot be opened here is served from a peer", async () => {
  const own = { ...listed("20200101000000"), digest: MISSING };
  const friend = { has: listed("20100101000000") };
  for (const timestamp of ["2020", own.timestamp]) {
    expect(await setUp({ friend }, own).open(timestamp)).toMatchObject({ heldBy: "friend" });
    await expect(setUp({}, own).open(timestamp)).rejects.toMatchObject({ code: "ORIGINAL_MISSING" });
  }
});

test.each([
  [MISSING, undefined],
  ["other", { reason: "unreadable", timestamp: "20200101000000" }],
])(
  "a peer's capture of the same second with the digest %s is a substitute unless it is a copy",
  async (digest, insteadOf) => {
    const own = { ...listed("20200101000000"), digest: MISSING };
    await using opened = await setUp({ friend: { has: { ...own, digest } } }, own).open();
    expect([opened?.heldBy, opened?.insteadOf]).toEqual(["friend", insteadOf]);
  },
);

test("a capture of another URL does not count", async () => {
  const liar = { has: listed("20200101000000", "http://example.org/other") };
  expect(await setUp({ liar }).open()).toBeUndefined();
});

test("a peer that does not respond is skipped for half a minute", async () => {
  const { asked, open, wait } = setUp({ silent: { isSilent: true } });
  for (const _ of [1, 2, 3]) expect(await open()).toBeUndefined();
  expect(asked).toHaveLength(1);
  wait(30_001);
  await open();
  expect(asked).toHaveLength(2);
});

test("peers that are offline or not used for search are not queried", async () => {
  const has = listed("20200101000000");
  const { asked, open } = setUp({
    dead: { has, state: "dead" },
    apart: { has, isConnected: false },
    store: { has, capabilities: ["store"] },
  });
  expect([await open(), asked]).toEqual([undefined, []]);
});

test("relayed captures are limited in concurrency and size", async () => {
  const { open } = setUp({ peer: { has: listed("20200101000000"), bytes: 101 } });
  const first = await open();
  const second = await open();
  await expect(open()).rejects.toMatchObject({ code: "OVERLOADED" });
  await second?.[Symbol.asyncDispose]();
  await expect(buffer(first?.body ?? nothing())).rejects.toMatchObject({ code: "TOO_LARGE" });
  expect(await open()).toMatchObject({ heldBy: "peer" });
});

test("a working capture of a peer replaces an error, unless the error is requested by its time", async () => {
  const time = "20200101000000";
  const failed = { ...listed(time), status: 500 };
  const working = { has: listed("20200101000500") };
  const { service, open } = setUp({ working }, failed);
  expect(await service.nearest(VIEW, time, URL, signal, "resource")).toMatchObject({ heldBy: "working" });
  expect(await open("20200101000001")).toMatchObject({ heldBy: "working" });
  expect((await open(time))?.heldBy).toBeUndefined();
  const stranger = { ...working, isTrusted: false };
  expect((await setUp({ stranger }, failed).open("20200101000001"))?.heldBy).toBeUndefined();
});

test("a peer's capture of the URL is preferred to a nearer one that differs in case", async () => {
  const { service } = setUp(
    { peer: { has: listed("20100101000000", `${URL}aB`) } },
    listed("20200101000000", `${URL}Ab`),
  );
  expect(await service.nearest(VIEW, "2020", `${URL}aB`, signal)).toMatchObject({ heldBy: "peer" });
});
