import { expect, test } from "vitest";
import { type EvictionDeps, evictFiles } from "./evict-files.ts";

const SIZE = 1024 ** 2;
const signal = new AbortController().signal;

/** Files by when they were read last; those of `captured` are not indexed yet. */
function volumeWith(files: Readonly<Record<string, number>>, captured: readonly string[] = []) {
  const left: string[] = [];
  const deps = {
    stored: {
      async *listLocal() {
        for (const [hash, lastReadMs] of Object.entries(files)) yield { hash, size: SIZE, lastReadMs };
        yield { hash: "tiny", size: 100, lastReadMs: 0 };
      },
    },
    holdings: {
      holders: async (hash: string) => [{ blob: { state: captured.includes(hash) ? "captured" : "searchable" } }],
    },
    copies: { checked: async ({ hash }: { hash: string }) => (hash === "damaged" ? undefined : { key: hash }) },
    offloads: { offload: async (hash: string) => left.push(hash) > 0 },
    freed: () => undefined,
    isTimeUp: () => false,
  } as unknown as EvictionDeps;
  return { deps, left };
}

test("the least recently read files are evicted first, and no more than needed", async () => {
  const { deps, left } = volumeWith({ recent: 9, oldest: 1, old: 2, damaged: 0 });
  expect(await evictFiles(deps, 1.5 * SIZE, signal)).toBe(false);
  expect(left).toEqual(["oldest", "old"]);
});

test("after the time limit, the rest is left for the next call", async () => {
  const { deps, left } = volumeWith({ old: 1, recent: 2, newest: 3 });
  const hurried = { ...deps, isTimeUp: () => true };
  expect(await evictFiles(hurried, 1.5 * SIZE, signal)).toBe(true);
  expect(left).toEqual(["old"]);
  expect(await evictFiles(hurried, 0.5 * SIZE, signal)).toBe(false);
});

test("a file that is not indexed stays, and there is more to do soon", async () => {
  const { deps, left } = volumeWith({ fresh: 1, known: 2 }, ["fresh"]);
  expect(await evictFiles(deps, 10 * SIZE, signal)).toBe(true);
  expect(left).toEqual(["known"]);
});
