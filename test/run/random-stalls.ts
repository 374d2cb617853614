/**
 * With `ARCHIVE_TEST_STALLS=1`, blocks the process of each test file at random, as an overloaded machine does. Timers and
 * responses then arrive in unusual orders, so that a rare race becomes frequent.
 */
import { afterAll } from "vitest";

const PERIOD_MS = 20;
const PROBABILITY = 0.15;
const LONGEST_MS = 150;

if (process.env["ARCHIVE_TEST_STALLS"] === "1") {
  const neverSet = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT));
  const timer = setInterval(() => {
    if (Math.random() < PROBABILITY) Atomics.wait(neverSet, 0, 0, Math.random() * LONGEST_MS);
  }, PERIOD_MS).unref();
  afterAll(() => clearInterval(timer));
}
