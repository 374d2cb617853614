import { expect, test } from "vitest";
import { SnapshotGrowth } from "./snapshot-growth.ts";

const { signal } = new AbortController();
const GB = 1e9;
const LIMIT = { share: 0.05, minBytes: 0 };

/** The sequence of a file is its position, from 1. One that was withdrawn has no size. */
function archiveOf(count: number, size: number) {
  const sizes: (number | undefined)[] = Array.from({ length: count }, () => size);
  const counts = { listed: 0 };
  const growth = new SnapshotGrowth({
    offloads: {
      filesAfter: async (after, limit) => {
        const later = sizes.slice(after).map((one, at) => ({ sequence: after + at + 1, hash: "", size: one ?? -1 }));
        const page = later.filter((file) => file.size >= 0).slice(0, limit);
        counts.listed += page.length;
        return page;
      },
    },
    stored: {
      total: async () => {
        const files = sizes.filter((one) => one !== undefined).length;
        return { files, bytes: files * size };
      },
    },
  });
  return { sizes, counts, growth };
}

test.each([
  [3_000, GB, 13],
  [30_000, GB, 1],
  [30_000, 1_000, 1],
])("with %i files of %i bytes, 3,000 more cause %i snapshots, and are listed twice", async (count, size, expected) => {
  const { sizes, counts, growth } = archiveOf(count, size);
  let [from, snapshots] = [count, 0];
  for (let added = 0; added < 3_000; added += 5) {
    sizes.push(size, size, size, size, size);
    if (await growth.reaches(from, LIMIT, signal)) [from, snapshots] = [sizes.length, snapshots + 1];
  }
  expect(snapshots).toBe(expected);
  expect(counts.listed).toBeLessThanOrEqual(2 * 3_000);
});

test("a file that is replaced again and again counts once", async () => {
  const { sizes, growth } = archiveOf(100, GB);
  for (let version = 0; version < 50; version += 1) {
    sizes.fill(undefined, 100).push(GB);
    expect(await growth.reaches(100, LIMIT, signal)).toBe(false);
  }
});

test("without new files, an empty archive has not grown", async () => {
  expect(await archiveOf(0, GB).growth.reaches(0, LIMIT, signal)).toBe(false);
});
