import { expect, test } from "vitest";
import type { AttestedContent, SignedAttestation } from "../../protocol/attestation.ts";
import { arrivalOf, findingOf, gapDaysOf } from "./findings.ts";

const DAY_MS = 86_400_000;
const CONTENT = { url: "https://example.org/", status: 200, sha256: "a" } as AttestedContent;
const held = (day: number, change: Partial<AttestedContent> = {}) =>
  ({ attestation: { ...CONTENT, ...change, held_since: day * DAY_MS } }) as SignedAttestation;

test.each([
  ["nothing", [], "missing", undefined],
  ["the same", [held(5)], "same", undefined],
  ["other bytes", [held(5, { sha256: "b" })], "different", 5],
  ["another status", [held(5, { status: 404 })], "different", 5],
  ["two responses of one crawl", [held(5), held(4.9, { sha256: "b" })], "same", undefined],
  ["a later addition", [held(5), held(9, { sha256: "b" })], "same", undefined],
  ["an earlier page behind this one", [held(9), held(5, { sha256: "b" })], "same", 5],
])("a holder that attests %s", (_name, attestations, state, otherDay) => {
  const finding = findingOf({ attestations }, CONTENT);
  expect([finding.state, finding.otherSinceMs]).toEqual([state, otherDay && otherDay * DAY_MS]);
});

test.each([
  ["20240506000000", "2024-06-05", undefined],
  ["20240506000000", "2024-06-06", 31],
  ["20240506120000", "2024-05-06", undefined],
  ["20240509000000", "2024-05-06", -3],
  ["00000000000000", "2024-05-06", undefined],
])("the gap from %s to %s", (timestamp, first, days) => {
  expect(gapDaysOf(timestamp, Date.parse(first))).toBe(days);
});

test.each([
  ["an own crawl", { kind: "crawl" }, "2025-03-01", "20250301000000", "crawl"],
  ["a file from before the restore", { kind: "upload" }, "2024-03-01", "20240301000000", "restore"],
  ["the other's crawl, back from the trash", { kind: "crawl" }, "2025-03-01", "20240301000000", "restore"],
  ["an old file, uploaded since", { kind: "upload" }, "2025-03-01", "20100301000000", "upload"],
  [
    "a restore into the running archive",
    { kind: "crawl", restoredFrom: "a" },
    "2025-03-01",
    "20250301000000",
    "restore",
  ],
  ["no origin", undefined, "2025-03-01", "20250301000000", "unknown"],
] as const)("after the restore of another archive's backup in 2025: %s", (_name, origin, receivedAt, time, arrival) => {
  expect(arrivalOf({ origin, receivedAt }, time, Date.parse("2025-01-01"))).toBe(arrival);
});
