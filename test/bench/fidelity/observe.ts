/** Uses a site as a reader does, live or replayed, and notes what the browser shows and what goes wrong. */
import { join } from "node:path";
import { stripVTControlCharacters } from "node:util";
import type { Browser, BrowserContext, Frame, Page, Request } from "playwright-core";
import { messageOf } from "../../../node/src/contract/coded-error.ts";
import { WaitTimeoutError, waitUntil } from "../../testkit/wait-until.ts";
import { Activity, slowdown } from "./activity.ts";
import { liveUrl } from "./crawl-findings.ts";
import type { Site } from "./sites/site.ts";

export interface Attempt {
  readonly name: string;
  /** Absent if it worked. */
  readonly failure?: string;
  /** Failed requests and errors of scripts meanwhile. */
  readonly problems: readonly string[];
  /** Live addresses of the last page that was shown, and of those that could not be opened from there. */
  readonly pages?: readonly string[];
}

export interface Observation {
  /** Opening the start page, until its main content is there. */
  readonly start: Attempt;
  /** Of the start page. */
  readonly text: string;
  /** Not tried without the main content. */
  readonly actions: readonly Attempt[];
  /** URLs that the browser requested from hosts that were switched off or never existed. */
  readonly escaped: readonly string[];
}

export interface Entrance {
  readonly url: string;
  /** The first frame that passes shows the site. */
  readonly isPage: (frame: Frame) => boolean;
}

export const START_SCREENSHOT = "start.png";

/** Not the crawler's, as a reader's window is not. */
const VIEWPORT = { width: 1280, height: 800 };
const WAIT = { calmMs: 20_000, longestMs: 90_000 };
/** Actions may set longer timeouts themselves, and a page that hangs ignores all of them. */
const LONGEST_ATTEMPT_MS = 10 * 60_000;
const SETTLED_INTERVAL_MS = 400;
const CLOSED = "Target page, context or browser has been closed";
const MAX_PROBLEMS = 100;
const MAX_MESSAGE_LENGTH = 400;

/** For pages that stay active without the expected result, such as those with a spinner. */
function timeoutMs(): number {
  return Math.round(Math.min(WAIT.longestMs, WAIT.calmMs * slowdown()));
}

/** @param folder - for a screenshot of the start page, and one after each action */
export async function observe(
  browser: Browser,
  site: Site,
  entrance: Entrance,
  folder: string,
): Promise<Omit<Observation, "escaped">> {
  await using first = await Visit.begin(browser);
  let text = "";
  const start = await first.attempt("start page", join(folder, START_SCREENSHOT), async () => {
    text = await first.settledText(await first.open(site, entrance));
    // Two texts without words would count as equal.
    if (!/[\p{L}\p{N}]/u.test(text)) throw new Error("the page has no text to compare");
  });
  if (start.failure !== undefined) return { start, text, actions: [] };
  const actions: Attempt[] = [];
  for (const [index, { name, run }] of site.actions.entries()) {
    await using visit = index === 0 ? first : await Visit.begin(browser);
    const screenshot = join(folder, `${index + 1}-${name.replaceAll(/\W+/g, "-")}.png`);
    actions.push(await visit.attempt(name, screenshot, async () => run(await visit.open(site, entrance))));
  }
  return { start, text, actions };
}

/** A reader who comes for the first time: without cache, storage or service workers. */
class Visit implements AsyncDisposable {
  readonly #page: Page;
  readonly #problems = new Set<string>();
  readonly #activity: Activity;
  #frame: Frame | undefined;
  #pages: readonly string[] = [];

  static async begin(browser: Browser): Promise<Visit> {
    const context = await browser.newContext({ viewport: VIEWPORT, locale: "en-US" });
    return new Visit(await context.newPage(), new Activity(browser, context));
  }

  private constructor(page: Page, activity: Activity) {
    this.#activity = activity;
    this.#page = page;
    page.setDefaultTimeout(timeoutMs());
    this.#watch(page.context());
  }

