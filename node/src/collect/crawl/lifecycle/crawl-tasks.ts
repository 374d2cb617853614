/** Turns crawls into tasks for the crawl thread, and decides which of them get a browser. */

import { isSinglePage } from "../../../model/crawls/crawl-requests.ts";
import type { BrowserLimit, BrowserPermit, BrowserWork } from "../../browser/browser-limit.ts";
import type { SavedSessions } from "../../sessions/saved-sessions.ts";
import type { SessionState } from "../../sessions/session-state.ts";
import type { CrawlObstacle } from "../crawl-service.ts";
import { seedListOf } from "../frontier/seed-list.ts";
import type { SkippedPage } from "../frontier/skipped-pages.ts";
import type { CrawlTask } from "../run/crawl-calls.ts";
import { siteOf } from "../scope/scope.ts";
import type { SiteTask } from "../sites/site-orders.ts";
import { type CrawlDefinition, hasLogin } from "./crawl-definitions.ts";
import type { CrawlPasswords } from "./crawl-passwords.ts";
import { type CrawlRecord, isHalted, isIdle, isRunning } from "./crawl-record.ts";
import { lacksTrial } from "./crawl-trials.ts";

export interface CrawlTasksParts {
  readonly collections: () => readonly string[];
  /** By its lasting rules, or those of its owner. A collection that is only closed for now is not private. */
  readonly isPrivate: (collection: string) => boolean;
  /** Whether the collection has reached its quota, together with the files that these crawls have not stored yet. */
  readonly isFull?: (collection: string, crawls: readonly string[]) => Promise<boolean>;
  /** The withdrawn addresses that crawls into a collection leave out. */
  readonly skippedIn?: (collection: string) => readonly SkippedPage[];
  readonly sessions: Pick<SavedSessions, "stateOf">;
  readonly passwords: Pick<CrawlPasswords, "of" | "credentialsOf">;
  readonly browsers: BrowserLimit;
}

export interface Crawl {
  readonly definition: CrawlDefinition;
  readonly record: CrawlRecord;
}

export interface CrawlWork {
  readonly tasks: readonly CrawlTask[];
  /** Whether a task needs the thread now. The others are shared crawls, whose progress peers may ask for. */
  readonly isPending: boolean;
  /** Why crawls cannot run, by name. */
  readonly obstacles: ReadonlyMap<string, CrawlObstacle>;
}

interface Candidate extends Crawl {
  readonly take: readonly string[];
  readonly login: SessionState | undefined;
  readonly proxyPassword: string | undefined;
  readonly credentials: CrawlTask["credentials"];
  readonly obstacle: CrawlObstacle | undefined;
}

/** Whether more than staff could read what the crawl's login shows, although nobody has asked for that. */
export const wouldPublish = (
  { hasPasswords, entry: { value } }: CrawlDefinition,
  { isPrivate }: Pick<CrawlTasksParts, "isPrivate">,
): boolean => (hasPasswords || hasLogin(value)) && value.publish !== true && !isPrivate(value.collection);

export class CrawlTasks {
  readonly #parts: CrawlTasksParts;
  /** By crawl name. */
  readonly #browsers = new Map<string, BrowserPermit>();
  /** The patterns that each crawl had at the previous call. */
  #patterns = new Map<string, readonly string[]>();

  readonly #client: string;

  /** @param client - distinguishes its demand for browsers from that of others */
  constructor(parts: CrawlTasksParts, client: string) {
    this.#parts = parts;
    this.#client = client;
  }

