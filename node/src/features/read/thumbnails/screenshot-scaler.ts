/** Scales recorded screenshots one at a time, in a thread that exists only while there are some. */

import { isStall } from "../../../platform/threads/errors.ts";
import { WorkerCalls } from "../../../platform/threads/worker-calls.ts";
import type { ScaleCalls } from "./calls.ts";

const MAX_WAITING = 200;
const LIMITS = { cpuMs: 30_000, waitMs: 30_000 };
const HEAP_MB = 256;

/** @returns `undefined` if the screenshot cannot be read, or exceeds the limits of the thread */
export type Scale = (screenshot: Uint8Array) => Promise<Uint8Array | undefined>;

export class ScreenshotScaler {
  readonly #lifetime: AbortSignal;
  readonly #waiting = new Map<string, Promise<void>>();
  readonly #thread = new WorkerCalls<ScaleCalls>({
    url: new URL("scale.worker.ts", import.meta.url),
    name: "thumbnail scaling",
    workerData: undefined,
    resourceLimits: { maxOldGenerationSizeMb: HEAP_MB },
  });
  #last: Promise<unknown> = Promise.resolve();

  constructor(lifetime: AbortSignal) {
    this.#lifetime = lifetime;
  }

  /** Runs the job after those before it, unless one with this key is waiting, or too many are. */
  async run(key: string, job: (scale: Scale) => Promise<void>): Promise<void> {
    if (this.#waiting.has(key) || this.#waiting.size >= MAX_WAITING) return this.#waiting.get(key);
    const done = this.#last.then(async () => {
      try {
        if (!this.#lifetime.aborted) await job(this.#scale);
      } finally {
        this.#waiting.delete(key);
        if (this.#waiting.size === 0) await this.#thread.abandon();
      }
    });
    this.#waiting.set(key, done);
    this.#last = done.catch(() => undefined);
    return done;
  }

  async idle(): Promise<void> {
    await this.#last;
  }

  readonly #scale: Scale = async (screenshot) => {
    await this.#thread.start();
    try {
      return await this.#thread.callWithin("scale", screenshot, LIMITS, this.#lifetime);
    } catch (error) {
      if (isStall(error)) throw error;
      await this.#thread.abandon();
      this.#lifetime.throwIfAborted();
      return undefined;
    }
  };
}
