/**
 * Crawls the sites of the collections when their frequency or a curator's request makes them due. Each site is crawled by the
 * ordinary crawler with its own settings, but is not stored as a crawl: the result goes into the site's history. A site stays
 * due until its result is stored, so its run continues after a restart or a failover. The result of a trial goes to the trial
 * instead, and reaches the history only when it is kept.
 */
import type { ArchiveServices } from "../../archive/archive.ts";
import { plainHost } from "../../contract/collections/site-address.ts";
import type { SiteRecord } from "../../contract/collections/site-record.ts";
import { findingOf, isLost, type SiteHistory, withRun } from "../../model/sites/site-history.ts";
import { nextCrawlMs } from "../../model/sites/site-status.ts";
import type { CrawlObstacle } from "../crawl/crawl-service.ts";
import { requestLimit } from "../crawl/fetch/request-budget.ts";
import { type CrawlDefinition, readDefinition } from "../crawl/lifecycle/crawl-definitions.ts";
import { newRecord } from "../crawl/lifecycle/crawl-record.ts";
import { CrawlTasks, type CrawlTasksParts } from "../crawl/lifecycle/crawl-tasks.ts";
import { type CrawlCalls, type CrawlProgress, type CrawlTask, hasEnded } from "../crawl/run/crawl-calls.ts";
import { earlierPage } from "./earlier-page.ts";
import { seemsReplaced } from "./page-likeness.ts";
import { siteCrawlSettings, siteRunOf } from "./site-crawl.ts";
import { SiteTrials } from "./site-trials.ts";

/** Each run can always have a request open, so the runs of sites are limited to this part of the node's budget of requests. */
const PART_OF_BUDGET = 0.5;
/** How many sites are crawled with a browser at the same time. One of the node's browsers stays free for other crawls. */
const IN_BROWSER = 2;
/** Creating the database of a run blocks the crawl thread, so many due sites begin over several polls. */
const BEGUN_PER_POLL = 16;
/** The screenshot of a page can be dated up to this long after the capture of the page itself. */
const SCREENSHOT_DELAY_MS = 10 * 60_000;

export type SiteServices = Pick<ArchiveServices, "siteRecords" | "siteHistories" | "captures" | "trials">;

export interface SiteRunsParts extends CrawlTasksParts {
  readonly services: SiteServices;
  readonly nowMs: () => number;
}

export interface ActiveSite extends Pick<SiteRecord, "collection" | "address"> {
  readonly pages: number;
  readonly obstacle: CrawlObstacle | undefined;
  readonly trialId?: string | undefined;
}

interface Run {
  /** The site's record when the run began. */
  readonly site: SiteRecord;
  readonly definition: CrawlDefinition;
  readonly round: number;
  /**
   * When a curator asked for this run; `undefined` for a scheduled run. A request that comes during the run has another time,
   * so it stays open and gets a run of its own.
   */
  readonly requestedMs: number | undefined;
  readonly withTraps: boolean;
  readonly trialId: string | undefined;
  progress?: CrawlProgress | undefined;
  obstacle?: CrawlObstacle | undefined;
}

interface PlannedRun {
  readonly site: SiteRecord;
  readonly dueMs: number;
}

export class SiteRuns {
  readonly trials: SiteTrials;
  readonly #parts: SiteRunsParts;
  readonly #tasks: CrawlTasks;
  readonly #places = Math.ceil(requestLimit() * PART_OF_BUDGET);
  /** The runs in progress, by the name of each site's crawl. */
  readonly #runs = new Map<string, Run>();
  readonly #ended = new Set<string>();
  /** The planned runs: those that a curator has requested first, and then by due time. */
  #plan: readonly PlannedRun[] | undefined;
  #plannedMs = 0;
  /** Counts the calls of `changed`, and those after which the trials have been settled. */
  #changes = 1;
  #settled = 0;
  /** The collections that have reached their storage quota, so that their due sites are not begun. */
  #full: ReadonlySet<string> = new Set();

  constructor(parts: SiteRunsParts) {
    this.trials = new SiteTrials(parts.services);
    this.#parts = parts;
    this.#tasks = new CrawlTasks(parts, "sites");
  }

  /** Call this when a site's record, its history or a collection has changed, so that the runs are planned again. */
  changed(): void {
    this.#plan = undefined;
    this.#changes += 1;
  }

  /** The names of the site crawls in progress. Each is also the name of that crawl's working folder. */
  get names(): ReadonlySet<string> {
    return new Set(this.#runs.keys());
  }

  /** Whether the site crawl with this name has ended or was cancelled, so that its working folder need not be kept. */
  hasEnded(name: string): boolean {
    return this.#ended.has(name);
  }

  /**
   * When the next site becomes due for a crawl, in epoch milliseconds. Sites that are already due are ignored, because they
   * wait for a free place and not for a time.
   */
  get nextMs(): number {
    return this.#plan?.find(({ dueMs }) => dueMs > this.#plannedMs)?.dueMs ?? Number.POSITIVE_INFINITY;
  }

  get problems(): readonly string[] {
    return [...this.#full].map(
      (name) => `sites are waiting: the collection "${name}" has reached its quota; raise it, or withdraw files`,
    );
  }

  active(): readonly ActiveSite[] {
    return [...this.#runs.values()].map(({ site: { collection, address }, progress, obstacle, trialId }) => {
      return { collection, address, pages: progress?.pages ?? 0, obstacle, trialId };
    });
  }

