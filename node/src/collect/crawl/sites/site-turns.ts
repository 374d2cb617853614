/**
 * A campaign can crawl a site in turns, each with a budget of pages, bytes and time. This counts what each site has used, and
 * pauses the site when its budget is spent. Runs in the crawl thread.
 */
import type { OrderedSites } from "../frontier/ordered-sites.ts";
import type { QueuedTarget } from "../frontier/targets.ts";
import type { SiteTask } from "./site-orders.ts";

interface LeftOfTurn {
  /** Identifies the order (the instruction to crawl the site) that granted this budget. Another key grants a new budget. */
  readonly key: string;
  readonly untilMs: number;
  pages: number;
  bytes: number;
  /**
   * Whether the site has had a request in this turn. It always gets at least one, even if the turn's time has already run out.
   */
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

  /**
   * Takes the current orders, each of which names a site to crawl and its budget (`turn`). A site with an unchanged order keeps
   * what is left of its budget. A new or changed order starts with the full budget.
   */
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
   * Checks whether the site of the URL `target` has spent its budget for this turn. If so, the URL and the site's queued pages
   * are set aside until its next turn. Queued resources, such as images, are set aside only if the time or the bytes are used
   * up.
   *
   * @returns whether `target` was set aside, and must not be fetched now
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
