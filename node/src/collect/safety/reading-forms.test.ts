import { expect, test } from "vitest";
import { onlySearches } from "./reading-forms.ts";

test.each([
  [{}, true],
  [{ label: "Go" }, true],
  [{ label: "Submit search" }, true],
  [{ label: "Suche absenden", names: "/contact", isDeclared: true }, true],
  [{ label: "Send question" }, false],
  [{ label: "Add" }, false],
  [{ label: "OK", names: "/feedback" }, false],
  [{ label: "Save search", isDeclared: true }, false],
  [{ label: "Go", isDeclared: true, isPersonal: true }, false],
])("the form %j only searches: %s", (form, expected) => {
  expect(onlySearches({ label: "", names: "", isDeclared: false, isPersonal: false, ...form })).toBe(expected);
});
