import { expect, test } from "vitest";
import { stepVerdicts } from "./step-verdicts.ts";

test.each([
  ['{"steps":[{"id":"a","outcome":"done"}]}', "fails"],
  ['{"steps":[{"id":"a","outcome":"missing"}]}', "unmatched"],
  ['{"steps":[{"id":"edited","outcome":"missing"}]}', "fails"],
  ['{"steps":[null]}', "fails"],
  ["", "fails"],
])("a step without an element in replay, after the crawl recorded %s: %s", (pageInfo, verdict) => {
  expect(stepVerdicts([{ id: "a", prefix: "", name: "", outcome: "missing" }], new Set(), pageInfo)).toEqual([verdict]);
});
