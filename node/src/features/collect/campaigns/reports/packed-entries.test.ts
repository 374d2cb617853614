import { hash } from "node:crypto";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { type LogEntry, REPORT_LIMITS, type SiteEntry } from "../../../../protocol/campaign-reports.ts";
import { SiteIndex } from "../definitions/site-index.ts";
import { isLogEntry } from "./batch-log.ts";
import { PackedEntries } from "./packed-entries.ts";

const hashes = (length: number) => Array.from({ length }, (_, at) => hash("sha256", String(at)));
const names = (length: number) => Array.from({ length }, (_, at) => `site-${at}.example`);
const indexOf = (sites: readonly string[]) => SiteIndex.of(sites.map((site) => ({ site, since: 1 })));
const MOST = Number.MAX_SAFE_INTEGER;

function result(site: string): SiteEntry {
  const figures = { pages: 200, bytes: 5e6, failed: 0, problems: {}, files: [{ hash: "f".repeat(64), size: 1e8 }] };
  return { kind: "site", site, version: 1.8e12, result: "stored", ...figures, ended: 1.8e12 };
}

function expectSame(entries: readonly LogEntry[], index = indexOf(names(3))): void {
  const packed = new PackedEntries(() => index);
  expect(entries.map((entry) => packed.add(entry)).map((position) => packed.at(position))).toEqual(entries);
}

test("any entries are read as they were written", async () => {
  const [count, time] = [fc.oneof(fc.nat(300), fc.maxSafeNat()), fc.nat(8.64e15)];
  const [site, oneHash] = [fc.constantFrom(...names(6), "[::1]"), fc.constantFrom(...hashes(4))];
  const required = {
    ...{
      kind: fc.constant("site" as const),
      site,
      version: time,
      ended: time,
      pages: count,
      bytes: count,
      failed: count,
    },
    result: fc.constantFrom(...(["stored", "unreachable", "forbidden", "robots", "limited", "interrupted"] as const)),
    problems: fc.dictionary(fc.constantFrom("error", "robots", "constructor"), count),
    files: fc.array(fc.record({ hash: oneHash, size: count })),
  };
  const requiredKeys = Object.keys(required) as (keyof typeof required)[];
  const entry = fc.oneof(
    fc.record({ ...required, browser: fc.boolean(), detail: fc.string({ unit: "binary" }) }, { requiredKeys }),
    fc.record({ kind: fc.constantFrom(...(["held", "dropped"] as const)), hashes: fc.array(oneHash) }),
    fc.record({ kind: fc.constant("rejected" as const), site, crawler: oneHash, ended: time }),
  );
  await fc.assert(
    fc.property(fc.array(entry), (entries) => expectSame(entries)),
    { seed: 7, numRuns: 40 },
  );
});

test("the largest entries fit", () => {
  const kinds = Array.from({ length: REPORT_LIMITS.problemKinds }, (_, at) => "k".repeat(at + 1));
  const largest = Array.from({ length: 6 }, (_, at) => ({
    ...{ ...result("x".repeat(255)), pages: MOST, bytes: MOST, failed: MOST },
    problems: Object.fromEntries(kinds.map((kind) => [kind, MOST])),
    detail: "\u{1F600}".repeat(REPORT_LIMITS.detailChars),
    files: hashes(REPORT_LIMITS.files).map((one) => ({ hash: one, size: MOST - at })),
  }));
  expect(largest.every(isLogEntry)).toBe(true);
  expectSame([result("a"), ...largest, result("b")]);
});

test("a result takes less than 25 bytes, and keeps its site when the seeds change", () => {
  const sites = names(4_000);
  let index = indexOf(sites.slice(0, 500));
  const packed = new PackedEntries(() => index);
  const positions = sites.map((site, at) => {
    if (at % 500 === 0) index = indexOf(sites.slice(at / 2, at + 500));
    return packed.add(result(site));
  });
  expect(positions.at(-1)).toBeLessThan(sites.length * 25);
  const again = sites.map((site) => packed.add(result(site)));
  for (const all of [positions, again])
    expect(all.map((position) => (packed.at(position) as SiteEntry).site)).toEqual(sites);
});
