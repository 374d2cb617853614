/** Opens an archived page in a browser as a reader sees it. The browser reaches nothing but the archive. */
import type { BrowserContext, Page } from "playwright-core";
import type { BrowserPod } from "../../platform/config/env.ts";
import { type OpenContext, openContext } from "../browser/browser-context.ts";
import { behaveLikeReader } from "../browser/page-behaviour.ts";
import type { ProxyHandler } from "../browser/recording-proxy.ts";
import type { ShownPage } from "./compare-calls.ts";

export interface ReplayedPage {
  /** PNG of the viewport. */
  readonly picture: Buffer;
  /** The same as a smaller JPEG, for display. */
  readonly preview: Buffer;
  readonly text: string;
}

const TIMES_MS = { start: 20_000, load: 15_000, quiet: 8_000, reading: 20_000, picture: 10_000 };
const MAX_TEXT_CHARS = 1024 ** 2;
const TEXT = `(document.body?.innerText ?? "").slice(0, ${MAX_TEXT_CHARS})`;
const PREVIEW_QUALITY = 55;
/** It is not part of the page. */
const TOOLBAR = "archive-toolbar";

export class ReplayBrowser {
  readonly #handler: ProxyHandler;
  #open: Promise<OpenContext> | undefined;
  #lifetime = new AbortController();

  /** @param handler - handles the browser's requests and refuses those that are not for an archived site */
  constructor(handler: ProxyHandler) {
    this.#handler = handler;
  }

  /**
   * Waits for a browser, which is reused until it is closed. @throws {CrawlError} `BROWSER_MISSING`, `BROWSER_FAILED`
   */
  async start(pod?: BrowserPod): Promise<BrowserContext> {
    // Archived sites are shown by service workers.
    const options = { serviceWorkers: "allow" } as const;
    const { signal } = this.#lifetime;
    this.#open ??= openContext({ handler: this.#handler, nowMs: () => Date.now(), pod, options, signal });
    return (await this.#open).context;
  }

  /** @throws as `start`; whatever the browser throws */
  async show(shown: ShownPage): Promise<ReplayedPage> {
    const context = await this.start();
    const page = await context.newPage();
    try {
      return await read(page, shown);
    } finally {
      await Promise.all(context.pages().map((open) => open.close()));
    }
  }

  async close(): Promise<void> {
    const open = this.#open;
    this.#open = undefined;
    this.#lifetime.abort(new DOMException("the browser is closed", "AbortError"));
    this.#lifetime = new AbortController();
    await (await open?.catch(() => undefined))?.close();
  }
}

async function read(page: Page, { shownAt, mode }: ShownPage): Promise<ReplayedPage> {
  // The first page of a host starts its service worker, and loads itself again.
  await page.goto(shownAt, { waitUntil: "commit", timeout: TIMES_MS.start });
  if (mode !== "Rewriting") await page.waitForSelector(TOOLBAR, { state: "attached", timeout: TIMES_MS.start });
  const waitForState = (state: "load" | "networkidle", timeout: number) =>
    page.waitForLoadState(state, { timeout }).catch(() => undefined);
  await waitForState("load", TIMES_MS.load);
  await waitForState("networkidle", TIMES_MS.quiet);
  // As the crawl did before it took its screenshot.
  await behaveLikeReader(page, { maxMs: TIMES_MS.reading, idle: () => waitForState("networkidle", TIMES_MS.quiet) });
  await waitForState("networkidle", TIMES_MS.quiet);
  await page.evaluate(`document.querySelector("${TOOLBAR}")?.remove()`);
  const taking = { animations: "disabled", timeout: TIMES_MS.picture } as const;
  return {
    text: await page.evaluate<string>(TEXT),
    picture: await page.screenshot(taking),
    preview: await page.screenshot({ ...taking, type: "jpeg", quality: PREVIEW_QUALITY }),
  };
}
