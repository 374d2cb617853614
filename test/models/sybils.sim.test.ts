/**
 * An owner of many nodes cannot fill a node's table, supply all its partners, or get a peer declared dead.
 *
 * @module-tag system
 */

import { setTimeout as delay } from "node:timers/promises";
import { expect, test } from "vitest";
import { choosePartners } from "../../node/src/federation/gossip/partners.ts";
import { GOSSIP_LIMITS } from "../../node/src/federation/gossip/timing.ts";
import type { KnownPeer } from "../../node/src/federation/peers/peer-calls.ts";
import { PeerTable } from "../../node/src/federation/peers/peer-table.ts";
import { selectPeers } from "../../node/src/federation/search/peer-selection.ts";
import { signSuspicion } from "../../node/src/protocol/suspicion.ts";
import { recordSigner } from "../testkit/federation/signed-records.ts";
import { randomFrom, testSeed } from "../testkit/seeded-random.ts";
import { Federation, type SimulatedNode } from "./federation.ts";

const DEADLINE_MS = 300_000;

test(
  "a burst of forged gossip adds no more peers than the limit for one source",
  async () => {
    const federation = new Federation({ nodes: 3, seed: testSeed(), loss: 0 });
    const [node, source] = federation.nodes as [SimulatedNode, SimulatedNode];
    const nowMs = Date.now();
    const unknownPeer = recordSigner(nowMs);
    const unsigned = Array.from({ length: 1_000 }, (_none, at) => {
      const { record, sig } = unknownPeer.record(at + 1);
      const node_id = at.toString(16).padStart(64, "0");
      return { node_id, record: { ...record, node_id }, sig };
    });
    const signed = Array.from({ length: GOSSIP_LIMITS.newPerSource + 16 }, () => {
      const { record, sig } = recordSigner(nowMs).record(1);
      return { node_id: record.node_id, record, sig };
    });
    for (let at = 0; at < unsigned.length; at += 50) {
      expect(node.gossip.receive(source.nodeId, { peers: unsigned.slice(at, at + 50) }).learnt).toBe(0);
    }
    const heard = node.gossip.receive(source.nodeId, { peers: signed });
    expect(heard).toEqual({ learnt: GOSSIP_LIMITS.newPerSource, refused: 0, leftOut: 16 });
    expect(node.table.all()).toHaveLength(2 + GOSSIP_LIMITS.newPerSource);
  },
  DEADLINE_MS,
);

test("filling the table from one network evicts only that network's nodes", () => {
  const table = new PeerTable(() => false, 100);
  const id = (at: number) => at.toString(16).padStart(64, "0");
  for (let honest = 0; honest < 50; honest += 1)
    table.worked(id(honest), `https://archive-${honest}.example${honest}.org`);
  for (let sybil = 100; sybil < 1_000; sybil += 1)
    table.worked(id(sybil), `https://10.1.${sybil % 250}.${sybil % 249}`);
  const kept = Array.from({ length: 50 }, (_none, honest) => table.get(id(honest)));
  expect(kept.filter((entry) => entry === undefined)).toEqual([]);
});

test("a thousand nodes of one network get at most one slot in a round besides the configured peers", () => {
  const sybils = Array.from({ length: 1_000 }, (_none, at) => `sybil ${at}`);
  const random = randomFrom(testSeed());
  const groupOf = (nodeId: string) => (nodeId.startsWith("sybil") ? "ipv4:10.1" : nodeId);
  const candidates = { alive: [...sybils, "a", "b", "c"], anchors: ["a"], isTried: () => true, groupOf };
  for (let rounds = 0; rounds < 100; rounds += 1) {
    const partners = choosePartners(candidates, random);
    expect(partners.filter((nodeId) => nodeId.startsWith("sybil")).length).toBeLessThanOrEqual(1);
    expect(partners).toContain("a");
  }
});

test("four thousand untrusted nodes leave 90% of a search's slots to trusted archives", () => {
  const peer = (nodeId: string, isTrusted: boolean): KnownPeer => ({
    nodeId,
    isTrusted,
    state: "alive",
    trust: "verified",
    capabilities: ["search"],
    isConnected: true,
    // An attacker who wants to be queried has low latency.
    rttMs: isTrusted ? 200 : 1,
    weight: 100,
  });
  const honest = Array.from({ length: 1_000 }, (_none, at) => peer(`honest ${at}`, at < 50));
  const sybils = Array.from({ length: 4_000 }, (_none, at) => peer(`sybil ${at}`, false));
  const random = randomFrom(testSeed());
  const never = () => false;
  const rules = {
    self: "self",
    maxPeers: 16,
    isBreakerOpen: never,
    isTrialDue: never,
    isThrottled: never,
    missesOf: () => 0,
    hadLessTime: () => false,
  };
  for (let questions = 0; questions < 100; questions += 1) {
    const { asked } = selectPeers([...sybils, ...honest], { ...rules, gainOf: () => 1, random });
    expect(asked).toHaveLength(16);
    expect(asked.filter(({ nodeId }) => nodeId.startsWith("honest")).length / asked.length).toBeGreaterThan(0.9);
  }
});

test(
  "false suspicions get no node declared dead, and the suspected node refutes them",
  async () => {
    const federation = new Federation({ nodes: 12, seed: testSeed(), loss: 0.02 });
    federation.start();
    await delay(30_000);
    const [victim, ...others] = federation.nodes as [SimulatedNode, ...SimulatedNode[]];
    const dishonestPeers = others.slice(0, 5);
    for (let minutes = 0; minutes < 5; minutes += 1) {
      const { incarnation = 0 } = victim.signed.record;
      const suspicions = dishonestPeers.map(({ nodeId, signer }) => {
        const at = Date.now();
        return signSuspicion({ about: victim.nodeId, incarnation, by: nodeId, at }, signer.serviceKey);
      });
      for (const { gossip } of federation.nodes)
        gossip.receive(dishonestPeers[0]?.nodeId ?? "", { peers: [], suspicions });
      await delay(60_000);
      for (const { gossip } of others) expect(gossip.stateOf(victim.nodeId)).not.toBe("dead");
    }
    expect(victim.signed.record.incarnation).toBeGreaterThan(0);
    await federation.stop();
  },
  DEADLINE_MS,
);
