import { expect, test } from "vitest";
import { chooseSample, isDrillDue, SAMPLE } from "./plan.ts";

const at = (day: string) => `2027-${day}T00:00:00Z`;
const passed = (day: string) => ({ time: at(day), result: "Succeeded" }) as const;
const failed = (day: string) => ({ time: at(day), result: "Failed" }) as const;
const nothing = { backup: "", files: 0, secrets: 0, sample: [], sampledBytes: 0, replayedCaptures: 0 };
const empty = (day: string) => ({ ...passed(day), lastSuccess: { time: at(day), ...nothing } });

test.each([
  ["the first", {}, true],
  ["without a backup", { lastBackup: undefined }, false],
  ["switched off", { drillDays: 0 }, false],
  ["after 29 days", { last: passed("03-02") }, false],
  ["after 30 days", { last: passed("03-01") }, true],
  ["weekly", { last: passed("03-24"), drillDays: 7 }, true],
  ["after one that a wrong clock dated", { last: passed("12-01") }, true],
  ["after one without files", { last: empty("03-30") }, false],
  ["after one without files, and a backup", { last: empty("03-28") }, true],
  ["just after a failure", { last: failed("03-31") }, false],
  ["a day after a failure", { last: failed("03-30") }, true],
  ["after a failure and a backup", { last: failed("03-31"), lastBackup: "2027-03-31T00:30:00Z" }, true],
])("a drill is due: %s", (_name, timing, expected) => {
  const nowMs = Date.parse("2027-03-31T01:00:00Z");
  expect(isDrillDue({ last: undefined, lastBackup: at("03-29"), nowMs, ...timing })).toBe(expected);
});

test("samples change, keep to the budget, and include a file that was damaged", () => {
  const files = new Map(Array.from({ length: 100 }, (_, index) => [`${index}`, { sizeBytes: index ? 10 : 5_000 }]));
  const choose = (budgetBytes: number, value: number, first?: string) =>
    chooseSample(files, { budgetBytes, first, random: () => value });
  expect(choose(1_000, 0.5).restored.size).toBe(SAMPLE.files);
  expect(choose(35, 0.5).restored.size).toBe(3);
  expect(choose(35, 0.5)).not.toEqual(choose(35, 0.2));
  expect(choose(35, 0.5, "7").restored.has("7")).toBe(true);
  expect(choose(35, 0.5, "gone").restored.size).toBe(3);
  expect([...choose(35, 0).oversized.keys()]).toEqual(["0"]);
});

test.each([9, 0, -1])("one file is verified although none fits a budget of %i bytes", (budgetBytes) => {
  const files = new Map(["a", "b"].map((hash) => [hash, { sizeBytes: 10 }]));
  const { restored, oversized } = chooseSample(files, { budgetBytes, first: undefined, random: () => 0.5 });
  expect([restored.size, oversized.size]).toEqual([0, 1]);
});
