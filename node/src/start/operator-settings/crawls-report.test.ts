import { expect, test } from "vitest";
import { crawlsReport } from "./crawls-report.ts";

type Parts = Parameters<typeof crawlsReport>[0];

const IDLE = {
  state: { phase: "Ready" },
  crawls: { all: async () => [] },
  settings: { problems: () => [] },
  versions: () => undefined,
};

const reported = async (parts: object) => (await crawlsReport({ ...IDLE, ...parts } as unknown as Parts)).crawls;

test.each([
  ["finished", [], { result: "Finished" }],
  ["page-limit", [], { result: "LimitReached" }],
  [
    "finished",
    [{ kind: "host-limit", count: 3 }],
    { result: "LimitReached", message: "URLs that hostLimits left out: 3" },
  ],
])("a crawl in the state %s with the problems %j is complete: %j", async (state, problems, expected) => {
  const crawl = { id: "news", owner: "operator", state, isOver: true, pages: 2, settings: {}, report: { problems } };
  expect(await reported({ crawls: { all: async () => [crawl] } })).toMatchObject([{ phase: "Complete", ...expected }]);
});

const CUT_OFF: unknown = expect.stringContaining("hostLimits cut off 1 of 4 sites");

test.each([
  [undefined, 0, { result: "Finished" }],
  [1, 0, { result: "LimitReached", message: CUT_OFF }],
  [1, 1, { result: "SitesRefused", message: CUT_OFF }],
])("a campaign with %s sites cut off and %s refused is complete", async (sitesCutOff, refused, expected) => {
  const totals = { sites: 4, done: 4 - refused, refused, pages: 9, problems: {} };
  const campaigns = {
    list: () => [{ name: "vote", entryOwner: "operator", held: { definition: { version: 1 } } }],
    progress: () => ({ state: "complete", version: 1, sitesCutOff, totals, participants: [] }),
    sites: async () => ({ sites: [] }),
  };
  expect(await reported({ campaigns })).toMatchObject([{ phase: "Complete", ...expected }]);
});

test("a full queue is a limit of a crawl and of a campaign", async () => {
  const report = { problems: [], incomplete: 1, omissions: [{ kind: "queue-full" }] };
  const crawl = { id: "news", owner: "operator", state: "finished", isOver: true, pages: 2, settings: {}, report };
  const totals = { sites: 1, done: 1, refused: 0, pages: 2, problems: { incomplete: 1, "queue-full": 1 } };
  const campaigns = {
    list: () => [{ name: "vote", entryOwner: "operator", held: { definition: { version: 1 } } }],
    progress: () => ({ state: "complete", version: 1, totals, participants: [] }),
  };
  const expected = { result: "LimitReached", message: expect.stringContaining("queue") as string };
  expect(await reported({ crawls: { all: async () => [crawl] }, campaigns })).toMatchObject([expected, expected]);
});
