/** Shows a browser in which a user logs in, and returns the login when the window is closed. */

import { setTimeout as delay } from "node:timers/promises";
import type { BrowserContext } from "playwright-core";
import { browserEnvironment } from "../../platform/config/env.ts";
import { findChromium, hasSandbox } from "../browser/find-chromium.ts";
import { startFailure } from "../browser/start-failure.ts";
import type { SessionState } from "./session-state.ts";

const POLL_MS = 500;
const STORED = "[location.origin, Object.entries(localStorage)]";

/**
 * @param signal - ends the wait; the state at that time is returned
 * @throws {CrawlError} `BROWSER_MISSING`, `BROWSER_FAILED`
 */
export async function loginInWindow(url: string, signal: AbortSignal): Promise<SessionState> {
  const executablePath = await findChromium();
  const { chromium } = (await import(import.meta.resolve("playwright-core"))) as typeof import("playwright-core");
  const browser = await chromium
    .launch({ executablePath, env: browserEnvironment(), headless: false, chromiumSandbox: hasSandbox() })
    .catch((error: unknown) => {
      throw startFailure(error);
    });
  try {
    const context = await browser.newContext({ viewport: null });
    const page = await context.newPage();
    // The user sees why a page does not load, and can try another one.
    await page.goto(url).catch(() => undefined);
    return await stateAtEnd(context, signal);
  } finally {
    await browser.close();
  }
}

/** Polls, because the state cannot be read once the browser is closed. */
async function stateAtEnd(context: BrowserContext, signal: AbortSignal): Promise<SessionState> {
  let cookies: SessionState["cookies"] = [];
  const stored = new Map<string, SessionState["origins"][number]["localStorage"]>();
  while (context.pages().length > 0 && !signal.aborted) {
    cookies = await context.cookies().catch(() => cookies);
    for (const page of context.pages()) {
      const found = await page.evaluate<[string, [string, string][]]>(STORED).catch(() => undefined);
      if (found === undefined) continue;
      const [origin, entries] = found;
      stored.set(
        origin,
        entries.map(([name, value]) => ({ name, value })),
      );
    }
    await delay(POLL_MS, undefined, { signal }).catch(() => undefined);
  }
  const origins = [...stored].map(([origin, localStorage]) => ({ origin, localStorage }));
  return { cookies, origins: origins.filter(({ localStorage }) => localStorage.length > 0) };
}
