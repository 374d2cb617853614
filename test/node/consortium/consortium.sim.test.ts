/**
 * The scenario in the simulation, where the seed decides the steps and all their timing.
 *
 * @module-tag system
 */
import { expect, test } from "vitest";
import { chosenSeed } from "../../testkit/seeded-random.ts";
import { world } from "../../testkit/simulation/world.ts";
import type { Size } from "./consortium.ts";
import { LONG, runScenario, SHORT } from "./scenario.ts";
import { SIMULATED_SURROUNDINGS } from "./surroundings.ts";

const SEED = chosenSeed();
const FURTHER_SEEDS = Array.from({ length: 19 }, (_, at) => SEED + 1 + at);

/** The frames depend on what the engine has optimized. */
const STACK = /"stack":"(?:[^"\\]|\\.)*"/g;

async function run(seed: number, size: Size) {
  world.reset(seed);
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

test.for(FURTHER_SEEDS)("short, with seed %i", { tags: "full" }, async (seed) => void (await run(seed, SHORT)));

test("long: every claim agrees with the model and the disks", { tags: "full", timeout: 3_600_000 }, () =>
  run(SEED, LONG),
);
