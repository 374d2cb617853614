/** Opens pages of a crawl in one tab of a browser and reports their content after scripts have run. */

import { setTimeout as delay } from "node:timers/promises";
import type { BrowserContext, Page } from "playwright-core";
import { messageOf } from "../../contract/coded-error.ts";
import type { CrawlConfig } from "../../contract/settings/crawls.ts";
import type { BrowserSettings } from "../../model/replay/browser-settings.ts";
import type { BrowserPod } from "../../platform/config/env.ts";
import { anySignal } from "../../platform/lifecycle/any-signal.ts";
import { repeatAfterPause } from "../../platform/lifecycle/pauses.ts";
import { unlessAborted } from "../../platform/lifecycle/unless-aborted.ts";
import { CrawlError } from "../crawl/errors.ts";
import type { FetchedPage } from "../crawl/fetch/fetched-page.ts";
import type { SessionState } from "../sessions/session-state.ts";
import { BrowserContexts, type OpenContext } from "./browser-context.ts";
import type { BudgetClock } from "./budget-clock.ts";
import { OBSERVER } from "./in-page-calls.ts";
import { MAX_EXTENSION_MS } from "./page-activity.ts";
import { MAX_EXPLORATION_MS } from "./page-exploration.ts";
import { PageGaps } from "./page-gaps.ts";
import { type LoadedResource, PageRecorder, type RecorderParts } from "./page-recorder.ts";
import { PageVisit, type ShownPage, type VisitParts } from "./page-visit.ts";
import { ReadOnlyGate } from "./read-only-gate.ts";
import { requestForWord } from "./static-results.ts";
import { clearCache, emptyTab, evaluateIn, openTab } from "./tab.ts";
import { TriedControls } from "./tried-controls.ts";

/** What a reader sees of a page, and what it refers to. */
export interface RenderedPage extends Omit<ShownPage, "used"> {
  readonly loaded: readonly LoadedResource[];
  readonly gaps: PageGaps;
}

export interface OpenOptions {
  /** The fragment with which the page is opened, such as `#/ferns`. */
  readonly route?: string;
  /** Whether the crawl would fetch a link of this page. Only such links are clicked. */
  readonly mayFollow?: (url: string) => boolean;
  /** The factor for the times and numbers that may be spent on the page. Default: 1. */
  readonly budget?: number;
}

interface Attempt extends OpenOptions {
  readonly memory: Pick<VisitParts, "tried" | "restless">;
  readonly isRepeated: boolean;
  /** Without steps and controls. */
  readonly isOnlyRead?: boolean;
}

const TIMES_MS = {
  /** Until a page has been read. */
  reading: 80_000,
  /** From then on. */
  exploring: MAX_EXPLORATION_MS + 2 * MAX_EXTENSION_MS + 120_000,
  /** A tab that does not close is no longer watched for a hang. */
  leaving: 15_000,
  /** A page that is unresponsive for this long counts as hung. Scripts of large applications take seconds. */
  hanging: 10_000,
  /** Wait for a browser that was already missing for the previous page. */
  missing: 5_000,
  /** A page that no other has replaced by then is ended, so that it stops loading and computing. */
  lingering: 2_000,
};
const HEARTBEAT_MS = 1_000;

export interface PageBrowserParts extends RecorderParts {
  /** Steps to run on pages with a given URL prefix. */
  readonly steps?: CrawlConfig["steps"] | undefined;
  /** Whether the controls of pages are tried. Defaults to true. */
  readonly interact?: boolean | undefined;
  /** Addresses to which controls may send `POST` requests. */
  readonly readOnlyPosts?: readonly string[] | undefined;
  /** What the crawl has tried before. */
  readonly tried?: TriedControls;
  /** Whether pages share what the browser has cached. Defaults to true. */
  readonly hasCache?: boolean | undefined;
  /** Default: those of the machine. */
  readonly settings?: Required<BrowserSettings>;
  readonly login?: SessionState | undefined;
  readonly pod?: BrowserPod | undefined;
  /** The browser of the crawl's other tabs. Default: one of its own. */
  readonly contexts?: BrowserContexts;
}

interface Running extends OpenContext {
  readonly recorder: PageRecorder;
  readonly gate: ReadOnlyGate;
}

export class PageBrowser {
  readonly #parts: PageBrowserParts;
  readonly #hangingMs: number;
  readonly #tried: TriedControls;
  #restlessWorkers = new Set<string>();
  #running: Promise<Running> | undefined;
  #isMissing = false;
  #lingering: NodeJS.Timeout | undefined;
  #last: Promise<unknown> = Promise.resolve();

