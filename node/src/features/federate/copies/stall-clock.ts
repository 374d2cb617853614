/** Measures for how long the copying of collections has made no progress. It has no timer, and forgets at a restart. */
import { DAY_MS } from "../../../contract/time-units.ts";

export interface Shortage {
  /** Other holders make a new attempt. */
  readonly holders: string;
  /** Changes when a copy is made. */
  readonly progress: number;
}

/** New files can make it look as if holders were catching up forever. */
const CATCH_UP_MS = 7 * DAY_MS;

export class StallClock {
  readonly #shortages = new Map<string, Shortage & { readonly sinceMs: number; readonly progressMs: number }>();

  /** @param now - `undefined` if no copy is missing @param nowMs - monotonic @returns the time without progress */
  observe(key: string, now: Shortage | undefined, nowMs: number): number {
    const before = this.#shortages.get(key);
    if (now === undefined) {
      this.#shortages.delete(key);
      return 0;
    }
    const isSame = before?.holders === now.holders;
    const progressMs = isSame && before.progress === now.progress ? before.progressMs : nowMs;
    // Progress after a day without any is a new attempt, too.
    const sinceMs = isSame && progressMs - before.progressMs < DAY_MS ? before.sinceMs : nowMs;
    this.#shortages.set(key, { ...now, sinceMs, progressMs });
    return nowMs - (nowMs - sinceMs >= CATCH_UP_MS ? sinceMs : progressMs);
  }

  keepOnly(keys: { readonly has: (key: string) => boolean }): void {
    for (const key of this.#shortages.keys()) if (!keys.has(key)) this.#shortages.delete(key);
  }
}
