import { expect, test } from "vitest";
import { type PolicyRow, PolicyWatch } from "./policy-watch.ts";

const MIB = 1024 ** 2;
const row = (change: Partial<PolicyRow>): PolicyRow => ({
  name: "copies",
  peer: "5f2d3c9c2f0d4b7a".repeat(4),
  collection: "default",
  wanted: 4,
  held: 1,
  missing: [],
  ...change,
});
const queued = { hash: "a", reason: "queued" as const };

test("shows the progress since the start, the recent rate, and the remaining time", () => {
  const watch = new PolicyWatch();
  const at = (seconds: number, missing: number, change: Partial<PolicyRow> = {}) =>
    watch.lines([row({ missing: [queued], missing_bytes: missing * MIB, ...change })], seconds * 1_000)[0];
  expect(at(0, 100)).toBe("copies  5f2d3c9c2f0d  default  [--------------------]   0 %  1 of 4 files");
  expect(at(5, 50)).toBe(
    "copies  5f2d3c9c2f0d  default  [##########----------]  50 %  1 of 4 files  10.0 MiB/s  5 s left",
  );
  // More missing files were discovered.
  expect(at(6, 450, { wanted: 8 })).toContain("[##------------------]  10 %  1 of 8 files  8.3 MiB/s  54 s left");
  expect(at(60, 450, { wanted: 8 })).not.toContain("left");
  const verifying = { wanted: 8, held: 7, missing: [{ hash: "a", reason: "verifying" as const }] };
  expect(at(60, 0, verifying)).toContain("[###################-]  99 %  7 of 8 files, verifying");
  expect(at(61, 0, { wanted: 8, held: 8, missing: [] })).toContain("[####################] 100 %  8 of 8 files");
});

test("files that are assigned to other nodes do not hold up the bar", () => {
  const missing = [{ hash: "a", reason: "placed-elsewhere" as const }];
  expect(new PolicyWatch().lines([row({ missing })], 0)[0]).toContain("100 %  1 of 4 files, placed-elsewhere");
});

test("shows why nothing is copied, and that a list was not read yet", () => {
  const watch = new PolicyWatch();
  const missing = [queued, { hash: "b", reason: "window-closed" as const }];
  expect(watch.lines([row({ missing }), row({ name: "other", wanted: null, held: null })], 0)).toEqual([
    "copies  5f2d3c9c2f0d  default  [#####---------------]  25 %  1 of 4 files, window-closed",
    "other   5f2d3c9c2f0d  default  its list has not been read yet",
  ]);
});
