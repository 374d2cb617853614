/** The contract of every full-text engine for pages that were crawled again and again. */

import { expect, test } from "vitest";
import { hiddenCaptures } from "../../node/src/archive/withdrawals/hidden-captures.ts";
import type { CollectionScope } from "../../node/src/search/query/index-query.ts";
import { parseQuery } from "../../node/src/search/query-parser.ts";
import type { ListedCapture } from "../testkit/search/listed-captures.ts";
import type { FullTextUnderTest, Rules } from "./full-text-index.ts";

const URL_OF_A = "https://example.org/a";

/** The payload of each year has another token, which is not indexed. */
const crawled = (year: number, words = "zeppelins for all", path = "a"): ListedCapture => ({
  url: `https://example.org/${path}`,
  timestamp: `${year}0101000000`,
  digest: `${path}${year}`,
  text: `<html lang="en"><title>Notes</title><!-- ${year} --><p>${words}`,
});
const revisit = (year: number, of: number): ListedCapture => ({
  ...crawled(of),
  timestamp: `${year}0101000000`,
  revisit: true,
});
const hiding = (year: number) => hiddenCaptures({ address: URL_OF_A, from: String(year), to: String(year) });
const yearOf = (timestamp: string | number): number => Number(String(timestamp).slice(0, 4));

/** The years of the captures that the hits open. */
async function opened(archive: FullTextUnderTest, q: string, request = {}): Promise<readonly number[]> {
  const { hits, total } = await archive.ask(q, request);
  expect(total, q).toBe(hits.length);
  return hits.map(({ timestamp }) => yearOf(timestamp));
}

const queryOf = (q: string, rules: Partial<CollectionScope> = {}) =>
  parseQuery(q, {}, [{ name: "web", cutoff: undefined, ...rules }]);
const RANGE = { limit: 10, shown: 0, isRankedAgain: true, softMs: 60_000 };

