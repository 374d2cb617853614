import { expect, test } from "vitest";
import { checkSuiteNames, suiteProblems, suitesOf } from "./suites.mjs";

const FOLDERS = { gate: ["operator"], web: ["test/web"], pages: ["test/web/pages"] };
const tagged = (...tags: string[]) => tags.map((tag) => [" * @module", `tag ${tag}\n`].join("-")).join("");
const file = (path: string, ...tags: string[]) => ({ path, source: tagged("system", ...tags) });
const COMPLETE = [file("operator/a.test.ts"), file("test/web/a.test.ts"), file("test/web/pages/a.test.ts")];

test.each([
  [file("test/web/a.test.ts", "linux"), ["web"]],
  [file("test/web/forms/a.test.ts"), ["web"]],
  [file("test/web/pages/a.test.ts"), ["pages"]],
  [file("test/web/pages/a.test.ts", "linux", "gate"), ["gate"]],
  [file("test/website/a.test.ts"), []],
])("a tag decides, and otherwise the nearest folder: %j", (one, expected) => {
  expect(suitesOf(one, FOLDERS)).toEqual(expected);
});

test("a file in no suite or in two is a problem", () => {
  expect(suiteProblems(COMPLETE, FOLDERS)).toEqual([]);
  const files = [...COMPLETE, file("test/new/a.test.ts"), file("test/web/b.test.ts", "gate", "pages")];
  expect(suiteProblems(files, FOLDERS)).toEqual([
    "test/new/a.test.ts belongs to neither the gate nor a suite.",
    "test/web/b.test.ts belongs to gate and pages.",
  ]);
});

test("a file without system tests needs no suite, and may not name one", () => {
  const files = [...COMPLETE, { path: "a.test.ts", source: "" }, { path: "b.test.ts", source: tagged("gate") }];
  expect(suiteProblems(files, FOLDERS)).toEqual(["b.test.ts names a suite, but has no test with the tag system."]);
});

test("a folder that was moved is a problem", () => {
  expect(suiteProblems(COMPLETE.slice(1), FOLDERS)).toEqual([
    "The folder operator has no system test.",
    "The suite gate has no file.",
  ]);
});

test.each(["", "..", "toString", "Gate"])("%j is refused, because a name becomes a folder of reports", (name) => {
  expect(() => checkSuiteNames(["gate", name])).toThrow(/Choose from: gate, /);
});
