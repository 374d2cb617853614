/** Opens an archived page in a browser as a reader sees it, and tries its controls. The browser reaches nothing but the archive. */
import { setTimeout as delay } from "node:timers/promises";
import type { BrowserContext, Page } from "playwright-core";
import { type OpenContext, openContext } from "../../../collect/browser/browser-context.ts";
import { causeOfTrial } from "../../../collect/browser/control-choice.ts";
import { OBSERVER } from "../../../collect/browser/in-page-calls.ts";
import { PageActivity } from "../../../collect/browser/page-activity.ts";
import { behaveLikeReader } from "../../../collect/browser/page-behaviour.ts";
import { PageExploration } from "../../../collect/browser/page-exploration.ts";
import { mergedReading, readPage } from "../../../collect/browser/page-reading.ts";
import { doneSteps, type PlannedStep, runSteps, type StepsRun } from "../../../collect/browser/page-steps.ts";
import type { ProxyHandler } from "../../../collect/browser/recording-proxy.ts";
import { requestName } from "../../../collect/browser/request-names.ts";
import { emptyTab, evaluateIn, screenshotOf } from "../../../collect/browser/tab.ts";
import { TriedControls } from "../../../collect/browser/tried-controls.ts";
import type { Cause } from "../../../collect/safety/request-rule.ts";
import type { BrowserPod } from "../../../platform/config/env.ts";
import { anySignal } from "../../../platform/lifecycle/any-signal.ts";
import { unlessAborted } from "../../../platform/lifecycle/unless-aborted.ts";
import type { PagePlace, ShownPage } from "./compare-calls.ts";
import { CAUSE_HEADER, STEP_HEADER } from "./failed-requests.ts";

export interface ReplayedPage {
  /** PNG of the viewport. */
  readonly picture: Buffer;
  /** The same as a smaller JPEG, for display. */
  readonly preview: Buffer;
  readonly text: string;
  readonly steps: StepsRun["results"];
}

const TIMES_MS = {
  start: 20_000,
  load: 15_000,
  /** A page counts as complete after this long without a request. */
  quiet: 500,
  /** Time to render after a response. */
  rendering: 200,
  longestWait: 8_000,
  reading: 20_000,
  /** Instead of `reading` for a thumbnail: enough to answer a request for consent. */
  glance: 1_500,
  picture: 10_000,
  controls: 75_000,
  /** Ends the attempt on a page that a control has made hang. */
  controlsLimit: 90_000,
  poll: 50,
};
/** A page can request without end. */
const MAX_URLS = 10_000;
const PREVIEW_QUALITY = 55;
/** It is not part of the page. */
const TOOLBAR = "archive-toolbar";

export class ReplayBrowser {
  readonly #handler: ProxyHandler;
  #open: Promise<OpenContext> | undefined;
  #lifetime = new AbortController();
  readonly #traffic = { begun: 0, running: 0, lastMs: 0 };
  /** Nothing in replay can change a site, but what a page lacks may be fetched from there later. */
  #cause: Cause = "page";
  #step = "";
  readonly #restless = new Set<string>();
  /** The controls that were tried on the last site. On the replay host, their origin does not tell sites apart. */
  #tried = { site: "", controls: new TriedControls() };

  /** @param handler - handles the browser's requests and refuses those that are not for an archived site */
  constructor(handler: ProxyHandler) {
    const traffic = this.#traffic;
    this.#handler = async (request, response) => {
      traffic.begun += 1;
      traffic.running += 1;
      try {
        const headers = { ...request.headers, [CAUSE_HEADER]: this.#cause, [STEP_HEADER]: this.#step };
        await handler({ ...request, headers }, response);
      } finally {
        traffic.running -= 1;
        traffic.lastMs = performance.now();
      }
    };
  }

