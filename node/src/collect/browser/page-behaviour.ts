/** Scrolls through a page and presses "load more" until nothing more appears. Used for live pages and for their replay. */
import { readFileSync } from "node:fs";
import { setTimeout as delay } from "node:timers/promises";
import type { Frame, Page } from "playwright-core";

export interface BehaviourOptions {
  readonly maxMs: number;
  /** Resolves when the network is idle, or after the given time. */
  readonly idle: (maxMs: number) => Promise<unknown>;
}

/** Defines `readerActions`. */
const ACTIONS = readFileSync(new URL("./in-page-behaviour.js", import.meta.url), "utf8");
/** Maximum number of frames in which consent is given. Pages full of advertisements have more. */
const MAX_FRAMES = 20;
/** Time for the page to react to a click or scroll before its requests are checked. */
const REACTION_MS = 300;

interface Pass {
  readonly height: number;
  readonly hasScrolled: boolean;
  readonly hasPressed: boolean;
}

export async function behaveLikeReader(page: Page, { maxMs, idle }: BehaviourOptions): Promise<void> {
  const endMs = performance.now() + maxMs;
  const leftMs = () => Math.max(0, endMs - performance.now());
  const main = page.mainFrame();
  for (const frame of page.frames().slice(1, MAX_FRAMES)) await act(frame, "acceptInFrame()");
  while (leftMs() > 0) {
    const pass = await act<Pass>(main, `pass(${leftMs()})`);
    if (pass === undefined || !(pass.hasScrolled || pass.hasPressed)) break;
    await delay(REACTION_MS);
    await idle(leftMs());
    const hasGrown = ((await act<number>(main, "height()")) ?? 0) > pass.height;
    if (!pass.hasPressed && !hasGrown) break;
  }
  await act(main, "scrollToTop()");
}

/** @returns `undefined` when the page navigated meanwhile, which ends its scripts */
function act<T>(frame: Frame, call: string): Promise<T | undefined> {
  return frame.evaluate<T>(`(() => { ${ACTIONS}\nreturn readerActions().${call}; })()`).catch(() => undefined);
}
