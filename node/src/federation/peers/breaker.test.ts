import { expect, test } from "vitest";
import { Breaker } from "./breaker.ts";

test("opens after three failures in a row, lets one call try, and waits twice as long when that fails", () => {
  const breaker = new Breaker();
  for (const _ of [1, 2]) breaker.failed(0, "late");
  expect(breaker.refusesCalls(0)).toBe(false);
  breaker.failed(0, "late");
  expect([breaker.refusesCalls(0), breaker.refusesCalls(4_999), breaker.refusesCalls(5_000)]).toEqual([
    true,
    true,
    false,
  ]);
  expect(breaker.enter(5_000)).toBeUndefined();
  // Only one at a time.
  expect(breaker.enter(5_000)).toMatchObject({ last: "late" });
  breaker.failed(5_000, "late");
  expect([breaker.refusesCalls(14_999), breaker.refusesCalls(15_000)]).toEqual([true, false]);
  breaker.enter(15_000);
  breaker.succeeded();
  expect(breaker.state(15_000)).toBe("closed");
});

test("opens when every second call fails, though never three in a row", () => {
  const breaker = new Breaker();
  let calls = 0;
  while (!breaker.refusesCalls(0)) {
    calls += 1;
    if (calls % 2 === 1) breaker.failed(0, "garbage");
    else breaker.succeeded();
  }
  expect(calls).toBe(19);
});

test("a reset during a trial call, which began too early, allows one more at once", () => {
  const breaker = new Breaker();
  for (const _ of [1, 2, 3]) breaker.failed(0, "late");
  breaker.enter(5_000);
  breaker.resetBackoff(6_000);
  expect(breaker.refusesCalls(6_000)).toBe(true);
  breaker.failed(7_000, "late");
  expect(breaker.enter(7_000)).toBeUndefined();
  breaker.failed(8_000, "late");
  expect(breaker.enter(8_000)).toMatchObject({ waitMs: 20_000 });
});

test("a pause ends when the clock is set back", () => {
  const breaker = new Breaker();
  for (let call = 0; call < 3; call += 1) breaker.failed(86_400_000, "no response");
  expect(breaker.refusesCalls(86_400_000)).toBe(true);
  expect(breaker.enter(0)).toBeUndefined();
});
