import { once } from "node:events";
import { setTimeout as delay } from "node:timers/promises";
import { expect, test } from "vitest";
import { repeatAfterPause, timeoutWithoutPauses } from "./pauses.ts";

const standStill = (ms: number): string => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms);

test("a timeout outlasts a pause that is longer than it, and then expires", async () => {
  using timeout = timeoutWithoutPauses(1_002);
  const overdue = delay(1_050);
  standStill(1_100);
  await overdue;
  expect(timeout.signal.aborted).toBe(false);
  await once(timeout.signal, "abort");
  expect(timeout.signal.reason).toMatchObject({ name: "TimeoutError" });
});

test.for([
  { pauseMs: 900, expected: 3 },
  { pauseMs: 600_000, expected: 1 },
])("work is repeated only after a pause, and not without end: $expected attempts", async ({ pauseMs, expected }) => {
  let attempts = 0;
  const work = async (): Promise<never> => {
    // Neither is long enough by itself.
    standStill(550);
    await delay(1);
    standStill(550);
    attempts += 1;
    throw new Error(`attempt ${attempts}`);
  };
  await expect(repeatAfterPause(work, { shortestMs: 400, totalMs: pauseMs })).rejects.toThrow(`attempt ${expected}`);
});
