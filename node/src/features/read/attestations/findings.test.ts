import { expect, test } from "vitest";
import type { FileOrigin } from "../../../model/files/file-origin.ts";
import type { AttestedContent, SignedAttestation } from "../../../protocol/attestation.ts";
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
  expect(finding.hasVariant === true).toBe(attestations.length === 2 && otherDay === undefined);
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

const record = (origin: FileOrigin | undefined, heldSince = "2025-03-01", copiedFrom?: string) => ({
  origin,
  heldSince,
  copiedFrom,
});
const [CRAWL, UPLOAD] = [{ kind: "crawl" }, { kind: "upload" }] as const;

test.each([
  ["an own crawl", [record(CRAWL)], "2025", "crawl"],
  ["a revisit of an own crawl", [record(CRAWL), record(CRAWL)], "2025", "crawl"],
  ["an own revisit of an upload", [record(CRAWL), record(UPLOAD)], "2025", "upload"],
  ["an uploaded revisit of an own crawl", [record(UPLOAD), record(CRAWL)], "2025", "upload"],
  ["a missing resource from a peer", [record(CRAWL, undefined, "asfp://a/memento/")], "2014", "peer"],
  ["a missing resource from elsewhere", [record(CRAWL, undefined, "https://a.example/")], "2014", "other-archive"],
  ["a file from before the restore", [record(UPLOAD, "2024-03-01")], "2024", "restore"],
  ["the other's crawl, back from the trash", [record(CRAWL)], "2024", "restore"],
  ["an old file, uploaded since", [record(UPLOAD)], "2010", "upload"],
  ["a restore into the running archive", [record({ ...CRAWL, restoredFrom: "a" })], "2025", "restore"],
  ["no origin", [record(undefined)], "2025", "unknown"],
] as const)("after the restore of another archive's backup in January 2025: %s", (_name, records, year, arrival) => {
  expect(arrivalOf(records, `${year}0301000000`, Date.parse("2025-01-01")).arrival).toBe(arrival);
});
