import { expect, test } from "vitest";
import { usableBackupMs } from "./backup-coverage.ts";
import { type SafetyFacts, safetyOf } from "./safety.ts";

const HOUR_MS = 3_600_000;
const holder = { nodeId: "ab", name: "Town Museum" };
const obstacle = { cause: "no-space" } as const;

test.each<readonly [string, SafetyFacts]>([
  ["unknown deleted", { copies: "too-few", isDeleted: true, isDamaged: true, lostOwner: holder }],
  ["damaged", { copies: "too-few", isDamaged: true, lostOwner: holder }],
  ["orphaned", { copies: "enough", lostOwner: holder }],
  ["orphaned", { copies: "too-few", lostOwner: holder, obstacle }],
  ["at-risk no-space", { copies: "too-few", obstacle, isUnconfirmed: true, hasCurrentBackup: true }],
  ["at-risk stalled", { copies: "too-few", stalledMs: HOUR_MS }],
  ["at-risk takedown-unconfirmed", { copies: "enough", takedown: { holder, unconfirmedMs: HOUR_MS } }],
  ["unknown", { copies: "unknown", hasCurrentBackup: true }],
  ["unknown", { copies: "enough", isUnconfirmed: true }],
  ["copying", { copies: "too-few", stalledMs: HOUR_MS - 1, hasCurrentBackup: true }],
  ["single-copy", { copies: "single" }],
  ["safe backup", { copies: "single", hasCurrentBackup: true }],
  ["safe", { copies: "enough", obstacle, takedown: { holder, unconfirmedMs: HOUR_MS - 1 } }],
])("%s: %j", (expected, facts) => {
  const { state, cause = "" } = safetyOf(facts);
  expect(`${state} ${cause}`.trim()).toBe(expected);
});

test.for([
  [true, {}],
  [false, { lastSuccess: "2026-01-01T00:00:00Z" }],
  [false, { lastSuccess: "2026-02-01T00:00:00Z" }],
  [false, { result: "Failed" }],
  [false, { problem: "the bucket does not exist" }],
  [false, { available: [] as string[] }],
] as const)("a backup counts: %s %j", ([counts, changes]) => {
  const backup = { lastSuccess: "2026-01-09T00:00:00Z", ...changes };
  expect(usableBackupMs(backup, Date.parse("2026-01-10T00:00:00Z")) !== undefined).toBe(counts);
});
