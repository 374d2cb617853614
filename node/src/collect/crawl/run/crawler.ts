/** Starts, continues and halts the runs of crawls, and reports their progress. Runs in the crawl thread. */

import { mkdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { setImmediate as nextTurn } from "node:timers/promises";
import { isDeepStrictEqual } from "node:util";
import { isLimit } from "../../../model/crawls/crawl-requests.ts";
import { urlMatcher } from "../../../platform/config/url-patterns.ts";
import { anySignal } from "../../../platform/lifecycle/any-signal.ts";
import { Semaphore } from "../../../platform/limits/semaphore.ts";
import type { PoolsInUse } from "../../browser/tab-pool.ts";
import { HostThrottle } from "../fetch/host-throttle.ts";
import { RequestBudget } from "../fetch/request-budget.ts";
import { Frontier, type Run } from "../frontier/frontier.ts";
import { FRONTIER_FILE } from "../frontier/frontier-schema.ts";
import { firstSeedUrls, seedListOf } from "../frontier/seed-list.ts";
import { seedTarget } from "../frontier/targets.ts";
import { PageReader } from "../links/page-reader.ts";
import { CampaignRun } from "../sites/campaign-run.ts";
import { sharedSites } from "../sites/shared-sites.ts";
import { contentOfFile, finishedFiles, nameOfFile, recoverOpenFiles, rejectedFiles } from "../warc/warc-writer.ts";
import {
  type CampaignRunProgress,
  type CrawlCalls,
  type CrawlProgress,
  type CrawlState,
  type CrawlTask,
  EXTENDABLE,
  type FinishedCrawlFile,
  hasEnded,
  type RenewedLogin,
  type RetiredCrawl,
} from "./crawl-calls.ts";
import { CrawlRun } from "./crawl-run.ts";
import { FreeSpace } from "./free-space.ts";
import { definitionOf, destinationOf, readRunDefinition, targetOf } from "./run-definition.ts";
import { reachedLimit } from "./run-limits.ts";
import type { RunOriginalsParts } from "./run-originals.ts";

export interface CrawlerParts extends Pick<RunOriginalsParts, "archive"> {
  /** Contains one folder per crawl. */
  readonly folder: string;
  /** Bytes that stay free on the volume. */
  readonly reserveBytes: number;
  readonly nowMs: () => number;
}

interface RunningCrawl {
  readonly run: CrawlRun;
  readonly ended: Promise<void>;
  /** Interrupts the run, which then has this state. Resolves when its file is finished. */
  readonly halt: (state: "stopped" | "paused") => Promise<void>;
  /** As it was when the run started or continued. */
  readonly task: CrawlTask;
}

interface OpenCrawl {
  readonly folder: string;
  readonly frontier: Frontier;
  readonly campaign: CampaignRun;
  running: RunningCrawl | undefined;
  trouble: string | undefined;
  /** No run left its file open: neither in an earlier process, nor because the volume failed. */
  isRecovered: boolean;
  /** Sites of a shared crawl whose records were all in finished files at the last poll. */
  closedSites: ReadonlySet<string>;
}

interface OpenCampaign {
  readonly task: CrawlTask;
  readonly crawl: OpenCrawl;
  readonly run: Run;
}

/** Folder for temporary files, next to the crawl folders; no crawl can have this name. */
const BROWSERS = ".browsers";
/** The resolver has few threads, and a query's time limit includes its wait for one. */
const MAX_LOOKUPS = 8;

export class Crawler {
  /** Temporary folder for browsers. */
  readonly temporaryFolder: string;
  readonly #parts: CrawlerParts;
  readonly #turns: HostThrottle;
  readonly #freeSpace: FreeSpace;
  readonly #budget = new RequestBudget();
  readonly #lookups = new Semaphore(MAX_LOOKUPS);
  readonly #reader = new PageReader();
  readonly #pools: PoolsInUse = new Map();
  readonly #crawls = new Map<string, OpenCrawl>();
  readonly #lifetime = new AbortController();
  #renewed: RenewedLogin[] = [];
  #failure: unknown;

  constructor(parts: CrawlerParts) {
    this.#parts = parts;
    this.temporaryFolder = join(parts.folder, BROWSERS);
    this.#turns = new HostThrottle(parts.nowMs);
    this.#freeSpace = new FreeSpace(parts.folder, parts.reserveBytes);
    // Also removes browser profiles left by a killed process.
    rmSync(this.temporaryFolder, { recursive: true, force: true });
    mkdirSync(this.temporaryFolder, { recursive: true });
  }

  /** @throws a volume error that ended a crawl since the last poll; the next poll resumes the crawl */
  readonly poll: CrawlCalls["poll"] = async ({ crawls, retired = [] }) => {
    const failure = this.#failure;
    this.#failure = undefined;
    if (failure !== undefined) throw failure as Error;
    for (const config of crawls) await this.#follow(config);
    const names = new Set(crawls.map(({ name }) => name));
    // Read before the files are listed: a crawl that ends in between still counts as running, so it is polled again.
    const progress = crawls.flatMap((config) => (config.campaign === undefined ? this.#progress(config) : []));
    const runs = crawls.flatMap((config) => this.#campaignRun(config));
    for (const one of progress) await this.#closeSites(one);
    const files = await this.#collectFiles(names, retired);
    const campaigns = await Promise.all(runs.map((one) => this.#campaignProgress(one, files)));
    // What is reported must survive a crash, and be in the lists of URLs that other threads read.
    await Promise.all(Array.from(this.#crawls.values(), ({ frontier }) => frontier.commits.commit()));
    const renewed = this.#renewed;
    this.#renewed = [];
    return { crawls: progress, campaigns, renewed, files, openRequests: this.#budget.openRequests };
  };

  readonly storedRun: CrawlCalls["storedRun"] = async (task) => {
    await this.#open(task.name);
    return this.#progress(task)[0];
  };

  async stop(): Promise<void> {
    this.#lifetime.abort(new DOMException("the node is stopping", "AbortError"));
    await Promise.all([...this.#crawls.values()].flatMap(({ running }) => running?.ended ?? []));
    for (const { frontier } of this.#crawls.values()) frontier.close();
    await this.#reader.pdfs.close();
  }

  /** Peers never crawl a site that is reported as done, so its records must not stay in an open file. */
  async #closeSites({ name, sites }: CrawlProgress): Promise<void> {
    const crawl = this.#crawls.get(name);
    if (crawl === undefined || sites === undefined) return;
    if (sites.done.some((site) => !crawl.closedSites.has(site))) await crawl.running?.run.finishFile();
    // A run that has just failed may have left its file open.
    if (this.#failure !== undefined) throw this.#failure as Error;
    crawl.closedSites = new Set(sites.done);
  }

  #campaignRun(task: CrawlTask): readonly OpenCampaign[] {
    const crawl = task.campaign && this.#crawls.get(task.name);
    const run = crawl?.frontier.run;
    return crawl !== undefined && isRunOf(task, run) ? [{ task, crawl, run }] : [];
  }

  async #campaignProgress(
    { task: { name, orders = [], isClosing }, crawl, run: { state, begunMs } }: OpenCampaign,
    finished: readonly FinishedCrawlFile[],
  ): Promise<CampaignRunProgress> {
    const pendingFiles = new Set([
      ...finished.flatMap((file) => (file.crawl === name ? nameOfFile(file.path) : [])),
      ...(await rejectedFiles(crawl.folder)).map((file) => file.name),
    ]);
    const isClosed = isClosing === true && state !== "running";
    const facts = { nowMs: this.#parts.nowMs(), hasReachedLimit: isLimit(state) || isClosed, isClosed, pendingFiles };
    return { name, state, begunMs, sites: crawl.campaign.progress(orders, facts) };
  }

  /** Finds the finished files. Closes crawls that have none and are not wanted now. */
  async #collectFiles(
    wanted: ReadonlySet<string>,
    retired: readonly RetiredCrawl[],
  ): Promise<readonly FinishedCrawlFile[]> {
    const files: FinishedCrawlFile[] = [];
    const removed = new Set(retired.flatMap(({ name, isRetained }) => (isRetained ? [] : name)));
    for (const name of new Set([...this.#crawls.keys(), ...retired.map((one) => one.name)])) {
      const { running, frontier, folder } = await this.#open(name);
      if (!wanted.has(name)) await running?.halt("paused");
      const finished = await finishedFiles(folder);
      files.push(...(await offeredFiles(name, frontier, finished)));
      if (wanted.has(name) || finished.length > 0) continue;
      frontier.close();
      this.#crawls.delete(name);
      if (removed.has(name)) rmSync(folder, { recursive: true, force: true });
    }
    return files;
  }

  /** Begins a new run, continues one that was interrupted or has new work, or halts it. */
  async #follow(config: CrawlTask): Promise<void> {
    const { nowMs } = this.#parts;
    if (!(await this.#haltIfChanged(config))) return;
    const crawl = await this.#open(config.name);
    const { frontier } = crawl;
    await takeBackRejected(crawl);
    if (!isRunOf(config, frontier.run) && !(await begin(config, crawl, nowMs()))) return;
    const { retry } = config;
    const isRetried = retry !== undefined && retry.number > (frontier.run?.retries ?? 0);
    if (isRetried && crawl.running === undefined) frontier.retry(retry.number, retry.kind, nowMs());
    await applyExclusions(config, crawl);
    if (config.isStopped === true) return halt(config, crawl, "stopped", nowMs());
    if (config.isPaused === true) return halt(config, crawl, "paused", nowMs());
    if (config.mustWait === true) return;
    applyOrders(config, crawl);
    if (crawl.running === undefined && crawl.isRecovered) this.#continue(config, crawl);
    await finishFileIfDue(crawl, nowMs());
  }

  /**
   * A run with changed settings is halted, so that it can continue with the new ones, or be replaced.
   *
   * @returns false if that has to wait for the next poll, which brings the cookies that the run has renewed
   */
  async #haltIfChanged(config: CrawlTask): Promise<boolean> {
    const crawl = this.#crawls.get(config.name);
    if (crawl?.running === undefined) return true;
    const { running, frontier } = crawl;
    if (hasSameSettings(running.task, config) && newContinuation(config, frontier) === undefined) return true;
    await running.halt("paused");
    return config.login === undefined;
  }

  #continue(config: CrawlTask, crawl: OpenCrawl): void {
    const { frontier } = crawl;
    const isExtended = config.share !== undefined && frontier.hosts.length > 0;
    if (isExtended && EXTENDABLE.has(frontier.run?.state ?? "waiting")) frontier.reopen();
    if (frontier.run?.state === "paused" || isLimitRaised(config, frontier.run)) frontier.unpause(this.#parts.nowMs());
    if (frontier.run?.state !== "running") return;
    // A shared crawl that was paused before it took a site.
    if (config.share !== undefined && frontier.run.seeds === 0) frontier.end("elsewhere", this.#parts.nowMs());
    else this.#run(config, crawl);
  }

  #run(config: CrawlTask, crawl: OpenCrawl): void {
    const { folder, frontier } = crawl;
    frontier.resume();
    frontier.clock.wake(this.#parts.nowMs());
    // The pages of a prefix may be the share of another archive.
    if ((config.share ?? config.campaign) === undefined)
      frontier.expectSteps(config.steps?.map(({ url }) => url) ?? []);
    // The results of a campaign name no traps, so a site with a wrong one would look complete.
    frontier.skipJunk(config.campaign === undefined && config.withTraps !== true);
    const run = new CrawlRun(config, {
      folder,
      frontier,
      archive: this.#parts.archive,
      turns: this.#turns,
      nowMs: this.#parts.nowMs,
      budget: this.#budget,
      lookups: this.#lookups,
      room: this.#freeSpace,
      reader: this.#reader,
      pools: this.#pools,
    });
    keepOrderedSites(config, frontier, run);
    const stopping = new AbortController();
    let haltedAs: CrawlState = "stopped";
    const ended = run
      .run(anySignal([this.#lifetime.signal, stopping.signal]))
      .then((state) => {
        // A lost file may have put URLs back into the queue while the run was ending.
        if (!EXTENDABLE.has(state)) frontier.end(state, this.#parts.nowMs());
        else if (frontier.hosts.length === 0) frontier.end(frontier.run?.endedAs ?? state, this.#parts.nowMs());
      })
      .catch((error: unknown) => {
        if (this.#lifetime.signal.aborted) return;
        crawl.isRecovered = frontier.run?.file === undefined;
        if (stopping.signal.aborted && crawl.isRecovered) frontier.end(haltedAs, this.#parts.nowMs());
        else this.#failure ??= error;
      })
      .finally(() => {
        crawl.running = undefined;
        crawl.trouble = run.browserError;
        if (run.renewedLogin !== undefined) this.#renewed.push(run.renewedLogin);
      });
    const halt: RunningCrawl["halt"] = (state) => {
      haltedAs = state;
      stopping.abort(new DOMException(`the crawl is ${state}`, "AbortError"));
      return ended;
    };
    crawl.running = { run, ended, halt, task: config };
  }

  async #open(name: string): Promise<OpenCrawl> {
    const crawl = this.#crawls.get(name) ?? openCrawl(join(this.#parts.folder, name), this.#parts.nowMs());
    this.#crawls.set(name, crawl);
    if (!crawl.isRecovered) await recover(crawl);
    return crawl;
  }

  #progress(config: CrawlTask): readonly CrawlProgress[] {
    const { name } = config;
    const crawl = this.#crawls.get(name);
    const frontier = crawl?.frontier;
    const run = frontier?.run;
    const trouble = crawl?.running?.run.browserError ?? crawl?.trouble;
    if (frontier === undefined || !isRunOf(config, run)) return [];
    const { state, begunMs, haltedMs, pages, bytes, retries } = run;
    const report = frontier.report();
    // HTTP comes second, and often only redirects.
    const [seed] = firstSeedUrls(config).flatMap((seedUrl) => {
      const seedDate = frontier.payload(seedUrl)?.date;
      return seedDate === undefined || Date.parse(seedDate) < begunMs ? [] : { seedUrl, seedDate };
    });
    return [
      {
        name,
        round: config.round ?? 0,
        retries,
        state,
        begunMs,
        ...(haltedMs === undefined || !hasEnded(state) ? {} : { endedMs: haltedMs }),
        pages,
        bytes,
        excluded: report.excluded,
        failed: report.failed,
        report,
        ...seed,
        ...(run.seeds === undefined ? {} : { seeds: run.seeds }),
        ...(trouble === undefined ? {} : { trouble }),
        ...(config.share === undefined ? {} : { sites: sharedSites(config, frontier, state) }),
        ...(config.site && { findings: frontier.siteFindings() }),
      },
    ];
  }
}

/** Replaces the previous run. @returns false if the new one has to wait */
async function begin(config: CrawlTask, crawl: OpenCrawl, nowMs: number): Promise<boolean> {
  const { folder, frontier } = crawl;
  if (config.isPaused === true && config.isStopped !== true) return false;
  const before = frontier.run && readRunDefinition(frontier.run.definition);
  const isMoved = before !== undefined && before.collection !== targetOf(config);
  // Files crawled for a trial, or for another, possibly private, collection must be stored there before this run starts.
  if (isMoved && (await finishedFiles(folder)).length > 0) return false;
  if (isMoved || config.isFull === true) frontier.forgetPayloads();
  if (config.campaign !== undefined) beginCampaignRun(config, crawl, nowMs);
  else beginRun(config, frontier, isMoved, nowMs);
  return true;
}

function beginRun(config: CrawlTask, frontier: Frontier, isMoved: boolean, nowMs: number): void {
  if (isMoved) frontier.forgetSeedResults();
  else frontier.keepSeedResults();
  // The seeds of a shared crawl come with the sites that this node takes.
  const seeds = config.share === undefined && config.isStopped !== true ? seedListOf(config) : undefined;
  frontier.begin(definitionOf(config), nowMs, seeds?.urls.map(seedTarget) ?? [], seeds);
  if (seeds === undefined) frontier.end("elsewhere", nowMs);
  else if (seeds.urls.length === 0) frontier.end("unreachable", nowMs);
}

/** Files of earlier runs may not have reached the owner. The orders name the payloads that have. */
function beginCampaignRun(config: CrawlTask, { frontier, campaign }: OpenCrawl, nowMs: number): void {
  frontier.forgetOriginals();
  frontier.begin(definitionOf(config), nowMs, []);
  frontier.end("paused", nowMs);
  campaign.forget();
}

function openCrawl(folder: string, nowMs: number): OpenCrawl {
  mkdirSync(folder, { recursive: true });
  const frontier = new Frontier(join(folder, FRONTIER_FILE));
  frontier.clock.wake(nowMs);
  const idle = { running: undefined, trouble: undefined, isRecovered: false, closedSites: new Set<string>() };
  return { folder, frontier, campaign: new CampaignRun(frontier.sites), ...idle };
}

async function recover(crawl: OpenCrawl): Promise<void> {
  const { folder, frontier } = crawl;
  const noted = frontier.run?.file;
  if (!(await recoverOpenFiles(folder, noted)) && noted !== undefined) frontier.loseFile(noted.name);
  frontier.noteFile(undefined);
  const finished = new Set((await finishedFiles(folder)).map(nameOfFile));
  for (const name of frontier.sites.unhashedFiles) if (!finished.has(name)) frontier.loseFile(name);
  crawl.campaign.forget();
  crawl.isRecovered = true;
}

async function takeBackRejected({ folder, frontier, campaign, running }: OpenCrawl): Promise<void> {
  for (const { name, path } of await rejectedFiles(folder)) {
    frontier.loseFile(name);
    campaign.forget();
    running?.run.requeued();
    rmSync(path);
  }
}

/** The hash of a campaign's file is recorded first, so that it is known whenever the archive has the file. */
async function offeredFiles(crawl: string, frontier: Frontier, paths: readonly string[]): Promise<FinishedCrawlFile[]> {
  const { run, sites } = frontier;
  if (run === undefined || paths.length === 0) return [];
  const unhashed = new Set(sites.unhashedFiles);
  for (const path of paths.filter((one) => unhashed.has(nameOfFile(one)))) {
    sites.setContent(nameOfFile(path), await contentOfFile(path));
  }
  return paths.map((path) => ({ crawl, ...destinationOf(crawl, run.definition), path }));
}

/** A run remembers the controls that it has tried, so it starts anew when the first site is continued. */
function newContinuation({ orders = [] }: CrawlTask, frontier: Frontier): number | undefined {
  const latest = orders.reduce((most, { continued = 0 }) => Math.max(most, continued), 0);
  return latest > 0 && latest > (frontier.run?.retries ?? 0) ? latest : undefined;
}

function applyOrders(config: CrawlTask, { frontier, running }: OpenCrawl): void {
  const continuation = newContinuation(config, frontier);
  if (continuation !== undefined) frontier.beginContinuation(continuation);
  for (const order of config.orders ?? []) {
    if (order.seeds === undefined || frontier.sites.has(order)) continue;
    frontier.sites.apply(order, order.seeds, config.scope);
    running?.run.startSite(order.site);
  }
  if (running !== undefined) keepOrderedSites(config, frontier, running.run);
}

function keepOrderedSites({ campaign, orders = [] }: CrawlTask, { sites }: Frontier, run: CrawlRun): void {
  if (campaign === undefined) return;
  run.keepSites(orders.filter((order) => sites.has(order)));
}

async function finishFileIfDue({ frontier: { run }, campaign, running }: OpenCrawl, nowMs: number): Promise<void> {
  if (run !== undefined && campaign.takeFileDue(nowMs, nowMs - run.begunMs - run.pausedMs)) {
    await running?.run.finishFile();
  }
}

function isLimitRaised({ campaign, limits }: CrawlTask, run: Run | undefined): boolean {
  if (campaign === undefined || run === undefined || !isLimit(run.state)) return false;
  return reachedLimit(run, limits, run.haltedMs ?? 0) === undefined;
}

/** What the run fetched is kept. A shared run is also halted between two sites, so that it takes no more. */
function halt({ share }: CrawlTask, { frontier, running }: OpenCrawl, to: "stopped" | "paused", nowMs: number): void {
  const state = frontier.run?.state ?? "waiting";
  const isOpen = !hasEnded(state) || (share !== undefined && EXTENDABLE.has(state));
  if (running !== undefined) void running.halt(to);
  else if (isOpen && state !== to) frontier.end(to, nowMs);
}

async function applyExclusions({ exclude = [], newExclusions }: CrawlTask, crawl: OpenCrawl): Promise<void> {
  crawl.running?.run.exclude(exclude);
  if (newExclusions === undefined) return;
  for (const _batch of crawl.frontier.exclude(urlMatcher(newExclusions))) await nextTurn();
}

function isRunOf(config: CrawlTask, run: Run | undefined): run is Run {
  return run?.definition === definitionOf(config);
}

/** The members of a task that can change while its run goes on. */
const LIVE_MEMBERS: ReadonlySet<string> = new Set<keyof CrawlTask>([
  "exclude",
  "newExclusions",
  "schedule",
  "timeZone",
  "seedsFile",
  "encoding",
  "orders",
  "login",
  "isStopped",
  "isPaused",
  "mustWait",
]);

function hasSameSettings(one: CrawlTask, other: CrawlTask): boolean {
  const fixed = (task: CrawlTask) =>
    Object.fromEntries(Object.entries(task).filter(([name, value]) => value !== undefined && !LIVE_MEMBERS.has(name)));
  return isDeepStrictEqual(fixed(one), fixed(other));
}
