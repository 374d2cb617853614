/** One page in a tab: it is loaded and read, then its controls are tried, and then it is left without a trace. */
import { setTimeout as delay } from "node:timers/promises";
import type { Cookie, Page, WebSocket } from "playwright-core";
import type { CrawlSteps } from "../../contract/settings/crawls.ts";
import { withoutTokens } from "../crawl/report/reported-urls.ts";
import { isActionUrl } from "../safety/site-actions.ts";
import { type ChoiceRules, causeOfTrial, type Purpose } from "./control-choice.ts";
import { restoreCookies } from "./control-cookies.ts";
import { callInPage } from "./in-page-calls.ts";
import { PageActivity } from "./page-activity.ts";
import { behaveLikeReader } from "./page-behaviour.ts";
import { PageExploration } from "./page-exploration.ts";
import { type PageGaps, withoutQuery } from "./page-gaps.ts";
import { framesOf, isReadInPart, joined, mergedReading, type PageReading, readPage } from "./page-reading.ts";
import type { PageRecorder } from "./page-recorder.ts";
import { doneSteps, type PlannedStep, runSteps, type StepResult, type StepsRun, stepsFor } from "./page-steps.ts";
import type { ReadOnlyGate } from "./read-only-gate.ts";
import { emptyTab, evaluateIn, screenshotOf } from "./tab.ts";
import type { TriedControls } from "./tried-controls.ts";

export interface ShownPage extends Omit<PageReading, "opened"> {
  /** PNG of the viewport. */
  readonly screenshot: Buffer;
  readonly date: Date;
  readonly steps: readonly StepResult[];
}

export interface VisitParts {
  readonly recorder: Pick<PageRecorder, "waitForIdle" | "noteUnfinished" | "clock">;
  readonly gate: ReadOnlyGate;
  readonly tried: TriedControls;
  readonly restless: Set<string>;
  readonly gaps: PageGaps;
  /** The factor for the times and numbers that may be spent on the page. */
  readonly budget: number;
  readonly isLoggedIn: boolean;
  readonly nowMs: () => number;
  readonly signal: AbortSignal;
}

const TIMES_MS = {
  load: 20_000,
  /** A page counts as complete after this long without a request. */
  quiet: 500,
  /** Time to render after a response. */
  rendering: 200,
  longestWait: 10_000,
  scrolling: 20_000,
};

export class PageVisit {
  /** Only leaving the page is left. */
  isFinished = false;
  readonly #page: Page;
  readonly #parts: VisitParts;
  readonly #activity: PageActivity;
  readonly #settle: PageActivity["settle"];
  readonly #clockMs: () => number;
  #url = "";
  #steps: readonly PlannedStep[] = [];
  #opened: readonly string[] = [];
  #exploration: PageExploration | undefined;
  /** As they were before the first control was tried. */
  #cookies: readonly Cookie[] | undefined;

