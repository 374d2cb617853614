import type { ArchiveNodeStatus } from "@archivestream/crds";
import type { AdminCrawl } from "@archivestream/node/contract";
import { expect, test } from "vitest";
import { archiveNode } from "../../../../../test/testkit/operator/archive-node-builder.ts";
import { RUNNING, SETTINGS } from "../../../../../test/testkit/operator/archive-node-status.ts";
import { effectiveNode } from "../effective.ts";
import { crawlNotes, crawlResultsOf } from "./crawl-results.ts";

const OBJECT = archiveNode({ spec: { crawl: [{ name: "news", seeds: ["https://news.example/"] }] } });
const BEGUN = "2026-01-01T00:00:00Z";
const ACTIVE: AdminCrawl = { name: "news", phase: "Running", pages: 2, bytes: 30, failures: 1, begun: BEGUN };
const ENDED: AdminCrawl = { ...ACTIVE, phase: "Complete", result: "Finished", ended: "2026-01-01T00:01:00Z" };

function resultsOf(reported: AdminCrawl[] | undefined, status: ArchiveNodeStatus = {}, pods = RUNNING.pods) {
  const reports = reported === undefined ? [] : [{ crawls: { crawls: reported } }];
  const node = { ...OBJECT, status };
  const observed = { ...RUNNING, pods };
  return crawlResultsOf({ node: effectiveNode(OBJECT, SETTINGS), observed, peering: { node, reports } });
}

test("only the crawls of the spec are shown", () => {
  expect(resultsOf([{ ...ACTIVE, name: "k8s_other" }, ACTIVE]).crawls).toEqual([
    { name: "news", phase: "Running", pages: 2, bytes: 30, failures: 1, startTime: BEGUN },
  ]);
  expect(resultsOf([])).toEqual({});
});

test("without a report the results stay, but a crawl whose primary is gone is not called running", () => {
  const [running, ended] = [resultsOf([ACTIVE]), resultsOf([ENDED])];
  expect([resultsOf(undefined, running), resultsOf(undefined, ended, [])]).toEqual([running, ended]);
  expect(resultsOf([ACTIVE], running, []).crawls).toMatchObject([{ phase: "Unknown", pages: 2 }]);
});

const NEXT = { begun: "2026-01-02T00:00:00Z", ended: "2026-01-02T00:01:00Z" };
test.each<[string, AdminCrawl[], AdminCrawl, string[]]>([
  ["a start", [], ACTIVE, ["Normal CrawlStarted"]],
  ["progress", [ACTIVE], { ...ACTIVE, pages: 9 }, []],
  ["the end of a pause", [{ ...ACTIVE, phase: "Paused" }], ACTIVE, []],
  ["an end", [ACTIVE], ENDED, ["Normal CrawlCompleted"]],
  ["another time for the next run", [ENDED], { ...ENDED, nextRun: NEXT.begun }, []],
  ["a whole run between two reports", [ENDED], { ...ENDED, ...NEXT }, ["Normal CrawlCompleted"]],
  ["a failure", [ACTIVE], { ...ENDED, phase: "Failed", result: "NothingCaptured" }, ["Warning CrawlFailed"]],
])("Events for %s", (_what, before, after, expected) => {
  const notes = crawlNotes(resultsOf(before), resultsOf([after]));
  expect(notes.map(({ type, reason }) => `${type} ${reason}`)).toEqual(expected);
});
