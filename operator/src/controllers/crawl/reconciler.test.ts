import type { Crawl, CrawlStatus } from "@archivestream/crds";
import type { AdminCrawl } from "@archivestream/node/contract";
import { expect, test } from "vitest";
import { createFakeClock } from "../../../../test/testkit/clocks/fake-clock.ts";
import { createCrawlReconciler } from "./reconciler.ts";

const KEY = { namespace: "a", name: "site" };
const OWNER = { name: "alpha", uid: "u", nodeID: "a".repeat(64), version: "1", isDown: false, hasResponded: true };

test("figures are written every ten seconds, and another phase at once", async () => {
  const clock = createFakeClock();
  const written: CrawlStatus[] = [];
  let report: AdminCrawl | undefined;
  const reconcile = createCrawlReconciler({
    crawls: { get: () => ({ metadata: { ...KEY, generation: 1 }, spec: {}, status: written.at(-1) }) as Crawl },
    view: () => ({
      kind: "crawl",
      entryName: "site",
      owner: { ...OWNER, report, refusal: undefined, distrust: undefined },
      others: [],
      invited: [],
    }),
    writeStatus: async (_crawl, status) => void written.push(status),
    clock,
  });
  for (let pages = 0; pages <= 25; pages += 1) {
    report = { name: "site", phase: pages < 25 ? "Running" : "Complete", pages, bytes: 0, failures: 0 };
    await reconcile(KEY, AbortSignal.timeout(60_000));
    clock.advance(1_000);
  }
  expect(written.map(({ pages }) => pages)).toEqual([0, 10, 20, 25]);
});
