/** The crawl component: connects the life cycle of crawls to the settings model, the scheduler and the crawl thread. */

import { join } from "node:path";
import type { ArchiveServices } from "../../archive/archive.ts";
import type { EditService } from "../../archive/edits/edits.ts";
import type { ErasureStore } from "../../archive/erasure/erasure-store.ts";
import type { SecretStore } from "../../archive/secrets/secret-store.ts";
import type { PageWithdrawalService } from "../../archive/services/withdrawal-service.ts";
import type { Settings } from "../../archive/settings/settings.ts";
import { messageOf } from "../../contract/coded-error.ts";
import type { NodeConfig } from "../../contract/config/config-schema.ts";
import { dataFiles } from "../../platform/config/data-files.ts";
import type { Component } from "../../platform/lifecycle/component.ts";
import type { NodeState } from "../../platform/lifecycle/node-state.ts";
import { Scheduler } from "../../platform/scheduling/scheduler.ts";
import type { BrowserLimit } from "../browser/browser-limit.ts";
import { SavedSecrets } from "../sessions/saved-secrets.ts";
import { SavedSessions } from "../sessions/saved-sessions.ts";
import { SiteRuns, type SiteServices } from "../site-care/site-runs.ts";
import { CrawlUrls } from "./frontier/crawl-urls.ts";
import { reachesQuota } from "./lifecycle/crawl-files.ts";
import { CrawlLifecycle } from "./lifecycle/crawl-lifecycle.ts";
import { CrawlPasswords } from "./lifecycle/crawl-passwords.ts";
import { CrawlPoller, type CrawlPollerParts } from "./lifecycle/crawl-poller.ts";
import { CrawlRetention } from "./lifecycle/crawl-retention.ts";
import { CrawlStore } from "./lifecycle/crawl-store.ts";
import { ScopePreviews } from "./scope/scope-previews.ts";
import { SiteCrawls } from "./sites/site-crawls.ts";
import type { SiteSource } from "./sites/site-source.ts";

export interface CrawlsParts
  extends Pick<CrawlPollerParts, "intake" | "originals" | "sharing" | "metrics" | "logger" | "keepsUnknown"> {
  readonly config: Pick<NodeConfig, "dataDir" | "limits">;
  readonly settings: Settings;
  readonly edits: Pick<EditService, "write" | "list">;
  readonly browsers: BrowserLimit;
  readonly state: NodeState;
  /** Encrypts saved sessions. */
  readonly secrets: SecretStore;
  /** Hands sites to crawls that have no entry. */
  readonly sites?: SiteSource;
  readonly services: SiteServices &
    Pick<ArchiveServices, "collectionList" | "mirrorStates" | "pageFiles" | "trials"> & {
      readonly withdrawnPages: Pick<PageWithdrawalService, "of">;
      readonly erasureStore: Pick<ErasureStore, "isSkippedInCrawls" | "onChange">;
    };
  /** Of the ArchiveNode. */
  readonly archiveUid?: () => string | undefined;
}

/** Retry delay after a volume failure, and while a collection has reached its quota. */
const RETRY_MS = 30_000;

export interface Crawls extends Component {
  readonly service: CrawlLifecycle;
  readonly siteRuns: SiteRuns;
}

