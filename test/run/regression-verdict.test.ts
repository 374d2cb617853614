/** When the bench `regression` fails. */
import { expect, test } from "vitest";
import { type Cost, compare, type Round, STEPS } from "../bench/regression/verdict.ts";

function isWorse(measure: keyof Cost, released: readonly number[], checkout: readonly number[]): boolean {
  const roundOf = (value: number): Round => {
    const cost: Cost = { processorMs: 0, peakBytes: 0 };
    return { ...Object.fromEntries(STEPS.map((step) => [step, cost])), sync: { ...cost, [measure]: value } } as Round;
  };
  return compare("sync", measure, { released: released.map(roundOf), checkout: checkout.map(roundOf) }).isWorse;
}

test.each([
  ["processorMs", 1_000, 1_600, true],
  ["processorMs", 1_000, 1_500, false],
  ["processorMs", 50, 150, false],
  ["processorMs", 0, 110, true],
  ["processorMs", 1_000, 400, false],
  ["peakBytes", 200e6, 250e6, true],
  ["peakBytes", 200e6, 235e6, false],
  ["peakBytes", 40e6, 54e6, false],
] as const)("%s from %d to %d is worse only above the ratio and the floor: %s", (measure, before, now, expected) => {
  expect(isWorse(measure, [before], [now])).toBe(expected);
});

test("one unusual round neither causes nor hides a failure", () => {
  expect(isWorse("processorMs", [100, 1_000, 1_000], [9_000, 1_000, 1_000])).toBe(false);
  expect(isWorse("processorMs", [1_000, 9_000, 1_000], [2_000, 100, 2_000])).toBe(true);
});

test("a missing figure is an error", () => {
  expect(() => isWorse("peakBytes", [1], [])).toThrow("sync has no peakBytes");
  expect(() => isWorse("peakBytes", [1, 1, 1], [1, Number.NaN, 1])).toThrow("sync has no peakBytes");
});
