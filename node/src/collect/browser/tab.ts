/** Opens the tab of a crawl, runs scripts in it and takes pictures of it, with little processor time. */
import type { BrowserContext, CDPSession, Frame, Page } from "playwright-core";
import { unlessAborted } from "../../platform/lifecycle/unless-aborted.ts";

const sessions = new WeakMap<Page, Promise<CDPSession>>();

function sessionOf(page: Page): Promise<CDPSession> {
  const session = sessions.get(page) ?? page.context().newCDPSession(page);
  sessions.set(page, session);
  return session;
}

/**
 * Playwright's own way costs more, and fails on a page that has its own `Map` or `eval`. Only it can name inner frames.
 *
 * @param expression - results in a primitive value, or a promise of one
 * @throws if the expression does, or the frame navigates
 */
export async function evaluateIn(frame: Frame, expression: string): Promise<unknown> {
  if (frame.parentFrame() !== null) return frame.evaluate(expression);
  const session = await sessionOf(frame.page());
  const request = { expression, awaitPromise: true, returnByValue: true, userGesture: true };
  const { result, exceptionDetails } = await session.send("Runtime.evaluate", request);
  if (exceptionDetails !== undefined) throw new Error(exceptionDetails.text);
  return result.value;
}

/** Even a headless window draws its tab strip and its address bar, unless it fills the screen. */
export async function openTab(context: BrowserContext): Promise<Page> {
  const page = await context.newPage();
  const session = await sessionOf(page);
  const { windowId } = await session.send("Browser.getWindowForTarget");
  await session.send("Browser.setWindowBounds", { windowId, bounds: { windowState: "fullscreen" } });
  return page;
}

export async function emptyTab(page: Page): Promise<void> {
  await page.goto("about:blank", { waitUntil: "commit" });
}

const IS_STILL = `document.getAnimations().length === 0 && document.fonts.status === "loaded"`;

/** A PNG of the viewport. Playwright waits for fonts and ends animations, but takes as long as loading the page. */
export async function screenshotOf(page: Page, timeoutMs: number): Promise<Buffer> {
  const session = await sessionOf(page);
  if ((await evaluateIn(page.mainFrame(), IS_STILL).catch(() => false)) !== true) {
    // It fails on a page that has replaced the built-in classes.
    const still = await page.screenshot({ animations: "disabled", timeout: timeoutMs }).catch(() => undefined);
    if (still !== undefined) return still;
  }
  const taken = session.send("Page.captureScreenshot", { format: "png", optimizeForSpeed: true });
  return Buffer.from((await unlessAborted(taken, AbortSignal.timeout(timeoutMs))).data, "base64");
}

export async function clearCache(page: Page): Promise<void> {
  const session = await sessionOf(page);
  await session.send("Network.clearBrowserCache");
}
