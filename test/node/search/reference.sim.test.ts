/** The embedded index and federated search against the reference search. `opensearch.test.ts` does the same for OpenSearch. */
import { afterAll, beforeAll, describe, test } from "vitest";
import { MirrorArchive } from "../../testkit/federation/mirror-archives.ts";
import { testSeed } from "../../testkit/seeded-random.ts";
import {
  expectNothingDropped,
  expectNotices,
  expectPartialMatches,
  expectSameFirstTen,
  expectSamePages,
  expectStableMatches,
  federate,
  type Judged,
  judgedArchive,
} from "./reference/judged-archives.ts";
import { handbookPages, readmePages } from "./reference/real-pages.ts";

describe("translations of a README", () => {
  const cleanUp = new AsyncDisposableStack();
  let judged: Judged;
  beforeAll(async () => {
    const { single } = await MirrorArchive.startApart(cleanUp, ["single"]);
    judged = await judgedArchive(single, readmePages(), testSeed());
  });
  afterAll(() => cleanUp.disposeAsync());

  test("a search finds the same pages as a scan", () => expectSamePages(judged, [judged.single], 150));
  test("partial matches follow if few pages have all words", () => expectPartialMatches(judged, [judged.single], 15));
  test("no part of a query is dropped without a notice", () => expectNothingDropped(judged, [judged.single], 2));
  test("only a query that is not answered as typed has a notice", () => expectNotices(judged.single));
  test("further pages and crawls change no other page's match", () => expectStableMatches(judged, 30));
});

for (const { tags, pagesPerSite, queries } of [
  { tags: "system", pagesPerSite: 8, queries: 150 },
  { tags: "full", pagesPerSite: 25, queries: 2_000 },
] as const) {
  describe(`the Debian handbook, ${queries} queries`, { tags, timeout: 3_600_000 }, () => {
    const cleanUp = new AsyncDisposableStack();
    let judged: Judged;
    let three: readonly MirrorArchive[];
    beforeAll(async () => {
      const { single, ...others } = await MirrorArchive.startApart(cleanUp, ["single", "a", "b", "c"]);
      judged = await judgedArchive(single, await handbookPages(pagesPerSite), testSeed());
      three = Object.values(others);
      await federate(judged, three);
    }, 3_600_000);
    afterAll(() => cleanUp.disposeAsync());

    test("one archive finds the same pages as a scan", () => expectSamePages(judged, [judged.single], queries));
    test("so do three archives", () => expectSamePages(judged, three, queries));
    test("they drop no part of a query", () => expectNothingDropped(judged, three, Math.ceil(queries / 150)));
    test("their first ten hits are those of one index", () => expectSameFirstTen(judged, three, queries / 5));
    test("one archive adds partial matches", () => expectPartialMatches(judged, [judged.single], queries / 10));
    test("three archives add the same", () => expectPartialMatches(judged, three, queries / 10));
    test("further pages and crawls change no other page's match", () => expectStableMatches(judged, queries / 5));
  });
}
