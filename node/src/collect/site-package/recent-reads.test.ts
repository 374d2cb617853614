import { randomBytes } from "node:crypto";
import { expect, test } from "vitest";
import { RecentReads } from "./recent-reads.ts";

const FILES = Array.from({ length: 20 }, () => randomBytes(1_000));

function counting() {
  const counts = { bytes: 0, open: 0 };
  const reads = new RecentReads(async (hash) => {
    const file = FILES[Number(hash)] ?? Buffer.alloc(0);
    counts.open += 1;
    // A source may return fewer bytes than it is asked for.
    const read = async (position: number, length: number) => {
      const part = file.subarray(position, position + Math.min(length, 300));
      counts.bytes += part.length;
      return part;
    };
    return { path: "", size: file.length, read, [Symbol.asyncDispose]: async () => void counts.open-- };
  });
  return { counts, reads };
}

test("overlapping ranges are read once", async () => {
  const { counts, reads } = counting();
  for (const [start = 0, end = 0] of [
    [100, 200],
    [400, 500],
    [150, 450],
    [0, 2_000],
    [999, 1_000],
  ]) {
    await using file = await reads.open("0");
    expect(await file.read(start, end - start)).toEqual(FILES[0]?.subarray(start, end));
  }
  expect(counts).toEqual({ bytes: 1_000, open: 1 });
});

test("few files stay open, a closed one is opened again for its reader, and all are closed at the end", async () => {
  const { counts, reads } = counting();
  const first = await reads.open("0");
  for (const at of FILES.keys()) await reads.open(String(at));
  expect(counts.open).toBeLessThan(FILES.length / 2);
  expect(await first.read(0, 1_000)).toEqual(FILES[0]);
  await reads[Symbol.asyncDispose]();
  expect(counts.open).toBe(0);
});
