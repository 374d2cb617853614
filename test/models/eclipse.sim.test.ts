/**
 * Eclipse attack: one owner runs 90% of the nodes that a victim knows, and they advertise only each other. The victim
 * still gets timely updates of honest nodes, although none of them can call it, for a day and after a restart.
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
const HOUR_MS = 3_600_000;
const VICTIM = 0;
const FRIEND = 1;
const OTHER = 2;
/** Sybils that keep calling others. The rest only respond, each with a list of Sybils. */
const CALLING = 36;

/** They ignore all gossip, so that they relay only Sybils. */
function closeRanks(sybils: readonly SimulatedNode[]): void {
  for (const { gossip } of sybils) Object.assign(gossip, { receive: () => ({ learnt: 0, refused: 0, leftOut: 0 }) });
}

test.each(
  IS_FULL
    ? [
        { honest: 4, hours: 24 },
        { honest: 100, hours: 1 },
      ]
    : [{ honest: 4, hours: 1 }],
)(
  "one configured peer is enough for $honest honest nodes to learn of each other among nine times as many Sybils",
  async ({ honest, hours }) => {
    const nodes = 10 * honest;
    const isHonest = (node: number) => node < honest;
    const federation = new Federation({
      nodes,
      seed: testSeed(),
      loss: 0.02,
      // Sybils fill the victim's table; it has met one honest node before.
      knows: (node, peer) => (node === VICTIM ? peer === FRIEND || !isHonest(peer) : isHonest(node) === isHonest(peer)),
      // Each honest node is configured with the next one.
      names: (node, peer) => isHonest(peer) && peer === node + 1,
    });
    federation.reaches = (from, to) => to !== VICTIM || !isHonest(from);
    await federation.meet();
    closeRanks(federation.nodes.slice(honest));
    federation.start(federation.nodes.slice(0, honest + CALLING));
    const other = federation.nodes[OTHER] as SimulatedNode;
    const promisedMs = (Math.ceil(Math.log2(nodes)) + 2) * GOSSIP_LIMITS.roundMs;
    const hearsInTime = async (victim: SimulatedNode) => {
      const seq = federation.change(other);
      await delay(promisedMs);
      // It may have issued newer records meanwhile, to refute a suspicion.
      expect(victim.table.get(other.nodeId)?.signed?.record.seq).toBeGreaterThanOrEqual(seq);
    };
    const victim = federation.nodes[VICTIM] as SimulatedNode;
    for (let passed = 0; passed < hours; passed += 1) {
      await hearsInTime(victim);
      await delay(HOUR_MS);
    }
    const again = await federation.restart(victim);
    for (let times = 0; times < 3; times += 1) await hearsInTime(again);
    await federation.stop(federation.nodes.slice(0, honest + CALLING));
  },
  DEADLINE_MS,
);
