import { expect, test } from "vitest";
import type { ScanBatch, ScanInput } from "./calls.ts";
import { RecentLookups } from "./recent-lookups.ts";

const RANGE = { keyFrom: "org,example)/", keyTo: undefined, timeFrom: undefined, timeTo: undefined, descending: true };
const INPUT: ScanInput = { collection: "web", range: RANGE, after: undefined, limit: 64 };
const BATCH: ScanBatch = { captures: [], next: undefined };

async function isRead(lookups: RecentLookups, input = INPUT): Promise<boolean> {
  let wasRead = false;
  await lookups.scan(input, async () => {
    wasRead = true;
    return BATCH;
  });
  return wasRead;
}

test("a look-up is reused only until a write begins", async () => {
  const lookups = new RecentLookups();
  expect([await isRead(lookups), await isRead(lookups)]).toEqual([true, false]);
  const write = lookups.beginWrite();
  expect([await isRead(lookups), await isRead(lookups)]).toEqual([true, true]);
  write[Symbol.dispose]();
  expect([await isRead(lookups), await isRead(lookups)]).toEqual([true, false]);
});

test("a look-up that a write has overtaken is not kept", async () => {
  const lookups = new RecentLookups();
  await lookups.scan(INPUT, async () => {
    lookups.beginWrite()[Symbol.dispose]();
    return BATCH;
  });
  expect(await isRead(lookups)).toBe(true);
});

test.each<Partial<ScanInput>>([
  { collection: "other" },
  { range: { ...RANGE, keyFrom: "org,example)/a" } },
  { range: { ...RANGE, keyTo: "org,example)0" } },
  { range: { ...RANGE, timeFrom: "20200101000000" } },
  { range: { ...RANGE, timeTo: "20200101000000" } },
  { range: { ...RANGE, descending: false } },
  { after: { urlkey: RANGE.keyFrom, timestamp: 1, id: 1 } },
])("%j is another look-up", async (other) => {
  const lookups = new RecentLookups();
  await isRead(lookups);
  expect(await isRead(lookups, { ...INPUT, ...other })).toBe(true);
});
