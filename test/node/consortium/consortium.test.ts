/**
 * The short scenario with real processes, TLS, threads and an S3 server.
 *
 * @module-tag system
 * @module-tag linux
 */
import { test } from "vitest";
import { testSeed } from "../../testkit/seeded-random.ts";
import { realSurroundings } from "./real-surroundings.ts";
import { runScenario, SHORT } from "./scenario.ts";

const USUAL_SEED = 5;

test("every claim of a real consortium agrees with the model and the disks", { timeout: 1_200_000 }, async () => {
  await using cleanUp = new AsyncDisposableStack();
  await runScenario(testSeed(USUAL_SEED), SHORT, realSurroundings(cleanUp));
});
