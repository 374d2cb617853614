/**
 * Checks crawled pages one at a time while no crawl runs: their missing resources and, for browser crawls, which requests
 * of the replayed page fail and how it differs from the recorded screenshot and text.
 */

import { mkdir, rm } from "node:fs/promises";
import { join } from "node:path";
import { buffer } from "node:stream/consumers";
import type {
  ArchiveServices,
  CaptureListService,
  FileCaptureService,
  IntakeService,
  ListedCapture,
  RawCaptureService,
} from "../../../archive/archive.ts";
import type { MissingResourceService } from "../../../archive/services/missing-resources.ts";
import { localView } from "../../../archive/services/view.ts";
import type { BrowserLimit, BrowserPermit } from "../../../collect/browser/browser-limit.ts";
import { stepsFor } from "../../../collect/browser/page-steps.ts";
import { messageOf } from "../../../contract/coded-error.ts";
import type { NodeConfig } from "../../../contract/config/config-schema.ts";
import type { ReplayMode } from "../../../contract/config/replay-mode.ts";
import type { CrawlSteps } from "../../../contract/settings/crawls.ts";
import { routeOf, withoutRoute } from "../../../model/captures/page-route.ts";
import { epochSecondsOf } from "../../../model/captures/timestamp.ts";
import { dataFiles } from "../../../platform/config/data-files.ts";
import { anySignal } from "../../../platform/lifecycle/any-signal.ts";
import type { Component } from "../../../platform/lifecycle/component.ts";
import { repeatAfterPause } from "../../../platform/lifecycle/pauses.ts";
import type { Logger } from "../../../platform/observability/logging.ts";
import { background, type Timer } from "../../../platform/scheduling/background.ts";
import { Scheduler } from "../../../platform/scheduling/scheduler.ts";
import { WorkerCalls } from "../../../platform/threads/worker-calls.ts";
import type { CompareCalls, ReplaySource } from "./compare-calls.ts";
import { type CheckedPage, type Comparison, ComparisonStore, type WaitingPage } from "./comparison-store.ts";
import { FailedRequests, type Lookup, MAX_FAILED_REQUESTS, type ObservedRequest } from "./failed-requests.ts";
import { MAX_SCREENSHOT_DELAY_SECONDS, type PageRef, pageKey } from "./page-ref.ts";
import { stepVerdicts } from "./step-verdicts.ts";

export type { Comparison };

/** Serves only the archived sites of one collection to the comparison browser. */
export interface OpenReplay extends ReplaySource, AsyncDisposable {
  /**
   * Lets the browser see the collection of this page only, and reports its lookups until the next call.
   *
   * @returns the mode that readers get for the page, and its address in that mode
   */
  readonly show: (
    page: PageRef,
    observe: (lookup: Lookup) => void,
  ) => { readonly mode: ReplayMode; readonly shownAt: string };
}

export interface ComparisonsParts {
  readonly config: NodeConfig;
  readonly services: Pick<ArchiveServices, "collectionList" | "withdrawals"> & {
    readonly captures: RawCaptureService;
    readonly captureLists: CaptureListService;
    readonly missingResources: MissingResourceService;
    readonly fileCaptures: FileCaptureService;
  };
  readonly openReplay: () => Promise<OpenReplay>;
  readonly browsers: BrowserLimit;
  readonly isCrawling: () => Promise<boolean>;
  /** Those that the crawl or campaign of a page has now. */
  readonly stepsOf: (page: CheckedPage) => CrawlSteps | undefined;
  readonly logger: Pick<Logger, "warn">;
}

/** Crawl files are named after the crawl and their start time. */
const CRAWL_FILE_NAME = /^(.+)-\d{17}\.warc\.gz$/;
/** Yields to other work. */
const PAUSE_MS = 20;
const MAX_WAITING = 10_000;
const BUSY_MS = 5_000;
const POLL_MS = 200;
/** Includes starting the browser. The thread has its own shorter limits. */
const PAGE_MS = 300_000;
const MAX_SCREENSHOT_BYTES = 32 * 1024 ** 2;
/** Checks run at a low priority, so on a busy machine a sound page can run out of time. */
const RETRY = { everyMs: 60 * 60_000, attempts: 3 };
const SWEEP_MS = 60_000;
const HEAP_MB = 512;

/** Type of a capture whose payload is that of an earlier one. */
const REVISIT = "warc/revisit";
/** Prefix of a screenshot's URL, followed by the page's URL. */
const SCREENSHOT_PREFIX = "urn:view:";

interface CrawledFile {
  readonly collection: string;
  readonly filename: string | undefined;
  readonly hash: string;
}

