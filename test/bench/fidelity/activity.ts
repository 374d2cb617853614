/** Tells a page that has stopped from one that is slow, so that failures are quick and a busy machine causes none. */
import { availableParallelism, loadavg } from "node:os";
import { setTimeout as pause } from "node:timers/promises";
import type { Browser, BrowserContext, Request } from "playwright-core";

/** A page has stopped when it makes no request for this long, and uses less than this share of a processor. */
const IDLE = { ms: 8_000, share: 0.25 };
const SAMPLE_INTERVAL_MS = 1_000;

/** How many times longer than on a calm machine everything takes. */
export function slowdown(): number {
  const [load = 0] = loadavg();
  return Math.max(1, load / availableParallelism());
}

export class Activity {
  readonly #browser: Browser;
  readonly #loading = new Set<Request>();
  #lastRequestMs = 0;

  /** @param context - the only one of the browser that is in use */
  constructor(browser: Browser, context: BrowserContext) {
    this.#browser = browser;
    const end = (request: Request) => {
      this.#loading.delete(request);
      this.#lastRequestMs = performance.now();
    };
    context.on("request", (request) => {
      // Players keep their requests open. Those of a service worker belong to one of the page.
      if (request.serviceWorker() === null && request.resourceType() !== "media") this.#loading.add(request);
    });
    context.on("response", (response) => {
      // A script may never read the body.
      if (["fetch", "eventsource"].includes(response.request().resourceType())) end(response.request());
    });
    context.on("requestfinished", end).on("requestfailed", end);
  }

  get isLoading(): boolean {
    return this.#loading.size > 0;
  }

  /** Resolves when the page has stopped. @throws when the signal aborts */
  async stopped(signal: AbortSignal): Promise<void> {
    const session = await this.#browser.newBrowserCDPSession();
    const samples: { readonly atMs: number; readonly usedMs: number }[] = [];
    try {
      for (;;) {
        const { processInfo } = await session.send("SystemInfo.getProcessInfo");
        const renderers = processInfo.filter(({ type }) => type === "renderer");
        const now = { atMs: performance.now(), usedMs: renderers.reduce((sum, one) => sum + one.cpuTime * 1_000, 0) };
        const before = samples.findLast(({ atMs }) => now.atMs - atMs >= IDLE.ms);
        samples.push(now);
        if (before !== undefined && !this.isLoading && this.#lastRequestMs < before.atMs) {
          // Negative if a process has ended meanwhile.
          const share = ((now.usedMs - before.usedMs) * slowdown()) / (now.atMs - before.atMs);
          if (share >= 0 && share < IDLE.share) return;
        }
        await pause(SAMPLE_INTERVAL_MS, undefined, { signal });
      }
    } finally {
      await session.detach();
    }
  }
}
