/** Opens the tab of a crawl and takes pictures of it, with little processor time. */
import type { BrowserContext, CDPSession, Page } from "playwright-core";
import { unlessAborted } from "../../platform/lifecycle/unless-aborted.ts";

const sessions = new WeakMap<Page, CDPSession>();

/** Even a headless window draws its tab strip and its address bar, unless it fills the screen. */
export async function openTab(context: BrowserContext): Promise<Page> {
  const page = await context.newPage();
  const session = await context.newCDPSession(page);
  sessions.set(page, session);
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
  const session = sessions.get(page);
  if (session === undefined || (await page.evaluate(IS_STILL)) !== true) {
    return page.screenshot({ animations: "disabled", timeout: timeoutMs });
  }
  const taken = session.send("Page.captureScreenshot", { format: "png", optimizeForSpeed: true });
  return Buffer.from((await unlessAborted(taken, AbortSignal.timeout(timeoutMs))).data, "base64");
}