interface ComparingParts {
  readonly thread: WorkerCalls<CompareCalls>;
  readonly replay: OpenReplay;
  readonly browser: () => BrowserPermit | undefined;
  /** A pause has interrupted the previous attempt, so the controls that it tried are tried again. */
  readonly isRepeated: boolean;
}

interface Recorded {
  readonly body: Buffer;
  /** The fragment that selected the view, or an empty string. */
  readonly route: string;
}

interface Opening {
  readonly page: CheckedPage;
  readonly picture: Recorded | undefined;
  readonly isThorough: boolean;
  readonly permit: BrowserPermit;
}

interface Opened extends Pick<Comparison, "mode" | "difference" | "steps" | "trouble"> {
  readonly preview?: Uint8Array;
  readonly requests: readonly ObservedRequest[];
}

const NOT_OPENED: Opened = { requests: [] };

export class Comparisons implements Component {
  readonly name = "comparisons";
  readonly #parts: ComparisonsParts;
  readonly #store: ComparisonStore;
  readonly #lifetime = new AbortController();
  /** By key, in queue order. */
  #waiting = new Map<string, WaitingPage>();
  #retries: Timer | undefined;
  #working: Promise<void> | undefined;
  #timer: NodeJS.Timeout | undefined;
  /** The last withdrawal of a file that was applied to the results, by collection. */
  readonly #swept = new Map<string, string>();
  readonly #sweeps = new Scheduler({
    schedule: {},
    run: (signal) => this.#sweep(signal).then(() => SWEEP_MS),
    onError: (err) => {
      this.#parts.logger.warn({ err }, "could not remove the comparisons of withdrawn pages");
      return SWEEP_MS;
    },
  });

  constructor(parts: ComparisonsParts) {
    this.#parts = parts;
    this.#store = new ComparisonStore(dataFiles(parts.config.dataDir).comparisons);
  }

  async start(): Promise<void> {
    const left = await this.#store.takeWaiting();
    this.#waiting = new Map(left.map((page) => [pageKey(page), page]));
    if (left.length > 0) this.#workSoon(BUSY_MS);
    const failed = (err: unknown) => this.#parts.logger.warn({ err }, "could not repeat the checks that failed");
    this.#retries = background.every(RETRY.everyMs, () => void this.#queueFailed().catch(failed), { ref: false });
    this.#sweeps.runNow();
    this.#sweeps.start();
  }

  async stop(): Promise<void> {
    this.#lifetime.abort(new DOMException("the node is stopping", "AbortError"));
    clearTimeout(this.#timer);
    this.#retries?.cancel();
    await Promise.all([this.#working, this.#sweeps.stop()]);
    if (this.#waiting.size > 0) await this.#store.keepWaiting([...this.#waiting.values()]);
  }

  /** Wraps the intake so that it also reports the pages in each file. */
  watching(intake: IntakeService): IntakeService {
    return {
      ...intake,
      take: async (file, request) => {
        const receipt = await intake.take(file, request);
        this.#queuePagesOf({ ...request, hash: receipt.hash }).catch((error: unknown) => {
          if (!this.#lifetime.signal.aborted)
            this.#parts.logger.warn({ err: error }, "could not queue the pages of a crawl for comparison");
        });
        return receipt;
      },
    };
  }

  /** Those that differ most first. @param crawl - absent: of all crawls */
  async list(collections: readonly string[], crawl?: string): Promise<readonly Comparison[]> {
    const all = await this.#store.all();
    return all
      .filter((one) => collections.includes(one.collection) && (crawl === undefined || one.crawl === crawl))
      .sort((a, b) => rankOf(b) - rankOf(a) || b.missing - a.missing);
  }

  of(page: PageRef): Promise<Comparison | undefined> {
    return this.#store.of(page);
  }

  /** Returns the pages that the archive still shows, and removes the results of the others. */
  async held<P extends { readonly page: PageRef }>(pages: readonly P[], signal: AbortSignal): Promise<readonly P[]> {
    const { captureLists } = this.#parts.services;
    const all = pages.map(({ page }) => page);
    const held = new Set<PageRef>();
    for (const [collection, own] of Map.groupBy(all, (page) => page.collection))
      for (const page of await captureLists.shownAt(collection, own, signal)) held.add(page);
    for (const page of all.filter((one) => !held.has(one))) {
      // Replay also finds a page under a similar URL.
      const found = await captureLists.best(localView(page.collection), page.url, page.timestamp, signal);
      if (found?.timestamp === page.timestamp) held.add(page);
    }
    await this.#store.remove(all.filter((page) => !held.has(page)));
    return pages.filter(({ page }) => held.has(page));
  }

  /** For the erasure of a page, which any other may have shown as an image or in a frame. */
  async removePictures(collection: string, signal: AbortSignal): Promise<void> {
    await this.#sweep(signal);
    if (this.#store.exists) await this.#store.removePreviews(collection);
  }

  /** A result has a screenshot of its page, which must not outlast the page's file. */
  async #sweep(signal: AbortSignal): Promise<void> {
    if (!this.#store.exists) return;
    const { collectionList, withdrawals } = this.#parts.services;
    for (const [collection, results] of Map.groupBy(await this.#store.all(), (page) => page.collection)) {
      const last = await withdrawals.lastIn(collection, signal);
      if (last === undefined || last === this.#swept.get(collection)) continue;
      const pages = results.map((page) => ({ page }));
      if (collectionList.all().some(({ name }) => name === collection)) await this.held(pages, signal);
      else await this.#store.remove(results);
      this.#swept.set(collection, last);
    }
  }

  /** The crawl's screenshot (PNG) and the replayed page (JPEG). */
  async pictures(page: PageRef, signal: AbortSignal) {
    const checked = (await this.#store.of(page)) ?? page;
    const recorded = (await this.#recorded(checked, "view", signal))?.body;
    const replayed = await this.#store.preview(page);
    return { ...(recorded && { recorded }), ...(replayed && { replayed }) };
  }

  /** What pages reference, and what they requested when they were last opened in the browser. */
  readonly missingResources: MissingResourceService = {
    of: async (view, page, signal) => {
      const { captureLists, missingResources } = this.#parts.services;
      const held = await captureLists.best(view, page.url, page.timestamp, signal);
      const requests = held ? await this.#store.requests({ ...held, collection: view.name }) : [];
      const found = await missingResources.of(view, { ...page, requests }, signal);
      return found && { ...found, isCut: found.isCut || requests.length >= MAX_FAILED_REQUESTS };
    },
  };

  /** What a page requested in vain when it was last opened in the browser. */
  requestsOf(page: PageRef): Promise<readonly ObservedRequest[]> {
    return this.#store.requests(page);
  }

  /** Moves a page to the front of the queue. It is opened in the browser even if its crawl used none. */
  async compare(page: PageRef): Promise<void> {
    await this.#queueFirst(page, true);
  }

  /**
   * Repeats the check of a page whose resources have changed. If it runs in the browser, this waits for it as long as
   * it makes progress, since scripts that were missing may request more.
   */
  async checkAgain(page: PageRef, signal: AbortSignal): Promise<void> {
    const wasOpened = (await this.#store.of(page))?.mode !== undefined;
    await this.#queueFirst(page, wasOpened);
    const endMs = performance.now() + PAGE_MS;
    while (wasOpened && this.isWaiting(page) && performance.now() < endMs && !(await this.#parts.isCrawling())) {
      await background.pause(POLL_MS, { signal });
    }
  }

  async #queueFirst({ collection, url, timestamp }: PageRef, isThorough: boolean): Promise<void> {
    const page = { collection, url, timestamp };
    const waiting = this.#waiting.get(pageKey(page));
    const { crawl, viewedAt } = (await this.#store.of(page)) ?? waiting ?? {};
    const first = { ...page, crawl, viewedAt, isThorough: isThorough || waiting?.isThorough === true };
    this.#waiting.delete(pageKey(page));
    this.#waiting = new Map([[pageKey(page), first], ...this.#waiting]);
    this.#workSoon(0);
  }

  isWaiting(page: PageRef): boolean {
    return this.#waiting.has(pageKey(page));
  }

  async #queuePagesOf({ collection, filename = "", hash }: CrawledFile): Promise<void> {
    const crawl = CRAWL_FILE_NAME.exec(filename)?.[1];
    for await (const page of pagesIn(this.#parts.services.fileCaptures.of(collection, hash, this.#lifetime.signal))) {
      if (this.#waiting.size >= MAX_WAITING) break;
      const checked = { collection, crawl, ...page };
      this.#waiting.set(pageKey(checked), checked);
    }
    await this.#queueRecounts(collection, crawl);
    if (this.#waiting.size > 0) this.#workSoon(BUSY_MS);
  }

  /**
   * A new file may have what pages of earlier files lacked, as after a retry. Only the latest capture of each page is counted again.
   *
   * @param writer - the crawl of the file; absent for fetched resources, which the pages of any crawl may need
   */
  async #queueRecounts(collection: string, writer: string | undefined): Promise<void> {
    const results = (await this.list([collection], writer)).toSorted((a, b) => a.timestamp.localeCompare(b.timestamp));
    const latest = new Map(results.map((one) => [one.url, one]));
    for (const { url, timestamp, crawl, viewedAt, missing, mode } of latest.values()) {
      const page = { collection, url, timestamp, crawl, viewedAt };
      if (missing === 0 || this.isWaiting(page) || this.#waiting.size >= MAX_WAITING) continue;
      this.#waiting.set(pageKey(page), { ...page, isThorough: mode !== undefined, isRecount: true });
    }
  }

  async #queueFailed(): Promise<void> {
    for (const { trouble, failures = 1, mode, ...page } of await this.#store.all()) {
      if (trouble === undefined || failures >= RETRY.attempts || this.isWaiting(page)) continue;
      const { collection, url, timestamp, crawl, viewedAt } = page;
      this.#waiting.set(pageKey(page), { collection, url, timestamp, crawl, viewedAt, isThorough: mode !== undefined });
    }
    if (this.#waiting.size > 0) this.#workSoon(BUSY_MS);
  }

  #workSoon(inMs: number): void {
    if (this.#working !== undefined || this.#lifetime.signal.aborted) return;
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => {
      this.#working = this.#work()
        .catch((error: unknown) => {
          if (!this.#lifetime.signal.aborted) this.#parts.logger.warn({ err: error }, "comparisons were interrupted");
        })
        .finally(() => {
          this.#working = undefined;
          if (this.#waiting.size > 0) this.#workSoon(BUSY_MS);
        });
    }, inMs);
    this.#timer.unref();
  }

  async #work(): Promise<void> {
    const { config, openReplay, isCrawling, browsers } = this.#parts;
    if (await isCrawling()) return browsers.setWaiting("comparisons", []);
    // Not all pages need a browser, for which a pod may have to be started.
    let permit: BrowserPermit | undefined;
    const browser = (): BrowserPermit | undefined => {
      permit ??= browsers.tryAcquire("background");
      browsers.setWaiting("comparisons", permit === undefined ? ["background"] : []);
      return permit;
    };
    using _releasing = { [Symbol.dispose]: () => permit?.release() };
    // Also removes a browser profile left by a killed process.
    const folder = join(dataFiles(config.dataDir).comparisons, "browser");
    await rm(folder, { recursive: true, force: true });
    await mkdir(folder, { recursive: true });
    await using replay = await openReplay();
    const { port, headers } = replay;
    const thread = new WorkerCalls<CompareCalls>({
      url: new URL("compare.worker.ts", import.meta.url),
      name: "comparison",
      workerData: { source: { port, headers }, folder },
      resourceLimits: { maxOldGenerationSizeMb: HEAP_MB },
    });
    try {
      for (let page = this.#next(); page !== undefined; page = this.#next()) {
        if (await isCrawling()) return;
        const compare = (isRepeated: boolean) => this.#comparePage(page, { thread, replay, browser, isRepeated });
        if (!(await repeatAfterPause(compare))) return;
        browsers.setWaiting("comparisons", []);
        // It may have been queued again meanwhile.
        if (this.#waiting.get(pageKey(page)) === page) this.#waiting.delete(pageKey(page));
        await background.pause(PAUSE_MS, { signal: this.#lifetime.signal });
      }
    } finally {
      const hasBegun = (await thread.usage()) !== undefined;
      if (hasBegun) await thread.call("end", undefined as never, AbortSignal.timeout(PAGE_MS)).catch(() => undefined);
      await thread.close();
    }
  }

  #next(): WaitingPage | undefined {
    const [next] = this.#waiting.values();
    return next;
  }

  /** @returns false if the page has to wait for a browser */
  async #comparePage(waiting: WaitingPage, parts: ComparingParts): Promise<boolean> {
    const { isThorough: _, isRecount, ...page } = waiting;
    const signal = anySignal([this.#lifetime.signal, AbortSignal.timeout(PAGE_MS)]);
    try {
      const before = isRecount ? await this.#store.of(page) : undefined;
      const now = before && (await this.missingResources.of(localView(page.collection), page, signal));
      if (before !== undefined && now?.missing.length === before.missing) return true;
      return await this.#check(waiting, parts, signal);
    } catch (error) {
      this.#lifetime.signal.throwIfAborted();
      if (isRecount) this.#parts.logger.warn({ err: error }, "could not count the missing resources of a page again");
      else
        await this.#store.add({ ...page, missing: 0, comparedAt: new Date().toISOString(), trouble: messageOf(error) });
      return true;
    }
  }

  async #check({ isThorough = false, isRecount, ...page }: WaitingPage, parts: ComparingParts, signal: AbortSignal) {
    const about = { ...page, comparedAt: new Date().toISOString() };
    const picture = await this.#recorded(page, "view", signal);
    const needsBrowser = picture !== undefined || isThorough;
    const permit = needsBrowser ? parts.browser() : undefined;
    if (needsBrowser && permit === undefined) return false;
    const { preview, requests, ...seen } =
      permit === undefined ? NOT_OPENED : await this.#open({ page, picture, isThorough, permit }, parts, signal);
    if (isRecount && seen.trouble !== undefined) throw new Error(seen.trouble);
    const found = await this.#parts.services.missingResources.of(
      localView(page.collection),
      { ...page, requests },
      signal,
    );
    if (found === undefined) {
      await this.#store.remove([page]);
      return true;
    }
    const requested = permit && found.missing.filter(({ isRequested }) => isRequested).length;
    await this.#store.add({ ...about, ...seen, missing: found.missing.length, requested }, { preview, requests });
    return true;
  }

  /** The failed requests are also returned for a page that does not render: they may be the reason. */
  async #open(
    { page, picture, isThorough, permit }: Opening,
    { thread, replay, isRepeated }: ComparingParts,
    signal: AbortSignal,
  ): Promise<Opened> {
    const failed = new FailedRequests();
    const url = page.url + (picture?.route ?? "");
    // Without a screenshot, the crawl has not opened it as a page.
    const steps = picture === undefined ? [] : stepsFor(url, this.#parts.stepsOf(page));
    const { mode, shownAt } = replay.show({ ...page, url }, failed.observe);
    const text = picture && (await this.#recorded(page, "text", signal))?.body.toString();
    const recorded = picture && { picture: picture.body, text: text ?? "" };
    const { origin } = new URL(page.url);
    const shown = { shownAt, mode, isThorough: isThorough || isRepeated, collection: page.collection, origin };
    try {
      const compared = await thread.call("compare", { ...shown, steps, recorded, pod: permit.pod }, signal);
      const info = async () => (await this.#recorded(page, "pageinfo", signal))?.body.toString() ?? "";
      const verdicts = steps.length === 0 ? undefined : stepVerdicts(compared.steps, failed.steps, await info());
      return { ...compared, steps: verdicts, mode, requests: failed.all };
    } catch (error) {
      this.#lifetime.signal.throwIfAborted();
      return { trouble: messageOf(error), mode, requests: failed.all };
    }
  }

  /** What a crawl with a browser recorded of a page. */
  async #recorded(
    { collection, url, timestamp, viewedAt = timestamp }: CheckedPage,
    what: "view" | "text" | "pageinfo",
    signal: AbortSignal,
  ): Promise<Recorded | undefined> {
    const { captures } = this.#parts.services;
    const found = await captures.nearest(localView(collection), viewedAt, `urn:${what}:${url}`, signal);
    if (found === undefined) return undefined;
    await using held = found;
    const isOther = Math.abs(epochSecondsOf(held.timestamp) - epochSecondsOf(timestamp)) > MAX_SCREENSHOT_DELAY_SECONDS;
    if (isOther || (held.length ?? 0) > MAX_SCREENSHOT_BYTES) return undefined;
    return { body: await buffer(held.body), route: routeOf(held.url) };
  }
}

/** The pages among the captures of a crawl's file. One with a screenshot comes again with the time of that. */
async function* pagesIn(
  captures: AsyncIterable<ListedCapture>,
): AsyncGenerator<Pick<CheckedPage, "url" | "timestamp" | "viewedAt">, void> {
  /** By URL. Only a screenshot shows whether a revisit is a page. */
  const capturedAt = new Map<string, string>();
  for await (const { url, timestamp, mime, status } of captures) {
    const isPage = /^https?:/.test(url) && status === 200 && /html/i.test(mime);
    if (isPage || mime === REVISIT) capturedAt.set(url, timestamp);
    if (isPage) yield { url, timestamp };
    const shown = url.startsWith(SCREENSHOT_PREFIX) ? withoutRoute(url.slice(SCREENSHOT_PREFIX.length)) : "";
    const before = capturedAt.get(shown);
    if (before !== undefined) yield { url: shown, timestamp: before, viewedAt: timestamp };
  }
}

/**
 * In percent, as displayed, so that pages with equal differences are ordered by missing resources. Pages that could not
 * be rendered, or whose steps do not work, come first.
 */
function rankOf({ difference, trouble, steps }: Comparison): number {
  if (steps?.some((verdict) => verdict === "fails" || verdict === "lacks")) return 101;
  if (difference === undefined) return trouble === undefined ? 0 : 101;
  return Math.round(100 * Math.max(difference.picture ?? 0, difference.text));
}
