/** Follows the sites of a campaign's run, and decides when its file is finished. Runs in the crawl thread. */
import type { OrderedSites } from "../frontier/ordered-sites.ts";
import type { SiteProgress, SiteTask } from "./site-orders.ts";

/** Sites that end soon after each other share a file. In between, a site waits for a tenth of the run's age. */
const FILE_WAIT_MS = { idle: 1_000, least: 5_000, most: 5 * 60_000 };
const MAX_STORING = 500;
/** The totals of a site take longer to compute the more URLs it has. */
const URLS_PER_REFRESH_MS = 10;
const MIN_REFRESH_MS = 1_000;

interface KnownTotals {
  readonly key: string;
  readonly totals: ReturnType<OrderedSites["totalsOf"]>;
  readonly isFinal: boolean;
  readonly untilMs: number;
}

export interface RunFacts {
  readonly nowMs: number;
  readonly hasReachedLimit: boolean;
  /** It accepts no more orders, so a site with a new one ends as interrupted. */
  readonly isClosed: boolean;
  /** Names of the finished files that are not in the archive. */
  readonly pendingFiles: ReadonlySet<string>;
}

export class CampaignRun {
  readonly #sites: OrderedSites;
  #known = new Map<string, KnownTotals>();
  #last: readonly SiteProgress[] = [];
  /** Since when a site has been waiting for the open file, and since when no site has been fetched. */
  #storingSinceMs: number | undefined;
  #idleSinceMs: number | undefined;

  constructor(sites: OrderedSites) {
    this.#sites = sites;
  }

  /** URLs have returned to the queue, or another run has begun. */
  forget(): void {
    this.#known.clear();
  }

  progress(orders: readonly SiteTask[], facts: RunFacts): readonly SiteProgress[] {
    const before = this.#known;
    this.#known = new Map();
    const accepted = orders.filter((order) => facts.isClosed || this.#sites.has(order));
    this.#last = accepted.map((order) => this.#progressOf(order, before.get(order.site), facts));
    const has = (wanted: SiteProgress["state"]) => this.#last.some(({ state }) => state === wanted);
    // If the clock is set back, the wait begins again instead of growing by that time.
    const since = (earlierMs = facts.nowMs) => Math.min(earlierMs, facts.nowMs);
    this.#storingSinceMs = has("storing") ? since(this.#storingSinceMs) : undefined;
    this.#idleSinceMs = has("crawling") ? undefined : since(this.#idleSinceMs);
    return this.#last;
  }

  /**
   * Whether the open file is to be finished now. If so, the wait for the next one begins.
   *
   * @param ageMs - for how long the run has been running
   */
  takeFileDue(nowMs: number, ageMs: number): boolean {
    if (this.#storingSinceMs === undefined) return false;
    const { idle, least, most } = FILE_WAIT_MS;
    const isDue =
      nowMs - (this.#idleSinceMs ?? nowMs) >= idle ||
      nowMs - this.#storingSinceMs >= Math.min(most, Math.max(least, ageMs / 10)) ||
      this.#awaitingFile() >= MAX_STORING;
    if (isDue) this.#storingSinceMs = undefined;
    return isDue;
  }

  #awaitingFile(): number {
    const storing = this.#last.filter(({ state }) => state === "storing");
    if (storing.length < MAX_STORING) return 0;
    return storing.filter(({ site }) => this.#sites.filesOf(site).some(({ content }) => content === undefined)).length;
  }

  #progressOf(order: SiteTask, before: KnownTotals | undefined, facts: RunFacts): SiteProgress {
    const { site, attempt, turn } = order;
    const known = this.#currentTotals(order, before, facts);
    if (!facts.isClosed) this.#known.set(site, known);
    const { result, urls: _urls, ...totals } = known.totals;
    const open = { site, attempt, ...totals, files: [] };
    if (!known.isFinal) return { ...open, state: "crawling" };
    // Another site may take over its last deferred resource. The next order then renews the totals.
    const isResting = turn !== undefined && result === "interrupted" && !facts.hasReachedLimit;
    if (isResting && turn.handsOver !== true) return { ...open, state: "resting", turn: turn.number };
    const files = this.#sites.filesOf(site);
    const stored = files.flatMap(({ name, content }) => (facts.pendingFiles.has(name) ? [] : (content ?? [])));
    if (stored.length < files.length) return { ...open, state: "storing" };
    if (isResting) return { ...open, state: "resting", turn: turn.number, files: stored };
    return { ...open, state: "ended", result: this.#sites.has(order) ? result : "interrupted", files: stored };
  }

  #currentTotals({ site, key }: SiteTask, before: KnownTotals | undefined, facts: RunFacts): KnownTotals {
    const isFinal = facts.hasReachedLimit || !this.#sites.hasUrls(site, "waiting", "running");
    const isCurrent = before?.key === key && before.isFinal === isFinal && (isFinal || facts.nowMs < before.untilMs);
    return isCurrent && !facts.isClosed ? before : this.#totals(site, key, isFinal, facts.nowMs);
  }

  #totals(site: string, key: string, isFinal: boolean, nowMs: number): KnownTotals {
    const totals = this.#sites.totalsOf(site);
    return { key, totals, isFinal, untilMs: nowMs + Math.max(MIN_REFRESH_MS, totals.urls / URLS_PER_REFRESH_MS) };
  }
}
