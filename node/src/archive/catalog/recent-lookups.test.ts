import { expect, test, vi } from "vitest";
import { captureOf } from "../../../../test/testkit/components/memory-captures.ts";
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

test.each([
  { count: 5, reads: 1 },
  { count: 40, reads: 4 },
])("a URL with $count captures takes $reads reads for three times", async ({ count, reads }) => {
  const rows = Array.from({ length: count }, (_, year) =>
    captureOf({ urlkey: RANGE.keyFrom, timestamp: `${2000 + year}0101000000` }),
  );
  const query = async ({
    range: { timeFrom = "0", timeTo = "9", descending },
    limit,
  }: ScanInput): Promise<ScanBatch> => {
    const within = rows.filter(({ timestamp }) => timestamp >= timeFrom && timestamp <= timeTo);
    const next = within.length < limit ? undefined : { urlkey: "", timestamp: 0, id: 0 };
    return { captures: (descending ? within.reverse() : within).slice(0, limit), next };
  };
  const [lookups, read] = [new RecentLookups(), vi.fn(query)];
  for (const times of [
    { timeTo: "20020101000000" },
    { timeTo: "19990101000000" },
    { timeFrom: "20030101000000", descending: false },
  ]) {
    const input = { ...INPUT, range: { ...RANGE, ...times } };
    expect(await lookups.scan(input, read)).toEqual(await query(input));
  }
  expect(read).toHaveBeenCalledTimes(reads);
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
