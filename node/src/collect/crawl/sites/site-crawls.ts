/** Turns the crawls of a `SiteSource` into tasks for the crawl thread, and reports their progress to it. */
import { hash } from "node:crypto";
import { isDeepStrictEqual } from "node:util";
import type { CrawlObstacle, CrawlSettings } from "../crawl-service.ts";
import { type CrawlDefinition, readDefinition } from "../lifecycle/crawl-definitions.ts";
import { type CrawlRecord, newRecord } from "../lifecycle/crawl-record.ts";
import { type Crawl, CrawlTasks, type CrawlTasksParts } from "../lifecycle/crawl-tasks.ts";
import type { CampaignRunProgress, CrawlProgress, CrawlTask } from "../run/crawl-calls.ts";
import type { SiteOrder, SiteProgress, SiteTask } from "./site-orders.ts";
import type { SiteCrawl, SiteSource } from "./site-source.ts";

/** Starting and releasing a browser interrupts the run, so it is kept for a while after the last site that needed it. */
const KEEP_BROWSER_MS = 60_000;
/** Payloads in one poll. Further sites begin with the next one. */
const PAYLOADS_PER_POLL = 200_000;

export interface SiteCrawlsParts extends CrawlTasksParts {
  readonly source: SiteSource;
  readonly nowMs: () => number;
}

interface Listed {
  readonly crawl: SiteCrawl;
  /** Those of the orders, by site. */
  readonly keys: ReadonlyMap<string, { readonly order: SiteOrder; readonly key: string }>;
  readonly definition: CrawlDefinition;
  readonly browserUntilMs: number;
  /** The last report of the thread, with only those sites whose orders have not changed since. */
  state: CampaignRunProgress["state"];
  sites: ReadonlyMap<string, SiteProgress>;
}

export class SiteCrawls {
  readonly #parts: SiteCrawlsParts;
  readonly #tasks: CrawlTasks;
  /** These two are by task name. */
  #listed = new Map<string, Listed>();
  #obstacles: ReadonlyMap<string, CrawlObstacle> = new Map();
  #movedMs = Number.NEGATIVE_INFINITY;

  constructor(parts: SiteCrawlsParts) {
    this.#parts = parts;
    this.#tasks = new CrawlTasks(parts, "campaigns");
  }

  /** The names of their tasks and folders, also of those without sites. */
  get names(): ReadonlySet<string> {
    return new Set(this.#listed.keys());
  }

  /** When a site last began or changed its state. */
  get movedMs(): number {
    return this.#movedMs;
  }

  /** The tasks that need the thread now. */
  async tasks(signal: AbortSignal): Promise<readonly CrawlTask[]> {
    const listed = new Map<string, Listed>();
    for (const crawl of await this.#parts.source.crawls(signal)) {
      const name = taskNameOf(crawl);
      listed.set(name, await this.#follow(name, crawl));
    }
    this.#listed = listed;
    const { tasks, obstacles } = await this.#tasks.of([...listed.values()].map(asCrawl), new Map());
    this.#obstacles = new Map([...obstacles, ...(await this.#idleObstacles())]);
    const completed: CrawlTask[] = [];
    for (const task of tasks) {
      const one = listed.get(task.name);
      if (one === undefined || !hasOpenSites(one)) continue;
      const { campaign: id, name, run, isClosing } = one.crawl;
      const orders = await this.#orders(one, task.isPaused !== true, signal);
      completed.push({ ...task, campaign: { id, name, run }, orders, ...(isClosing && { isClosing }) });
    }
    return completed;
  }

  /** @param polled - the thread's response to the last `tasks`, once the files that it named are in the archive */
  async report(polled: readonly CampaignRunProgress[]): Promise<void> {
    for (const { name, state, sites } of polled) {
      const listed = this.#listed.get(name);
      if (listed === undefined) continue;
      if (sites.some((one) => one.state !== listed.sites.get(one.site)?.state)) this.#movedMs = this.#parts.nowMs();
      listed.state = state;
      listed.sites = new Map(sites.map((one) => [one.site, one]));
    }
    const progress = [...this.#listed].map(([task, { crawl, state, sites }]) => {
      const { name, campaign, run } = crawl;
      const obstacle = this.#obstacles.get(task);
      return { name, campaign, run, state, sites: [...sites.values()], ...(obstacle && { obstacle }) };
    });
    if (progress.length > 0) await this.#parts.source.report(progress);
  }

  /** A source takes no sites while it could not crawl them. */
  async #idleObstacles(): Promise<ReadonlyMap<string, CrawlObstacle>> {
    const obstacles = new Map<string, CrawlObstacle>();
    for (const [name, listed] of this.#listed) {
      const obstacle = hasOpenSites(listed) ? undefined : await this.#tasks.obstacleOf(asCrawl(listed));
      if (obstacle !== undefined) obstacles.set(name, obstacle);
    }
    return obstacles;
  }

