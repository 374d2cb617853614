/**
 * Counts requests by address in fixed time windows: across all pods while Redis is available, and always in this
 * process.
 */
import { hash } from "node:crypto";
import { untilAborted } from "../../platform/lifecycle/unless-aborted.ts";

/** Adds one to a counter that exists for `forMs`. @returns its value; `undefined` when it is unavailable */
export type SharedCounter = (name: string, forMs: number) => Promise<number | undefined>;

export interface RequestCount {
  readonly current: number;
  /** Milliseconds until the window ends. */
  readonly ttl: number;
}

/** No request waits longer for the shared counter. */
const SHARED_MS = 50;
/** Addresses are hashed to 65,536 shared counters, differently in each window, so that callers with many addresses cannot fill Redis. */
const NAME_DIGITS = 4;
/** Maximum number of addresses tracked in this process. */
const MAX_ADDRESSES = 5_000;

export class RequestCounts {
  readonly #nowMs: () => number;
  readonly #shared: SharedCounter | undefined;
  /** The least recently seen address comes first. */
  readonly #own = new Map<string, { readonly current: number; readonly endMs: number }>();

  constructor(nowMs: () => number, shared?: SharedCounter) {
    this.#nowMs = nowMs;
    this.#shared = shared;
  }

  /** @returns the higher of both counts */
  async add(address: string, windowMs: number): Promise<RequestCount> {
    const nowMs = this.#nowMs();
    const own = this.#addOwn(address, nowMs, windowMs);
    if (this.#shared === undefined) return own;
    const window = Math.floor(nowMs / windowMs);
    const name = `${window}:${hash("sha256", `${window} ${address}`).slice(0, NAME_DIGITS)}`;
    // The counter outlives its window, because the clocks of pods differ.
    const current = (await untilAborted(this.#shared(name, 2 * windowMs), AbortSignal.timeout(SHARED_MS))) ?? 0;
    return current > own.current ? { current, ttl: (window + 1) * windowMs - nowMs } : own;
  }

  #addOwn(address: string, nowMs: number, windowMs: number): RequestCount {
    const before = this.#own.get(address);
    const { current, endMs } =
      before !== undefined && before.endMs > nowMs ? before : { current: 0, endMs: nowMs + windowMs };
    this.#own.delete(address);
    this.#own.set(address, { current: current + 1, endMs });
    const [oldest = ""] = this.#own.keys();
    if (this.#own.size > MAX_ADDRESSES) this.#own.delete(oldest);
    return { current: current + 1, ttl: endMs - nowMs };
  }
}