  /** @returns the site's frame, once it shows the main content */
  async open(site: Site, { url, isPage }: Entrance): Promise<Frame> {
    if (this.#frame !== undefined) return this.#frame;
    await this.#page.goto(url, { waitUntil: "commit" });
    const find = () => this.#page.frames().find(isPage);
    const frame = await waitUntil("the frame of this replay mode", find, { deadlineMs: timeoutMs() });
    this.#follow(frame, site);
    if (frame.parentFrame() !== null) await fillWindow(frame);
    const mainText = frame.getByText(site.mainText).filter({ visible: true }).first();
    await mainText.waitFor();
    // A page can show its text before its scripts handle clicks, or before they replace the text.
    await this.settledText(frame);
    await mainText.waitFor();
    await site.checkMainContent?.(frame);
    this.#frame = frame;
    return frame;
  }

  /** The text, once nothing loads and it no longer changes. Pages that never rest are taken as they are. */
  async settledText(frame: Frame): Promise<string> {
    const read = () => frame.evaluate<string>("document.body.innerText");
    let text: string | undefined;
    const isSettled = async () => {
      const before = text;
      text = await read();
      return text === before && !this.#activity.isLoading;
    };
    const options = { deadlineMs: Math.round(timeoutMs() / 5), everyMs: SETTLED_INTERVAL_MS };
    await waitUntil("the page to settle", isSettled, options).catch((error: unknown) => {
      if (!(error instanceof WaitTimeoutError)) throw error;
    });
    return text ?? (await read());
  }

  async attempt(name: string, screenshot: string, work: () => Promise<void>): Promise<Attempt> {
    const ended = new AbortController();
    const done = work().then(
      () => ({}),
      (error: unknown) => ({ failure: oneLine(messageOf(error).replace(CLOSED, "the page stopped.")) }),
    );
    const signal = AbortSignal.any([ended.signal, AbortSignal.timeout(LONGEST_ATTEMPT_MS)]);
    const stopped = this.#activity.stopped(signal).catch(() => undefined);
    const result = await Promise.race([done, stopped]);
    ended.abort();
    await this.#page.screenshot({ path: screenshot }).catch(() => undefined);
    // Closing ends the work, with a message that says what it waited for.
    if (result === undefined) await this.#page.close();
    return { name, ...(await done), problems: [...this.#problems], pages: this.#pages };
  }

  #follow(frame: Frame, { startUrl }: Site): void {
    this.#pages = [startUrl];
    this.#page.on("response", (response) => {
      if (!response.request().isNavigationRequest() || response.frame() !== frame) return;
      const url = liveUrl(response.url(), startUrl);
      this.#pages = response.ok() ? [url] : [...this.#pages, url];
    });
  }

  #watch(context: BrowserContext): void {
    const note = (problem: string) => {
      if (this.#problems.size < MAX_PROBLEMS) this.#problems.add(oneLine(problem));
    };
    // What a service worker requests, it reports to the page.
    const isOfPage = (request: Request) => request.serviceWorker() === null;
    context.on("requestfailed", (request) => {
      const reason = request.failure()?.errorText;
      if (isOfPage(request) && reason !== "net::ERR_ABORTED") note(`${reason} ${request.method()} ${request.url()}`);
    });
    context.on("response", (response) => {
      const request = response.request();
      if (response.status() >= 400 && isOfPage(request))
        note(`${response.status()} ${request.method()} ${request.url()}`);
    });
    context.on("weberror", (error) => note(`uncaught: ${messageOf(error.error())}`));
    context.on("console", (message) => {
      const text = message.text();
      if (message.type() === "error" && !text.startsWith("Failed to load resource")) note(`console: ${text}`);
    });
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#page.context().close();
  }
}

/** Gives a framed page the size that the live one had, so that their screenshots can be compared. */
export async function fillWindow(frame: Frame): Promise<void> {
  const rules = "position:fixed;inset:0;width:100vw;height:100vh;margin:0;padding:0;border:0;z-index:2147483647;";
  const element = await frame.frameElement();
  await element.evaluate(
    (iframe, cssText) => void Object.assign(Reflect.get(iframe, "style") as object, { cssText }),
    rules.replaceAll(";", "!important;"),
  );
}

function oneLine(message: string): string {
  return stripVTControlCharacters(message).replaceAll(/\s+/g, " ").slice(0, MAX_MESSAGE_LENGTH);
}
