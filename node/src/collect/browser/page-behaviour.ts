/** Scrolls through a page and presses "load more" until nothing more appears. Used for live pages and for their replay. */
import { setTimeout as delay } from "node:timers/promises";
import type { Frame, Page } from "playwright-core";
import { realTimeMs } from "./budget-clock.ts";
import { callInPage } from "./in-page-calls.ts";
import { framesOf, isOwnFrame } from "./page-reading.ts";

export interface BehaviourOptions {
  readonly maxMs: number;
  /** The clock of the budgets. Default: real time. */
  readonly clockMs?: () => number;
  /** Resolves when the network is idle, or after the given time. */
  readonly idle: (maxMs: number) => Promise<unknown>;
  /** Runs each press with the page's reaction, and stops requests that could change a site meanwhile. */
  readonly guard?: (press: () => Promise<void>) => Promise<void>;
  /** Fewer dialogs count as consent banners then. */
  readonly isLoggedIn?: boolean;
}

/** Maximum number of frames in which consent is given. Pages full of advertisements have more. */
const MAX_FRAMES = 20;
/** Time for the page to react to a click or scroll before its requests are checked. */
const REACTION_MS = 300;

interface Pass {
  /** Of everything that scrolls, added up. */
  readonly height: number;
  readonly hasScrolled: boolean;
  /** It has found one to press. */
  readonly hasButton: boolean;
}

export async function behaveLikeReader(page: Page | Frame, options: BehaviourOptions): Promise<void> {
  const { maxMs, idle, guard = (press) => press(), isLoggedIn = false, clockMs = realTimeMs } = options;
  const main = "mainFrame" in page ? page.mainFrame() : page;
  const endMs = clockMs() + maxMs;
  const leftMs = () => Math.max(0, endMs - clockMs());
  const react = async () => {
    await delay(REACTION_MS);
    await idle(leftMs());
  };
  const press = (frame: Frame) =>
    guard(async () => {
      await callInPage(frame, "reader", "press");
      await react();
    });
  const frames = () => framesOf(main).slice(1, MAX_FRAMES);
  for (const frame of frames())
    if (await callInPage<boolean>(frame, "reader", "asksForConsent", isLoggedIn)) await press(frame);
  const reader = { leftMs, react, press, isLoggedIn };
  await readToEnd(main, reader);
  for (const frame of frames().filter((one) => isOwnFrame(one, main))) await readToEnd(frame, reader);
}

interface Reader {
  readonly isLoggedIn: boolean;
  readonly leftMs: () => number;
  /** Waits for the page's reaction. */
  readonly react: () => Promise<void>;
  readonly press: (frame: Frame) => Promise<void>;
}

const hasGrown = async (frame: Frame, { height, hasScrolled }: Pass): Promise<boolean> =>
  hasScrolled && ((await callInPage<number>(frame, "reader", "height")) ?? 0) > height;

async function readToEnd(frame: Frame, { leftMs, react, press, isLoggedIn }: Reader): Promise<void> {
  let hasMoved = false;
  while (leftMs() > 0) {
    const pass = await callInPage<Pass>(frame, "reader", "pass", leftMs(), isLoggedIn);
    if (pass === undefined) break;
    hasMoved ||= pass.hasScrolled;
    // What the page requests because it was scrolled is not attributed to the button.
    if (pass.hasScrolled) await react();
    if (pass.hasButton) await press(frame);
    else if (!(await hasGrown(frame, pass))) break;
  }
  if (hasMoved) await callInPage(frame, "reader", "scrollBack");
}
