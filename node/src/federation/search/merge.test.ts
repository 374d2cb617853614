import * as fc from "fast-check";
import { expect, test } from "vitest";
import { hitNumberOf } from "../../search/index/tie-breaker.ts";
import { SCORER } from "../../search/query/ranking.ts";
import { ANALYZER } from "../../search/text/analyzer.ts";
import { forDisplay } from "./follow-ups.ts";
import type { Leaf, LeafHit } from "./leaf-response.ts";
import { joinCaptures, mergeLeaves } from "./merge.ts";

interface Page {
  readonly name: string;
  readonly host: string;
  readonly impacts: readonly number[];
  readonly level: 0 | 1 | 2;
}

function hitOf({ name, host, impacts, level }: Page, timestamp = "20240101000000"): LeafHit {
  return {
    urlkey: `key ${name}`,
    digest: `digest ${name}`,
    host,
    rank: 0,
    features: {
      level,
      impacts: [...impacts],
      depth: 1,
      simhash: "00000000ffffffff",
      proximity: 0.5,
      title: { units: [0], length: 2 },
    },
    shown: {
      url: `https://${host}/${name}`,
      timestamp,
      title: name,
      snippet: "",
      mime: "text/html",
      language: undefined,
      collection: "web",
      captures: { count: 1, first: timestamp, last: timestamp, times: [timestamp] },
    },
  };
}

function leafOf(nodeId: string, pages: readonly Page[], hits = pages.map((page) => hitOf(page))): Leaf {
  const units = [0, 1].map((unit) => [
    { term: `term${unit}`, df: pages.filter(({ impacts }) => (impacts[unit] ?? 0) > 0).length },
  ]);
  const none = { host: [], type: [], language: [], year: [] };
  const total = { value: pages.length, relation: "eq" as const };
  return {
    nodeId,
    hits,
    total,
    levels: [{ level: 0, total, facets: none }],
    showsCaptures: true,
    stats: { epoch: "1", docs: pages.length, units, analyzer: ANALYZER, scorer: SCORER },
  };
}

const urls = (leaves: readonly Leaf[]): readonly string[] => mergeLeaves(leaves).hits.map(({ url }) => url);
const impact = fc.integer({ min: 0, max: 255 });
const pages = fc.uniqueArray(
  fc.record({
    name: fc.string({ minLength: 1, maxLength: 4, unit: fc.constantFrom("a", "b", "c", "d") }),
    host: fc.constantFrom("one.example", "two.example", "three.example"),
    impacts: fc.tuple(fc.integer({ min: 1, max: 255 }), impact),
    level: fc.constant(0 as const),
  }),
  { selector: ({ name }) => name, maxLength: 40 },
);

test("hits of disjoint archives are in the order of a single index, whichever responds first", async () => {
  const parts = fc.tuple(pages, fc.array(fc.nat(2), { minLength: 40, maxLength: 40 }));
  await fc.assert(
    fc.property(parts, ([all, places]) => {
      const leaves = ["a", "b", "c"].map((nodeId, share) =>
        leafOf(
          nodeId,
          all.filter((_page, at) => places[at] === share),
        ),
      );
      const whole = urls([leafOf("whole", all)]);
      expect(urls(leaves)).toEqual(whole);
      expect(urls(leaves.toReversed())).toEqual(whole);
      expect(mergeLeaves(leaves)).toMatchObject({ total: all.length, totalIsLowerBound: false });
    }),
    { numRuns: 200 },
  );
});

test("hits with equal scores have one order, whatever order they arrive in", () => {
  const equal = ["c", "a", "b"].map((name): Page => ({ name, host: `${name}.example`, impacts: [9, 9], level: 0 }));
  const far = equal.map((page, at) => {
    const hit = hitOf(page);
    const simhash = ["00000000ffffffff", "ffffffff00000000", "0f0f0f0f0f0f0f0f"][at] ?? "";
    return hit.features === undefined ? hit : { ...hit, features: { ...hit.features, simhash } };
  });
  const titles = (hits: typeof far) => mergeLeaves([leafOf("x", equal, hits)]).hits.map(({ title }) => title);
  expect(titles(far).toSorted()).toEqual(["a", "b", "c"]);
  expect(titles(far.toReversed())).toEqual(titles(far));
});

test("a page of several nodes is one hit, presented by its newest capture", () => {
  const page: Page = { name: "a", host: "one.example", impacts: [9, 9], level: 0 };
  const leaves = [leafOf("x", [page]), leafOf("y", [page], [hitOf(page, "20250101000000")])];
  const { hits, total } = mergeLeaves(leaves);
  expect(total).toBe(1);
  expect(hits).toMatchObject([
    {
      timestamp: "20250101000000",
      sources: ["x", "y"],
      captures: { count: 2, first: "20240101000000", last: "20250101000000" },
    },
  ]);
});

