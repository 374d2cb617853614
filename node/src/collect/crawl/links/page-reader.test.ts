/** Pages near all limits, read at the same time in a thread with as much memory as crawls have. */
import { once } from "node:events";
import { Worker } from "node:worker_threads";
import { expect, test } from "vitest";
import { tempDir } from "../../../../../test/testkit/temp-dir.ts";
import { HEAP_MB } from "../lifecycle/crawl-poller.ts";

test("the heaviest pages fit into the memory of the thread together", { tags: "full", timeout: 120_000 }, async () => {
  await using folder = await tempDir("heavy-pages");
  const worker = new Worker(new URL("../../../../../test/testkit/search/heavy-pages.worker.ts", import.meta.url), {
    workerData: { folder: folder.path },
    resourceLimits: { maxOldGenerationSizeMb: HEAP_MB },
  });
  const [links] = (await once(worker, "message")) as [number[]];
  // All but the one without links.
  expect(links.filter((count) => count > 900)).toHaveLength(links.length - 1);
});