  async #follow(name: string, crawl: SiteCrawl): Promise<Listed> {
    const nowMs = this.#parts.nowMs();
    const last = this.#listed.get(name);
    const isSameRun = last?.crawl.run === crawl.run && last.crawl.settings.collection === crawl.settings.collection;
    const before = isSameRun ? last : undefined;
    const keys = new Map(crawl.sites.map((order) => [order.site, { order, key: keyOf(order, before) }]));
    const hasSameLimits =
      before?.crawl.isClosing === crawl.isClosing &&
      isDeepStrictEqual(before?.crawl.settings.limits, crawl.settings.limits);
    const isValid = ({ site, result }: SiteProgress) =>
      keys.get(site)?.key === before?.keys.get(site)?.key && (hasSameLimits || result !== "interrupted");
    const sites = new Map([...(before?.sites ?? [])].filter(([, progress]) => isValid(progress)));
    const needsBrowser = crawl.sites.some(
      ({ site, browser }) => browser === true && (sites.get(site)?.state ?? "crawling") === "crawling",
    );
    const browserUntilMs = needsBrowser ? nowMs + KEEP_BROWSER_MS : (before?.browserUntilMs ?? 0);
    const value: CrawlSettings = { ...crawl.settings, name, seeds: [], browser: nowMs < browserUntilMs };
    const definition = await definitionOf(value, last?.definition);
    return { crawl, keys, definition, browserUntilMs, state: before?.state ?? "waiting", sites };
  }

  /** Seeds and payloads are sent only until the thread has them. */
  async #orders({ crawl, keys, sites }: Listed, mayStart: boolean, signal: AbortSignal): Promise<readonly SiteTask[]> {
    const orders: SiteTask[] = [];
    let count = 0;
    for (const { order, key } of keys.values()) {
      const { seeds, ...short } = order;
      if (sites.has(order.site) || !mayStart || count >= PAYLOADS_PER_POLL) {
        orders.push({ ...short, key });
        continue;
      }
      const payloads = await this.#parts.source.heldPayloads(crawl, order, signal);
      count += payloads.length;
      orders.push({ ...short, key, seeds, payloads });
    }
    return orders;
  }
}

/** The id comes from a peer. No entry can have a name with a dot. */
export const taskNameOf = ({ name, campaign }: Pick<SiteCrawl, "name" | "campaign">): string =>
  `campaign.${hash("sha256", `${name}\n${campaign}`).slice(0, 24)}`;

function keyOf(order: SiteOrder, before: Listed | undefined): string {
  const { site, seeds, browser = false, attempt = "", continued, turn } = order;
  const known = before?.keys.get(site);
  if (known !== undefined && isDeepStrictEqual(known.order, order)) return known.key;
  return hash(
    "sha256",
    JSON.stringify([browser, attempt, seeds, ...(continued ? [continued] : []), ...(turn ? [turn] : [])]),
    "base64url",
  );
}

/** Patterns are compiled only when the settings have changed. */
function definitionOf(value: CrawlSettings, before: CrawlDefinition | undefined): Promise<CrawlDefinition> {
  const isSame = before !== undefined && isDeepStrictEqual(before.entry.value, value);
  return readDefinition(isSame ? before.entry : { key: value.name, value, owner: "peer" }, before);
}

const hasOpenSites = ({ keys, sites }: Listed): boolean =>
  [...keys.keys()].some((site) => sites.get(site)?.state !== "ended");

/** The record that an ordinary crawl would have in its place. It counts as running until its files are stored. */
function asCrawl(listed: Listed): Crawl {
  const { crawl, definition, state, sites } = listed;
  const isOver = !hasOpenSites(listed);
  const isStoring = crawl.isClosing === true || [...sites.values()].some((one) => one.state === "storing");
  const isRunning = !isOver && (state === "running" || isStoring);
  const record: CrawlRecord = {
    ...newRecord(0),
    isOver,
    isSuspended: crawl.isClosing ?? definition.entry.value.suspend,
    progress: isRunning ? RUNNING : undefined,
  };
  return { definition, record };
}

const COUNTS = { pages: 0, bytes: 0, failed: 0, excluded: 0 };
const RUNNING: CrawlProgress = {
  ...COUNTS,
  name: "",
  state: "running",
  begunMs: 0,
  report: { ...COUNTS, captured: 0, problems: [], traps: [] },
};
