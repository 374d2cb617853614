/** Polls the crawl thread, which exists only while a crawl needs it, and adds finished files to the archive. */

import { existsSync } from "node:fs";
import { readdir } from "node:fs/promises";
import { join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import type { ArchiveServices, IntakeService } from "../../../archive/archive.ts";
import type { OriginalService } from "../../../archive/services/revisit-service.ts";
import type { SettingsView } from "../../../archive/settings/settings.ts";
import type { Logger } from "../../../platform/observability/logging.ts";
import { WorkerCalls } from "../../../platform/threads/worker-calls.ts";
import type { SiteRuns } from "../../site-care/site-runs.ts";
import type { CrawlStatus } from "../crawl-service.ts";
import { MAX_REQUESTS, requestLimit } from "../fetch/request-budget.ts";
import type { CrawlCalls, CrawlPollResult, CrawlProgress, CrawlTask, RetiredCrawl } from "../run/crawl-calls.ts";
import { HEADROOM_BYTES } from "../run/free-space.ts";
import type { SharedCrawls } from "../sharing/shared-crawls.ts";
import type { SiteCrawls } from "../sites/site-crawls.ts";
import { unstoredFiles } from "../warc/warc-writer.ts";
import { isOrdinaryCrawl } from "./crawl-definitions.ts";
import { storeCrawlFile } from "./crawl-files.ts";
import type { CrawlLifecycle } from "./crawl-lifecycle.ts";
import type { CrawlRetention } from "./crawl-retention.ts";
import type { CrawlMetrics } from "./metrics.ts";

export interface CrawlPollerParts {
  /** Contains one folder per crawl. */
  readonly folder: string;
  readonly reserveBytes: number;
  readonly settings: SettingsView;
  readonly crawls: CrawlLifecycle;
  readonly siteCrawls: SiteCrawls | undefined;
  readonly siteRuns: SiteRuns;
  readonly retention: CrawlRetention;
  readonly intake: IntakeService;
  readonly originals: OriginalService;
  readonly services: Pick<ArchiveServices, "pageFiles" | "trials">;
  readonly sharing: Pick<SharedCrawls, "pollPeers" | "shares" | "applyProgress" | "overall" | "pauseMs">;
  readonly metrics: CrawlMetrics;
  readonly logger: Logger;
  /** The folder may have crawls that these settings lack. Their files are left untouched. */
  readonly keepsUnknown?: boolean;
}

/** Poll interval while a crawl runs or has a seed file; `awaited`: while a user waits for a page. */
const POLL_MS = { usual: 2_000, awaited: 100 };
/** A campaign hands out a site only when it learns that another has ended: `busy` while sites end in quick succession. */
const CAMPAIGN_POLL_MS = { usual: 500, busy: 100, busyFor: 2_000 };
/** The thread stays for this long after a single page: people often archive several, and loading the browser's driver is slow. */
const LINGER_MS = 15_000;
/** Pages are untrusted; one that needs more memory must not exhaust the node's. */
export const HEAP_MB = 512;

export class CrawlPoller {
  readonly #parts: CrawlPollerParts;
  /** The last logged state and start of each crawl. */
  #logged = new Map<string, string>();
  #thread: WorkerCalls<CrawlCalls> | undefined;
  /** Something has changed that the thread does not know yet. */
  #isChanged = true;
  /** When retained crawls are removed, epoch milliseconds. */
  #removalMs = Number.POSITIVE_INFINITY;
  #lingersUntilMs = 0;
  #hasCheckedBudget = false;
  /** The folders of campaigns. */
  #campaigns: ReadonlySet<string> = new Set();
  /** The folders of the sites that are being crawled. */
  #sites: ReadonlySet<string> = new Set();
  /** The last progress of shared crawls whose files are all in the archive. */
  #shared: readonly CrawlProgress[] = [];

  constructor(parts: CrawlPollerParts) {
    this.#parts = parts;
  }

  changed(): void {
    this.#isChanged = true;
  }

  /** @returns how long to wait until the next poll, milliseconds; `undefined`: none is needed */
  async poll(signal: AbortSignal): Promise<number | undefined> {
    const { crawls, sharing } = this.#parts;
    const ofCampaigns = await this.#campaignTasks(signal);
    const ofSites = await this.#siteTasks(signal);
    const isChanged = this.#takeChange();
    await sharing.pollPeers(signal);
    const work = await crawls.work(sharing.shares());
    const tasks = [...work.tasks, ...ofCampaigns, ...ofSites];
    const isPending = work.isPending || ofCampaigns.length + ofSites.length > 0;
    const retired = isChanged ? await this.#retired(ofCampaigns) : [];
    const hasNews = isChanged && tasks.length + retired.length > 0;
    if (isPending || hasNews || this.#thread !== undefined) {
      const againInMs = await this.#pollThread(tasks, retired, signal);
      if (againInMs !== undefined) return againInMs;
      // Crawls that waited for a browser can begin.
      if (isPending) return POLL_MS.awaited;
      if (Date.now() < this.#lingersUntilMs) return POLL_MS.usual;
      await this.close();
    } else await this.#publishAtRest();
    return this.#pauseMs();
  }

  #takeChange(): boolean {
    const isChanged = this.#isChanged || this.#removalMs <= Date.now();
    this.#isChanged = false;
    return isChanged;
  }

  async #publishAtRest(): Promise<void> {
    await this.#parts.siteCrawls?.report([]);
    await this.#publish(this.#shared);
  }

  async #campaignTasks(signal: AbortSignal): Promise<readonly CrawlTask[]> {
    const { siteCrawls } = this.#parts;
    if (siteCrawls === undefined) return [];
    const tasks = await siteCrawls.tasks(signal);
    const { names } = siteCrawls;
    if (!isDeepStrictEqual(names, this.#campaigns)) this.#isChanged = true;
    this.#campaigns = names;
    return tasks;
  }

  async #siteTasks(signal: AbortSignal): Promise<readonly CrawlTask[]> {
    const { siteRuns } = this.#parts;
    const tasks = await siteRuns.tasks((page) => this.#openThread().call("sketch", page, signal), signal);
    if (!isDeepStrictEqual(siteRuns.names, this.#sites)) this.#isChanged = true;
    this.#sites = siteRuns.names;
    return tasks;
  }

  /** The run with this definition that the volume holds. */
  async storedRun(task: CrawlTask): Promise<CrawlProgress | undefined> {
    if (!existsSync(join(this.#parts.folder, task.name))) return undefined;
    return this.#openThread().call("storedRun", task, new AbortController().signal);
  }

  /** Interrupts all runs until the next poll, which also stores their files. */
  async suspend(signal: AbortSignal): Promise<void> {
    this.#isChanged = true;
    if (this.#thread === undefined) return;
    await this.#noteLogins(await this.#thread.call("poll", { crawls: [] }, signal), []);
    await this.close();
    this.#parts.logger.warn("crawls are paused until this primary is confirmed");
  }

  async close(): Promise<void> {
    await this.#thread?.close();
    this.#thread = undefined;
    this.#parts.metrics.setOpenRequests(0);
  }

  /** @returns when to poll it again, milliseconds; `undefined`: it has nothing to do */
  async #pollThread(
    tasks: readonly CrawlTask[],
    retired: readonly RetiredCrawl[],
    signal: AbortSignal,
  ): Promise<number | undefined> {
    const { intake, sharing, siteCrawls, siteRuns } = this.#parts;
    const polled = await this.#openThread().call("poll", { crawls: tasks, retired }, signal);
    this.#parts.metrics.setOpenRequests(polled.openRequests);
    await this.#noteLogins(polled, tasks);
    await siteRuns.noteDoubts(polled.crawls);
    // Nobody learns of progress, neither users nor peers, before its files are in the archive.
    if (!(await this.#store(polled, signal))) return 0;
    this.#shared = polled.crawls.filter(({ sites }) => sites !== undefined);
    sharing.applyProgress(polled.crawls);
    const isAwaited = await this.#publish(polled.crawls);
    await siteCrawls?.report(polled.campaigns);
    await siteRuns.applyProgress(polled.crawls);
    if (isAwaited || polled.campaigns.length > 0) this.#lingersUntilMs = Date.now() + LINGER_MS;
    if (
      ![...polled.crawls, ...polled.campaigns].some(({ state }) => state === "running") &&
      sharing.shares().size === 0
    ) {
      return this.#isChanged ? 0 : undefined;
    }
    // Crawls wait while the volume is nearly full, which must be reported.
    await intake.checkRoom(HEADROOM_BYTES);
    if (isAwaited) return POLL_MS.awaited;
    return polled.campaigns.length === 0 ? POLL_MS.usual : this.#campaignPollMs();
  }

  #campaignPollMs(): number {
    const { usual, busy, busyFor } = CAMPAIGN_POLL_MS;
    return Date.now() - (this.#parts.siteCrawls?.movedMs ?? 0) < busyFor ? busy : usual;
  }

  /** The folders of crawls that have no definition, and those of idle campaigns. They may hold files for the archive. */
  async #retired(ofCampaigns: readonly CrawlTask[]): Promise<readonly RetiredCrawl[]> {
    const { folder, retention, siteRuns, keepsUnknown } = this.#parts;
    const found = keepsUnknown === true || !existsSync(folder) ? [] : await readdir(folder, { withFileTypes: true });
    const retired = found
      .filter((one) => one.isDirectory() && !one.name.startsWith(".") && !this.#isDefined(one.name))
      .map(({ name }) => ({ name, isRetained: retention.isRetained(name) && !siteRuns.hasEnded(name) }));
    const ends = retired.flatMap(({ name, isRetained }) => (isRetained ? retention.endMs(name) : []));
    this.#removalMs = Math.min(...ends);
    for (const name of [...this.#campaigns].filter((one) => !ofCampaigns.some((task) => task.name === one))) {
      if ((await unstoredFiles(join(folder, name))).length > 0) retired.push({ name, isRetained: true });
    }
    return retired;
  }

  #isDefined(name: string): boolean {
    return (
      this.#campaigns.has(name) || this.#sites.has(name) || isOrdinaryCrawl(this.#parts.settings.get("crawls", name))
    );
  }

  /** @returns false if a file was rejected, which takes back some of the progress */
  async #store({ files }: CrawlPollResult, signal: AbortSignal): Promise<boolean> {
    const { intake, services, logger } = this.#parts;
    let areStored = true;
    for (const { crawl, collection, origin, path } of files) {
      // The folder of a retired crawl can be removed at the next poll.
      if (!this.#isDefined(crawl)) this.#isChanged = true;
      // Also if the collection is missing: one that the configuration omits may return, and a deleted one is emptied.
      const refusal = await storeCrawlFile(path, { collection, origin }, intake, async (paths) => {
        // A campaign has reported the hash of the whole file to its owner.
        if (origin?.campaign !== undefined) return false;
        return services.pageFiles
          .separate(services.trials.parentOf(collection), paths, signal)
          .catch((err: unknown) => {
            signal.throwIfAborted();
            logger.warn({ err, path }, "cannot separate the hidden pages of a crawl's file; it is stored whole");
            return false;
          });
      });
      if (refusal === undefined) continue;
      logger.error({ err: refusal, path }, "a file of a crawl was rejected; its URLs are fetched again");
      this.#isChanged = true;
      areStored = false;
    }
    return areStored;
  }

  /** @returns whether a user probably waits for a crawl */
  async #publish(progress: readonly CrawlProgress[]): Promise<boolean> {
    const { crawls, sharing, metrics } = this.#parts;
    const isAwaited = await crawls.applyProgress(progress.map((one) => sharing.overall(one)));
    const reported = new Set(progress.map(({ name }) => name));
    const watched = await crawls.all(({ key, owner }) => owner !== "user" || reported.has(key));
    // Names of users' crawls are never used again, and each would be a time series.
    metrics.set(watched.filter(({ owner }) => owner !== "user"));
    this.#logChanges(watched);
    return isAwaited;
  }

  #logChanges(crawls: readonly CrawlStatus[]): void {
    const before = this.#logged;
    this.#logged = new Map(crawls.map(({ id, state, begunMs }) => [id, `${state} ${begunMs}`]));
    for (const { id, state, seeds, pages, bytes, excluded, failed, report, trouble } of crawls) {
      if (before.get(id) === this.#logged.get(id)) continue;
      const problems = Object.fromEntries((report?.problems ?? []).map(({ kind, count }) => [kind, count]));
      const { traps = [], omissions, incomplete } = report ?? {};
      this.#parts.logger.info(
        { crawl: id, state, pages, bytes, excluded, failed, problems, traps, omissions, incomplete, seeds, trouble },
        "crawl",
      );
    }
  }

  /** Records which sessions were renewed or rejected by sites. */
  async #noteLogins({ crawls, campaigns, renewed }: CrawlPollResult, tasks: readonly CrawlTask[]): Promise<void> {
    const { sessions } = this.#parts.crawls;
    for (const login of renewed) await sessions.renew(login);
    const refused = [
      ...crawls.filter(({ report }) => report.problems.some(({ kind }) => kind === "session-expired")),
      ...campaigns.filter(({ sites }) => sites.some(({ problems }) => "session-expired" in problems)),
    ];
    for (const { name, begunMs } of refused) {
      const session = tasks.find((task) => task.name === name)?.session;
      if (session !== undefined) await sessions.refuse(session, begunMs);
    }
  }

  #pauseMs(): number | undefined {
    const { sharing, crawls, siteRuns, settings } = this.#parts;
    const hasSeedFiles = settings.entries("crawls").some((entry) => entry.value.seedsFile && isOrdinaryCrawl(entry));
    const pauseMs = Math.min(
      Math.min(crawls.nextMs, siteRuns.nextMs, this.#removalMs) - Date.now(),
      sharing.pauseMs ?? Number.POSITIVE_INFINITY,
      hasSeedFiles ? POLL_MS.usual : Number.POSITIVE_INFINITY,
    );
    return Number.isFinite(pauseMs) ? Math.max(0, pauseMs) : undefined;
  }

  #checkBudget(): void {
    this.#hasCheckedBudget = true;
    const requests = requestLimit();
    if (requests === MAX_REQUESTS) return;
    this.#parts.logger.warn({ requests, usual: MAX_REQUESTS }, "the limit of open files lowers the requests of crawls");
  }

  #openThread(): WorkerCalls<CrawlCalls> {
    const { folder, reserveBytes } = this.#parts;
    if (!this.#hasCheckedBudget) this.#checkBudget();
    this.#thread ??= new WorkerCalls<CrawlCalls>({
      url: new URL("../run/crawl.worker.ts", import.meta.url),
      name: "crawl",
      workerData: { folder, reserveBytes },
      serves: this.#parts.originals,
      resourceLimits: { maxOldGenerationSizeMb: HEAP_MB },
    });
    return this.#thread;
  }
}
