/**
 * Decides from which host a crawl fetches next, and which kind of URL: a start page, a resource such as an image, or another
 * URL. Hosts and seeds (start URLs) take turns, so that one seed cannot use up the crawl's limits before the others have begun.
 */
import type { CrawlConfig } from "../../../contract/settings/crawls.ts";
import type { Frontier } from "../frontier/frontier.ts";
import type { Stage } from "../frontier/queue-order.ts";
import type { QueuedTarget } from "../frontier/targets.ts";

/**
 * Start pages are normally fetched before all other URLs. While more than this many are queued, every second request goes to a
 * resource, such as an image, because resources would otherwise be fetched hours after their pages.
 */
const LONG_LIST = 1_000;
/**
 * Counting the queued start pages is slow if there are many, so a count is reused: once for every 100 pages that it found. For
 * example, a count of 5,000 serves the next 50 choices of a host.
 */
const STARTS_PER_REUSE = 100;

const LANES = ["start", "resources", "others"] as const;
type Lane = (typeof LANES)[number];
const laneOf = (stage: Stage): Lane => (stage === "start" || stage === "resources" ? stage : "others");

export interface HostTurn {
  readonly host: string;
  readonly lane: Lane;
}

export class HostRotation {
  readonly #frontier: Frontier;
  readonly #limits: CrawlConfig["limits"];
  /** For each kind of URL (lane), the hosts that may have such URLs queued. The host that is served next comes first. */
  readonly #hosts: Record<Lane, Set<string>> = { start: new Set(), resources: new Set(), others: new Set() };
  #stages: Partial<Record<Lane, Stage[]>> = {};
  #openStarts = { count: 0, reuses: 0 };
  #lastLane: Lane | undefined;

  constructor(frontier: Frontier, limits: CrawlConfig["limits"]) {
    this.#frontier = frontier;
    this.#limits = limits;
  }

  get isEmpty(): boolean {
    return LANES.every((lane) => this.#hosts[lane].size === 0);
  }

  /** The shortest wait of any host, or 0 if one waits no longer than `leastMs`. Infinite without hosts. */
  shortestWaitMs(waitMsOf: (host: string) => number, leastMs: number): number {
    let shortestMs = Number.POSITIVE_INFINITY;
    for (const lane of LANES) {
      for (const host of this.#hosts[lane]) {
        shortestMs = Math.min(shortestMs, waitMsOf(host));
        if (shortestMs <= leastMs) return 0;
      }
    }
    return shortestMs;
  }

  /**
   * Rebuilds the lists of hosts from the crawl's queue. From now on, only URLs of the given `stages` are fetched. A stage is a
   * class of queued URLs, such as start pages, resources or ordinary pages.
   */
  load(stages: readonly Stage[]): void {
    this.#stages = Object.groupBy(stages, laneOf);
    for (const lane of LANES) this.#hosts[lane].clear();
    for (const host of this.#frontier.hosts) {
      for (const lane of LANES) if (this.#hasUrls({ host, lane })) this.#hosts[lane].add(host);
    }
  }

  /** Puts a host at the end of the hosts that wait for their turn. A host that is already waiting keeps its place. */
  add(host: string): void {
    for (const lane of LANES) if (lane in this.#stages) this.#hosts[lane].add(host);
  }

  /**
   * Removes hosts without queued URLs until one with URLs is found, so that `isEmpty` is correct afterwards. Otherwise such a
   * host is removed only when its turn comes.
   */
  dropFinished(): void {
    for (const lane of LANES) {
      for (const host of this.#hosts[lane]) {
        if (this.#hasUrls({ host, lane })) return;
        this.#hosts[lane].delete(host);
      }
    }
  }

  /**
   * Chooses the host and the kind of URL for the next request, or `undefined` if no host is ready for one.
   *
   * @param running - the number of requests in progress
   */
  next(isReady: (host: string) => boolean, running: number): HostTurn | undefined {
    // This runs ten times a second, possibly with thousands of hosts, so the sets are not copied.
    for (const lane of this.#openLanes(running)) {
      for (const host of this.#hosts[lane]) {
        if (!isReady(host)) continue;
        if (this.#hasUrls({ host, lane })) return { host, lane };
        this.#hosts[lane].delete(host);
      }
    }
    return undefined;
  }

  take({ host, lane }: HostTurn): QueuedTarget | undefined {
    return this.#frontier.take(host, this.#stages[lane] ?? []);
  }

  /**
   * Ends a turn after `target` was taken from the queue. Its host now waits behind all other hosts, and within that host, the
   * start URL that led to `target` waits behind the other start URLs.
   */
  pass({ host, lane }: HostTurn, target: QueuedTarget): void {
    this.#hosts[lane].delete(host);
    this.#hosts[lane].add(host);
    this.#lastLane = lane;
    this.#frontier.order.passTurn(target);
  }

  #hasUrls({ host, lane }: HostTurn): boolean {
    return this.#frontier.has(host, this.#stages[lane] ?? []);
  }

  /**
   * The kinds of URL (lanes) that may be fetched next, the preferred one first. Each start page that is not fetched yet, as on
   * a slow host, has one page of the crawl's page limit reserved, and an equal share of its byte limit. A lane is left out if
   * fetching from it would use up that reserve.
   */
  #openLanes(running: number): readonly Lane[] {
    const starts = "start" in this.#stages ? this.#countOpenStarts() : 0;
    if (starts === 0) return LANES;
    const { visited = 0, limitedBytes = 0, seeds = starts } = this.#frontier.run ?? {};
    const { pages, bytes } = this.#limits;
    const expectedBytes = (limitedBytes / Math.max(1, visited)) * (running + 1);
    if (limitedBytes + expectedBytes + (bytes / seeds) * starts >= bytes) return ["start"];
    const isResourceDue = starts > LONG_LIST && this.#lastLane === "start";
    const first: readonly Lane[] = isResourceDue ? ["resources", "start"] : ["start", "resources"];
    return visited + running + starts >= pages ? first : [...first, "others"];
  }

  #countOpenStarts(): number {
    this.#openStarts.reuses -= 1;
    if (this.#openStarts.reuses < 0) {
      const count = this.#frontier.order.countOpenStarts();
      this.#openStarts = { count, reuses: Math.floor(count / STARTS_PER_REUSE) };
    }
    return this.#openStarts.count;
  }
}
