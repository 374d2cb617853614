/** Runs one crawl: takes URLs from the frontier host by host, within its limits and robots.txt, and retries failures. */

import { setTimeout as delay } from "node:timers/promises";
import { isDeepStrictEqual } from "node:util";
import { type StorageError, storageErrorOf } from "../../../archive/storage/errors.ts";
import { hostMatcher } from "../../../contract/input/host-matcher.ts";
import { isLimit } from "../../../model/crawls/crawl-requests.ts";
import { urlMatcher } from "../../../platform/config/url-patterns.ts";
import { Semaphore } from "../../../platform/limits/semaphore.ts";
import { PeerError } from "../../../platform/outgoing/errors.ts";
import type { PoolsInUse } from "../../browser/tab-pool.ts";
import { mayRequest, UNSAFE_REQUEST } from "../../safety/request-rule.ts";
import { CrawlError } from "../errors.ts";
import { ownProxyOf } from "../fetch/crawl-proxy.ts";
import type { HostThrottle, Politeness } from "../fetch/host-throttle.ts";
import { PageFetcher } from "../fetch/page-fetcher.ts";
import type { RequestBudget } from "../fetch/request-budget.ts";
import { browserAgentOf, crawlHeadersWithLogin, hasSecrets, robotNameOf } from "../fetch/request-headers.ts";
import { type TriedPage, withSecondTry } from "../fetch/second-try.ts";
import { MAX_SUSPECTS } from "../frontier/frontier.ts";
import type { Problem } from "../frontier/problem-facts.ts";
import { AT_PAGE_LIMIT, BEFORE_DOWNLOADS, STAGES, type Stage, WITHIN_SCOPE } from "../frontier/queue-order.ts";
import { firstSeedUrls, seedListOf } from "../frontier/seed-list.ts";
import { SKIPPED, skippedMatcher } from "../frontier/skipped-pages.ts";
import { causeOf, type QueuedTarget } from "../frontier/targets.ts";
import { decodedBody, redirection } from "../links/page-links.ts";
import type { PageReader } from "../links/page-reader.ts";
import { MAX_ROBOTS_BYTES, type RobotsText, SiteRules } from "../robots/robots.ts";
import type { SiteTask } from "../sites/site-orders.ts";
import { SiteTurns } from "../sites/site-turns.ts";
import type { CrawlState, CrawlTask, RenewedLogin } from "./crawl-calls.ts";
import type { FreeSpace } from "./free-space.ts";
import { HostRotation, type HostTurn } from "./host-rotation.ts";
import { OpenRequests } from "./open-requests.ts";
import { PageCaptures } from "./page-captures.ts";
import { reachedLimit } from "./run-limits.ts";
import type { RunOriginalsParts } from "./run-originals.ts";
import { RunRecords } from "./run-records.ts";
import { RunSeeds } from "./run-seeds.ts";
import { busy, type Failure, failureOf, isLastAttempt, missingList } from "./site-failures.ts";

const TICK_MS = 100;
const BEGUN_AT_ONCE = 32;
/** How many queued URLs are examined at a limit to find one that it leaves out. */
const MAX_EXAMINED = 1_000;
/** RFC 9309, 2.3.1.2. */
const MAX_ROBOTS_REDIRECTS = 5;
/** Before the second and the third attempt. */
const GATEWAY_PAUSES_MS = [2_000, 8_000];
/** Later stages do not wait for hosts whose back-off is longer than this, or than this share of the time limit. */
const PATIENCE = { mostMs: 60_000, share: 0.1 };
/** Of one run, which leaves the node's other lookups to other runs. */
const MAX_OWN_LOOKUPS = 4;
const BY_ROBOTS: Problem = { kind: "robots" };

export interface RunParts extends RunOriginalsParts {
  readonly turns: HostThrottle;
  readonly nowMs: () => number;
  /** These five are shared by all crawls. */
  readonly budget: RequestBudget;
  /** For looking up the addresses of hosts. */
  readonly lookups: Semaphore;
  readonly room: FreeSpace;
  readonly reader: PageReader;
  readonly pools: PoolsInUse;
}

