/**
 * The scenarios in the simulation, where the seed decides the steps and all their timing.
 *
 * @module-tag system
 */
import { afterEach, expect, test } from "vitest";
import { useDroppedWakeups } from "../../../node/src/platform/scheduling/reconcile-queue.ts";
import { chosenSeed, randomFrom } from "../../testkit/seeded-random.ts";
import { world } from "../../testkit/simulation/world.ts";
import type { Size } from "./consortium.ts";
import { runLossScenario } from "./loss-scenario.ts";
import { LONG, runScenario, SHORT } from "./scenario.ts";
import { SIMULATED_SURROUNDINGS } from "./surroundings.ts";

const SEED = chosenSeed();
const seeds = (usualCount: number): readonly number[] =>
  Array.from({ length: Number(process.env["ARCHIVE_TEST_SEEDS"] ?? usualCount) }, (_, at) => SEED + at);

/** Every third seed loses events. The periodic runs that make up for them are frequent, because idle minutes are expensive. */
const DROPS = { everySeeds: 3, share: 0.2, resyncMs: 10_000 };

/** The frames depend on what the engine has optimized. */
const STACK = /"stack":"(?:[^"\\]|\\.)*"/g;

afterEach(() => useDroppedWakeups(() => false));

function begin(seed: number): void {
  world.reset(seed);
  const random = randomFrom(seed);
  if (seed % DROPS.everySeeds === 0) useDroppedWakeups(() => random() < DROPS.share, DROPS.resyncMs);
}

async function run(seed: number, size: Size) {
  begin(seed);
  const logs = await runScenario(seed, size, SIMULATED_SURROUNDINGS);
  return { trace: world.trace(), logs: logs.map((line) => line.replace(STACK, "")) };
}

test("short: every claim agrees with the model and the disks, and two runs have the same events and logs", {
  timeout: 900_000,
}, async () => {
  const [first, second] = [await run(SEED, SHORT), await run(SEED, SHORT)];
  expect(second.trace).toBe(first.trace);
  expect(second.logs).toEqual(first.logs);
});

function runLosses(seed: number): Promise<void> {
  begin(seed);
  return runLossScenario(seed, SIMULATED_SURROUNDINGS);
}

test("losses: the collections of a group outlive their owners", { timeout: 900_000 }, () => runLosses(SEED));

test.for(seeds(10))("losses, with seed %i", { tags: "full", timeout: 900_000 }, runLosses);

test.for(seeds(20))(
  "short, with seed %i",
  { tags: "full", timeout: 900_000 },
  async (seed) => void (await run(seed, SHORT)),
);

test.for(seeds(1))(
  "long, with seed %i",
  { tags: "full", timeout: 3_600_000 },
  async (seed) => void (await run(seed, LONG)),
);
