/** Deadlines and notices of a local-only search. */
import { Registry } from "prom-client";
import { expect, test } from "vitest";
import { createFakeClock } from "../../../../test/testkit/clocks/fake-clock.ts";
import { federatedRequest, federationOf } from "../../../../test/testkit/search/federation-in-process.ts";
import { localServices } from "../../../../test/testkit/search/one-page-archives.ts";
import { createLocalSearch } from "../../search/local-search.ts";
import { createSearchMetrics } from "../../search/metrics.ts";
import type { MatchResult } from "../../search/query/index-query.ts";

const TIME = 20240101000000;
const FOUND: MatchResult = {
  level: 0,
  hits: Array.from({ length: 7 }, (_none, doc) => ({
    ...{
      doc,
      url: `https://a.example/${doc}`,
      collection: "web",
      host: "a.example",
      mime: "text/html",
      file: undefined,
    },
    ...{ title: "", snippet: "", language: undefined, score: 1, simhash: [0, 0] as const, timestamp: TIME },
    captures: { count: 1, first: TIME, last: TIME, times: undefined },
  })),
  total: 7,
  totalIsLowerBound: false,
  documents: 9,
  lastDocument: 9,
  corrections: [],
  leftOut: [],
  facets: { host: [], type: [], language: [], year: [], collection: [] },
  isCut: false,
};

function archive(isCut: () => boolean, found = FOUND) {
  const clock = createFakeClock();
  const scoringMs: (number | undefined)[] = [];
  const search = createLocalSearch({
    index: {
      match: async (_question, { softMs }) => {
        scoringMs.push(softMs);
        return { ...found, isCut: isCut(), totalIsLowerBound: isCut() };
      },
    },
    scopeOf: (name) => ({ name, cutoff: undefined }),
    metrics: createSearchMetrics(new Registry()),
    nowMs: () => clock.monotonicMs(),
  });
  const federation = federationOf({ ...localServices, search }, { clock, settings: { cacheMs: 60_000 } });
  const ask = (timeoutMs?: number, q = "word") =>
    federation.search(federatedRequest(q, { timeoutMs }), new AbortController().signal);
  return { ask, scoringMs };
}

test("the index uses a fraction of the timeout for scoring", async () => {
  const { ask, scoringMs } = archive(() => true);
  await ask(100);
  await ask(1_000);
  expect(scoringMs).toEqual([60, 600]);
});

test("a page with fewer hits than were counted says so", async () => {
  const { notice } = await archive(() => false, { ...FOUND, total: 8 }).ask();
  expect(notice).toContain("some matching pages are not listed");
});

test.each([
  ['"word"', "ok", false],
  ['word -"other"', "partial", true],
  ["wor*", "partial", true],
])("an index with only stems says so for %s", async (q, status, totalIsLowerBound) => {
  expect(await archive(() => false, { ...FOUND, isInexact: true }).ask(undefined, q)).toMatchObject({
    totalIsLowerBound,
    ranking: "approximate",
    notice: expect.stringContaining("still upgrading its index") as string,
    coverage: { local: { status, inexact: true } },
  });
});

test("a partial result has a notice, and is not cached", async () => {
  let isCut = true;
  const { ask, scoringMs } = archive(() => isCut);
  expect(await ask()).toMatchObject({
    total: 7,
    totalIsLowerBound: true,
    ranking: "approximate",
    notice: expect.stringContaining("time ran out") as string,
    coverage: { local: { status: "partial" } },
  });
  isCut = false;
  const whole = await ask();
  expect(whole).toMatchObject({ totalIsLowerBound: false, ranking: "exact", coverage: { local: { status: "ok" } } });
  expect(whole.notice).toBeUndefined();
  await ask();
  expect(scoringMs).toHaveLength(2);
});
