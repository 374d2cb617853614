import * as fc from "fast-check";
import { expect, test } from "vitest";
import { CaptureTimes } from "./times.ts";

const timestamp = fc
  .tuple(
    fc.constantFrom("0000", "0099", "2019", "2020", "9999"),
    fc.constantFrom("0000", "0101", "0102", "1231", "9999"),
    fc.constantFrom("000000", "120000", "999999"),
  )
  .map((parts) => parts.join(""));

test("periods have the timestamps that begin with their digits", async () => {
  await fc.assert(
    fc.property(fc.array(timestamp), timestamp, fc.constantFrom(0, 4, 8, 14), (some, other, length) => {
      const all = some.toSorted();
      const times = new CaptureTimes(Float64Array.from(all, Number));
      const digits = other.slice(0, length);
      const { start, end } = times.rangeOf(digits);
      expect(all.slice(start, end)).toEqual(all.filter((time) => time.startsWith(digits)));
      const year = digits.slice(0, 4);
      const days = Map.groupBy(
        all.filter((time) => time.startsWith(year)),
        (time) => time.slice(0, 8),
      );
      expect(times.periods(8, year)).toEqual(
        Array.from(days, ([day, own]) => ({ digits: day, captures: own.length, first: own[0] })),
      );
    }),
  );
});
