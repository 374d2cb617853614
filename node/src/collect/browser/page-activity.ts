/** Waits until a page has finished: no request is running, and neither its scripts nor its workers are computing. */
import { setTimeout as delay } from "node:timers/promises";
import type { Page, Worker } from "playwright-core";
import { anySignal } from "../../platform/lifecycle/any-signal.ts";
import { realTimeMs } from "./budget-clock.ts";
import { evaluateIn } from "./tab.ts";

export interface ActivityParts {
  readonly waitForIdle: (quietMs: number, maxMs: number) => Promise<void>;
  /** The number of requests so far. */
  readonly requests: () => number;
  /** Scripts of workers that never came to rest on an earlier page. They are not waited for again. */
  readonly restless: Set<string>;
  /** The factor for the time of workers. Default: 1. */
  readonly budget?: number;
  /** The clock of the budgets. Default: real time. */
  readonly clockMs?: () => number;
  readonly signal: AbortSignal;
}

/** For all workers of a page together. */
const WORKERS_MS = 20_000;
const MAX_EXTENSIONS = 2;
export const MAX_EXTENSION_MS = MAX_EXTENSIONS * WORKERS_MS;
/** A page that answers later was computing. */
const SLOW_ANSWER_MS = 300;
const MAX_WORKERS = 16;
const MAX_RESTLESS = 1_000;
/**
 * A worker runs it only between its own tasks. Ten timers take 30 ms in an idle worker, and longer in one that computes
 * in slices.
 */
const TIMERS = "(async () => { for (let n = 0; n < 10; n += 1) await new Promise((go) => setTimeout(go)); })()";
const SLOW_TIMERS_MS = 120;

export class PageActivity {
  readonly #page: Page;
  readonly #parts: ActivityParts;
  readonly #workersMs: number;
  #workersLeftMs: number;

  constructor(page: Page, parts: ActivityParts) {
    this.#page = page;
    this.#parts = parts;
    this.#workersMs = WORKERS_MS * (parts.budget ?? 1);
    this.#workersLeftMs = this.#workersMs;
  }

  /** Whether workers were still computing when their time ran out. */
  get hasBusyWorkers(): boolean {
    return this.#workersLeftMs <= 0;
  }

  /** @param maxMs - does not include the time of workers. @throws the signal's reason */
  readonly settle = async (quietMs: number, maxMs: number): Promise<void> => {
    const { waitForIdle, requests, clockMs = realTimeMs, signal } = this.#parts;
    let endMs = clockMs() + maxMs;
    for (;;) {
      await waitForIdle(quietMs, Math.max(0, endMs - clockMs()));
      const before = requests();
      const workedMs = maxMs === 0 ? 0 : await this.#waitForWorkers();
      endMs += workedMs;
      const answerMs = await timed(evaluateIn(this.#page.mainFrame(), "0"));
      const wasBusy = workedMs > 0 || answerMs > SLOW_ANSWER_MS;
      if (clockMs() >= endMs || (!wasBusy && requests() === before)) return;
      await delay(quietMs, undefined, { signal });
    }
  };

  /**
   * Workers that have used up their time get it again, and once more if that led to a request. An interpreter may
   * compute that long between the packages that it loads.
   */
  async extendWorkersTime(quietMs: number, maxMs: number): Promise<void> {
    const { restless, requests } = this.#parts;
    for (let round = 0; round < MAX_EXTENSIONS && this.#workersLeftMs <= 0; round += 1) {
      for (const worker of this.#page.workers()) restless.delete(worker.url());
      this.#workersLeftMs = this.#workersMs;
      const before = requests();
      await this.settle(quietMs, maxMs);
      if (requests() === before) return;
    }
  }

  /** @returns how long that took; 0 if they were idle */
  async #waitForWorkers(): Promise<number> {
    const { restless } = this.#parts;
    const workers = this.#page.workers().filter((worker) => !restless.has(worker.url()));
    if (workers.length === 0 || this.#workersLeftMs <= 0) return 0;
    const busy = new Set<Worker>(workers.slice(0, MAX_WORKERS));
    const answers = [...busy].map(async (worker) => {
      if ((await timed(worker.evaluate(TIMERS))) < SLOW_TIMERS_MS) busy.delete(worker);
    });
    const answered = new AbortController();
    const signal = anySignal([this.#parts.signal, answered.signal]);
    const tookMs = await timed(Promise.race([Promise.all(answers), delay(this.#workersLeftMs, undefined, { signal })]));
    answered.abort();
    if (busy.size === 0) return 0;
    this.#workersLeftMs -= tookMs + SLOW_ANSWER_MS;
    if (this.#workersLeftMs <= 0 && restless.size < MAX_RESTLESS) for (const worker of busy) restless.add(worker.url());
    return tookMs + SLOW_ANSWER_MS;
  }
}

/** A page that navigates, or a worker that ends, has answered too. */
async function timed(answer: Promise<unknown>): Promise<number> {
  const startMs = performance.now();
  await answer.catch(() => undefined);
  return performance.now() - startMs;
}
