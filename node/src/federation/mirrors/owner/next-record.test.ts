import { expect, test } from "vitest";
import { DAY_MS } from "../../../contract/time-units.ts";
import { nextRecord, type RecordFacts } from "./next-record.ts";

const NOW = 100 * DAY_MS;
const AHEAD = NOW + 10 * DAY_MS;
const validUntil = (ms: number) => ({ delegation: { not_after: ms } }) as RecordFacts["delegation"];
const delegation = validUntil(2 * NOW);
const draft = { collection: "news", rules: { access: "Public" } } as unknown as RecordFacts["draft"];
const lineage = [{ run: 3, version: 7 }];
const before = { ...draft, version: NOW - 5, rules_version: 7, delegation, lineage };
const UNCHANGED = { hasWithdrawals: false, isForced: false, known: lineage, run: 3 };
const FACTS = { before, draft, delegation, earlier: [NOW - 5], nowMs: NOW, ...UNCHANGED };
const extended = { ...draft, feed: { head: "a", blocks: 1 } };

test.each<[string, Partial<RecordFacts>, version: number | undefined, rulesVersion: number | undefined]>([
  ["nothing has changed", {}, undefined, undefined],
  ["the keys were renewed", { delegation: validUntil(3 * NOW) }, undefined, undefined],
  ["it is the first", { before: undefined, earlier: [] }, NOW, undefined],
  ["it is forced", { isForced: true }, NOW, 7],
  ["files were added", { draft: extended }, NOW, 7],
  ["files were withdrawn", { draft: extended, hasWithdrawals: true }, NOW, undefined],
  ["the rules have changed", { draft: { ...draft, rules: { access: "Private" } } }, NOW, undefined],
  ["the clock was ahead", { before: { ...before, version: AHEAD }, earlier: [AHEAD] }, NOW, undefined],
  ["a replaced version is still ahead", { earlier: [NOW - 5, AHEAD] }, undefined, undefined],
  ["a replaced version can be exceeded", { earlier: [NOW - 5, NOW + 9] }, NOW + 10, undefined],
  ["expired keys have signed the last", { before: { ...before, delegation: validUntil(0) } }, NOW, undefined],
])("the versions of the next record if %s", (_case, facts, version, rulesVersion) => {
  const record = nextRecord({ ...FACTS, ...facts });
  expect([record?.version, record?.rules_version]).toEqual([version, rulesVersion]);
});

const LOST = { run: 5, version: 6 };

test.each<[string, Partial<RecordFacts>, unknown]>([
  ["files were added", { draft: extended }, lineage],
  ["a page was withdrawn", { hasWithdrawals: true, draft: extended }, [{ run: 3, version: NOW }]],
  ["the custodians have changed", { draft: { ...draft, custodians: [] } }, [{ run: 3, version: NOW }]],
  [
    "the process is new",
    { hasWithdrawals: true, draft: extended, run: undefined },
    [...lineage, { run: NOW, version: NOW }],
  ],
  ["only a lost record was merged", { known: [...lineage, LOST] }, [LOST, { run: 3, version: NOW }]],
  [
    "an earlier release signed the last",
    { before: { ...draft, version: 9, delegation }, known: [] },
    [{ run: NOW, version: NOW }],
  ],
])("the lineage of the next record if %s", (_case, facts, expected) => {
  expect(nextRecord({ ...FACTS, ...facts })?.lineage).toEqual(expected);
});

test("a restored record that is ahead of the clock is followed by a version above those that may be lost", () => {
  const version = NOW + DAY_MS;
  const restored = { ...FACTS, before: { ...before, version }, earlier: [version], isRestored: true };
  const nextAt = (nowMs: number) => nextRecord({ ...restored, draft: extended, nowMs })?.version ?? 0;
  expect(nextRecord(restored)).toBeUndefined();
  expect(nextAt(NOW)).toBeGreaterThan(version + 100_000);
  expect(nextAt(NOW + 60_000)).toBeGreaterThan(nextAt(NOW) + 100);
  expect(nextAt(NOW)).toBeLessThan(NOW + 2 * DAY_MS);
});