  constructor(parts: PageBrowserParts, hangingMs = TIMES_MS.hanging) {
    this.#parts = parts;
    this.#hangingMs = hangingMs;
    this.#tried = parts.tried ?? new TriedControls();
  }

  /**
   * Opens a page that was fetched and recorded. Pages are opened one at a time, so that requests can be attributed to
   * them.
   *
   * @throws {CrawlError} `BROWSER_MISSING`, `BROWSER_FAILED`; {StorageError}; the signal's reason
   */
  open(page: FetchedPage, signal: AbortSignal, options: OpenOptions = {}): Promise<RenderedPage> {
    const opened = this.#last.then(() => this.#openWithoutPause(page, options, signal));
    this.#last = opened.catch(() => undefined);
    return opened;
  }

  async close(): Promise<void> {
    clearTimeout(this.#lingering);
    const running = this.#running;
    this.#running = undefined;
    const ending = await running?.catch(() => undefined);
    if (ending === undefined) return;
    // The recorder is closed last: it forwards responses, and blocks while the browser does not read them.
    try {
      await ending.close();
    } finally {
      await ending.recorder.close();
    }
  }

  readonly #isLoggedIn = (url: string): boolean =>
    this.#parts.login !== undefined || this.#parts.headersFor(url).isSecret;

  /**
   * A pause uses up the time of controls and workers, so only the last visit decides which of them later pages skip.
   * What any visit has found is kept.
   */
  async #openWithoutPause(fetched: FetchedPage, options: OpenOptions, signal: AbortSignal): Promise<RenderedPage> {
    signal.throwIfAborted();
    clearTimeout(this.#lingering);
    // Loading the browser's library blocks this thread, which must not count as a pause of the first visit.
    await repeatAfterPause(() => this.#ready(signal));
    const visits: RenderedPage[] = [];
    let memory: Attempt["memory"] | undefined;
    try {
      const last = await repeatAfterPause(async (isRepeated) => {
        memory = { tried: this.#tried.fork(), restless: new Set(this.#restlessWorkers) };
        const visit = await this.#openAndCheckSearch(fetched, { ...options, memory, isRepeated }, signal);
        visits.push(visit);
        return visit;
      });
      return {
        ...last,
        links: [...new Set(visits.flatMap(({ links }) => links))],
        resources: [...new Set(visits.flatMap(({ resources }) => resources))],
        loaded: visits.flatMap(({ loaded }) => loaded),
      };
    } finally {
      if (memory !== undefined) {
        this.#tried.merge(memory.tried);
        this.#restlessWorkers = memory.restless;
      }
    }
  }

  async #openAndCheckSearch(fetched: FetchedPage, attempt: Attempt, signal: AbortSignal): Promise<RenderedPage> {
    const { used, ...page } = await this.#open(fetched, attempt, signal);
    const usedAt = async (url: string) => {
      try {
        return (await this.#open({ ...fetched, url }, { ...attempt, isOnlyRead: true }, signal)).used;
      } catch (error) {
        // The page itself was shown, and its search is then reported.
        if (error instanceof CrawlError) return [];
        throw error;
      }
    };
    const request = await requestForWord({ ...page, used, url: fetched.url }, attempt.memory.tried, usedAt);
    if (request !== undefined) page.gaps.addRequest("search", { ...request, headers: {}, body: undefined });
    return page;
  }

  async #open(fetched: FetchedPage, attempt: Attempt, signal: AbortSignal): Promise<RenderedPage & ShownPage> {
    signal.throwIfAborted();
    clearTimeout(this.#lingering);
    const running = await this.#ready(signal);
    const { recorder } = running;
    const gaps = new PageGaps();
    recorder.offer(fetched, gaps, attempt.budget ?? 1);
    recorder.takeLoaded();
    try {
      const shown = await this.#visit(running, fetched, { ...attempt, gaps }, signal);
      recorder.check();
      this.#lingering = setTimeout(() => this.#endPage(running), TIMES_MS.lingering).unref();
      return { ...shown, gaps, loaded: recorder.takeLoaded(shown.used) };
    } catch (error) {
      // Closing the context also clears any hang or crash. The next page gets a new one.
      await this.close();
      if (signal.aborted || error instanceof CrawlError) throw error;
      recorder.check();
      const [reason = ""] = messageOf(error).split("\n");
      throw new CrawlError("BROWSER_FAILED", { reason }, { cause: error });
    }
  }

  #endPage({ context }: Running): void {
    const ended = this.#last.then(() => Promise.all(context.pages().map(emptyTab)));
    // The next page gets a new context.
    this.#last = ended.catch(() => this.close()).catch(() => undefined);
  }

  /** The crawl's browser. One that exited between pages is replaced, so that the next page does not fail. */
  async #ready(signal: AbortSignal): Promise<Running> {
    const before = await this.#running;
    if (before?.context.browser()?.isConnected() === false) await this.close();
    this.#running ??= this.#start(signal);
    try {
      const running = await this.#running;
      this.#isMissing = false;
      return running;
    } catch (error) {
      this.#running = undefined;
      this.#isMissing = true;
      throw error;
    }
  }

  async #visit(
    running: Running,
    { url }: FetchedPage,
    attempt: Attempt & Pick<VisitParts, "gaps">,
    signal: AbortSignal,
  ): Promise<ShownPage> {
    const { route = "", mayFollow = () => false, memory, isRepeated, gaps, budget = 1 } = attempt;
    const { context, recorder, gate } = running;
    const { nowMs } = this.#parts;
    const { steps = [], interact = true } = attempt.isOnlyRead === true ? { steps: [], interact: false } : this.#parts;
    const isLoggedIn = this.#isLoggedIn(url);
    const ended = new AbortController();
    const during = anySignal([signal, ended.signal]);
    const within = <T>(work: Promise<T>, ms: number) => unlessAborted(work, recorder.clock.timeout(ms, during));
    try {
      const page = await within(this.#tab(context, url), TIMES_MS.reading);
      // A control whose responses are cached would seem to load nothing.
      if (isRepeated) await within(clearCache(page), TIMES_MS.reading);
      gate.isSearching = false;
      const hung = this.#watchForHang(page, recorder.clock, during);
      const visit = new PageVisit(page, { recorder, gate, ...memory, gaps, budget, isLoggedIn, nowMs, signal: during });
      const shown = await within(Promise.race([visit.show(`${url}${route}`, steps), hung]), TIMES_MS.reading * budget);
      const finish = async () => {
        if (interact) await visit.explore({ isLoggedIn, mayFollow });
        await visit.finish();
        await within(visit.leave(), TIMES_MS.leaving);
      };
      await within(Promise.race([finish(), hung]), TIMES_MS.exploring * budget).catch(async () => {
        // A control that blocks the page costs the context, but not the page.
        signal.throwIfAborted();
        if (!visit.isFinished) gaps.add("controls", "the page stopped responding");
        await this.close();
      });
      return visit.withFindings(shown);
    } finally {
      ended.abort();
    }
  }

  /** The previous page leaves its tab behind, because a new one needs a new process. */
  async #tab(context: BrowserContext, url: string): Promise<Page> {
    await this.#copyCookies(context, url);
    return context.pages()[0] ?? (await openTab(context));
  }

