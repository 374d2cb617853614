/** Replay protection: a signed request is valid once, for one node, path and body, across all replicas. */
import { expect, test } from "vitest";
import { recordSigner } from "../../../../test/testkit/federation/signed-records.ts";
import { signRequest } from "../../protocol/message-signature.ts";
import { InMemoryStore } from "../coordination/in-memory-store.ts";
import { firstTrustDocument } from "../identity/first-documents.ts";
import { PeerTable } from "./peer-table.ts";
import { SignedCalls, type SignedCallsParts } from "./signed-calls.ts";
import { Trust } from "./trust.ts";

const NOW_MS = Date.UTC(2026, 11, 1);
const SELF = "ab".repeat(32);
const OTHER = "cd".repeat(32);
const PEER = recordSigner(NOW_MS);
const REQUEST = { method: "POST", url: "https://node.example:8443/api/v1/federation/peers", headers: {}, body: "{}" };

function replica(
  coordination: SignedCallsParts["coordination"],
  nodeId = SELF,
  { nowMs = NOW_MS, isTrusted = false } = {},
  untrusted = coordination,
): SignedCalls {
  const table = new PeerTable(() => true);
  table.learn(PEER.record(1), "proven", "handshake");
  const entries = isTrusted ? [{ nodeID: PEER.nodeId, pins: [], source: "FederationPeer/x" }] : [];
  const document = { ...firstTrustDocument("n", new Date(NOW_MS), "Public"), entries };
  const trust = new Trust(
    () => document,
    () => nodeId,
    () => nowMs,
  );
  return new SignedCalls({ nodeId: () => nodeId, table, trust, coordination, untrusted, nowMs: () => nowMs });
}

function signed(to = SELF, aheadMs = 0) {
  return { ...REQUEST, headers: signRequest(REQUEST, to, PEER, NOW_MS + aheadMs) };
}

test("it is accepted only once across all replicas", async () => {
  const shared = new InMemoryStore(() => 0);
  const request = signed();
  await expect(replica(shared).callerOf(request)).resolves.toMatchObject({ kind: "peer", nodeId: PEER.nodeId });
  await expect(replica(shared).callerOf(request)).rejects.toMatchObject({ code: "BAD_SIGNATURE" });
  await expect(replica(shared).callerOf(signed())).resolves.toBeDefined();
});

test("it is invalid at another node, path or method, and with another digest", async () => {
  const memory = new InMemoryStore(() => 0);
  const refused = { code: "BAD_SIGNATURE" };
  await expect(replica(memory, OTHER).callerOf(signed())).rejects.toMatchObject(refused);
  const { headers } = signed();
  for (const change of [
    { url: REQUEST.url.replace("peers", "sync") },
    { url: `${REQUEST.url}?limit=1` },
    { method: "GET" },
    { headers: { ...headers, "content-digest": "sha-256=:AAAA:" } },
    { headers: { ...headers, signature: "asfp=:AAAA:" } },
    { headers: { ...headers, "signature-input": 'asfp=("@method");tag="asfp-v1"' } },
  ]) {
    await expect(replica(memory).callerOf({ ...REQUEST, headers, ...change })).rejects.toMatchObject(refused);
  }
});

test("a clock may be 30 s ahead or 60 s behind; the refusal reports the difference", async () => {
  const memory = new InMemoryStore(() => 0);
  await expect(replica(memory).callerOf(signed(SELF, 29_000))).resolves.toBeDefined();
  await expect(replica(memory).callerOf(signed(SELF, -59_000))).resolves.toBeDefined();
  await expect(replica(memory).callerOf(signed(SELF, 40_000))).rejects.toMatchObject({
    code: "CLOCK_SKEW",
    details: { serverTime: NOW_MS, aheadMs: 40_000 },
  });
});

test("it is refused when the nonce store is unavailable", async () => {
  const broken = { useOnce: () => Promise.reject(new Error("gone")) };
  await expect(replica(broken).callerOf(signed())).rejects.toMatchObject({ code: "CANNOT_TELL" });
});

test("untrusted peers that fill the nonce store do not lock out trusted peers", async () => {
  const free = new InMemoryStore(() => 0);
  const full = new InMemoryStore(() => 0, { values: 0 });
  await expect(replica(free, SELF, {}, full).callerOf(signed())).rejects.toMatchObject({ code: "CANNOT_TELL" });
  await expect(replica(free, SELF, { isTrusted: true }, full).callerOf(signed())).resolves.toBeDefined();
});

test("the stored form of a nonce is short, however long the nonce is", async () => {
  const used: string[] = [];
  const memory = { useOnce: async (value: string) => used.push(value) > 0 };
  const headers = signRequest(REQUEST, SELF, PEER, NOW_MS, "n".repeat(10_000));
  await replica(memory).callerOf({ ...REQUEST, headers });
  expect(used.map(({ length }) => length)).toEqual([43]);
});

test("a service key is valid only until its delegation expires", async () => {
  const laterMs = 93 * 24 * 3_600_000;
  const late = replica(new InMemoryStore(() => 0), SELF, { nowMs: NOW_MS + laterMs });
  await expect(late.callerOf(signed(SELF, laterMs))).rejects.toMatchObject({ code: "BAD_SIGNATURE" });
});