  /** @throws {CrawlError} `BROWSER_MISSING` */
  checkBrowser(): Promise<void> {
    return this.#parts.browsers.check();
  }

  crawlsInto(collection: string): boolean {
    return this.#parts.collections().includes(collection);
  }

  /** The sites of all collections that this archive can crawl into. */
  sites(): readonly SiteRecord[] {
    return this.#parts.collections().flatMap((collection) => this.#parts.services.siteRecords.list(collection));
  }

  /**
   * Cancels the runs of stopped or removed sites, and begins those of due sites as far as places are free.
   *
   * @param sketch - reduces an earlier capture of a start page to the hashes with which a site's first run is compared
   * @returns the runs on which the crawl thread should work now
   */
  async tasks(sketch: CrawlCalls["sketch"], signal: AbortSignal): Promise<readonly CrawlTask[]> {
    await this.#settleTrials();
    for (const [name, run] of this.#runs) if (!this.#isWanted(run)) this.#end(name);
    const due = this.#dueSites();
    this.#full = await this.#fullCollections(due);
    for (const site of this.#toBegin(due)) {
      await this.#learnEarlierPage(site, sketch, signal);
      const value = siteCrawlSettings(site);
      const definition = await readDefinition({ key: value.name, value, owner: "file" }, undefined);
      const { round, requestedMs, withTraps: asksForTraps } = this.#parts.services.siteHistories.of(site);
      const trial = this.trials.isDue(site) ? await this.trials.begin(site) : undefined;
      // The site may have been due only for a trial, which was discarded while this poll was under way.
      if (trial === undefined && !this.#isDue(site)) continue;
      const withTraps = trial?.withTraps ?? (requestedMs !== undefined && asksForTraps === true);
      this.#runs.set(value.name, { site, definition, round: round + 1, requestedMs, withTraps, trialId: trial?.id });
    }
    const crawls = [...this.#runs.values()].map(({ definition, round, progress }) => ({
      definition,
      record: { ...newRecord(0), round, isOver: false, progress },
    }));
    const { tasks, obstacles } = await this.#tasks.of(crawls, new Map());
    for (const [name, run] of this.#runs) run.obstacle = obstacles.get(name);
    return tasks.flatMap((task) => {
      const run = this.#runs.get(task.name);
      if (run === undefined) return [];
      const { site, withTraps, trialId } = run;
      const ofTrial = trialId !== undefined && { trialId, isFull: true };
      return { ...task, ...ofTrial, withTraps, site: { host: site.host, ...(site.path && { path: site.path }) } };
    });
  }

  /**
   * Sets `doubtedMs` in the history of each site whose running crawl has found it unreachable, blocked, moved or replaced. Call
   * this before the files of these crawls are stored, so that the site's card (its entry in the list for readers) never takes
   * its title or picture from a page that is not the site's.
   */
  async noteDoubts(polled: readonly CrawlProgress[]): Promise<void> {
    const known = this.#reported(polled).filter(
      ({ run, progress }) => run.trialId === undefined && progress.findings?.start !== undefined,
    );
    await this.#parts.services.siteHistories.update(known, (history, site) => {
      const { state } = findingOf(siteRunOf(site, site.progress, differs(history, site.progress)));
      return isLost(state) && history.doubtedMs === undefined
        ? { ...history, doubtedMs: site.progress.begunMs }
        : history;
    });
  }

  /**
   * Updates the progress of the runs, and adds each run that has ended to its site's history. Call this only after the files
   * that the runs have finished are in the archive.
   *
   * @param polled - the progress that the crawl thread reported for the last result of `tasks`
   */
  async applyProgress(polled: readonly CrawlProgress[]): Promise<void> {
    const reported = this.#reported(polled);
    for (const { run, progress } of reported) run.progress = progress;
    const ended = reported.filter(({ progress }) => hasEnded(progress.state));
    const { siteHistories } = this.#parts.services;
    for (const { run, progress } of ended) {
      if (run.trialId === undefined) continue;
      const [found] = historyAfter(siteHistories.of(run.site), run.site, progress).runs;
      const sketch = progress.findings?.start?.sketch;
      await this.trials.end(run.trialId, { ...(found && { run: found }), ...(sketch !== undefined && { sketch }) });
    }
    const ordinary = ended.filter(({ run }) => run.trialId === undefined);
    await siteHistories.update(ordinary, (history, { run, progress }) => {
      const next = historyAfter(history, run.site, progress);
      return history.requestedMs === run.requestedMs ? { ...next, requestedMs: undefined } : next;
    });
    for (const { progress } of ended) this.#end(progress.name);
  }

  async #settleTrials(): Promise<void> {
    const [known, all] = [this.#settled, this.#changes];
    if (known !== all) for (const name of this.#parts.collections()) await this.trials.settle(name);
    this.#settled = all;
  }

  #reported(polled: readonly CrawlProgress[]) {
    return polled.flatMap((progress) => {
      const run = this.#runs.get(progress.name);
      return run === undefined ? [] : { ...run.site, run, progress };
    });
  }

  #end(name: string): void {
    this.#runs.delete(name);
    this.#ended.add(name);
  }

  /**
   * Whether the running crawl of a site should go on. It ends at once if the site was stopped or removed, or its trial was
   * discarded or requested again. Other changes of the site's record apply only to its next crawl.
   */
  #isWanted({ site, trialId }: Run): boolean {
    const { services, nowMs } = this.#parts;
    const record = this.crawlsInto(site.collection) && services.siteRecords.get(site.collection, site);
    if (record && trialId !== undefined)
      return this.trials.isDue(record) && this.trials.latestOf(record)?.id === trialId;
    return !!record && nextCrawlMs(record, services.siteHistories.of(site), nowMs()) !== undefined;
  }

  #isDue(site: SiteRecord): boolean {
    const nowMs = this.#parts.nowMs();
    return (nextCrawlMs(site, this.#parts.services.siteHistories.of(site), nowMs) ?? Infinity) <= nowMs;
  }

  #dueSites(): readonly SiteRecord[] {
    const nowMs = this.#parts.nowMs();
    if (nowMs < this.#plannedMs) this.changed();
    this.#plannedMs = nowMs;
    this.#plan ??= this.sites()
      .flatMap((site) => {
        if (this.trials.isDue(site)) return { site, dueMs: 0 };
        if (site.isOnTrial) return [];
        const history = this.#parts.services.siteHistories.of(site);
        const dueMs = history.requestedMs === undefined ? nextCrawlMs(site, history, nowMs) : 0;
        return dueMs === undefined ? [] : { site, dueMs };
      })
      .sort((one, other) => one.dueMs - other.dueMs);
    return this.#plan.filter(({ dueMs }) => dueMs <= nowMs).map(({ site }) => site);
  }

  async #fullCollections(due: readonly SiteRecord[]): Promise<ReadonlySet<string>> {
    const full = new Set<string>();
    for (const collection of new Set(due.map((site) => site.collection))) {
      const names = [...this.#runs].flatMap(([name, { site }]) => (site.collection === collection ? name : []));
      if (await this.#parts.isFull?.(collection, names)) full.add(collection);
    }
    return full;
  }

  /**
   * Chooses the due sites whose crawls begin now. Only one site of a host is crawled at a time. Sites of one host share the
   * pause between requests to it, so two would be no faster, and would take a place that another host could use.
   */
  #toBegin(due: readonly SiteRecord[]): readonly SiteRecord[] {
    const hasRoom = ({ collection }: SiteRecord) => !this.#full.has(collection);
    // A run that waits for a private collection takes no place.
    const runs = [...this.#runs.values()].filter(({ obstacle }) => obstacle?.kind !== "login");
    const busy = runs.map(({ site }) => site).filter(hasRoom);
    const hosts = new Set(this.#runs.values().flatMap(({ site }) => (hasRoom(site) ? [plainHost(site.host)] : [])));
    const running = busy.length;
    for (const site of due.filter(hasRoom)) {
      if (busy.length >= Math.min(this.#places, running + BEGUN_PER_POLL)) break;
      const lacksBrowser = site.browser === true && busy.filter(({ browser }) => browser).length >= IN_BROWSER;
      if (lacksBrowser || hosts.has(plainHost(site.host))) continue;
      hosts.add(plainHost(site.host));
      busy.push(site);
    }
    return busy.slice(running);
  }

  async #learnEarlierPage(site: SiteRecord, sketch: CrawlCalls["sketch"], signal: AbortSignal): Promise<void> {
    const { siteHistories, captures } = this.#parts.services;
    const { round, goodSketch: known } = siteHistories.of(site);
    if (round > 0 || known !== undefined) return;
    const page = await earlierPage(captures, site, this.#parts.nowMs(), signal);
    const goodSketch = page && (await sketch(page));
    if (page === undefined || goodSketch === undefined) return;
    const lastGood = { begunMs: page.capturedMs, endedMs: page.capturedMs + SCREENSHOT_DELAY_MS };
    await siteHistories.update([site], (history) => ({ ...history, goodSketch, lastGood }));
  }
}

function historyAfter(history: SiteHistory, site: SiteRecord, progress: CrawlProgress): SiteHistory {
  const found = siteRunOf(site, progress, differs(history, progress));
  return withRun(history, found, progress.findings?.start?.sketch, site.frequency ?? "never");
}

function differs({ goodSketch }: SiteHistory, { findings }: CrawlProgress): boolean {
  const sketch = findings?.start?.sketch;
  return goodSketch !== undefined && sketch !== undefined && seemsReplaced(goodSketch, sketch);
}
