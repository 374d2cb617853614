import { expect, test } from "vitest";
import { levelOf, mayHaveTests } from "./levels.mjs";

const ofFile = (tag: string) => ["/** @module", `tag ${tag} */`].join("-");
const ofTest = (tag: string) => `test("a", { tags: "${tag}" }, () => {});`;

test.each([
  ["", "standard full"],
  [ofTest("full"), "standard full"],
  [ofTest("system"), "standard system full"],
  [ofFile("system"), "system full"],
  [ofFile("full") + ofTest("system"), "full"],
  [ofFile("system") + ofFile("full"), "full"],
])("a file with %j is loaded by: %s", (source, expected) => {
  const loading = (["standard", "system", "full"] as const).filter((level) => mayHaveTests(source, level));
  expect(loading.join(" ")).toBe(expected);
});

test("a long test in a file of system tests is left to the full level", () => {
  expect([[], ["system"], ["system", "full"]].map(levelOf)).toEqual(["standard", "system", "full"]);
});
