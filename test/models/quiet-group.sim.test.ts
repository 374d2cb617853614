/**
 * Members of a large group hear from each other through long polls, so they gossip and probe less, and lose nothing.
 *
 * @module-tag system
 */

import { setTimeout as delay } from "node:timers/promises";
import { expect, test } from "vitest";
import { testSeed } from "../testkit/seeded-random.ts";
import { Federation, type SimulatedNode } from "./federation.ts";

const NODES = 30;
const MINUTE_MS = 60_000;

test("a quiet group makes few calls, and still spreads news and notices a lost member", async () => {
  const federation = new Federation({ nodes: NODES, seed: testSeed(), loss: 0 });
  const { nodes } = federation;
  const [lost, changed] = nodes as [SimulatedNode, SimulatedNode];
  const callsPerMinute = async (): Promise<number> => {
    await delay(2 * MINUTE_MS);
    federation.calls = 0;
    await delay(2 * MINUTE_MS);
    return federation.calls / NODES / 2;
  };
  await federation.meet();
  federation.start();
  expect(await callsPerMinute()).toBeGreaterThan(35);
  federation.hasLongPolls = true;
  expect(await callsPerMinute()).toBeLessThan(7);

  const seq = federation.change(changed);
  await delay(MINUTE_MS);
  expect(federation.isKnown(changed, seq)).toBe(true);

  await delay(2 * MINUTE_MS);
  federation.reaches = (from, to) => from !== 0 && to !== 0;
  await delay(3 * MINUTE_MS);
  for (const { gossip } of nodes.slice(1))
    expect(gossip.memberIds.filter((id) => gossip.stateOf(id) !== "alive")).toEqual([lost.nodeId]);
  expect(nodes.slice(1).every(({ gossip }) => gossip.stateOf(lost.nodeId) === "dead")).toBe(true);
  await federation.stop();
});