  constructor(page: Page, parts: VisitParts) {
    this.#page = page;
    this.#parts = parts;
    const { recorder, gate, signal } = parts;
    const waitForIdle = (quietMs: number, maxMs: number) => recorder.waitForIdle(quietMs, maxMs, signal);
    this.#clockMs = recorder.clock.nowMs;
    this.#activity = new PageActivity(page, {
      ...parts,
      clockMs: this.#clockMs,
      waitForIdle,
      requests: () => gate.passed,
    });
    this.#settle = this.#activity.settle;
  }

  async show(url: string, allSteps: CrawlSteps): Promise<ShownPage> {
    const page = this.#page;
    const { gate, gaps, budget } = this.#parts;
    const { quiet, rendering } = TIMES_MS;
    const [load, longestWait] = [TIMES_MS.load * budget, TIMES_MS.longestWait * budget];
    // Otherwise the browser would only move to the fragment.
    if (page.url().split("#", 1)[0] === url.split("#", 1)[0]) await emptyTab(page);
    gate.beginPage(url.split("#", 1)[0] ?? url, gaps);
    page.on("websocket", this.#noteSocket);
    this.#url = url;
    await page.goto(url, { waitUntil: "load", timeout: load }).catch(unlessTimeout);
    await this.#settle(quiet, longestWait);
    const { results: steps, earlier } = await this.#runSteps(stepsFor(url, allSteps));
    const idle = (maxMs: number) => this.#settle(rendering, Math.min(maxMs, longestWait));
    const scrolling = TIMES_MS.scrolling * budget;
    const behaviour = {
      maxMs: scrolling,
      clockMs: this.#clockMs,
      idle,
      guard: this.#guard,
      isLoggedIn: this.#parts.isLoggedIn,
    };
    if (await takesAll(this.#clockMs, scrolling, () => behaveLikeReader(page, behaviour))) {
      gaps.add("scrolling", `stopped after ${scrolling / 1_000} s`);
    }
    await this.#waitForRest(longestWait);
    if (this.#parts.isLoggedIn) await this.#noteBanners();
    const { opened, ...reading } = mergedReading(earlier, await readPage(page.mainFrame()));
    if (isReadInPart(page.mainFrame(), reading)) gaps.add("page-unread", "too much text, or too many frames");
    // A script that has loaded another document is gone, with what it observed.
    const isElsewhere = URL.parse(page.url())?.pathname !== new URL(url).pathname;
    this.#opened = isElsewhere ? [...opened, page.url()] : opened;
    const date = new Date(this.#parts.nowMs());
    return { ...reading, date, steps, screenshot: await screenshotOf(page, longestWait) };
  }

  async #runSteps(steps: readonly PlannedStep[]): Promise<StepsRun> {
    if (steps.length === 0) return { results: [], earlier: undefined };
    const { gate, gaps, budget } = this.#parts;
    gate.cause = "person";
    const run = await runSteps(this.#page, steps, { settle: this.#settle, budget });
    await this.#settle(TIMES_MS.quiet, TIMES_MS.longestWait * budget);
    gate.cause = "page";
    if (run.results.some(({ outcome }) => outcome === "timeout")) gaps.add("loading", "a configured step timed out");
    this.#steps = doneSteps(steps, run.results);
    return run;
  }

  async #waitForRest(maxMs: number): Promise<void> {
    const { gate, gaps } = this.#parts;
    const before = gate.passed;
    const isRestless = await takesAll(this.#clockMs, maxMs, () => this.#settle(TIMES_MS.quiet, maxMs));
    if (isRestless && gate.passed > before) gaps.add("loading", "the page kept sending requests");
    const state = await evaluateIn(this.#page.mainFrame(), "document.readyState").catch(() => undefined);
    if (state === "loading") gaps.add("loading", "the document was not read to its end");
  }

  /** Those that a crawl without a login would have accepted. */
  async #noteBanners(): Promise<void> {
    const main = this.#page.mainFrame();
    for (const frame of framesOf(main)) {
      const label = await callInPage<unknown>(frame, "reader", "openBanner", frame !== main);
      if (typeof label === "string") this.#parts.gaps.add("consent-banner", `"${label}"`);
    }
  }

  readonly #noteSocket = (socket: WebSocket): void =>
    this.#parts.gaps.add("connection", withoutTokens(withoutQuery(socket.url())));

  /** If the press fails, the gate stays closed. */
  readonly #guard = async (press: () => Promise<void>): Promise<void> => {
    this.#parts.gate.cause = "prompt";
    await press();
    this.#parts.gate.cause = "page";
  };

  async explore(rules: Omit<ChoiceRules, "isForeign">): Promise<void> {
    const { gate, tried, gaps, budget, signal } = this.#parts;
    const beforeTrial = async (purpose: Purpose) => {
      gate.cause = causeOfTrial(purpose);
      gate.isSearching = purpose === "search";
      this.#cookies ??= await this.#page.context().cookies();
    };
    const reloading = { load: () => this.#loadAgain(), read: () => this.#readAgain() };
    const parts = {
      ...rules,
      reloading,
      tried,
      gaps,
      budget,
      signal,
      beforeTrial,
      clockMs: this.#clockMs,
      settle: this.#settle,
      takeUrls: () => gate.takeUrls(),
    };
    this.#exploration = new PageExploration(this.#page.mainFrame(), parts);
    await this.#exploration.run();
    gate.isSearching = false;
  }

  async #loadAgain(): Promise<void> {
    const page = this.#page;
    const { quiet, rendering, load, longestWait } = TIMES_MS;
    await this.#activity.extendWorkersTime(quiet, longestWait);
    await this.#noteConnections();
    await this.#removeTraces();
    // What the old page has sent on its way out still gets the rule of its last control.
    await delay(rendering, undefined, { signal: this.#parts.signal });
    await this.#repeating(async () => {
      await page.goto(this.#url, { waitUntil: "load", timeout: load }).catch(unlessTimeout);
      await this.#settle(rendering, longestWait);
      await runSteps(page, this.#steps, { settle: this.#settle });
      if (this.#steps.length > 0) await this.#settle(quiet, longestWait);
    });
  }

  #readAgain(): Promise<void> {
    const { rendering, longestWait, scrolling } = TIMES_MS;
    const idle = (maxMs: number) => this.#settle(rendering, Math.min(maxMs, longestWait));
    const { isLoggedIn } = this.#parts;
    return this.#repeating(() =>
      behaveLikeReader(this.#page, { maxMs: scrolling, clockMs: this.#clockMs, idle, isLoggedIn }),
    );
  }

  /** The page gets the responses of its first load. Any other request must show that it only reads. */
  async #repeating(work: () => Promise<unknown>): Promise<void> {
    const { gate } = this.#parts;
    gate.cause = "prompt";
    gate.isReloading = true;
    try {
      await work();
    } finally {
      gate.isReloading = false;
    }
  }

  async #removeTraces(): Promise<void> {
    const page = this.#page;
    const origin = URL.parse(page.url())?.origin;
    await emptyTab(page);
    if (this.#cookies !== undefined) await restoreCookies(page.context(), this.#cookies);
    if (origin?.startsWith("http") === true) await clearDatabases(page, origin);
  }

  /** Waits for slow workers, and reports what the page still lacks. */
  async finish(): Promise<void> {
    const { recorder, gaps } = this.#parts;
    await this.#activity.extendWorkersTime(TIMES_MS.quiet, TIMES_MS.longestWait);
    if (this.#activity.hasBusyWorkers) gaps.add("loading", "workers were still computing");
    await this.#noteConnections();
    recorder.noteUnfinished();
    this.#page.off("websocket", this.#noteSocket);
    this.isFinished = true;
  }

  async #noteConnections(): Promise<void> {
    for (const frame of framesOf(this.#page.mainFrame())) {
      const name = await callInPage<unknown>(frame, "observer", "connection");
      if (typeof name === "string") this.#parts.gaps.add("connection", name);
    }
  }

  /**
   * Closes the windows that the page opened. If no control was tried, the page stays until the next one replaces it,
   * since an empty page in between costs a third of a page. If it fails, the gate stays closed.
   */
  async leave(): Promise<void> {
    const page = this.#page;
    const context = page.context();
    const { recorder, gate, signal } = this.#parts;
    for (const other of context.pages()) if (other !== page) await other.close();
    if (gate.cause === "page") return;
    // The exploration has restored the tab's `sessionStorage`. A new tab would cost as much as a page.
    await this.#removeTraces();
    // Requests may outlive their page.
    await delay(TIMES_MS.rendering, undefined, { signal });
    await recorder.waitForIdle(TIMES_MS.rendering, TIMES_MS.quiet, signal);
    gate.cause = "page";
  }

  /** Adds what scripts opened and controls revealed, as far as the visit came. */
  withFindings(shown: ShownPage): ShownPage {
    const { opened, resources } = joined(shown, { opened: this.#opened }, this.#exploration?.found ?? {});
    const { links } = joined(shown, { links: opened.filter((url) => !isActionUrl(url)) });
    const named = new Set(shown.resources);
    const isSafe = (url: string) => !this.#parts.gate.wasRefused(url) && (named.has(url) || !isActionUrl(url));
    return { ...shown, links, resources: resources.filter(isSafe) };
  }
}

/** @returns whether the work has used up its time */
async function takesAll(clockMs: () => number, maxMs: number, work: () => Promise<unknown>): Promise<boolean> {
  const startMs = clockMs();
  await work();
  // Timers may fire a moment early.
  return clockMs() - startMs >= maxMs * 0.99;
}

/** After a timeout, whatever has loaded is used. */
function unlessTimeout(error: unknown): void {
  if (!(error instanceof Error) || error.name !== "TimeoutError") throw error;
}

/** Applications keep changes there that they could not send, and would send them from the next page. */
async function clearDatabases(page: Page, origin: string): Promise<void> {
  const session = await page.context().newCDPSession(page);
  await session.send("Storage.clearDataForOrigin", { origin, storageTypes: "indexeddb" });
  await session.detach();
}
