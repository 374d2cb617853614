import { expect, test, vi } from "vitest";
import { Arrivals } from "./arrivals.ts";
import { columnMover } from "./used-ranges.ts";

test("replaced documents are sorted by arrival, with one look-up for each", () => {
  const arrivals = new Arrivals();
  arrivals.move(columnMover([], 201));
  const docs = Uint32Array.from({ length: 100 }, (_none, at) => 200 - at);
  for (const doc of docs.subarray(1)) arrivals.set(doc, 1 + ((doc * 37) % 100), 0);
  const expected = docs.toSorted((a, b) => arrivals.of(b) - arrivals.of(a));
  const lookUp = vi.spyOn(arrivals, "of");
  expect(arrivals.sorted(docs)).toEqual(expected);
  expect(lookUp).toHaveBeenCalledTimes(docs.length);
});
