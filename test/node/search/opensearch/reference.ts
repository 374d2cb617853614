/** OpenSearch against the reference search, alone and as one of three archives. */
import { expect, test } from "vitest";
import { sha256Of } from "../../../testkit/clients/uploads.ts";
import { MirrorArchive } from "../../../testkit/federation/mirror-archives.ts";
import { testSeed } from "../../../testkit/seeded-random.ts";
import { expectCountsOfClicks, expectWatchedFilters, storeCountedPages } from "../clicked-counts.ts";
import { warcOf } from "../reference/crawls.ts";
import {
  expectNothingDropped,
  expectNotices,
  expectPartialMatches,
  expectSameFirstTen,
  expectSamePages,
  expectStableMatches,
  federate,
  judgedArchive,
} from "../reference/judged-archives.ts";
import { handbookPages } from "../reference/real-pages.ts";
import type { OpenSearchUnderTest } from "./searching-node.ts";

export function referenceCases({ newIndex }: OpenSearchUnderTest): void {
  async function switchToOpenSearch(archive: MirrorArchive): Promise<void> {
    await archive.restart(() => archive.configure({ openSearch: { ...newIndex(), embeddedIndex: "Delete" } }));
    await archive.until("OpenSearch to answer", async () => {
      await archive.api.search("anything");
      return (await searchesOf(archive).catch(() => 0)) > 0;
    });
  }

  async function compare(pagesPerSite: number, queries: number, isFederated: boolean): Promise<void> {
    await using cleanUp = new AsyncDisposableStack();
    const { single } = await MirrorArchive.startApart(cleanUp, ["single"]);
    await switchToOpenSearch(single);
    const judged = await judgedArchive(single, await handbookPages(pagesPerSite), testSeed());
    await expectSamePages(judged, [single], queries);
    expect(await searchesOf(single)).toBeGreaterThan(queries);
    await expectPartialMatches(judged, [single], queries / 10);
    await expectNotices(single);
    await expectNothingDropped(judged, [single], Math.ceil(queries / 150));
    if (isFederated) {
      const { a, b, c } = await MirrorArchive.startApart(cleanUp, ["a", "b", "c"]);
      await switchToOpenSearch(b);
      await federate(judged, [a, b, c]);
      await expectSamePages(judged, [a, b, c], queries / 5);
      await expectSameFirstTen(judged, [a, b, c], queries / 10);
    }
    await expectStableMatches(judged, queries / 10);
  }

  test("a CSV file has each page once, although its versions are far apart in the index", async () => {
    await using cleanUp = new AsyncDisposableStack();
    const { single } = await MirrorArchive.startApart(cleanUp, ["single"]);
    await switchToOpenSearch(single);
    const urls = Array.from({ length: 1_050 }, (_none, n) => `https://a.example/${n}`);
    const crawl = (some: readonly string[], year: number) =>
      some.map((url) => ({
        url,
        mime: "text/html",
        body: `<p>fern ${year}`,
        timestamp: `${year}0101000000`,
        holders: [],
      }));
    const file = warcOf([...crawl(urls, 2020), ...crawl(urls.slice(0, 150), 2021)]);
    expect((await single.api.upload(file)).status).toBe(201);
    await single.api.searchable(sha256Of(file));
    const { text, headers } = await single.api.get("/search.csv?q=fern");
    const listed = text
      .trim()
      .split("\r\n")
      .slice(1)
      .map((row) => row.split('","')[1] ?? "");
    expect([listed.toSorted(), headers["results-incomplete"]]).toEqual([urls.toSorted(), undefined]);
  });

  test("a count equals what its link shows, and watches keep their filters", async () => {
    await using cleanUp = new AsyncDisposableStack();
    const { single } = await MirrorArchive.startApart(cleanUp, ["single"]);
    await switchToOpenSearch(single);
    await storeCountedPages(single);
    // OpenSearch cannot count the pages of two spellings of a host together.
    expect((await expectCountsOfClicks(single)).filter((estimate) => !/host:www\.uni|site:uni/.test(estimate))).toEqual(
      [],
    );
    await expectWatchedFilters(single);
  });

  test("OpenSearch finds the same pages as a scan", () => compare(5, 100, false));
  test("also for 2,000 queries, and among three archives", { tags: "full", timeout: 3_600_000 }, () =>
    compare(25, 2_000, true),
  );
}

const searchesOf = ({ place }: MirrorArchive) =>
  place.metric('archivestream_opensearch_searches_total{engine="opensearch"}');