  /**
   * @param crawls - all of them. The earlier ones get a browser first
   * @param shares - the sites of shared crawls that this node should start now, by name
   */
  async of(crawls: readonly Crawl[], shares: ReadonlyMap<string, readonly string[]>): Promise<CrawlWork> {
    const current = crawls.filter((crawl) => !crawl.record.isOver || isSharedRun(crawl) || recurs(crawl));
    const full = await this.#fullCollections(current);
    const candidates = await Promise.all(current.map((crawl) => this.#candidate(crawl, shares, full)));
    this.#assignBrowsers(candidates);
    const obstacles = new Map<string, CrawlObstacle>();
    const tasks: CrawlTask[] = [];
    let isPending = false;
    for (const candidate of candidates) {
      const task = this.#taskOf(candidate);
      const obstacle = candidate.obstacle ?? (this.#lacksBrowser(candidate) ? NO_BROWSER : undefined);
      const hasWork = needsThread(candidate.record, task);
      if (obstacle !== undefined && !isAbandoned(candidate)) obstacles.set(task.name, obstacle);
      if (hasWork || isSharedRun(candidate)) tasks.push(task);
      isPending ||= hasWork;
    }
    this.#patterns = new Map(crawls.map(({ definition: { entry } }) => [entry.key, entry.value.exclude ?? []]));
    return { tasks, isPending, obstacles };
  }

  /** Why a crawl that is over could not run again. */
  async obstacleOf(crawl: Crawl): Promise<CrawlObstacle | undefined> {
    return (await this.#candidate(crawl, new Map(), await this.#fullCollections([crawl]))).obstacle;
  }

  async #fullCollections(crawls: readonly Crawl[]): Promise<ReadonlySet<string>> {
    const entries = crawls.map(({ definition }) => definition.entry);
    const full = new Set<string>();
    for (const [collection, own] of Map.groupBy(entries, ({ value }) => value.collection)) {
      const names = own.map(({ key }) => key);
      if (await this.#parts.isFull?.(collection, names)) full.add(collection);
    }
    return full;
  }

  async #candidate(
    crawl: Crawl,
    shares: ReadonlyMap<string, readonly string[]>,
    full: ReadonlySet<string>,
  ): Promise<Candidate> {
    const { name, collection, session, proxy, credentialsSecret, trial } = crawl.definition.entry.value;
    const login = session === undefined ? undefined : await this.#parts.sessions.stateOf(session);
    const proxyPassword = await this.#parts.passwords.of(proxy);
    const credentials = await this.#parts.passwords.credentialsOf(crawl.definition.entry.value);
    const obstacles: readonly (CrawlObstacle | false | undefined)[] = [
      !this.#parts.collections().includes(collection) && { kind: "collection", subject: collection },
      // Its trial could not be opened, and its files must not go into the collection.
      trial === true && lacksTrial(crawl.record) && { kind: "collection", subject: collection },
      this.#lacksHold(crawl) && { kind: "login", subject: collection },
      // Otherwise it would archive login pages.
      session !== undefined && login === undefined && { kind: "session", subject: session },
      proxy?.passwordSecret !== undefined && proxyPassword === undefined && { kind: "proxy", subject: proxy.url },
      credentialsSecret !== undefined && credentials === undefined && { kind: "credentials", subject: "" },
      definitionObstacle(crawl),
      full.has(collection) && { kind: "quota", subject: collection },
    ];
    const obstacle = obstacles.find(Boolean) || undefined;
    return { ...crawl, take: shares.get(name) ?? [], login, proxyPassword, credentials, obstacle };
  }

  /** Campaigns have no trials. */
  #lacksHold({ definition, record }: Crawl): boolean {
    const getsTrial = this.#client !== "campaigns" && (record.isOver || !lacksTrial(record));
    return !getsTrial && wouldPublish(definition, this.#parts);
  }

  /** A crawl keeps its browser until the thread has reported that its run is halted. */
  #assignBrowsers(candidates: readonly Candidate[]): void {
    const wanting = new Map(candidates.filter(wantsBrowser).map(({ definition: { entry } }) => [entry.key, entry]));
    for (const [name, permit] of this.#browsers) {
      if (wanting.has(name)) continue;
      permit.release();
      this.#browsers.delete(name);
    }
    const waiting: BrowserWork[] = [];
    for (const [name, { value }] of wanting) {
      const work = isSinglePage(value) ? "single-page" : "background";
      const permit = this.#browsers.get(name) ?? this.#parts.browsers.tryAcquire(work);
      if (permit === undefined) waiting.push(work);
      else this.#browsers.set(name, permit);
    }
    this.#parts.browsers.setWaiting(this.#client, waiting);
  }

  #lacksBrowser(candidate: Candidate): boolean {
    return wantsBrowser(candidate) && !this.#browsers.has(candidate.definition.entry.key);
  }

  #skippedIn(collection: string): Pick<CrawlTask, "withdrawn"> {
    const withdrawn = this.#parts.skippedIn?.(collection) ?? [];
    return withdrawn.length === 0 ? {} : { withdrawn };
  }

