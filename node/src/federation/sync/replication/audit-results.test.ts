/** Audit results survive a restart, and decide when the copies of a peer count. A fault resets the count. */
import { join } from "node:path";
import { expect, test } from "vitest";
import { tempDir } from "../../../../../test/testkit/temp-dir.ts";
import type { AuditFindings } from "../../../protocol/audit.ts";
import { AuditResults, isVetted, NO_FINDINGS, type Verdict, withVerdict } from "./audit-results.ts";

const PEERS = ["a", "b", "c", "d"];

test("audits that end at the same time are all kept", async () => {
  await using dir = await tempDir("standings");
  const file = join(dir.path, "audits.json");
  const auditResults = new AuditResults(file, () => 0);
  await Promise.all(PEERS.map((peer) => auditResults.note(peer, "passed", "f".repeat(64), PEERS)));
  const later = new AuditResults(file, () => 0);
  await later.load();
  expect(PEERS.map((peer) => later.of(peer).passed)).toEqual([1, 1, 1, 1]);
});

const HASH = "f".repeat(64);
const DAY_MS = 24 * 3_600_000;

/** The given number of passed audits, spread over the given number of days. */
function passing(from: AuditFindings, audits: number, days: number, firstMs: number): AuditFindings {
  return Array.from({ length: audits }, (_, at) => firstMs + (at / (audits - 1)) * days * DAY_MS).reduce(
    (standing, nowMs) => withVerdict(standing, { verdict: "passed", hash: HASH, nowMs }),
    from,
  );
}

test("vetting needs both a hundred passed audits and three weeks", () => {
  const nowMs = 21 * DAY_MS;
  expect(isVetted(passing(NO_FINDINGS, 100, 21, 0), nowMs)).toBe(true);
  expect(isVetted(passing(NO_FINDINGS, 99, 21, 0), nowMs)).toBe(false);
  expect(isVetted(passing(NO_FINDINGS, 500, 20, 0), nowMs - DAY_MS)).toBe(false);
  expect(isVetted(NO_FINDINGS, nowMs)).toBe(false);
});

test.each(["wrong", "late"] as const satisfies readonly Verdict[])(
  "after %s the peer can see why, and its count restarts",
  (verdict) => {
    const vetted = passing(NO_FINDINGS, 100, 21, 0);
    const fallen = withVerdict(vetted, { verdict, hash: HASH, nowMs: 22 * DAY_MS });
    expect(fallen).toEqual({ passed: 0, faults: [{ hash: HASH, at: 22 * DAY_MS, outcome: verdict }] });
    expect(isVetted(passing(fallen, 100, 20, 23 * DAY_MS), 43 * DAY_MS)).toBe(false);
    expect(isVetted(passing(fallen, 100, 21, 23 * DAY_MS), 44 * DAY_MS)).toBe(true);
  },
);
