import { expect, test } from "vitest";
import { MISSING_REASONS, type MissingReason } from "../../../contract/reports/federation-reports.ts";
import { Tally } from "./target-files.ts";
import { reportedCounts, reportedReason, stateOf, type TargetView } from "./target-state.ts";

const REASONS = Object.keys(MISSING_REASONS) as readonly MissingReason[];
const viewOf = (counts: Partial<Record<MissingReason, number>>, rest: Partial<TargetView> = {}): TargetView => ({
  counts: new Tally(counts).counts,
  held: 1,
  active: [],
  blocked: undefined,
  hasEnded: true,
  listFailed: false,
  ...rest,
});

test("every file has one reason: its transfer phase, what blocks the target, or the stored reason", () => {
  const active = [{ storedReason: "queued", phase: "transferring" }] as const;
  const view = viewOf({ queued: 3, corrupt: 1 }, { active, blocked: "holder-offline" });
  const shown = reportedCounts(view);
  expect(Object.fromEntries(shown.counts)).toEqual({ "holder-offline": 2, corrupt: 1, transferring: 1 });
  expect(shown.total).toBe(4);
});

test("wider access and a policy that never runs block all files, whatever their own reasons", () => {
  for (const blocked of ["access-wider", "bad-schedule"] as const) {
    for (const reason of REASONS) expect(reportedReason(reason, blocked)).toBe(blocked);
  }
  expect([reportedReason("too-large", "holder-offline"), reportedReason("queued", "refused")]).toEqual([
    "too-large",
    "refused",
  ]);
});

test("a file whose transfer was cut off shows that its peer refuses, once the peer says so", () => {
  expect(reportedReason("holder-offline", "refused")).toBe("refused");
  expect(reportedReason("holder-offline", undefined)).toBe("holder-offline");
});

test.each([
  ["nothing missing", viewOf({}), { state: "Synced" }],
  ["no run has ended", viewOf({}, { hasEnded: false }), { state: "Pending" }],
  [
    "something comes",
    viewOf({ queued: 1 }, { active: [{ storedReason: "queued", phase: "verifying" }] }),
    { state: "Syncing", reason: "verifying" },
  ],
  [
    "the list cannot be read",
    viewOf({ queued: 1 }, { listFailed: true, blocked: "holder-offline" }),
    { state: "Failed", reason: "holder-offline" },
  ],
  ["a list in another language", viewOf({}, { listFailed: true }), { state: "Failed", reason: "failed" }],
] as const)("%s", (_name, view, expected) => {
  expect(stateOf(view)).toEqual(expected);
});

test("each reason alone is reported, except for files that this node is not meant to hold", () => {
  for (const reason of REASONS) {
    const expected = ["placed-elsewhere", "not-selected", "unsigned"].includes(reason)
      ? { state: "Synced" }
      : { state: "Incomplete", reason };
    expect(stateOf(viewOf({ [reason]: 1 }))).toEqual(expected);
  }
});

test("a target is stuck when all files are blocked, or when each one failed", () => {
  const isStuck = (...view: Parameters<typeof viewOf>) => stateOf(viewOf(...view)).isStuck === true;
  expect(isStuck({ queued: 2 }, { blocked: "access-wider" })).toBe(true);
  expect(isStuck({ corrupt: 1, "too-large": 1 }, { held: 0 })).toBe(true);
  expect(isStuck({ corrupt: 1 }, { held: 0, active: [{ storedReason: "corrupt", phase: "transferring" }] })).toBe(true);
  expect(isStuck({ corrupt: 1 }, { held: 1 })).toBe(false);
  expect(isStuck({ corrupt: 1, "window-closed": 1 }, { held: 0 })).toBe(false);
});

test("a target that is pending, failed or synced is not reported as stuck", () => {
  const blocked = "access-wider";
  expect(stateOf(viewOf({ queued: 2 }, { blocked, hasEnded: false }))).toEqual({ state: "Pending", reason: blocked });
  expect(stateOf(viewOf({ queued: 2 }, { blocked, listFailed: true }))).toEqual({ state: "Failed", reason: blocked });
  expect(stateOf(viewOf({}, { held: 0 }))).toEqual({ state: "Synced" });
});

test("counts follow files that change their reason or arrive", () => {
  const tally = new Tally({ queued: 2 });
  tally.move("queued", "corrupt");
  tally.move("queued", undefined);
  expect([Object.fromEntries(tally.counts), tally.total]).toEqual([{ corrupt: 1 }, 1]);
});
