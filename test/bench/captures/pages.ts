/** Opens an archived page in Chromium, and notes what it shows and loads. */
import { writeFile } from "node:fs/promises";
import type { Browser, Frame, Response } from "playwright-core";
import { messageOf } from "../../../node/src/contract/coded-error.ts";
import { WaitTimeoutError, waitUntil } from "../../testkit/wait-until.ts";
import { Activity, slowdown } from "../fidelity/activity.ts";
import { fillWindow } from "../fidelity/observe.ts";
import type { Replay } from "./archives.ts";
import { originalUrl, type Shown } from "./differences.ts";

export interface Visit {
  readonly replay: Replay;
  readonly url: string;
  /** Path without extension, for a screenshot and a log. */
  readonly output: string;
  /** Whether there is nothing more to wait for, once the page has settled. */
  readonly isComplete: (shown: Shown) => boolean;
}

const VIEWPORT = { width: 1280, height: 800 };
/** An incomplete page is taken as it is when it has not changed for `unchangedMs`. */
const WAIT = { longestMs: 30_000, unchangedMs: 6_000, everyMs: 500 };
const RESOURCE_TYPES = new Set(["stylesheet", "script", "image", "font", "media", "xhr", "fetch"]);
/** Words are letters only, since numbers include clocks and counters. */
const WORD = /\p{L}+/gu;
const READ = `({
  text: document.body?.innerText ?? "",
  images: [...document.images].filter((image) => image.naturalWidth > 0 && image.checkVisibility()).length,
})`;

/** A fallback to another replay mode must not be measured as this one. */
function isPage(frame: Frame, replay: Replay): boolean {
  if (replay === "site-hosts") return /^http:\/\/[^/]+\.localhost:/.test(frame.url());
  return frame.parentFrame() !== null && frame.url().includes("mp_/");
}

export async function shownBy(browser: Browser, { replay, url, output, isComplete }: Visit): Promise<Shown> {
  await using context = await browser.newContext({ viewport: VIEWPORT, locale: "en-US" });
  const activity = new Activity(browser, context);
  const page = await context.newPage();
  const resources = new Set<string>();
  const log: string[] = [];
  const errorFrames = new Set<Frame>();
  page.on("response", (response) => {
    log.push(`${response.status()} ${response.request().method()} ${response.url()}`);
    if (response.request().isNavigationRequest() && response.status() >= 400) errorFrames.add(response.frame());
    const resource = resourceOf(response);
    if (resource !== undefined) resources.add(resource);
  });
  page.on("requestfailed", (request) => log.push(`${request.failure()?.errorText} ${request.url()}`));
  page.on("pageerror", (error) => log.push(`uncaught: ${error.stack}`));
  page.on("console", (message) => log.push(`console: ${message.text()}`));
  const deadlineMs = Math.round(WAIT.longestMs * slowdown());
  page.setDefaultTimeout(deadlineMs);
  let shown: Shown = { words: [], images: 0, resources: [], failure: "the page does not respond" };
  try {
    await page.goto(url, { waitUntil: "commit" });
    const frame = await waitUntil("the page", () => page.frames().find((one) => isPage(one, replay)), { deadlineMs });
    if (frame.parentFrame() !== null) await fillWindow(frame);
    await frame.waitForLoadState();
    let changedMs = performance.now();
    const isSettled = async () => {
      const before = JSON.stringify(shown);
      shown = { ...(await contentOf(frame, errorFrames)), resources: [...resources] };
      if (JSON.stringify(shown) !== before) changedMs = performance.now();
      else if (!activity.isLoading && isComplete(shown)) return true;
      return performance.now() - changedMs > WAIT.unchangedMs * slowdown();
    };
    const options = { deadlineMs, everyMs: WAIT.everyMs };
    await waitUntil("the page to settle", isSettled, options).catch((error: unknown) => {
      if (!(error instanceof WaitTimeoutError)) throw error;
    });
    await page.screenshot({ path: `${output}.jpg` });
  } catch (error) {
    shown = { ...shown, failure: messageOf(error) };
  }
  await writeFile(`${output}.json`, JSON.stringify({ url, ...shown, log }, undefined, 2));
  return shown;
}

function resourceOf(response: Response): string | undefined {
  const isCapture = response.fromServiceWorker() || "memento-datetime" in response.headers();
  if (!response.ok() || !isCapture || !RESOURCE_TYPES.has(response.request().resourceType())) return undefined;
  return URL.parse(originalUrl(response.url()), "http://unknown")?.pathname;
}

/** @param errorFrames - are left out, since each archive has its own words for a missing capture */
async function contentOf(frame: Frame, errorFrames: ReadonlySet<Frame>): Promise<Pick<Shown, "words" | "images">> {
  if (errorFrames.has(frame)) return { words: [], images: 0 };
  const own = await frame.evaluate<{ text: string; images: number }>(READ);
  // A lazy frame has no document yet, and others may be removed meanwhile.
  const children = await Promise.allSettled(
    frame
      .childFrames()
      .filter((child) => child.url() !== "")
      .map((child) => contentOf(child, errorFrames)),
  );
  const parts = children.flatMap((child) => (child.status === "fulfilled" ? [child.value] : []));
  return {
    words: [...new Set([...(own.text.match(WORD) ?? []), ...parts.flatMap(({ words }) => words)])],
    images: parts.reduce((sum, { images }) => sum + images, own.images),
  };
}
