/** Crawls in a folder on which no node runs: opens the archive for as long as the crawl takes. */

import { lockDataFolder } from "../../archive/storage/data-lock.ts";
import { BrowserLimit } from "../../collect/browser/browser-limit.ts";
import type { CrawlRequest, CrawlStatus } from "../../collect/crawl/crawl-service.ts";
import { createCrawls } from "../../collect/crawl/crawls.ts";
import { createCrawlMetrics } from "../../collect/crawl/lifecycle/metrics.ts";
import { OperationError } from "../../operations/errors.ts";
import { NodeState } from "../../platform/lifecycle/node-state.ts";
import { createLogger } from "../../platform/observability/logging.ts";
import { createRegistry } from "../../platform/observability/registry.ts";
import { lastRun, stoppedConfig } from "../../start/archive/last-run.ts";
import { openArchive } from "../../start/archive/open-archive.ts";
import { openStoppedSecrets } from "../../start/secrets.ts";
import { NEVER } from "./stopped-archive.ts";

/** A started crawl, on a running node or in this process. */
export interface StartedCrawl extends AsyncDisposable {
  status(): Promise<CrawlStatus>;
  stop(): Promise<void>;
  /** Base URL of the web pages; `undefined` if they are not being served. */
  webUrl(): string | undefined;
}

/** A stopped node has no peers to share crawls with. */
const NO_SHARING = {
  pollPeers: async () => {},
  shares: () => new Map<string, never>(),
  applyProgress: () => {},
  overall: <T>(progress: T) => progress,
  pauseMs: undefined,
};

/**
 * @param request - a new crawl, or the id of one that is to be continued
 * @throws {CrawlError} @throws {StartError} `DATA_UNUSABLE`
 */
export async function startLocally(dataDir: string, request: CrawlRequest | string): Promise<StartedCrawl> {
  await using started = new AsyncDisposableStack();
  started.use(lockDataFolder(dataDir));
  if ((await lastRun(dataDir)).isReplica === true) throw new OperationError("STOPPED_REPLICA", {});
  const config = await stoppedConfig(dataDir);
  const logger = createLogger("warn", config.name);
  const registry = createRegistry();
  const state = new NodeState();
  const archive = openArchive({ config, entries: {}, logger, registry, state, isCommand: true });
  await archive.start(NEVER);
  started.defer(() => archive.stop(NEVER));
  const { intake, originals, edits, settings } = archive.services;
  const metrics = createCrawlMetrics(registry);
  const secrets = await openStoppedSecrets(dataDir);
  const crawls = createCrawls({
    config,
    intake,
    originals,
    edits,
    settings,
    services: archive.services,
    browsers: new BrowserLimit(),
    sharing: NO_SHARING,
    metrics,
    state,
    logger,
    secrets,
    keepsUnknown: true,
  });
  await crawls.start(NEVER);
  started.defer(() => crawls.stop(NEVER));
  const id = typeof request === "string" ? request : await crawls.service.start(request);
  if (id === request && !(await crawls.service.change(id, { action: "continue" }, ""))) {
    throw new OperationError("CRAWL_UNKNOWN", { id });
  }
  const running = started.move();
  return {
    status: async () => {
      const status = await crawls.service.status(id);
      if (status === undefined) throw new Error("the crawl no longer exists");
      // So that searches find it as soon as a node runs.
      if (status.isOver) await archive.searchable(NEVER);
      return status;
    },
    stop: async () => {
      await crawls.service.stop(id);
    },
    webUrl: () => undefined,
    [Symbol.asyncDispose]: () => running.disposeAsync(),
  };
}
