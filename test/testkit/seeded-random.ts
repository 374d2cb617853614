/** Seeded pseudo-random numbers, so that a failed run can be reproduced. */

/** mulberry32: 32 bits of state are plenty for tests. @returns 0 to 1 with each call */
export function randomFrom(seed: number): () => number {
  let state = seed;
  return () => {
    state = (state + 0x6d2b79f5) | 0;
    let mixed = Math.imul(state ^ (state >>> 15), state | 1);
    mixed ^= mixed + Math.imul(mixed ^ (mixed >>> 7), mixed | 61);
    return ((mixed ^ (mixed >>> 14)) >>> 0) / 2 ** 32;
  };
}

const IS_FULL = process.env["ARCHIVE_TEST_FULL"] === "1";
const USUAL_SEED = 1;
const NEW_SEED = process.env["ARCHIVE_TEST_RUN_SEED"] ?? Math.floor(Math.random() * 2 ** 31);

/** The same as `testSeed`, without printing it. */
export const chosenSeed = (fixed: number = USUAL_SEED): number =>
  Number(process.env["ARCHIVE_TEST_SEED"] ?? (IS_FULL ? NEW_SEED : fixed));

/**
 * `ARCHIVE_TEST_SEED`; otherwise a fixed seed, so that a commit passes or fails on its own merits, and a new one for each
 * run of `test:full`. It is printed at each use so that it can be set. The runner chooses it: a retried test gets the
 * same numbers, so that the retry cannot hide a failure that they cause.
 *
 * @param fixed - used outside `test:full`
 */
export function testSeed(fixed: number = USUAL_SEED): number {
  const chosen = chosenSeed(fixed);
  // Vitest prints this below the name of the test.
  console.log(`ARCHIVE_TEST_SEED=${chosen}`);
  return chosen;
}
