/**
 * How well many nodes that fetch the same file concurrently share the upload work.
 *
 * @module-tag system
 */
import { expect, test } from "vitest";
import { testSeed } from "../testkit/seeded-random.ts";
import { swarm } from "./swarm.ts";

const SLOW_MACHINE_MS = 180_000;

test(
  "from one node to fifty: each receives at 70 % of its link capacity, with at most 2 % duplicates",
  async () => {
    const pieces = 512;
    const piecesPerSecond = 16;
    const { tookMs, duplicates } = await swarm({ nodes: 50, pieces, piecesPerSecond, seed: testSeed() });
    const bestMs = (pieces / piecesPerSecond) * 1_000;
    expect(bestMs / tookMs).toBeGreaterThanOrEqual(0.7);
    expect(duplicates).toBeLessThanOrEqual(0.02);
  },
  SLOW_MACHINE_MS,
);