  /** The crawl may have received cookies before it reached this page. */
  async #copyCookies(context: BrowserContext, url: string): Promise<void> {
    const cookies = this.#parts.cookies.cookiesFor(url);
    // Sites also set cookies that the browser rejects.
    await Promise.allSettled(cookies.map((cookie) => context.addCookies([cookie])));
  }

  /** Rejects when the page becomes unresponsive, other than by a synchronous request that waits for the delay. */
  async #watchForHang(page: Page, clock: BudgetClock, signal: AbortSignal): Promise<never> {
    for (;;) {
      await delay(HEARTBEAT_MS, undefined, { signal });
      const response = evaluateIn(page.mainFrame(), "0").catch(() => undefined);
      const isAlive = await Promise.race([response.then(() => true), clock.sleep(this.#hangingMs, signal)]);
      if (!isAlive) throw new Error(`the page was unresponsive for ${this.#hangingMs / 1_000} s`);
    }
  }

  async #start(signal: AbortSignal): Promise<Running> {
    const recorder = new PageRecorder(this.#parts);
    const gate = new ReadOnlyGate(recorder, this.#isLoggedIn, this.#parts.readOnlyPosts);
    const { handler } = gate;
    const { nowMs, pod, hasCache = true, contexts = new BrowserContexts() } = this.#parts;
    // Later pages wait less for a browser pod that did not appear.
    const podWait = this.#isMissing ? { podWaitMs: TIMES_MS.missing } : {};
    const { cookies = [], origins = [] } = this.#parts.login ?? {};
    const { settings } = this.#parts;
    const options = {
      storageState: { cookies: [], origins },
      ...(settings && { timezoneId: settings.timeZone, locale: settings.language }),
    };
    const open = await contexts.open({ handler, nowMs, pod, signal, options, hasCache, ...podWait });
    // One rejected cookie must not affect the others.
    await Promise.allSettled(cookies.map((cookie) => open.context.addCookies([cookie])));
    await open.context.addInitScript(`void ${OBSERVER}`);
    return { ...open, recorder, gate };
  }
}
