import { expect, test } from "vitest";
import { bareMinutesIn } from "./bare-minutes.ts";

test.for([
  [{ embargo: "6m" }, "6m"],
  [{ embargo: "1y 6 m" }, "1y 6 m"],
  [{ embargo: "1h" }, undefined],
  [{ embargo: "360s" }, undefined],
  [{ embargo: "1h30m" }, undefined],
  [{ embargo: "6 months" }, undefined],
  [{ visibilityRules: ["allow a.example", "exclude * newer=18m"] }, "18m"],
  [{ visibilityRules: ["allow * older=120m"] }, "120m"],
  [{ visibilityRules: ["exclude * newer=6mo", "allow * older=6min", "exclude a.example/?newer=6m"] }, undefined],
] as const)("%j has the ambiguous age %s", ([rules, age]) => {
  expect(bareMinutesIn(rules)).toBe(age);
});
