/** The requests that a run has open, and whether the node's budget and the run's own limits allow another. */
import { addAbortListener } from "node:events";
import type { CrawlConfig } from "../../../contract/settings/crawls.ts";
import type { BudgetShare } from "../fetch/request-budget.ts";
import type { Run } from "../frontier/frontier.ts";

/** This many may be open however close a limit is. It bounds the pages beyond a limit, and the responses that one truncates. */
const NEAR_LIMIT = 8;
/** A response is expected to be as large as an average page with its resources, and at least this large. */
const EXPECTED_BYTES = 1024 ** 2;
/** Pages wait for the few tabs of a browser after they are fetched. A campaign may have one for each site, up to `most`. */
const IN_BROWSER = { usual: 8, most: 64 };
/** A page whose site takes longer than this leaves its place in the browser to another, until it arrives. */
const SLOW_MS = 2_000;

interface RequestKind {
  readonly isPage: boolean;
  readonly isInBrowser: boolean;
  readonly hasArrived: () => boolean;
}

export class OpenRequests {
  /** How many sites a campaign works on. */
  sites = 0;
  readonly #share: BudgetShare;
  readonly #limits: CrawlConfig["limits"];
  readonly #open = new Set<Promise<void>>();
  #pages = 0;
  /** For each page, whether it has a place in the browser. */
  readonly #inBrowser = new Set<() => boolean>();
  #wake: (() => void) | undefined;
  #failure: { readonly error: unknown } | undefined;

  constructor(share: BudgetShare, limits: CrawlConfig["limits"]) {
    this.#share = share;
    this.#limits = limits;
  }

  get size(): number {
    return this.#open.size;
  }

  hasRoom({ visited, limitedBytes }: Pick<Run, "visited" | "limitedBytes">): boolean {
    const { pages, bytes } = this.#limits;
    const expectedBytes = Math.max(EXPECTED_BYTES, limitedBytes / Math.max(1, visited));
    return (
      this.#share.hasRoom() &&
      this.#pages < Math.max(NEAR_LIMIT, pages - visited) &&
      this.size < Math.max(NEAR_LIMIT, (bytes - limitedBytes) / expectedBytes) &&
      this.#inBrowser.size < IN_BROWSER.most &&
      [...this.#inBrowser].filter((hasPlace) => hasPlace()).length < Math.max(IN_BROWSER.usual, this.sites)
    );
  }

  /** Counts a request until its visit has ended. */
  add(visit: Promise<void>, { isPage, isInBrowser, hasArrived }: RequestKind): void {
    const request = this.#share.request();
    const slowAtMs = performance.now() + SLOW_MS;
    const hasPlace = () => hasArrived() || performance.now() < slowAtMs;
    if (isPage) this.#pages += 1;
    if (isPage && isInBrowser) this.#inBrowser.add(hasPlace);
    const ended = visit.finally(() => {
      request[Symbol.dispose]();
      if (isPage) this.#pages -= 1;
      this.#inBrowser.delete(hasPlace);
      this.#open.delete(ended);
      this.#wake?.();
    });
    this.#open.add(ended);
    ended.catch((error: unknown) => {
      this.#failure ??= { error };
    });
  }

  /**
   * Waits until a request ends, or for this long. `Promise.race` would leave a reaction on each slow request at each call.
   *
   * @throws what a visit has thrown; the signal's reason
   */
  async change(longestMs: number, signal: AbortSignal): Promise<void> {
    const { promise, resolve } = Promise.withResolvers<void>();
    const timer = setTimeout(resolve, longestMs);
    this.#wake = resolve;
    using _listening = addAbortListener(signal, () => resolve());
    await promise;
    clearTimeout(timer);
    signal.throwIfAborted();
    if (this.#failure !== undefined) throw this.#failure.error as Error;
  }

  async allEnded(): Promise<void> {
    await Promise.allSettled(this.#open);
  }
}