export function fullTextVersionsCompliance(name: string, make: (rules?: Rules) => Promise<FullTextUnderTest>): void {
  test(`${name}: URLs that differ in case and in text are two hits, each with its captures`, async () => {
    await using archive = await make();
    await archive.add([crawled(2018, "zeppelins over Bonn", "v?id=aB"), crawled(2019, "zeppelins at sea", "v?id=Ab")]);
    await archive.add([crawled(2020, "zeppelins at sea again", "v?id=Ab")]);
    await archive.add([crawled(2021, "zeppelins", "Same"), crawled(2022, "zeppelins", "same")]);
    for (const q of ["zeppelins", "zeppelins notes"]) {
      const { hits, total, facets } = await archive.ask(q);
      const found = hits.map(({ url, captures }) => `${url.slice(20).replace("Same", "same")} ${captures.count}`);
      expect(found.toSorted()).toEqual(["same 2", "v?id=Ab 2", "v?id=aB 1"]);
      expect([total, facets.host]).toEqual([3, [{ value: "example.org", count: 3 }]]);
    }
    await archive.withdraw(1);
    expect(await opened(archive, "zeppelins", { to: "2020" })).toEqual([2020]);
  });

  test(`${name}: captures with equal text are one document, and each keeps its digest`, async () => {
    await using archive = await make();
    for (const year of [2020, 2022, 2018]) await archive.add([crawled(year)]);
    expect(await archive.ask("zeppelins")).toMatchObject({
      documents: 1,
      hits: [{ timestamp: "20220101000000", captures: { count: 3, first: "20180101000000" } }],
    });
    const signal = AbortSignal.timeout(60_000);
    const digests = async (more = {}) =>
      (await archive.index.candidates({ ...queryOf("zeppelins"), ...more }, RANGE, signal)).candidates.map(
        ({ digest }) => digest,
      );
    expect(await digests()).toEqual(["a2022"]);
    expect(await digests({ to: 20210101000000 })).toEqual(["a2020"]);
    expect(await digests({ order: "oldest" })).toEqual(["a2018"]);

    const list = async (more = {}) =>
      (await archive.index.list({ ...queryOf("zeppelins"), ...more }, undefined, signal)).matches;
    const rows = (await list({ from: 20190101000000 })).map(
      ({ digest, timestamp }) => `${digest} ${yearOf(timestamp)}`,
    );
    expect(rows.toSorted()).toEqual(["a2020 2020", "a2022 2022"]);
    expect(await list({ isFirstPerPage: true })).toMatchObject([{ since: 20180101000000 }]);

    await archive.withdraw(2);
    expect(await digests()).toEqual(["a2020"]);
    await archive.withdraw(1);
    expect(await opened(archive, "zeppelins")).toEqual([2018]);
    await archive.withdraw(3);
    expect(await opened(archive, "zeppelins")).toEqual([]);
  });

  test(`${name}: a revisit is hidden with its own payload, even if another payload has the same text`, async () => {
    let rules: Partial<CollectionScope> = {};
    await using archive = await make({ scopeOf: (name) => ({ name, cutoff: undefined, ...rules }) });
    await archive.add([crawled(2018)]);
    await archive.add([crawled(2020), revisit(2024, 2018)]);
    expect(await opened(archive, "zeppelins")).toEqual([2024]);

    rules = { hidden: hiding(2018) };
    for (const sort of ["relevance", "newest", "oldest"]) {
      expect(await opened(archive, "zeppelins", { sort }), sort).toEqual([2020]);
      expect(await opened(archive, "zeppelins", { sort, from: "2021" }), sort).toEqual([]);
    }
    expect((await archive.ask("zeppelins")).facets.year).toEqual([{ value: "2020", count: 1 }]);
    const signal = AbortSignal.timeout(60_000);
    const listed = await archive.index.list(queryOf("zeppelins", rules), undefined, signal);
    expect(listed.matches.map(({ digest }) => digest)).toEqual(["a2020"]);

    rules = {};
    await archive.withdraw(1);
    expect(await opened(archive, "zeppelins")).toEqual([2020]);
  });

  test(`${name}: a revisit of a hidden payload does not reveal a text that is under embargo`, async () => {
    const rules = { cutoff: 20210101000000, hidden: hiding(2018) };
    await using archive = await make({ scopeOf: (name) => ({ name, ...rules }) });
    await archive.add([crawled(2018), revisit(2020, 2018), crawled(2022)]);
    expect(await archive.ask("zeppelins")).toMatchObject({ total: 0, hits: [], facets: { host: [] } });
    const found = await archive.index.candidates(queryOf("zeppelins", rules), RANGE, AbortSignal.timeout(60_000));
    expect(found.candidates).toEqual([]);
  });

  test(`${name}: a hit opens the newest of equally good versions that may be shown`, async () => {
    let rules: Partial<CollectionScope> = {};
    await using archive = await make({ scopeOf: (name) => ({ name, cutoff: undefined, ...rules }) });
    const version = (year: number, word: string) => crawled(year, `zeppelins for ${word}`);
    await archive.add([version(2019, "bakers"), version(2023, "pilots"), version(2015, "pilots")]);
    await archive.add([version(2021, "sailors"), version(2017, "miners"), crawled(2025, "nothing at all")]);
    for (const q of ["zeppelins", "zeppelin", "host:example.org -nothing"]) {
      rules = {};
      expect(await opened(archive, q), q).toEqual([2023]);
      expect(await opened(archive, q, { to: "2022" }), q).toEqual([2021]);
      rules = { cutoff: 20200101000000 };
      expect(await opened(archive, q), q).toEqual([2019]);
      rules = { hidden: [...hiding(2023), ...hiding(2021), ...hiding(2019)] };
      expect(await opened(archive, q), q).toEqual([2017]);
    }
    rules = {};
    await archive.add([crawled(2010, "zeppelins zeppelins zeppelins")]);
    expect(await opened(archive, "zeppelins")).toEqual([2010]);
  });

  test(`${name}: many versions of a page crowd out neither facet values nor the rows of a watch`, async () => {
    await using archive = await make();
    const onHost = (host: string, page: ListedCapture) => ({ ...page, url: page.url.replace("example.org", host) });
    const versions = Array.from({ length: 12 }, (_host, host) =>
      [2001, 2002, 2003].map((year) => onHost(`host${host}.org`, crawled(year, `apples v${year}`))),
    );
    await archive.add([crawled(2000, "apples", "b"), crawled(2000, "apples", "c"), ...versions.flat()]);
    expect((await archive.ask("apples")).facets.host[0]).toEqual({ value: "example.org", count: 2 });
    const query = { ...queryOf("apples"), isFirstPerPage: true };
    const { matches } = await archive.index.list(query, undefined, AbortSignal.timeout(60_000));
    expect(matches.map(({ timestamp }) => yearOf(timestamp))).toEqual([...versions.map(() => 2001), 2000, 2000]);
    const byDate = await archive.index.list({ ...query, order: "newest" }, undefined, AbortSignal.timeout(60_000));
    expect(byDate.matches.filter(({ timestamp }) => yearOf(timestamp) === 2003)).toHaveLength(versions.length);
  });

  test(`${name}: further crawls take no hits away, and do not change the order`, async () => {
    await using archive = await make();
    const others = ["b", "c", "d", "e"].map((path) => crawled(2000, "apples only now", path));
    await archive.add([crawled(2000, "apples pears v0"), ...others]);
    const found = async () => {
      const { hits, total } = await archive.ask("apples pears");
      const { matches } = await archive.index.list(queryOf("apples pears"), undefined, AbortSignal.timeout(60_000));
      return { urls: hits.map(({ url }) => url), total, listed: new Set(matches.map(({ url }) => url)).size };
    };
    const before = await found();
    expect(before).toMatchObject({ total: 5, listed: 5 });
    await archive.add(Array.from({ length: 12 }, (_none, at) => crawled(2001 + at, `apples pears v${at + 1}`)));
    await archive.add(others.map((page) => ({ ...page, timestamp: "19990101000000", digest: `${page.digest} again` })));
    expect(await found()).toEqual(before);
  });
}