test("captures of several archives count once; the count is a lower bound if not all times are listed", () => {
  const captures = (...times: string[]) => ({
    count: times.length,
    first: times[0] ?? "",
    last: times.at(-1) ?? "",
    times,
  });
  const both = joinCaptures(captures("2019", "2021", "2023"), captures("2020", "2021"));
  expect(both).toEqual(captures("2019", "2020", "2021", "2023"));
  expect(joinCaptures(both, { count: 40, first: "2001", last: "2022" })).toMatchObject({ count: 40, first: "2001" });
  expect(joinCaptures(both, { count: 3, first: "2001", last: "2022" })).toMatchObject({ count: 6, times: undefined });
});

test("duplicates are subtracted from total and facets, even when most matches were not sent", () => {
  const shared = ["a", "b", "c", "d"].map((name): Page => ({ name, host: "h.example", impacts: [9, 9], level: 0 }));
  const large = (nodeId: string): Leaf => {
    const leaf = leafOf(nodeId, shared);
    const facets = { host: [{ value: "h.example", count: 900 }], type: [], language: [], year: [] };
    return { ...leaf, levels: [{ level: 0, total: { value: 1_000, relation: "eq" }, urls: 1_000, facets }] };
  };
  expect(mergeLeaves(["x", "y", "z"].map(large))).toMatchObject({
    total: 1_000,
    totalIsLowerBound: true,
    totalEstimate: 1_000,
    facets: { host: [{ value: "h.example", count: 900, isEstimate: true }] },
  });
});

test("relaxed matches are dropped when the archives together have enough strict ones", () => {
  const named = (from: number, count: number, level: 0 | 2): Page[] =>
    Array.from({ length: count }, (_none, at) => ({
      name: `${level}-${from + at}`,
      host: `h${from + at}.example`,
      impacts: [9, 9],
      level,
    }));
  const few = [leafOf("x", [...named(0, 5, 0), ...named(100, 3, 2)]), leafOf("y", named(50, 4, 0))];
  expect(urls(few)).toHaveLength(12);
  const enough = [...few, leafOf("z", named(70, 1, 0))];
  expect(urls(enough).filter((url) => url.includes("/2-"))).toEqual([]);
  expect(urls(enough)).toHaveLength(10);
});

test("hits that cannot be scored come last, in their own order, and only add a source to a page that is already listed", () => {
  const page: Page = { name: "a", host: "one.example", impacts: [9, 9], level: 0 };
  const own = ["z", "a", "y"].map((name, rank) => ({
    ...hitOf({ name, host: "other.example", impacts: [], level: 0 }),
    features: undefined,
    rank,
  }));
  const other: Leaf = {
    nodeId: "old",
    hits: own,
    stats: undefined,
    levels: [],
    total: undefined,
    showsCaptures: false,
  };
  const { hits, totalIsLowerBound } = mergeLeaves([other, leafOf("x", [page])]);
  expect(hits.map(({ title, sources }) => [title, sources])).toEqual([
    ["a", ["old", "x"]],
    ["z", ["old"]],
    ["y", ["old"]],
  ]);
  expect(totalIsLowerBound).toBe(true);
});

test("pages rank before the resources and errors of other archives, also if an earlier version has a copy", () => {
  const hit = (name: string, impact: number, textClass?: string): LeafHit => {
    const plain = hitOf({ name, host: "one.example", impacts: [impact, impact], level: 0 });
    return { ...plain, features: plain.features && { ...plain.features, ...(textClass && { class: textClass }) } };
  };
  const earlier = leafOf("a", [], [hit("icon", 240), hit("page", 100)]);
  const current = leafOf(
    "b",
    [],
    [hit("gone", 250, "error"), hit("icon", 240, "resource"), hit("new", 90, "constructor")],
  );
  expect(urls([earlier, current]).map((url) => url.split("/").at(-1))).toEqual(["page", "new", "icon", "gone"]);
});

const NEWS: Page = { name: "news", host: "news.example", impacts: [90, 90], level: 0 };

test("the newest of equally good texts is the best, and is asked for if it came without a snippet", () => {
  const newer = { ...hitOf(NEWS), digest: "newer", shown: undefined, newest: "20250101000000" };
  const merged = mergeLeaves([leafOf("a", [NEWS]), leafOf("b", [NEWS], [newer])]);
  expect(merged).toMatchObject({
    pages: [{ digest: "newer" }],
    hits: [{ timestamp: "20240101000000" }],
    isExact: false,
  });
  const leaves = ["a", "b"].map((nodeId) => ({ ...leafOf(nodeId, []), sort: "relevance" }));
  expect(forDisplay({ offset: 0, limit: 10 }, leaves, merged, { size: 10 })).toMatchObject({
    nodeIds: new Set(["b"]),
    show: [hitNumberOf(newer)],
  });
});

test("ten texts of one page do not end the search at level 0, and an archive that stopped there may have more", () => {
  const texts = Array.from({ length: 10 }, (_none, at) => ({ ...hitOf(NEWS), digest: String(at) }));
  const partial = leafOf("b", [{ name: "part", host: "b.example", impacts: [90, 0], level: 2 }]);
  const levels = partial.levels.map((entry) => ({ ...entry, level: 2 as const }));
  const merged = mergeLeaves([leafOf("released", [NEWS], texts), { ...partial, levels }]);
  expect(merged).toMatchObject({ hits: [{ title: "news" }, { title: "part" }], total: 2, totalIsLowerBound: true });
});
