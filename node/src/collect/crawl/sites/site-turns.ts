/** Counts what the sites of a campaign use in their turns, and ends the turns. Runs in the crawl thread. */
import type { OrderedSites } from "../frontier/ordered-sites.ts";
import type { QueuedTarget } from "../frontier/targets.ts";
import type { SiteTask } from "./site-orders.ts";

interface LeftOfTurn {
  /** The key of the order that began this turn. */
  readonly key: string;
  readonly untilMs: number;
  pages: number;
  bytes: number;
  /** Whether the turn has made a request. A turn never ends before its first one. */
  hasBegun: boolean;
}

export class SiteTurns {
  readonly #sites: OrderedSites;
  readonly #nowMs: () => number;
  #left = new Map<string | undefined, LeftOfTurn>();

  constructor(sites: OrderedSites, nowMs: () => number) {
    this.#sites = sites;
    this.#nowMs = nowMs;
  }

  /** A changed order begins a new turn. */
  follow(orders: readonly SiteTask[]): void {
    const before = this.#left;
    this.#left = new Map();
    for (const { site, key, turn } of orders) {
      if (turn === undefined) continue;
      const { pages, bytes, seconds } = turn;
      const known = before.get(site);
      const untilMs = this.#nowMs() + seconds * 1_000;
      this.#left.set(site, known?.key === key ? known : { key, untilMs, pages, bytes, hasBegun: false });
    }
  }

  /**
   * If the turn of the target's site is over, takes the site's waiting pages out of the queue, and its resources too if the
   * time or bytes are used up.
   *
   * @returns whether the turn was over
   */
  deferIfOver(target: QueuedTarget): boolean {
    const left = this.#left.get(target.site);
    if (left?.hasBegun !== true) return false;
    const withResources = left.bytes <= 0 || this.#nowMs() >= left.untilMs;
    const isOver = withResources || (left.pages <= 0 && isNewPage(target));
    if (isOver) this.#sites.defer(target, withResources);
    return isOver;
  }

  requested(target: QueuedTarget): void {
    const left = this.#left.get(target.site);
    if (left === undefined) return;
    left.hasBegun = true;
    if (isNewPage(target)) left.pages -= 1;
  }

  received(target: QueuedTarget): void {
    const left = this.#left.get(target.site);
    if (left !== undefined) left.bytes -= this.#sites.bytesOf(target);
  }
}

const isNewPage = ({ level, hops, origin }: QueuedTarget): boolean => level === 0 && hops === 0 && origin !== "sitemap";
