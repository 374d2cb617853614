/**
 * How fast a changed record reaches all nodes with 20% of calls lost. A round is ten seconds, as in production.
 *
 * @module-tag system
 */

import { setTimeout as delay } from "node:timers/promises";
import { expect, test } from "vitest";
import { GOSSIP_LIMITS } from "../../node/src/federation/gossip/timing.ts";
import { testSeed } from "../testkit/seeded-random.ts";
import { Federation, type SimulatedNode } from "./federation.ts";

const IS_FULL = process.env["ARCHIVE_TEST_FULL"] !== undefined;
const DEADLINE_MS = IS_FULL ? 3_000_000 : 600_000;
const LOSS = 0.2;
/** Trials with joining nodes, five in each. */
const FEDERATIONS = 20;
const promised = (nodes: number) => Math.ceil(Math.log2(nodes)) + 2;
const p99 = (rounds: readonly number[]) => rounds.toSorted((a, b) => a - b)[Math.ceil(rounds.length * 0.99) - 1];

/** @returns the rounds until all nodes know each record, unordered */
async function roundsUntilKnown(federation: Federation, news: Map<SimulatedNode, number>): Promise<number[]> {
  const beganMs = performance.now();
  const taken: number[] = [];
  while (news.size > 0) {
    await delay(GOSSIP_LIMITS.roundMs / 5);
    const rounds = (performance.now() - beganMs) / GOSSIP_LIMITS.roundMs;
    expect(rounds, "news does not arrive").toBeLessThan(60);
    for (const [node, seq] of news) {
      if (!federation.isKnown(node, seq)) continue;
      news.delete(node);
      taken.push(rounds);
    }
  }
  return taken;
}

test.each(IS_FULL ? [20, 1_000] : [20, 100])(
  "a changed record reaches all of %d nodes in time",
  async (nodes) => {
    const federation = new Federation({ nodes, seed: testSeed(), loss: LOSS });
    await federation.meet();
    federation.start();
    await delay(30_000);
    const taken: number[] = [];
    // Ten nodes change at once, ten times over, or many at once in a large federation: 100 trials.
    const atOnce = Math.max(10, nodes / 20);
    for (let at = 0; at < 100; at += atOnce) {
      const changing = federation.nodes.slice(at % nodes).slice(0, atOnce);
      taken.push(
        ...(await roundsUntilKnown(federation, new Map(changing.map((node) => [node, federation.change(node)])))),
      );
    }
    expect(taken).toHaveLength(100);
    expect(p99(taken)).toBeLessThanOrEqual(promised(nodes));
  },
  DEADLINE_MS,
);

/** @returns the rounds until all nodes know each of the five new nodes */
async function newcomersTake(nodes: number, seed: number): Promise<readonly number[]> {
  const newcomers = 5;
  const isNew = (node: number) => node >= nodes - newcomers;
  const knows = (node: number, peer: number) => (isNew(node) ? peer === 0 : !isNew(peer));
  const federation = new Federation({ nodes, seed, loss: LOSS, knows });
  const [first] = federation.nodes;
  await federation.meet();
  federation.start(federation.nodes.slice(0, -newcomers));
  await delay(30_000);
  const fresh = federation.nodes.slice(-newcomers);
  // Their handshakes left their records at the node whose address they know.
  for (const { signed } of fresh) first?.table.learn(signed, "proven", "handshake");
  federation.start(fresh, 0);
  const taken = await roundsUntilKnown(federation, new Map(fresh.map((node) => [node, 1])));
  await federation.stop();
  return taken;
}

test.each(IS_FULL ? [30, 300] : [30])(
  "newcomers that know one seed are known to all of %d nodes in time",
  async (nodes) => {
    const taken: number[] = [];
    const seed = testSeed();
    for (let at = 0; at < FEDERATIONS; at += 1) taken.push(...(await newcomersTake(nodes, seed + at)));
    // About 1% of new nodes take longer, because only one node knows them at first. One or two outliers prove nothing.
    expect(taken.filter((rounds) => rounds > promised(nodes)).length).toBeLessThanOrEqual(taken.length / 20);
  },
  DEADLINE_MS,
);
