import { expect, test } from "vitest";
import { isCopyMissing } from "./missing-copy.ts";

const [before, takenDownAt, after] = ["2026-01-01T00:00:00Z", "2026-01-02T00:00:00Z", "2026-01-03T00:00:00Z"];

test.for([
  ["the copy is there", false, "held", false],
  ["an older backup lacks the copy", false, undefined, true],
  ["a person trashed the copy later", false, { cause: "trashed", at: after }, false],
  ["a person took the copy down", false, { cause: "takedown", at: before }, false],
  ["the copy was freed", false, { cause: "freed", at: before }, false],
  ["an older backup has the copy of an ended erasure in the trash", false, { cause: "trashed", at: before }, true],
  ["the erasure ended, and a person took the whole original down", true, { cause: "trashed", at: before }, false],
  ["the erasure ended before its copy was stored", true, undefined, false],
  ["the erasure ended at a primary that had missed the takedown", true, { cause: "trashed", at: after }, true],
] as const)("%s", ([, isUndone, copy, isMissing]) => {
  expect(isCopyMissing({ isUndone, takenDownAt }, copy)).toBe(isMissing);
});
