import { expect, test } from "vitest";
import { ALL, everyPair, nameOf, pairsIn } from "./combinations.ts";

test("each combination has a name of its own, and a tenth of them has every pair of values", () => {
  expect(new Set(ALL.map(nameOf)).size).toBe(570);
  const chosen = everyPair();
  expect(new Set(chosen.flatMap(pairsIn))).toEqual(new Set(ALL.flatMap(pairsIn)));
  expect(chosen.length).toBeLessThanOrEqual(57);
});
