/** Scrolls through a page and presses "load more" until nothing more appears. Used for live pages and for their replay. */
import { setTimeout as delay } from "node:timers/promises";
import type { Frame, Page } from "playwright-core";
import { callInPage } from "./in-page-calls.ts";
import { framesOf, isOwnFrame } from "./page-reading.ts";

export interface BehaviourOptions {
  readonly maxMs: number;
  /** Resolves when the network is idle, or after the given time. */
  readonly idle: (maxMs: number) => Promise<unknown>;
}

/** Maximum number of frames in which consent is given. Pages full of advertisements have more. */
const MAX_FRAMES = 20;
/** Time for the page to react to a click or scroll before its requests are checked. */
const REACTION_MS = 300;

interface Pass {
  /** Of everything that scrolls, added up. */
  readonly height: number;
  readonly hasScrolled: boolean;
  readonly hasPressed: boolean;
}

export async function behaveLikeReader(page: Page | Frame, { maxMs, idle }: BehaviourOptions): Promise<void> {
  const main = "mainFrame" in page ? page.mainFrame() : page;
  const endMs = performance.now() + maxMs;
  const leftMs = () => Math.max(0, endMs - performance.now());
  const frames = () => framesOf(main).slice(1, MAX_FRAMES);
  for (const frame of frames()) await callInPage(frame, "reader", "acceptInFrame");
  await readToEnd(main, leftMs, idle);
  for (const frame of frames().filter((one) => isOwnFrame(one, main))) await readToEnd(frame, leftMs, idle);
}

async function readToEnd(frame: Frame, leftMs: () => number, idle: BehaviourOptions["idle"]): Promise<void> {
  let hasMoved = false;
  while (leftMs() > 0) {
    const pass = await callInPage<Pass>(frame, "reader", "pass", leftMs());
    if (pass === undefined || !(pass.hasScrolled || pass.hasPressed)) break;
    hasMoved = true;
    await delay(REACTION_MS);
    await idle(leftMs());
    const hasGrown = ((await callInPage<number>(frame, "reader", "height")) ?? 0) > pass.height;
    if (!pass.hasPressed && !hasGrown) break;
  }
  if (hasMoved) await callInPage(frame, "reader", "scrollBack");
}
