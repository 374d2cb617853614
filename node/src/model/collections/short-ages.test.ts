import { expect, test } from "vitest";
import { doubtfulMinutes } from "./short-ages.ts";

test.for([
  [{ embargoSeconds: 360 }, 6],
  [{ embargoSeconds: 0 }, undefined],
  [{ embargoSeconds: 361 }, undefined],
  [{ embargoSeconds: 3_600 }, 60],
  [{ embargoSeconds: 7_200 }, 120],
  [{ embargoSeconds: 7_260 }, undefined],
  [{ visibilityRules: ["exclude * newer=18m", "allow a.example"] }, 18],
  [{ visibilityRules: ["allow * older=120m"] }, 120],
  [{ visibilityRules: ["exclude * newer=6mo", "allow * older=6min", "exclude a.example/?newer=6m"] }, undefined],
] as const)("%j has the doubtful minutes %s", ([rules, minutes]) => {
  expect(doubtfulMinutes(rules)).toBe(minutes);
});
