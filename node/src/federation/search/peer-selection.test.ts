/** Which peers are eligible for a query, by their capabilities and configured roles. */
import { expect, test } from "vitest";
import type { KnownPeer } from "../peers/peer-calls.ts";
import { selectPeers } from "./peer-selection.ts";

const RULES = {
  self: "self",
  maxPeers: 16,
  random: () => 0,
  isBreakerOpen: () => false,
  isThrottled: () => false,
  gainOf: () => 1,
  isTrialDue: () => false,
  missesOf: () => 0,
  hadLessTime: () => false,
};

const PEER: KnownPeer = {
  nodeId: "peer",
  state: "alive",
  trust: "verified",
  isTrusted: true,
  isConnected: true,
  weight: 100,
  rttMs: 1,
  capabilities: ["store", "search"],
};

function asked(change: Partial<KnownPeer>): boolean {
  const { asked, others } = selectPeers([{ ...PEER, ...change }], RULES);
  expect(others).toEqual([]);
  return asked.length === 1;
}

test("a peer is queried if it has the capability search and its roles allow it", () => {
  expect(asked({})).toBe(true);
  expect(asked({ roles: ["search"] })).toBe(true);
  expect(asked({ roles: ["store"] })).toBe(false);
  expect(asked({ capabilities: ["store"] })).toBe(false);
  expect(asked({ capabilities: [], roles: ["store"] })).toBe(false);
});

test("among many trusted peers, those that missed a query are retried with the next", () => {
  const many = Array.from({ length: 30 }, (_none, at) => ({ ...PEER, nodeId: `peer-${String(at).padStart(2, "0")}` }));
  const missed = new Set(["peer-03", "peer-17", "peer-29"]);
  const rules = { ...RULES, maxPeers: undefined, missesOf: (nodeId: string) => (missed.has(nodeId) ? 1 : 0) };
  const { asked, tried, others } = selectPeers(many, rules);
  expect([asked.length, tried.map(({ peer }) => peer.nodeId), others]).toEqual([27, [...missed], []]);
});
