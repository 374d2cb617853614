import { join } from "node:path";
import { expect, test, vi } from "vitest";
import { tempDir } from "../../../../../test/testkit/temp-dir.ts";
import { StorageError } from "../../../archive/storage/errors.ts";
import { DEFAULT_CRAWL_LIMITS } from "../../../contract/settings/crawls.ts";
import { Semaphore } from "../../../platform/limits/semaphore.ts";
import { HostThrottle } from "../fetch/host-throttle.ts";
import { RequestBudget } from "../fetch/request-budget.ts";
import { Frontier } from "../frontier/frontier.ts";
import { seedTarget } from "../frontier/targets.ts";
import { PageReader } from "../links/page-reader.ts";
import type { CrawlTask } from "./crawl-calls.ts";
import { CrawlRun } from "./crawl-run.ts";
import { FreeSpace } from "./free-space.ts";

test("a failure of the volume while a URL is excluded does not keep the turn of its host", async () => {
  await using folder = await tempDir("crawl-run");
  using stack = new DisposableStack();
  const frontier = stack.adopt(new Frontier(join(folder.path, "frontier.db")), (one) => one.close());
  const seeds = ["http://127.0.0.1/"];
  const task: CrawlTask = {
    ...{ name: "site", collection: "default", seeds, scope: "Host", exclude: ["."] },
    ...{ limits: DEFAULT_CRAWL_LIMITS, delayMs: 0, perHost: 1 },
  };
  frontier.begin("{}", Date.now(), seeds.map(seedTarget));
  const failure = new StorageError("DISK_FAILED", { reason: "full" });
  vi.spyOn(frontier, "settle").mockImplementation(() => {
    throw failure;
  });
  const turns = new HostThrottle(Date.now);
  const run = new CrawlRun(task, {
    ...{ folder: folder.path, frontier, turns, nowMs: Date.now, budget: new RequestBudget() },
    ...{ lookups: new Semaphore(), room: new FreeSpace(folder.path, 0), reader: new PageReader(), pools: new Map() },
  });
  await expect(run.run(new AbortController().signal)).rejects.toBe(failure);
  expect(turns.mayStart("127.0.0.1", task)).toBe(true);
});
