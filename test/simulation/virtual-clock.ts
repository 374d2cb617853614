/** A clock that advances as fast as the work is done. Timers run in the order of their due times. */
import { setImmediate as settled } from "node:timers/promises";
import type { GossipClock } from "../../node/src/federation/gossip/clock.ts";

/** Finest step, milliseconds. */
const TICK_MS = 25;

/** A signal that only records its deadline. Only the simulated network reads it, so it needs no timer. */
interface Deadline extends AbortSignal {
  readonly untilMs: number;
}

export class VirtualClock implements GossipClock {
  readonly #epochMs: number;
  readonly #due = new Map<number, (() => void)[]>();
  readonly #sleepers = new WeakMap<AbortSignal, Set<(reason: unknown) => void>>();
  #tick = 0;

  /** @param epochMs - the start time */
  constructor(epochMs: number) {
    this.#epochMs = epochMs;
  }

  readonly nowMs = (): number => this.#tick * TICK_MS;
  readonly epochMs = (): number => this.#epochMs + this.nowMs();

  readonly after = (ms: number, act: () => void): void => {
    const tick = this.#tick + Math.max(1, Math.ceil(ms / TICK_MS));
    const due = this.#due.get(tick);
    if (due === undefined) this.#due.set(tick, [act]);
    else due.push(act);
  };

  readonly sleep = (ms: number, signal: AbortSignal): Promise<void> => {
    if (signal.aborted) return Promise.reject(signal.reason as Error);
    const { promise, resolve, reject } = Promise.withResolvers<void>();
    const sleepers = this.#sleepersOf(signal);
    sleepers.add(reject);
    this.after(ms, () => {
      sleepers.delete(reject);
      resolve();
    });
    return promise;
  };

  /** Stopping waits until the deadline. */
  readonly within = (ms: number): Deadline =>
    Object.assign(new AbortController().signal, { untilMs: this.nowMs() + ms });

  /** @returns when a signal of `within` aborts */
  endOf(signal: AbortSignal): number {
    return (signal as Deadline).untilMs;
  }

  readonly wait = (ms: number): Promise<void> => {
    const { promise, resolve } = Promise.withResolvers<void>();
    this.after(ms, resolve);
    return promise;
  };

  /** Advances the clock and runs everything that becomes due. */
  async pass(ms: number): Promise<void> {
    const end = this.#tick + Math.ceil(ms / TICK_MS);
    while (this.#tick < end) {
      this.#tick += 1;
      const due = this.#due.get(this.#tick);
      if (due === undefined) continue;
      this.#due.delete(this.#tick);
      for (const act of due) act();
      await settled();
    }
  }

  /** One listener per signal, however many sleeps use it. */
  #sleepersOf(signal: AbortSignal): Set<(reason: unknown) => void> {
    const held = this.#sleepers.get(signal);
    if (held !== undefined) return held;
    const sleepers = new Set<(reason: unknown) => void>();
    this.#sleepers.set(signal, sleepers);
    const wake = () => {
      for (const reject of sleepers) reject(signal.reason);
    };
    signal.addEventListener("abort", wake, { once: true });
    return sleepers;
  }
}
