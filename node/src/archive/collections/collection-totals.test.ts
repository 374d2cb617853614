import { expect, test } from "vitest";
import { createTotals } from "./collection-totals.ts";

test.each([
  [2, 200],
  [5_000, 60_000],
])("totals that take %d ms to read are cached for %d ms", async (readMs, cachedMs) => {
  let nowMs = 0;
  let reads = 0;
  const read = async () => {
    reads += 1;
    await Promise.resolve();
    nowMs += readMs;
    return [];
  };
  const service = createTotals(read, () => nowMs);
  const readsAt = async (ms: number) => {
    nowMs = ms;
    await service.totals();
    return reads;
  };
  expect([await readsAt(0), await readsAt(cachedMs - 1), await readsAt(cachedMs)]).toEqual([1, 1, 2]);
});
