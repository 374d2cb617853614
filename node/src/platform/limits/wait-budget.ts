/** Limits for how long callers wait for optional work. Time in which several of them wait counts once. */

export interface WaitLimit {
  /** The most time that is spent waiting within any period. */
  readonly waitMs: number;
  readonly periodMs: number;
}

/** A time in which at least one caller waits. */
interface Stretch {
  readonly startMs: number;
  readonly allowedMs: number;
  readonly spent: AbortController;
  readonly timer: NodeJS.Timeout;
  callers: number;
}

export interface Wait extends Disposable {
  /** Aborts when the budget is spent. The caller must then stop waiting. */
  readonly signal: AbortSignal;
}

export class WaitBudget {
  readonly #limit: WaitLimit;
  /** The stretches that ended within the last period, oldest first. */
  readonly #past: { readonly endMs: number; readonly usedMs: number }[] = [];
  #usedMs = 0;
  #current: Stretch | undefined;

  constructor(limit: WaitLimit) {
    this.#limit = limit;
  }

  /** The wait lasts until it is disposed. @returns `undefined` if the budget is spent */
  begin(): Wait | undefined {
    this.#current ??= this.#newStretch();
    const stretch = this.#current;
    if (stretch === undefined || stretch.spent.signal.aborted) return undefined;
    stretch.callers += 1;
    return { signal: stretch.spent.signal, [Symbol.dispose]: () => this.#leave(stretch) };
  }

  #newStretch(): Stretch | undefined {
    const { waitMs, periodMs } = this.#limit;
    const startMs = performance.now();
    while (this.#past[0] !== undefined && startMs - this.#past[0].endMs >= periodMs)
      this.#usedMs -= this.#past.shift()?.usedMs ?? 0;
    const allowedMs = Math.floor(waitMs - this.#usedMs);
    if (allowedMs <= 0) return undefined;
    const spent = new AbortController();
    return { startMs, allowedMs, spent, timer: setTimeout(() => spent.abort(), allowedMs), callers: 0 };
  }

  #leave(stretch: Stretch): void {
    stretch.callers -= 1;
    if (stretch.callers > 0) return;
    clearTimeout(stretch.timer);
    this.#current = undefined;
    const endMs = performance.now();
    // A timer can fire a little early, which must not leave a rest.
    const usedMs = stretch.spent.signal.aborted ? stretch.allowedMs : endMs - stretch.startMs;
    this.#past.push({ endMs, usedMs });
    this.#usedMs += usedMs;
  }
}
