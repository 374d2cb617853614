/**
 * Which peers are declared dead when nodes stop, calls are lost, or routes work in only one direction.
 *
 * @module-tag system
 */

import { setTimeout as delay } from "node:timers/promises";
import { expect, test } from "vitest";
import { testSeed } from "../testkit/seeded-random.ts";
import { Federation, type SimulatedNode } from "./federation.ts";

const IS_FULL = process.env["ARCHIVE_TEST_FULL"] !== undefined;
const HOUR_MS = 3_600_000;
const DEADLINE_MS = IS_FULL ? 3_000_000 : 600_000;
/** A day of a thousand nodes is some forty million probes and exchanges, and takes hours. */
const LARGE_HOURS = Number(process.env["ARCHIVE_TEST_SIMULATED_HOURS"] ?? 0.25);
const PERIODS = IS_FULL
  ? [
      { nodes: 16, hours: 24 },
      { nodes: 1_000, hours: LARGE_HOURS },
    ]
  : [{ nodes: 16, hours: 3 }];

async function started(nodes: number, loss: number): Promise<Federation> {
  const federation = new Federation({ nodes, seed: testSeed(), loss });
  federation.start();
  await delay(60_000);
  return federation;
}

/** Pairs of a node and a peer that it declared dead. */
const givenUp = ({ nodes }: Federation) =>
  nodes.flatMap(({ gossip, nodeId }) =>
    gossip.memberIds.filter((peer) => gossip.stateOf(peer) === "dead").map((peer) => ({ by: nodeId, peer })),
  );

/** Checks every virtual minute. @returns all nodes that any node ever declared dead */
async function everGivenUp(federation: Federation, ms: number): Promise<ReadonlySet<string>> {
  const ever = new Set<string>();
  for (let passed = 0; passed < ms; passed += 60_000) {
    await delay(60_000);
    for (const { peer } of givenUp(federation)) ever.add(peer);
  }
  return ever;
}

const statesOf = ({ nodes }: Federation, about: SimulatedNode) =>
  new Set(nodes.filter((node) => node !== about).map(({ gossip }) => gossip.stateOf(about.nodeId)));

test.each(PERIODS)(
  "in $hours hours none of $nodes live nodes is declared dead while one call in fifty is lost",
  async ({ nodes, hours }) => {
    const federation = await started(nodes, 0.02);
    expect([...(await everGivenUp(federation, hours * HOUR_MS))]).toEqual([]);
    await federation.stop();
  },
  DEADLINE_MS * Math.max(1, LARGE_HOURS / 4),
);

test(
  "all nodes declare a crashed node dead, and no other",
  async () => {
    const federation = await started(16, 0.02);
    const stopped = federation.nodes[3] as SimulatedNode;
    federation.reaches = (from, to) => from !== 3 && to !== 3;
    await delay(240_000);
    expect(statesOf(federation, stopped)).toEqual(new Set(["dead"]));
    expect(
      new Set(
        givenUp(federation)
          .filter(({ by }) => by !== stopped.nodeId)
          .map(({ peer }) => peer),
      ),
    ).toEqual(new Set([stopped.nodeId]));
    await federation.stop();
  },
  DEADLINE_MS,
);

test(
  "a node that announces its departure is known to have left within three rounds",
  async () => {
    const federation = await started(16, 0);
    const leaving = federation.nodes[5] as SimulatedNode;
    await federation.stop([leaving]);
    federation.reaches = (from, to) => from !== 5 && to !== 5;
    await delay(30_000);
    expect(statesOf(federation, leaving)).toEqual(new Set(["suspect"]));
    for (const { table } of federation.nodes.filter((node) => node !== leaving)) {
      expect(table.get(leaving.nodeId)?.signed?.record.leaving).toBe(true);
    }
    await federation.stop();
  },
  DEADLINE_MS,
);

const reachesHalf = (from: number, to: number) => from !== 2 || to % 2 === 0;

test.each<[nodes: number, how: string, reaches: (from: number, to: number) => boolean]>([
  [16, "cannot be called", (_from: number, to: number) => to !== 2],
  [16, "cannot call", (from: number) => from !== 2],
  [16, "does not reach half of the others", reachesHalf],
  ...(IS_FULL
    ? [[1_000, "does not reach half of the others", reachesHalf] satisfies [number, string, typeof reachesHalf]]
    : []),
])(
  "of %d nodes with one that %s, the others declare at most that one dead",
  async (nodes, _how, reaches) => {
    const federation = await started(nodes, 0.02);
    const half = federation.nodes[2] as SimulatedNode;
    federation.reaches = reaches;
    await delay(900_000);
    const wrongly = new Set(
      givenUp(federation)
        .filter(({ by }) => by !== half.nodeId)
        .map(({ peer }) => peer),
    );
    wrongly.delete(half.nodeId);
    expect([...wrongly]).toEqual([]);
    await federation.stop();
  },
  DEADLINE_MS,
);