  /**
   * Waits for a browser, which is reused until it is closed. @throws {CrawlError} `BROWSER_MISSING`, `BROWSER_FAILED`
   */
  async start(pod?: BrowserPod): Promise<BrowserContext> {
    // Archived sites are shown by service workers.
    const options = { serviceWorkers: "allow" } as const;
    const { signal } = this.#lifetime;
    this.#open ??= openContext({ handler: this.#handler, nowMs: () => Date.now(), pod, options, signal }).then(
      async (open) => {
        // A browser that has failed already is noticed with the first page.
        await open.context.addInitScript(`void ${OBSERVER}`).catch(() => undefined);
        return open;
      },
    );
    return (await this.#open).context;
  }

  /** @throws as `start`; whatever the browser throws */
  async show(shown: ShownPage): Promise<ReplayedPage> {
    const context = await this.start();
    const page = await context.newPage();
    this.#cause = "page";
    this.#step = "";
    const { settle } = this.#activityOf(page);
    const urls: string[] = [];
    page.on(
      "request",
      (request) => urls.length < MAX_URLS && urls.push(requestName(request.url(), request.postDataBuffer())),
    );
    try {
      const act = () => this.#runSteps(page, shown.steps, settle);
      const replayed = await read(page, shown, { settle, guard: this.#guard, act });
      const steps = doneSteps(shown.steps, replayed.steps);
      await this.#tryControls(page, { ...shown, steps }, { settle, takeUrls: () => urls.splice(0) });
      return replayed;
    } finally {
      await Promise.all(context.pages().map((open) => open.close()));
      // Requests may outlive their page.
      const { rendering, quiet } = TIMES_MS;
      if (this.#cause !== "page") await this.#waitForIdle(rendering, quiet, this.#lifetime.signal);
    }
  }

  async #runSteps(page: Page, steps: readonly PlannedStep[], settle: Reader["settle"]): Promise<StepsRun | undefined> {
    if (steps.length === 0) return undefined;
    // Contributors can fetch what a page lacks, so here the requests of steps are not exempt from the safety rule.
    this.#cause = "unknown-control";
    const before = async ({ id }: PlannedStep) => {
      this.#step = id;
      // It could cover an element, or match a selector. This fails while the page navigates.
      await removeToolbar(page).catch(() => undefined);
    };
    const run = await runSteps(page, steps, { settle, before });
    await settle(TIMES_MS.quiet, TIMES_MS.longestWait);
    this.#step = "";
    this.#cause = "page";
    return run;
  }

  readonly #guard = async (press: () => Promise<void>): Promise<void> => {
    this.#cause = "prompt";
    await press();
    this.#cause = "page";
  };

  /**
   * A PNG of the top of the page, without trying its controls.
   *
   * @returns `undefined` if the page leads to another one, as a redirect does
   * @throws as `show`
   */
  async photograph(place: PagePlace): Promise<Buffer | undefined> {
    const context = await this.start();
    const page = await context.newPage();
    try {
      await load(page, place, { settle: this.#activityOf(page).settle, guard: this.#guard }, TIMES_MS.glance);
      const picture = await screenshotOf(page, TIMES_MS.picture);
      // Unlike the address of the page, this stays the same when a script changes the history.
      const loaded = await evaluateIn(page.mainFrame(), `performance.getEntriesByType("navigation")[0]?.name`);
      return String(loaded).split("#", 1)[0] === new URL(place.shownAt).href ? picture : undefined;
    } finally {
      await Promise.all(context.pages().map((open) => open.close()));
    }
  }

  #activityOf(page: Page): PageActivity {
    const { signal } = this.#lifetime;
    return new PageActivity(page, {
      waitForIdle: (quietMs, maxMs) => this.#waitForIdle(quietMs, maxMs, signal),
      requests: () => this.#traffic.begun,
      restless: this.#restless,
      signal,
    });
  }

  /** The archive observes what they request. A page that a control breaks is still compared. */
  async #tryControls(
    page: Page,
    shown: ShownPage,
    activity: { readonly settle: PageActivity["settle"]; readonly takeUrls: () => readonly string[] },
  ): Promise<void> {
    const { collection, origin, isThorough } = shown;
    const site = `${collection} ${origin}`;
    if (isThorough || this.#tried.site !== site) this.#tried = { site, controls: new TriedControls() };
    const signal = anySignal([this.#lifetime.signal, AbortSignal.timeout(TIMES_MS.controlsLimit)]);
    const origins = [origin, URL.parse(page.url())?.origin];
    // What the page then requests keeps the cause of the last control.
    const act = () => runSteps(page, shown.steps, activity);
    const reader = { settle: activity.settle, act, guard: (press: () => Promise<void>) => press() };
    const idle = (maxMs: number) => activity.settle(TIMES_MS.rendering, Math.min(maxMs, TIMES_MS.longestWait));
    const exploration = new PageExploration(page.mainFrame(), {
      ...activity,
      reloading: {
        load: async () => {
          await emptyTab(page);
          await load(page, shown, reader, 0);
        },
        read: () => behaveLikeReader(page, { maxMs: TIMES_MS.reading, idle }),
      },
      tried: this.#tried.controls,
      beforeTrial: async (purpose) => {
        this.#cause = causeOfTrial(purpose);
      },
      isLoggedIn: false,
      mayFollow: (url) => origins.includes(URL.parse(url)?.origin),
      maxMs: TIMES_MS.controls,
      signal,
    });
    await unlessAborted(exploration.run(), signal).catch(() => undefined);
  }

  async #waitForIdle(quietMs: number, maxMs: number, signal: AbortSignal): Promise<void> {
    const startMs = performance.now();
    const isIdle = () =>
      this.#traffic.running === 0 && performance.now() - Math.max(startMs, this.#traffic.lastMs) >= quietMs;
    while (!isIdle() && performance.now() - startMs < maxMs) await delay(TIMES_MS.poll, undefined, { signal });
  }

  async close(): Promise<void> {
    const open = this.#open;
    this.#open = undefined;
    this.#lifetime.abort(new DOMException("the browser is closed", "AbortError"));
    this.#lifetime = new AbortController();
    await (await open?.catch(() => undefined))?.close();
  }
}

interface Reader {
  /** Runs the steps of the crawl. */
  readonly act?: () => Promise<StepsRun | undefined>;
  readonly settle: PageActivity["settle"];
  readonly guard: (press: () => Promise<void>) => Promise<void>;
}

async function load(
  page: Page,
  { shownAt, mode }: PagePlace,
  { settle, guard, act }: Reader,
  readingMs: number,
): Promise<StepsRun | undefined> {
  // The first page of a host starts its service worker, and loads itself again.
  await page.goto(shownAt, { waitUntil: "commit", timeout: TIMES_MS.start });
  if (mode !== "Rewriting") await page.waitForSelector(TOOLBAR, { state: "attached", timeout: TIMES_MS.start });
  const { quiet, rendering, longestWait } = TIMES_MS;
  await page.waitForLoadState("load", { timeout: TIMES_MS.load }).catch(() => undefined);
  await settle(quiet, longestWait);
  // As the crawl did before it took its screenshot.
  const run = await act?.();
  await behaveLikeReader(page, {
    maxMs: readingMs,
    guard,
    idle: (maxMs) => settle(rendering, Math.min(maxMs, longestWait)),
  });
  await settle(quiet, longestWait);
  await removeToolbar(page);
  return run;
}

const removeToolbar = (page: Page): Promise<unknown> =>
  evaluateIn(page.mainFrame(), `document.querySelector("${TOOLBAR}")?.remove()`);

async function read(page: Page, place: PagePlace, reader: Reader): Promise<ReplayedPage> {
  const run = await load(page, place, reader, TIMES_MS.reading);
  const taking = { animations: "disabled", timeout: TIMES_MS.picture } as const;
  return {
    steps: run?.results ?? [],
    text: mergedReading(run?.earlier, await readPage(page.mainFrame())).text,
    picture: await page.screenshot(taking),
    preview: await page.screenshot({ ...taking, type: "jpeg", quality: PREVIEW_QUALITY }),
  };
}
