import type { ArchiveNode, Crawl, CrawlStatus } from "@archivestream/crds";
import type { AdminCrawl } from "@archivestream/node/contract";
import { expect, test } from "vitest";
import type { Placement } from "../../model/crawl-placement.ts";
import { FactBoard } from "../../model/facts.ts";
import { crawlStatus } from "./status.ts";
import { type AtNode, crawlViewOf } from "./view.ts";

const NAME = "k8s_joint";

function node(name: string, report?: AdminCrawl): AtNode {
  const known = { name, uid: name, nodeID: name.repeat(64), version: "1", refusal: undefined, distrust: undefined };
  return { ...known, report, isDown: report === undefined };
}

function reportOf(phase: AdminCrawl["phase"], done: number, definition?: number): AdminCrawl {
  const sites = { total: 9, done, refused: 0 };
  const campaign = { ...(definition && { definition }), sites, refusedSites: [], participants: [] };
  return { name: NAME, phase, pages: done, bytes: 0, failures: 0, campaign };
}

function next(status: CrawlStatus | undefined, owner: AtNode, ...others: readonly AtNode[]): CrawlStatus {
  const crawl = { metadata: { generation: 1 }, spec: {}, status } as Crawl;
  return crawlStatus(crawl, { kind: "campaign", entryName: NAME, owner, others, invited: [] }, new Date(0));
}

test("while the owner is down, the participant that knows most completes the campaign", () => {
  const running = next(undefined, node("a", reportOf("Running", 3, 5)));
  const others = [node("b", reportOf("Running", 4, 5)), node("c", reportOf("Complete", 9, 5))];
  expect(next(running, node("a"), ...others)).toMatchObject({ phase: "Complete", pages: 9 });
});

test("a participant that lags behind does not take back the end of a campaign", () => {
  const complete = next(undefined, node("a", reportOf("Complete", 9, 5)), node("b"));
  expect(next(complete, node("a"), node("b", reportOf("Running", 8, 5)))).toEqual(complete);
});

test("participants do not complete seeds that the owner has not signed", () => {
  const waiting = next(undefined, node("a", { ...reportOf("Waiting", 9), message: "its seeds are being read" }));
  expect(next(waiting, node("a"), node("b", reportOf("Complete", 9, 5))).phase).toBe("Pending");
});

test("the status says why an ArchiveNode has not joined", () => {
  const message = "its owner does not respond";
  const waiting = { name: NAME, phase: "Waiting", message, pages: 0, bytes: 0, failures: 0 } as const;
  const { participants, conditions } = next(undefined, node("a", reportOf("Running", 1, 5)), node("b", waiting));
  expect(participants?.[1]).toMatchObject({ name: "b", state: "Invited", message });
  expect(conditions?.find(({ type }) => type === "ParticipantsReady")?.message).toContain(message);
});

test.each([
  [{}, "all seeds were crawled; no page was captured of 2 of 9 sites"],
  [
    { nextRun: "2030-01-01T00:00:00Z" },
    "the crawl waits for its next run; last run: no page was captured of 2 of 9 sites",
  ],
])("the status says what a run that has ended lacks: %j", (times, said) => {
  const report = { ...reportOf("Complete", 9, 5), ...times, message: "no page was captured of 2 of 9 sites" };
  const { conditions } = next(undefined, node("a", report));
  expect(conditions?.find(({ type }) => type === "Complete")?.message).toBe(said);
});

test.each([
  [{ pod: "library-0", term: 0 }, false],
  [{ pod: "library-0", term: 0, unreadySince: "2026-11-24T00:00:00Z" }, true],
])("an owner with a ready replica and the primary %j is down: %s", (primary, isDown) => {
  const metadata = { namespace: "archives", name: "library", uid: "u" };
  const archive = { metadata, spec: {}, status: { readyReplicas: 1, primary } } as ArchiveNode;
  const placement = { owner: { name: "library", node: archive }, others: [] } as unknown as Placement;
  expect(crawlViewOf({ metadata, spec: {} } as Crawl, placement, new FactBoard(), []).owner?.isDown).toBe(isDown);
});