export function createCrawls(parts: CrawlsParts): Crawls {
  const { config, settings, logger, browsers, services, sites: source, keepsUnknown = false } = parts;
  const { fence } = parts.state;
  const { reserveBytes } = config.limits;
  const files = dataFiles(config.dataDir);
  const note = parts.state.reporter("crawl-cannot-run");
  const nowMs = () => Date.now();
  const changed = (): void => {
    poller.changed();
    scheduler.runNow();
  };
  const urls = new CrawlUrls(files.crawls);
  const previews = new ScopePreviews({ folder: files.incoming, reserveBytes });
  const retention = new CrawlRetention(settings, nowMs);
  const sessions = new SavedSessions({ secrets: parts.secrets, nowMs, changed });
  const passwords = new CrawlPasswords(new SavedSecrets(parts.secrets, "crawl"));
  let isAnyFull = false;
  const isFull = async (collection: string, names: readonly string[]): Promise<boolean> => {
    const folders = names.map((name) => join(files.crawls, name));
    const isReached = await reachesQuota(collection, folders, parts.intake);
    isAnyFull ||= isReached;
    return isReached;
  };
  const skippedIn = (collection: string) =>
    services.withdrawnPages
      .of(collection)
      .filter((page) => services.erasureStore.isSkippedInCrawls(page))
      .map(({ address, by, skipInCrawls }) => ({ address, isAsked: by === "archive" && skipInCrawls === true }));
  const ownCollections = () =>
    settings.list("collections").flatMap(({ name, mirror }) => (mirror === undefined ? name : []));
  const isPrivate = (name: string): boolean => {
    const entry = settings.get("collections", name)?.value;
    if (entry?.mirror !== undefined) return services.mirrorStates.all.get(name)?.rules?.access === "Private";
    const written = entry && services.collectionList.asWritten(entry);
    // Nobody reads one that is removed.
    return written === undefined || (written.access === "Private" && written.hasMistake !== true);
  };
  const crawls: CrawlLifecycle = new CrawlLifecycle({
    isPrivate,
    isFull,
    skippedIn,
    settings,
    store: new CrawlStore(parts.edits, settings),
    trials: services.trials,
    collections: ownCollections,
    sessions,
    passwords,
    browsers,
    urls,
    previews,
    archiveUid: parts.archiveUid,
    storedRun: (task) => poller.storedRun(task),
    isRetained: (name) => keepsUnknown || retention.isRetained(name),
    nowMs,
    changed,
  });
  const collections = () => settings.list("collections").map(({ name }) => name);
  const siteCrawls =
    source &&
    new SiteCrawls({ source, collections, isPrivate, isFull, skippedIn, sessions, passwords, browsers, nowMs });
  const siteRuns = new SiteRuns({
    ...{ services, isPrivate, isFull, skippedIn, sessions, passwords, browsers, nowMs },
    // A command on the folder of a stopped node leaves the sites to that node.
    collections: keepsUnknown ? () => [] : ownCollections,
  });
  const sitesChanged = (): void => {
    siteRuns.changed();
    scheduler.runNow();
  };
  const poller = new CrawlPoller({
    ...parts,
    folder: files.crawls,
    reserveBytes,
    crawls,
    siteCrawls,
    siteRuns,
    retention,
  });
  const scheduler = new Scheduler({
    schedule: {},
    run: async (signal) => {
      if (!fence.mayWrite()) {
        // A successor may be continuing the same crawls from its checkpoints.
        await poller.suspend(signal);
        // The wait fails only when the node stops.
        return fence.whenWritable(signal).then(
          () => 0,
          () => undefined,
        );
      }
      isAnyFull = false;
      const againInMs = await poller.poll(signal);
      note([...crawls.problems, ...siteRuns.problems]);
      return isAnyFull ? Math.min(againInMs ?? RETRY_MS, RETRY_MS) : againInMs;
    },
    onError: (error) => {
      poller.changed();
      logger.error({ err: error }, "crawls were interrupted and will resume shortly");
      note(`crawls are suspended: ${messageOf(error)}`);
      return RETRY_MS;
    },
  });
  source?.onChange(() => scheduler.runNow());
  settings.onChange("crawls", changed);
  settings.onChange("collections", changed);
  if (source !== undefined) settings.onChange("mirrors", () => (isAnyFull ? changed() : undefined));
  settings.onChange("collections", sitesChanged);
  services.siteRecords.onChange(sitesChanged);
  services.siteHistories.onChange(sitesChanged);
  services.trials.onChange(sitesChanged);
  services.trials.onChange(changed);
  services.erasureStore.onChange(changed);
  parts.browsers.onChange(changed);
  return {
    name: "crawls",
    service: crawls,
    siteRuns,
    start: async () => {
      scheduler.runNow();
      scheduler.start();
    },
    stop: async () => {
      await scheduler.stop(new DOMException("the node is stopping", "AbortError"));
      await Promise.all([poller.close(), urls.close(), previews.close()]);
    },
  };
}
