/** @module-tag system */
import { expect, test } from "vitest";
import { randomFrom } from "../../../../test/testkit/seeded-random.ts";
import { SCORER, WINDOW } from "../../search/query/ranking.ts";
import { ANALYZER } from "../../search/text/analyzer.ts";
import type { Leaf, LeafHit } from "./leaf-response.ts";
import { type Merged, type MergeOptions, mergeLeaves } from "./merge.ts";
import { pageKeyOf } from "./page-keys.ts";

const TIME = "20240101000000";
const CAPTURES = { count: 1, first: TIME, last: TIME };

interface Federation {
  /** Number of pages from which the hits of all archives are drawn. */
  readonly pages: number;
  /** Share of the hits that have all words. */
  readonly strict: number;
}

/** Pages have two texts, and archives disagree about the features of a text. */
function leavesOf(random: () => number, { pages, strict }: Federation): readonly Leaf[] {
  const below = (bound: number): number => Math.floor(random() * bound);
  const hitOf = (rank: number): LeafHit => {
    const page = below(pages);
    const host = `site${page % 30}.example`;
    const level = random() < strict ? 0 : 2;
    const impacts = [1 + below(40) * 6, level === 0 ? 1 + below(40) * 6 : 0];
    const features = { level, impacts, depth: 1, simhash: page.toString(16).padEnd(8, "a").repeat(2) } as const;
    const url = `https://${host}/${page}`;
    const text = { title: "", snippet: "", mime: "text/html", language: undefined, collection: "web" };
    return {
      urlkey: url,
      digest: `${below(2)}`,
      host,
      rank,
      features: { ...features, proximity: random(), title: { units: [], length: 2 } },
      shown: rank < 2 ? { url, timestamp: TIME, captures: CAPTURES, ...text } : undefined,
    };
  };
  return Array.from({ length: 40 }, (_none, n): Leaf => {
    const units = [[{ term: "a", df: 150 }], [{ term: "b", df: 60 }]];
    const stats = { epoch: "", docs: 500, units, analyzer: ANALYZER, scorer: SCORER };
    const hits = Array.from({ length: 150 }, (_hit, rank) => hitOf(rank));
    const leaf = { nodeId: `${n}`, hits, levels: [], total: undefined, showsCaptures: true, rest: 0, stats };
    return n === 39 ? { ...leaf, stats: undefined, hits: hits.map((hit) => ({ ...hit, features: undefined })) } : leaf;
  });
}

const OPTIONS: readonly MergeOptions[] = [
  {},
  { untrusted: new Set(["3", "4"]) },
  { offset: 290, shown: 300, front: ["https://site1.example/1", "https://site2.example/2"] },
];

test.each<Federation>([
  { pages: 100_000, strict: 1 },
  { pages: 100_000, strict: 0.5 },
  { pages: 100_000, strict: 0.01 },
  { pages: 100_000, strict: 0.001 },
  { pages: 10_000, strict: 0.5 },
  { pages: 3_000, strict: 0 },
  { pages: 300, strict: 0.5 },
])("the first pages and the counts are those of merging all hits: %o", (federation) => {
  const leaves = leavesOf(randomFrom(federation.pages), federation);
  for (const options of OPTIONS) {
    const resultOf = ({ pages, isExact: _isExact, ...rest }: Merged) => ({
      ...rest,
      pages: pages.slice(0, options.shown ?? WINDOW),
    });
    const ofAll = mergeLeaves(leaves, { ...options, shown: 100_000 });
    expect(resultOf(mergeLeaves(leaves, options))).toEqual(resultOf(ofAll));
  }
});

test("most of thousands of hits are counted, but not merged", () => {
  const merged = mergeLeaves(leavesOf(randomFrom(1), { pages: 10_000_000, strict: 1 }));
  expect(merged.total).toBeGreaterThan(5_900);
  expect(merged.pages.length).toBeLessThan(1_000);
});

test("a page with a spelling stays in front whatever its score", () => {
  const leaves = leavesOf(randomFrom(1), { pages: 10_000_000, strict: 1 }).filter(({ stats }) => stats);
  const { urlkey } = mergeLeaves(leaves, { shown: 100_000 }).pages.findLast(({ shown }) => !shown) ?? { urlkey: "" };
  const spelled = leaves.map((leaf) => ({
    ...leaf,
    hits: leaf.hits.map((hit) => (hit.urlkey === urlkey ? { ...hit, spelling: 7 } : hit)),
  }));
  const page = { urlkey, spelling: 7 };
  expect(mergeLeaves(spelled, { front: [pageKeyOf(page)] }).pages[0]).toMatchObject(page);
});
