/** Changes of long lists of seeds, and the index of their sites, compared with plain maps. */
import { hash } from "node:crypto";
import type { Worker } from "node:worker_threads";
import { expect, test } from "vitest";
import { isValidBlock, SEED_BLOCK_BYTES, seedLines } from "../../../../protocol/campaign-seeds.ts";
import { FirstSeeds } from "./first-seeds.ts";
import { buildSeeds } from "./seed-builder.ts";
import { SeedChanges, type SeedJob } from "./seed-changes.ts";
import { SiteIndex } from "./site-index.ts";

function changed(action: SeedJob["action"], list: readonly string[], before: readonly string[] = [], version = 1) {
  const changes = new SeedChanges({ action, version });
  changes.read(list);
  changes.merge(before);
  const blocks: string[] = [];
  for (let some = changes.next(); some.size > 0; some = changes.next()) blocks.push(...some.values());
  return { ...changes.result(), blocks, lines: blocks.flatMap(seedLines) };
}

const many = (length: number, urlAt: (at: number) => string) => Array.from({ length }, (_, at) => urlAt(at));
const LONG = "x".repeat(100);
const URLS = [
  ...many(3_000, (at) => `https://site-${at}.org/${LONG}`),
  ...many(2_000, (at) => `large.org/${LONG}${at}`),
];

test("blocks are valid, ordered by the hash of their sites, and the same however the list came about", () => {
  const { blocks, seeds, lines } = changed("replace", URLS);
  expect(seeds).toEqual({ count: 5_000, sites: 3_001, blocks: blocks.map((block) => hash("sha256", block)) });
  expect(blocks.every((block) => isValidBlock(block) && block.length <= SEED_BLOCK_BYTES)).toBe(true);
  const keys = lines.map(({ site }) => hash("sha256", site).slice(0, 8));
  expect(keys).toEqual(keys.toSorted());
  expect(changed("add", URLS.slice(1_000).reverse(), changed("replace", URLS.slice(0, 4_000)).blocks)).toMatchObject({
    blocks,
    change: { added: 1_000, removed: 0 },
  });
  const removed = changed("remove", ["large.org", ...URLS.slice(0, 2_900)], blocks);
  expect(removed.blocks).toEqual(changed("replace", URLS.slice(2_900, 3_000)).blocks);
});

test("a thread that ends between two calls fails the change, and does not shorten the list", async () => {
  const thread = new Promise<Worker>((resolve) => process.once("worker", resolve));
  const blocks = { hashes: [], read: async () => "", save: async () => void (await (await thread).terminate()) };
  const built = buildSeeds({ action: "replace", version: 1, lists: [URLS] }, blocks, new AbortController().signal);
  await expect(built).rejects.toMatchObject({ code: "WORKER_LOST" });
}, 120_000);

test("seeds that stay keep their version, and a scheme counts", () => {
  const before = changed("replace", ["a.org", "https://a.org/", "b.org", "http://c.org/x", "d.org/#/view"]).blocks;
  const urlsOf = ({ lines }: ReturnType<typeof changed>) => lines.map(({ url, since }) => `${url} ${since}`).sort();
  const replaced = changed("replace", ["https://a.org", "https://b.org", "e.org/x/x/x/x", "mailto:a@b"], before, 2);
  expect(urlsOf(replaced)).toEqual(["https://a.org/ 1", "https://b.org/ 2"]);
  expect(replaced.change).toMatchObject({ added: 1, removed: 3, skipped: 2 });
  expect(urlsOf(changed("remove", ["c.org/x", "https://b.org/", "https://d.org/"], before))).toEqual([
    "d.org/#/view 1",
    "https://a.org/ 1",
  ]);
});

test("a list is refused at its first seed too many, and so is an addition to a full campaign", { tags: "full" }, () => {
  const full = many(1_000_000, (at) => `s${at}.org`);
  const changes = new SeedChanges({ action: "add", version: 1 });
  changes.read(full);
  changes.read(["https://s1.org/", "s1.org/x/x/x/x"]);
  changes.merge(["a.org 1 a.org/\n"]);
  expect(changes.next).toThrow("at most 1,000,000 seeds");
  expect(() => changes.read(["b.org"])).toThrow("at most 1,000,000 seeds");
});

test("the index finds each site with its blocks, its version and its first seed", async () => {
  const { blocks, lines } = changed("add", ["large.org/y", "site-7.org/a"], changed("replace", URLS).blocks, 2);
  const sites = await SiteIndex.ofBlocks(blocks.map((block) => SiteIndex.of(seedLines(block))));
  const namesOf = (index: SiteIndex) => many(index.size, (number) => index.nameAt(number));
  const bySite = Map.groupBy(lines, ({ site }) => site);
  const names = [...bySite.keys()].sort();
  expect(namesOf(sites)).toEqual(names);
  expect([sites.countUpTo(1), sites.countUpTo(2), sites.newestSince]).toEqual([2_999, 3_001, 2]);
  expect(["large.org", "site-8.org", "site-8.or", "é"].map((site) => sites.sinceOf(site))).toEqual([2, 1, 0, 0]);
  expect(sites.blocksOf("large.org")).toEqual(blocks.flatMap((block, at) => (block.includes("large.org") ? at : [])));
  expect(namesOf(sites.asOf(1, ["gone.org", "large.org", "site-1.org"]))).toEqual([
    "gone.org",
    ...names.filter((site) => site !== "site-7.org"),
  ]);

  let reads = 0;
  const seeds = new FirstSeeds(sites, async (position) => {
    reads += 1;
    return blocks[position] ?? "";
  });
  const firstOf = (site: string) =>
    bySite
      .get(site)
      ?.map(({ url }) => url)
      .sort()[0];
  expect([await seeds.of(["gone.org", "site-7.org"]), reads]).toEqual([[undefined, firstOf("site-7.org")], 1]);
  for (const some of [names.slice(0, 1_500), names.slice(1_500)])
    expect(await seeds.of(some)).toEqual(some.map(firstOf));
  expect(reads).toBe(1 + blocks.length);
});