export class CrawlRun {
  readonly #config: CrawlTask;
  readonly #parts: RunParts;
  readonly #fetcher: PageFetcher;
  readonly #records: RunRecords;
  readonly #pages: PageCaptures;
  readonly #rules: SiteRules;
  readonly #hosts: HostRotation;
  readonly #open: OpenRequests;
  /** Hosts whose turn is being used for their robots.txt, and how the URL that waits for it is crawled. */
  readonly #robotsTurns = new Map<string, "plain" | "browser">();
  readonly #lookups = new Semaphore(MAX_OWN_LOOKUPS);
  readonly #siteTurns: SiteTurns;
  readonly #seeds: RunSeeds;
  readonly #isSkipped: (url: string) => boolean;
  #exclusions: Exclusions;
  readonly #firstStages: readonly Stage[];
  #stages: readonly Stage[];
  /** When the first host returns that later stages have passed. */
  #returnMs = Number.POSITIVE_INFINITY;
  #failure: StorageError | undefined;
  #signal = AbortSignal.abort();

  constructor(config: CrawlTask, parts: RunParts) {
    this.#config = config;
    this.#parts = parts;
    this.#siteTurns = new SiteTurns(parts.frontier.sites, parts.nowMs);
    this.#seeds = new RunSeeds(config, parts.frontier);
    const { headersFor: baseHeaders, isNamed } = this.#seeds;
    this.#records = new RunRecords(config, { ...parts, requeued: () => this.requeued() });
    const { secrets } = this.#records;
    const hasCookies = (url: string) => this.#fetcher.cookies.header(url) !== "";
    const headersFor =
      secrets === undefined ? baseHeaders : crawlHeadersWithLogin(baseHeaders, { hasCookies, secrets });
    const share = parts.budget.share();
    this.#open = new OpenRequests(share, config.limits);
    this.#fetcher = new PageFetcher({
      ...parts,
      share,
      leftBytes: () => config.limits.bytes - (parts.frontier.run?.limitedBytes ?? 0),
      isNamed,
      networks: config.networks,
      proxy: ownProxyOf(config),
      headersFor,
    });
    if (config.login !== undefined) this.#fetcher.cookies.restore(config.login.cookies, seedListOf(config).urls);
    parts.frontier.order.orderByDepth(config.depth !== undefined);
    this.#hosts = new HostRotation(parts.frontier, config.limits);
    // A run that is handed sites must finish each one, whatever is left of the others.
    const hasAllSeeds = config.campaign === undefined && config.share === undefined;
    const firstStages = config.linkedPages === true ? WITHIN_SCOPE : BEFORE_DOWNLOADS;
    this.#firstStages = hasAllSeeds ? firstStages : STAGES;
    this.#stages = this.#firstStages;
    this.#hosts.load(this.#stages);
    this.#exclusions = exclusionsOf(config.exclude ?? []);
    this.#isSkipped = skippedMatcher(config.withdrawn ?? []);
    this.#rules = new SiteRules((url) => this.#robots(url), parts.nowMs, {
      name: robotNameOf(config),
      isIgnored: hostMatcher(config.ignoreRobots ?? []),
    });
    this.#pages = new PageCaptures(config, {
      ...parts,
      fetcher: this.#fetcher,
      records: this.#records,
      rules: this.#rules,
      scopeOf: (target) => this.#seeds.of(target).scope,
      hosts: this.#hosts,
      headersFor,
      isExcluded: (url) => this.#exclusions.matches(url) || this.#isSkipped(url),
      isSkipped: this.#isSkipped,
    });
  }

  /** Why the browser last failed to render a page. */
  get browserError(): string | undefined {
    return this.#pages.browserError;
  }

  /** Makes everything that was fetched so far available to the archive. @throws file system errors */
  finishFile(): Promise<void> {
    return this.#records.finishFile();
  }

  /**
   * Runs until nothing is left or a limit is reached. The file that was being written is then finished.
   *
   * @throws the signal's reason; file system errors
   */
  async run(signal: AbortSignal): Promise<CrawlState> {
    const open = this.#open;
    const { commits, clock } = this.#parts.frontier;
    this.#signal = signal;
    try {
      commits.begin();
      for (;;) {
        signal.throwIfAborted();
        if (commits.isDue) await commits.commit();
        clock.tick(this.#parts.nowMs());
        const end = this.#end(open.size === 0);
        if (end !== undefined && open.size === 0) return this.#resultOf(end);
        if (end === undefined && this.#hasRoom() && this.#nextTurn() !== undefined) await this.#beginRequests();
        else await open.change(TICK_MS, signal);
      }
    } finally {
      await this.#close();
    }
  }

  async #close(): Promise<void> {
    try {
      await this.#pages.close();
      await this.#fetcher.close();
      await this.#open.allEnded();
    } finally {
      await this.#save();
    }
  }

  async #save(): Promise<void> {
    try {
      this.#parts.frontier.commits.end();
    } catch (error) {
      // The failure that took back the last changes names the cause.
      throw this.#failure ?? error;
    } finally {
      await this.finishFile();
    }
  }

  /**
   * The saved session's cookies as renewed by the sites, some of which reject older ones. `undefined` if there are none
   * to keep.
   */
  get renewedLogin(): RenewedLogin | undefined {
    const { session: name } = this.#config;
    const begunMs = this.#parts.frontier.run?.begunMs ?? 0;
    if (name === undefined || !this.#pages.isLoggedIn) return undefined;
    return { name, begunMs, cookies: this.#fetcher.cookies.saved };
  }

  /** Replaces the patterns of excluded URLs. Requests that have begun are completed. */
  exclude(patterns: readonly string[]): void {
    if (!isDeepStrictEqual(patterns, this.#exclusions.patterns)) this.#exclusions = exclusionsOf(patterns);
  }

  /** Picks up the last order for a site. */
  startSite(site: string): void {
    const { sites } = this.#parts.frontier;
    const seeds = sites.seedsOf(site);
    this.#seeds.setSite(site, seeds);
    for (const host of sites.hostsOf(site)) this.#hosts.add(host);
    if (this.#config.login === undefined) return;
    const withPort = seeds.flatMap(({ url, isOrdered }) => (isOrdered && new URL(url).port !== "" ? url : []));
    if (withPort.length > 0) this.#fetcher.cookies.restore(this.#fetcher.cookies.saved, withPort);
  }

  /** In a campaign, only these sites are fetched from now on. */
  keepSites(orders: readonly SiteTask[]): void {
    const sites = new Set(orders.map(({ site }) => site));
    this.#siteTurns.follow(orders);
    this.#seeds.keepSites(sites);
    for (const site of sites) if (!this.#seeds.hasSite(site)) this.startSite(site);
    this.#open.sites = sites.size;
  }

  /** Picks up URLs that returned to the queue. */
  requeued(): void {
    this.#hosts.load(this.#stages);
  }

  #hasRoom(): boolean {
    const { run, isSeekingCause } = this.#parts.frontier;
    return run !== undefined && this.#open.hasRoom(run) && !(isSeekingCause && this.#open.size >= MAX_SUSPECTS);
  }

  /** Checking the volume takes a turn of the event loop, in which many requests may end. So several begin after one check. */
  async #beginRequests(): Promise<void> {
    if (!(await this.#parts.room.isEnough())) return this.#open.change(TICK_MS, this.#signal);
    for (let begun = 0; begun < BEGUN_AT_ONCE && !this.#signal.aborted; begun += 1) {
      const target = this.#end(false) === undefined && this.#hasRoom() ? this.#next() : undefined;
      if (target === undefined) return;
      const kind = { isPage: target.level === 0, isInBrowser: this.#pages.isInBrowser(target) };
      this.#open.add(this.#visit(target), { ...kind, hasArrived: () => this.#pages.hasArrived(target) });
    }
  }

  /** Why no more requests are started. */
  #end(isIdle: boolean): CrawlState | undefined {
    if (this.#failure !== undefined) throw this.#failure;
    const run = this.#parts.frontier.run;
    if (run === undefined) return "page-limit";
    const [{ limits }, nowMs] = [this.#config, this.#parts.nowMs()];
    const limit = reachedLimit(run, limits, nowMs);
    this.#chooseStages(limit === "page-limit", isIdle);
    const hasRoom = reachedLimit(run, { ...limits, pages: Number.POSITIVE_INFINITY }, nowMs) === undefined;
    if (hasRoom && !this.#hosts.isEmpty) return undefined;
    // A campaign waits for its next sites, which then share the open file.
    if (limit !== undefined || this.#config.campaign !== undefined) return limit;
    return this.#stateWithEmptyQueue;
  }

  #chooseStages(isAtPageLimit: boolean, isIdle: boolean): void {
    if (isAtPageLimit) {
      this.#useStages(AT_PAGE_LIMIT);
      // Otherwise the run would wait for the turn of a host that has only pages left.
      this.#hosts.dropFinished();
      return;
    }
    if (this.#parts.nowMs() >= this.#returnMs) {
      this.#returnMs = Number.POSITIVE_INFINITY;
      this.#useStages(this.#firstStages);
    }
    const isDone = () => isIdle && this.#stages !== STAGES && this.#passWaitingHosts();
    if (this.#stages === WITHIN_SCOPE && isDone()) this.#useStages(BEFORE_DOWNLOADS);
    if (this.#stages === AT_PAGE_LIMIT || isDone()) this.#useStages(STAGES);
  }

  /** @returns whether the current stages have no hosts left, or only such with a long back-off */
  #passWaitingHosts(): boolean {
    const { turns, nowMs } = this.#parts;
    const patienceMs = Math.min(PATIENCE.mostMs, this.#config.limits.seconds * 1_000 * PATIENCE.share);
    const waitMs = this.#hosts.shortestWaitMs((host) => turns.backOffMs(host), patienceMs);
    if (waitMs > 0) this.#returnMs = Math.min(this.#returnMs, nowMs() + waitMs);
    return waitMs > 0;
  }

  #useStages(stages: readonly Stage[]): void {
    if (stages !== this.#stages) this.#hosts.load(stages);
    this.#stages = stages;
  }

  get #stateWithEmptyQueue(): CrawlState {
    const { frontier } = this.#parts;
    return frontier.hasPage || frontier.hasSkippedStart ? "finished" : "unreachable";
  }

  /** A limit is the result only if it leaves something out, or if it tells peers that this node takes no more sites. */
  #resultOf(end: CrawlState): CrawlState {
    if (!isLimit(end)) return end;
    const { campaign, share } = this.#config;
    if (campaign !== undefined || share !== undefined || this.#fetcher.isShortOfBytes) return end;
    return this.#settleExcluded() ? this.#stateWithEmptyQueue : end;
  }

  /** Settles queued URLs up to the first that needs a request. @returns whether the queue is empty */
  #settleExcluded(): boolean {
    const { frontier } = this.#parts;
    let examined = 0;
    for (const host of frontier.hosts) {
      for (let target = frontier.take(host); target !== undefined; target = frontier.take(host)) {
        examined += 1;
        const isDisallowed = this.#rules.known(target.url)?.allows(target.url) === false;
        const problem = this.#exclusionOf(target) ?? (isDisallowed ? BY_ROBOTS : undefined);
        if (problem === undefined || examined > MAX_EXAMINED) {
          frontier.requeue(target, 0);
          return false;
        }
        this.#records.settle(target, "excluded", { problem });
      }
    }
    return true;
  }

  #nextTurn(): HostTurn | undefined {
    return this.#hosts.next((host) => this.#parts.turns.mayStart(host, this.#config), this.#open.size);
  }

  #next(): QueuedTarget | undefined {
    const { turns } = this.#parts;
    for (let turn = this.#nextTurn(); turn !== undefined; turn = this.#nextTurn()) {
      const target = this.#hosts.take(turn);
      if (target === undefined || this.#setAside(target, turn)) continue;
      // A host keeps its place while its robots.txt is fetched, or a long list would begin with nothing but those.
      if (this.#rules.known(target.url) !== undefined) this.#hosts.pass(turn, target);
      turns.start(turn.host, this.#politenessFor(target));
      return target;
    }
    return undefined;
  }

  /** @returns whether the target is one that a campaign does not want now */
  #setAside(target: QueuedTarget, { lane }: HostTurn): boolean {
    if (this.#isTakenAway(target)) this.#hold(target);
    else if (this.#isUnwanted(target)) this.#records.settle(target, "absent");
    else return lane !== "start" && this.#siteTurns.deferIfOver(target);
    return true;
  }

  /** A saved page has several connections, which must not multiply the site's `Crawl-delay` rate for a whole book. */
  #politenessFor({ url, origin }: QueuedTarget): Politeness {
    const { name, delayMs, perHost } = this.#config;
    const rules = origin === "iiif" ? this.#rules.known(url) : undefined;
    return { name, perHost, delayMs: Math.max(delayMs, rules?.delayMs ?? 0) };
  }

  /** The run of a campaign continues when its terms are narrowed. */
  #isUnwanted({ origin }: QueuedTarget): boolean {
    return origin === "linked" && this.#config.linkedPages !== true;
  }

  #isTakenAway({ site = "" }: QueuedTarget): boolean {
    return this.#config.campaign !== undefined && !this.#seeds.hasSite(site);
  }

  #hold(target: QueuedTarget): void {
    this.#parts.frontier.requeue(target, 0);
    this.#parts.frontier.sites.hold(target.site ?? "");
  }

  /** Never rejects: a volume failure ends the run, and a site failure is recorded. */
  async #visit(target: QueuedTarget): Promise<void> {
    const host = new URL(target.url).host;
    const { turns } = this.#parts;
    const rules = this.#rules.known(target.url);
    const pauseMs = Math.max(this.#config.delayMs, rules?.delayMs ?? 0);
    try {
      if (this.#isRefused(target, host)) return turns.unused(host);
      if (await this.#returnIfCrowded(target, host)) return;
      if (rules === undefined) {
        await this.#fetchRules(target, host);
      } else if (rules.allows(target.url)) {
        this.#siteTurns.requested(target);
        await this.#pages.capture(target, this.#signal);
        this.#siteTurns.received(target);
        turns.succeeded(host, pauseMs);
      } else {
        this.#records.settle(target, "excluded", { problem: BY_ROBOTS });
        turns.unused(host);
      }
    } catch (error) {
      // Other crawls, and this one when it is resumed, wait for the turn at this host.
      if (this.#signal.aborted) return turns.succeeded(host, pauseMs);
      this.#failure ??= storageErrorOf(error, this.#parts.folder);
      // A volume failure is not the site's fault. The next run retries what was in progress.
      if (this.#failure === undefined) this.#failed(target, { host, pauseMs }, error);
      else turns.succeeded(host, pauseMs);
    }
  }

  /** Learns the host's IP address. @returns whether the target is queued again, because other hosts keep that address busy */
  async #returnIfCrowded(target: QueuedTarget, host: string): Promise<boolean> {
    const { frontier, turns } = this.#parts;
    const { name } = this.#config;
    if (turns.isLocated(host, name) || turns.locate(host, await this.#addressOf(target.url), name)) return false;
    frontier.requeue(target, 0);
    this.#hosts.add(host);
    turns.unused(host);
    return true;
  }

  async #addressOf(url: string): Promise<string | undefined> {
    using _own = await this.#lookups.acquire("", this.#signal);
    using _permit = await this.#parts.lookups.acquire("", this.#signal);
    const address = await this.#fetcher.addressOf(url, this.#signal);
    this.#signal.throwIfAborted();
    return address;
  }

  /** The robots.txt of many sites may redirect to one server. One that a browser asks for is part of its page. */
  async #turnForRedirect(from: string, to: string): Promise<Disposable | undefined> {
    const { host } = new URL(from);
    const address = from === to || !this.#robotsTurns.has(host) ? undefined : await this.#addressOf(to);
    if (address === undefined) return undefined;
    const wait = () => delay(TICK_MS, undefined, { signal: this.#signal });
    return this.#parts.turns.divert(host, address, this.#config.name, wait);
  }

  /** Settles targets that the crawl settings or the safety rule exclude. */
  #isRefused(target: QueuedTarget, host: string): boolean {
    const { frontier } = this.#parts;
    const { pages = Number.POSITIVE_INFINITY, bytes = Number.POSITIVE_INFINITY } = this.#config.hostLimits ?? {};
    const used = frontier.usedBy(host);
    const isFull = used.bytes >= bytes;
    if (isFull || (target.level === 0 && used.pages >= pages && !frontier.order.isDeferred(target))) {
      const problem: Problem = { kind: "host-limit" };
      frontier.giveUp(host, "excluded", problem, isFull ? "all" : "pages");
      this.#records.settle(target, "excluded", { problem });
      return true;
    }
    const problem = this.#exclusionOf(target);
    if (problem !== undefined) this.#records.settle(target, "excluded", { problem });
    return problem !== undefined;
  }

  #exclusionOf(target: QueuedTarget): Problem | undefined {
    if (this.#isSkipped(target.url)) return SKIPPED;
    const isSafe = mayRequest(target.url, causeOf(target), this.#isLoggedIn(target.url));
    if (isSafe && !this.#exclusions.matches(target.url)) return undefined;
    // Not a kind of its own: after a rollback, the earlier version would discard the crawl's record.
    return { kind: "pattern", ...(!isSafe && { detail: UNSAFE_REQUEST }) };
  }

  #isLoggedIn(url: string): boolean {
    return this.#config.login !== undefined || this.#seeds.headersFor(url).isSecret;
  }

  /**
   * A site's first turn is used for its robots.txt. The target waits for the next turn, so that the delay applies
   * between them.
   */
  async #fetchRules(target: QueuedTarget, host: string): Promise<void> {
    this.#robotsTurns.set(host, this.#pages.isInBrowser(target) ? "browser" : "plain");
    const { delayMs } = await this.#rules.fetch(target.url).finally(() => this.#robotsTurns.delete(host));
    this.#parts.frontier.requeue(target, 0);
    this.#hosts.add(host);
    this.#parts.turns.succeeded(host, Math.max(this.#config.delayMs, delayMs));
  }

  #failed(target: QueuedTarget, { host, pauseMs }: Turn, error: unknown): void {
    const { frontier, turns } = this.#parts;
    // Its host is no longer named, which must not count as a failure.
    if (this.#isTakenAway(target)) {
      turns.postponed(host, pauseMs);
      this.#hold(target);
      return;
    }
    const other = this.#otherScheme(target, error);
    // A site without HTTPS has not failed yet.
    if (other?.startsWith("http:") === true && frontier.retryAs(target, other, 0)) {
      turns.postponed(host, pauseMs);
      this.#hosts.add(host);
      return;
    }
    const failure = failureOf(error);
    const { detail, facts, isRefused } = failure;
    const isGivenUp = this.#backOff(target, { host, pauseMs }, failure) || isRefused;
    const problem: Problem = { kind: "unreachable", detail, facts };
    if (isGivenUp) frontier.giveUp(host, "failed", problem);
    if (isGivenUp || isLastAttempt(target)) {
      this.#giveUp(target, problem);
    } else {
      if (other === undefined || !frontier.retryAs(target, other, 1)) frontier.requeue(target, 1);
      this.#hosts.add(host);
    }
  }

  /** Ends the turn of a request that has failed. @returns whether its host is given up */
  #backOff({ url, attempts }: QueuedTarget, { host, pauseMs }: Turn, { isOfGateway, retryAfterMs }: Failure): boolean {
    const { turns } = this.#parts;
    if (!isOfGateway || this.#rules.known(url) === undefined) return turns.failed(host, retryAfterMs, pauseMs);
    // One broken service behind a gateway must not cost the other URLs of its host.
    turns.postponed(host, pauseMs);
    turns.pause(host, Math.max(retryAfterMs, GATEWAY_PAUSES_MS[attempts] ?? 0));
    return false;
  }

  /** Each attempt at a seed without a scheme tries HTTPS, and then HTTP. */
  #otherScheme({ url, hops, site }: QueuedTarget, error: unknown): string | undefined {
    if (!(error instanceof PeerError && error.code === "UNREACHABLE") || hasSecrets(this.#config)) return undefined;
    const secure = url.replace(/^http:/, "https:");
    if (hops > 0 || !this.#seeds.of({ site }).withoutScheme.has(secure)) return undefined;
    return url === secure ? url.replace(/^https:/, "http:") : secure;
  }

  /** A sitemap URL that was only guessed is not reported as missing. */
  #giveUp(target: QueuedTarget, problem: Problem): void {
    if (target.origin === "sitemap") this.#records.settle(target, "absent", { omissions: missingList(target) });
    else this.#records.settle(target, "failed", { problem });
  }

  #agentForRobots(url: string): string | undefined {
    return this.#robotsTurns.get(new URL(url).host) === "plain" ? undefined : browserAgentOf(this.#config);
  }

  async #robots(url: string): Promise<RobotsText> {
    const userAgent = this.#agentForRobots(url);
    let at = url;
    for (let redirects = 0; redirects <= MAX_ROBOTS_REDIRECTS; redirects += 1) {
      using _turn = await this.#turnForRedirect(url, at);
      const get = () => this.#fetcher.get(at, MAX_ROBOTS_BYTES, this.#signal, { userAgent });
      await using page = await withSecondTry(get, this.#config.delayMs, this.#signal).catch((error: unknown) => {
        if (this.#config.site === undefined || redirects === 0 || !failureOf(error).isRefused) throw error;
        return undefined;
      });
      if (page === undefined) return { url, status: 200, text: onlyStartPage(this.#config) };
      checkRobotsResponse(page);
      // The rules must be obeyed even if robots.txt itself was taken down.
      if (!this.#isSkipped(at)) await this.#records.record(page);
      const moved = redirection(page);
      const { status } = page;
      if (moved === undefined) {
        return { url: at, status, text: (await decodedBody(page, MAX_ROBOTS_BYTES)).toString() };
      }
      if (!mayRequest(moved, "link", this.#isLoggedIn(moved)) || this.#isSkipped(moved)) break;
      at = moved;
    }
    return { url: at, status: 404, text: "" };
  }
}

function checkRobotsResponse(page: TriedPage): void {
  if (page.status >= 500 || page.status === 429) throw busy(page);
  const isPart = page.isCut && page.body.size < MAX_ROBOTS_BYTES && page.isAllThereIs !== true;
  if (isPart && page.status < 300) throw new CrawlError("ROBOTS_TRUNCATED", { url: page.url });
}

/**
 * The rules for a site whose robots.txt redirects to an address that the crawl may not reach. The site has probably moved
 * within a private network, and only its start page can say where to.
 */
function onlyStartPage(config: CrawlTask): string {
  const allowed = firstSeedUrls(config).map((seed) => `Allow: ${seed.slice(new URL(seed).origin.length)}$`);
  return ["User-agent: *", ...allowed, "Disallow: /"].join("\n");
}

interface Turn {
  readonly host: string;
  readonly pauseMs: number;
}

interface Exclusions {
  readonly patterns: readonly string[];
  readonly matches: (url: string) => boolean;
}

const exclusionsOf = (patterns: readonly string[]): Exclusions => ({ patterns, matches: urlMatcher(patterns) });
