/**
 * Decides which host of a run is fetched from next, and whether for a start page, a resource or another URL. The turns keep
 * one seed from using up the run's limits before the others have begun.
 */
import type { CrawlConfig } from "../../../contract/settings/crawls.ts";
import type { Frontier } from "../frontier/frontier.ts";
import type { Stage } from "../frontier/queue-order.ts";
import type { QueuedTarget } from "../frontier/targets.ts";

/**
 * Start pages normally go first. While more than this many wait, resources get every other turn, because they would
 * otherwise be fetched hours after their pages.
 */
const LONG_LIST = 1_000;
/**
 * Counting the waiting start pages is slow for long lists. So a count is reused for one further turn per this many start
 * pages.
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
  /** The hosts that may have queued URLs, in the order of their turns. */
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

  /** Reads the hosts from the queue. Only URLs of these stages are taken from now on. */
  load(stages: readonly Stage[]): void {
    this.#stages = Object.groupBy(stages, laneOf);
    for (const lane of LANES) this.#hosts[lane].clear();
    for (const host of this.#frontier.hosts) {
      for (const lane of LANES) if (this.#hasUrls({ host, lane })) this.#hosts[lane].add(host);
    }
  }

  /** A host that already waits keeps its place. */
  add(host: string): void {
    for (const lane of LANES) if (lane in this.#stages) this.#hosts[lane].add(host);
  }

  /** Makes `isEmpty` exact without waiting for the turns of hosts that have nothing left. */
  dropFinished(): void {
    for (const lane of LANES) {
      for (const host of this.#hosts[lane]) {
        if (this.#hasUrls({ host, lane })) return;
        this.#hosts[lane].delete(host);
      }
    }
  }

  /** @param running - the number of requests in progress */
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

  /** Puts the host behind the other hosts, and the target's seed behind the other seeds of that host. */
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
   * The lanes that may have the next turn, in order. Each seed that still waits for a slow or busy host has one page of the
   * limit reserved, and an equal share of the bytes.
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
