/**
 * The crawl thread, which keeps page parsing and crawl databases from blocking the node. It runs only while there is a
 * crawl.
 */

import type { OriginalService } from "../../../archive/services/revisit-service.ts";
import { storageErrorOf } from "../../../archive/storage/errors.ts";
import { useTemporaryFolder } from "../../../platform/config/env.ts";
import { threadMain } from "../../../platform/threads/this-thread.ts";
import { handleCalls } from "../../../platform/threads/worker-calls.ts";
import { bodySketch } from "../../site-care/page-sketch.ts";
import type { CrawlCalls } from "./crawl-calls.ts";
import { Crawler, type CrawlerParts } from "./crawler.ts";

export const main = await threadMain((options: Omit<CrawlerParts, "nowMs" | "archive">) => {
  let crawler: Crawler | undefined;

  function open(): CrawlCalls {
    if (crawler === undefined) {
      const archive: OriginalService = {
        originalFor: (revisit) => callNode("originalFor", revisit),
        lossVersion: (collection) => callNode("lossVersion", collection),
      };
      crawler = new Crawler({ ...options, archive, nowMs: () => Date.now() });
      useTemporaryFolder(crawler.temporaryFolder);
    }
    const { poll, storedRun } = crawler;
    return { poll, storedRun, sketch: async (page) => bodySketch(page) };
  }

  const callNode = handleCalls<CrawlCalls, OriginalService>(open, {
    name: "crawl",
    errorOf: (error) => storageErrorOf(error, options.folder),
    close: () => void crawler?.stop(),
  });
});
