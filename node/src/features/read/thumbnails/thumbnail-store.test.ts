import { join } from "node:path";
import { expect, test } from "vitest";
import { tempDir } from "../../../../../test/testkit/temp-dir.ts";
import { type ThumbnailKey, ThumbnailStore } from "./thumbnail-store.ts";

const IMAGE = Buffer.alloc(10_000, 1);
const keyOf = (collection: string, stamp: string, url = "https://a.example/"): ThumbnailKey => ({
  ...{ collection, stamp, url },
  timestamp: "20240101000000",
  digest: "",
  source: "rendered",
});

test("a sweep removes thumbnails of earlier restrictions and of deleted collections", async () => {
  await using dir = await tempDir("thumbnails");
  const store = new ThumbnailStore(join(dir.path, "store"), { maxBytes: 1e6, reserveBytes: 0 });
  const keys = [keyOf("town", "new"), keyOf("town", "old"), keyOf("deleted", "new")];
  for (const key of keys) await store.write(key, IMAGE);
  await store.sweep(async (collection) => (collection === "town" ? "new" : undefined));
  const left = await Promise.all(keys.map(async (key) => (await store.read(key))?.image));
  expect(left).toEqual([IMAGE, undefined, undefined]);
  expect(store.sizeBytes).toBe(IMAGE.length);
});

test("a sweep keeps the store within its limit", async () => {
  await using dir = await tempDir("thumbnails");
  const store = new ThumbnailStore(join(dir.path, "store"), { maxBytes: 50_000, reserveBytes: 0 });
  await store.sweep(async () => "now");
  const keys = Array.from({ length: 7 }, (_, at) => keyOf("town", "now", `https://a.example/${at}`));
  for (const key of keys) await store.write(key, IMAGE);
  await store.sweep(async () => "now");
  expect((await Promise.all(keys.map((key) => store.read(key)))).filter(Boolean)).toHaveLength(4);
});

test("there is no room within the reserve of the volume", async () => {
  await using dir = await tempDir("thumbnails");
  const store = new ThumbnailStore(join(dir.path, "store"), { maxBytes: 1e6, reserveBytes: Number.MAX_SAFE_INTEGER });
  expect(await store.hasRoom()).toBe(false);
});
