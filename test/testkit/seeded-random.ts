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

let seed: number | undefined;

/**
 * `ARCHIVE_TEST_SEED`, or a new seed for each run; it is printed at each use so that it can be set. There is one per worker: a
 * retried test gets the same numbers, so that the retry cannot hide a failure that they cause.
 *
 * @param fixed - used instead of a new seed
 */
export function testSeed(fixed?: number): number {
  seed ??= Math.floor(Math.random() * 2 ** 31);
  const chosen = Number(process.env["ARCHIVE_TEST_SEED"] ?? fixed ?? seed);
  // Vitest prints this below the name of the test.
  console.log(`ARCHIVE_TEST_SEED=${chosen}`);
  return chosen;
}
