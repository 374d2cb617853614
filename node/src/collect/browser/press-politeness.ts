/** Applies robots.txt and the crawl's delay to the pages and data that the presses on one page request. */
import { setTimeout as delay } from "node:timers/promises";
import type { SiteRules } from "../crawl/robots/robots.ts";
import type { SiteRequest } from "../safety/read-requests.ts";
import { isNavigation } from "../safety/request-rule.ts";
import type { BudgetClock } from "./budget-clock.ts";
import { isData, isPicture } from "./request-names.ts";

export interface CrawlPoliteness {
  readonly rules: Pick<SiteRules, "known" | "fetch">;
  readonly delayMs: number;
  /** As `HostThrottle.claim`. */
  readonly claim: (host: string, delayMs: number) => number;
  /** False once the crawl has reached its time limit. */
  readonly hasTime: () => boolean;
}

export type Admission = "admitted" | "disallowed" | "out-of-time";

/** For one page. Scripts can send requests faster than the delay lets them pass, and without end. */
const MAX_WAITING_MS = 10 * 60_000;
const PAGE_OR_DATA = /^(?:empty|document|i?frame|embed|object|json)$/;

/** Browsers send `Sec-Fetch-Dest` only over HTTPS, and scripts also fetch images and code. */
export function asksForPageOrData(request: SiteRequest): boolean {
  const { "sec-fetch-dest": destination = "empty", accept = "" } = request.headers;
  if (isNavigation(request)) return true;
  if (!PAGE_OR_DATA.test(destination) || /^(?:image\/|text\/css)/.test(accept)) return false;
  return isData(request.url) && !isPicture(request.url);
}

export class PressPoliteness {
  readonly #crawl: CrawlPoliteness;
  readonly #clock: BudgetClock;
  /** The last request in the line of each host. */
  readonly #lines = new Map<string, Promise<unknown>>();
  /** By origin, with failures, so that a broken robots.txt is requested once for the page. */
  readonly #fetchedRules = new Map<string, ReturnType<SiteRules["fetch"]>>();
  #maxStoppedMs: number;

  /** @param budget - the factor of the page */
  constructor(crawl: CrawlPoliteness, clock: BudgetClock, budget: number) {
    this.#crawl = crawl;
    this.#clock = clock;
    this.#maxStoppedMs = clock.stoppedMs + MAX_WAITING_MS * budget;
  }

  /** As far as the rules of its site are known. */
  isDisallowed(url: string): boolean {
    return this.#crawl.rules.known(url)?.allows(url) === false;
  }

  /** Waits until the request may be sent. @throws if its robots.txt cannot be read, or the signal aborts */
  async admit(url: string, signal: AbortSignal): Promise<Admission> {
    const { host } = new URL(url);
    const rules = this.#crawl.rules.known(url) ?? (await this.#fetchRules(url));
    if (!rules.allows(url)) return "disallowed";
    using _waiting = this.#clock.stop();
    const wait = () => this.#waitForTurn(host, Math.max(this.#crawl.delayMs, rules.delayMs), signal);
    const turn = Promise.resolve(this.#lines.get(host)).then(wait, wait);
    this.#lines.set(host, turn);
    return await turn;
  }

  /** The page is left, so its requests wait no longer. */
  end(): void {
    this.#maxStoppedMs = 0;
  }

  #fetchRules(url: string): ReturnType<SiteRules["fetch"]> {
    const { origin, host } = new URL(url);
    const { rules, claim } = this.#crawl;
    // The delay also applies after this request.
    const fetched = this.#fetchedRules.get(origin) ?? rules.fetch(url).finally(() => claim(host, 0));
    this.#fetchedRules.set(origin, fetched);
    return fetched;
  }

  async #waitForTurn(host: string, delayMs: number, signal: AbortSignal): Promise<Admission> {
    const { claim, hasTime } = this.#crawl;
    for (let leftMs = claim(host, delayMs); leftMs > 0; leftMs = claim(host, delayMs)) {
      if (this.#clock.stoppedMs + leftMs > this.#maxStoppedMs || !hasTime()) return "out-of-time";
      await delay(leftMs, undefined, { signal });
    }
    return "admitted";
  }
}