  #taskOf(candidate: Candidate): CrawlTask {
    const { definition, record, take, login, proxyPassword, credentials, obstacle } = candidate;
    const { key: name, value } = definition.entry;
    const { campaign: _campaign, suspend: _suspend, trial: _trial, publish: _publish, ...settings } = value;
    const { exclude = [] } = settings;
    const known = this.#patterns.get(name) ?? exclude;
    const newExclusions = known === exclude ? [] : exclude.filter((pattern) => !known.includes(pattern));
    const isSuspended = !record.isOver && (isHalted(record) || obstacle !== undefined);
    return {
      ...settings,
      ...(definition.encoding && { encoding: definition.encoding }),
      seedsDigest: definition.seedsDigest,
      round: record.round,
      isFull: record.isFull === true,
      ...ofTrial(record),
      isStopped: record.isStopped || isAbandoned(candidate) || record.progress?.state === "stopped",
      isPaused: isSuspended || (this.#lacksBrowser(candidate) && !isIdle(record)),
      mustWait: obstacle !== undefined || (usesBrowser(candidate) && !this.#browsers.has(name)),
      orders: ordersOf(definition, take),
      retry: record.retry,
      login,
      proxyPassword,
      ...(credentials && { credentials }),
      ...this.#skippedIn(settings.collection),
      browserPod: this.#browsers.get(name)?.pod,
      ...(newExclusions.length === 0 ? {} : { newExclusions }),
    };
  }
}

/** A trial refers to no earlier run, so that its files are complete whatever happens to the others. */
const ofTrial = ({ trial }: CrawlRecord): Pick<CrawlTask, "trialId" | "isFull"> =>
  trial === undefined ? {} : { trialId: trial.id, isFull: true };

const NO_BROWSER: CrawlObstacle = { kind: "browser", subject: "" };

/** Peers ask for the progress of a run also after it has ended here. */
function isSharedRun({ definition: { entry, runKey }, record }: Crawl): boolean {
  return entry.value.share !== undefined && runKey !== undefined && runKey === record.runKey;
}

/** Its obstacles are reported before the next run is due. */
function recurs({ definition: { entry, runKey } }: Crawl): boolean {
  return entry.value.schedule !== undefined || runKey === undefined;
}

/** Whoever configures a crawl can save its session later. That of a user's crawl was deleted, so its runs fail. */
function isAbandoned({ definition, obstacle }: Candidate): boolean {
  return definition.entry.owner === "user" && obstacle?.kind === "session";
}

/** The sites of a shared crawl are ordered once in a run, with all their seeds. */
function ordersOf({ entry }: CrawlDefinition, sites: readonly string[]): readonly SiteTask[] {
  if (sites.length === 0) return [];
  const bySite = Map.groupBy(seedListOf(entry.value).urls, siteOf);
  return sites.map((site) => ({ site, key: "shared", seeds: bySite.get(site) ?? [] }));
}

function usesBrowser({ definition, record }: Crawl): boolean {
  return definition.entry.value.browser === true || record.retry?.usesBrowser === true;
}

function wantsBrowser(candidate: Candidate): boolean {
  const { record, take, obstacle } = candidate;
  if (!usesBrowser(candidate)) return false;
  const mayRun = !isHalted(record) && !record.isStopped && obstacle === undefined;
  return isRunning(record) || (mayRun && (!isIdle(record) || take.length > 0));
}

function needsThread(record: CrawlRecord, task: CrawlTask): boolean {
  if (record.isOver) return false;
  if (task.isStopped === true || isRunning(record)) return true;
  if (task.isPaused === true) return task.newExclusions !== undefined;
  return !isIdle(record) || (task.orders?.length !== 0 && task.mustWait !== true);
}

/** A run has read its seeds at its start, so a fault of their file does not stop it. */
function definitionObstacle({ definition: { obstacle }, record }: Crawl): CrawlObstacle | undefined {
  const isOfSeeds = obstacle?.kind === "seeds" || obstacle?.kind === "encoding";
  return isOfSeeds && isRunning(record) ? undefined : obstacle;
}
