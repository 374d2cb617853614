/**
 * Decides when a host may be requested again. All crawls of a node share it, so that a host sees a single client. Pure.
 */
import { backoffMs } from "../../../platform/scheduling/backoff.ts";
import { AddressTurns } from "./address-turns.ts";

/** A host is given up after this many consecutive failures. */
const MAX_FAILURES = 10;
const BACKOFF = { firstMs: 2_000, maxMs: 10 * 60_000 };
/** A longer delay holds up only the crawl that has it, since the owner of a campaign can choose any. */
const MAX_SHARED_DELAY_MS = 60_000;
/** After this time, the address of a host is looked up again. */
const ADDRESS_KEPT_MS = 10 * 60_000;
/** The same for a crawl that could not learn it. */
const UNKNOWN_KEPT_MS = 60_000;

export interface Politeness {
  /** Of the crawl that asks. */
  readonly name?: string;
  readonly delayMs: number;
  readonly perHost: number;
}

interface HostState {
  running: number;
  nextMs: number;
  /** When a turn last began or ended. */
  usedMs: number;
  failures: number;
  pausedUntilMs?: number;
  /** Shared by all hosts with its IP address, if that is known. */
  address?: AddressTurns | undefined;
  locatedMs?: number;
  /** The last lookup without a result. That of another crawl may have one, for example without a proxy. */
  unknown?: { readonly crawl: string; readonly ms: number } | undefined;
}

export class HostThrottle {
  readonly #hosts = new Map<string, HostState>();
  readonly #addresses = new Map<string, AddressTurns>();
  readonly #nowMs: () => number;

  constructor(nowMs: () => number) {
    this.#nowMs = nowMs;
  }

  mayStart(host: string, { name = "", delayMs, perHost }: Politeness): boolean {
    const state = this.#hosts.get(host);
    if (state === undefined) return true;
    const ownNextMs = delayMs > MAX_SHARED_DELAY_MS ? state.usedMs + delayMs : 0;
    const nowMs = this.#nowMs();
    const isReady = state.running < perHost && Math.max(state.nextMs, ownNextMs) <= nowMs;
    return isReady && (state.address?.mayStart(name, nowMs) ?? true);
  }

  /** How long the host is still left alone because it has failed, or has asked for a pause. */
  backOffMs(host: string): number {
    const { failures, nextMs, pausedUntilMs = 0 } = this.#of(host);
    return Math.max(0, (failures > 0 ? nextMs : pausedUntilMs) - this.#nowMs());
  }

  /** Whether the address of the host was looked up recently. */
  isLocated(host: string, crawl: string): boolean {
    const { locatedMs = Number.NEGATIVE_INFINITY, unknown } = this.#of(host);
    const ageOf = (ms: number) => Math.abs(this.#nowMs() - ms);
    return ageOf(locatedMs) < ADDRESS_KEPT_MS || (unknown?.crawl === crawl && ageOf(unknown.ms) < UNKNOWN_KEPT_MS);
  }

  /**
   * Call it within a turn, before the request. The turns of the host then also count for its IP address.
   *
   * @param address - `undefined` if it is unknown; the host then keeps the one that it had
   * @returns false if the address has too many requests, so that the turn must be returned unused
   */
  locate(host: string, address: string | undefined, crawl = ""): boolean {
    const state = this.#of(host);
    if (address === undefined) {
      state.unknown = { crawl, ms: this.#nowMs() };
      return true;
    }
    if (state.address !== undefined) state.address.open -= state.running;
    state.locatedMs = this.#nowMs();
    state.address = this.#turnsAt(address);
    state.address.open += state.running;
    return !state.address.isOverLimit;
  }

  /**
   * Makes a turn count for another IP address, to which a redirect leads, until the result is disposed of. It leaves its own
   * address while it waits, or two addresses could wait for each other.
   *
   * @param wait - is called for as long as that address is busy
   */
  async divert(host: string, address: string, crawl: string, wait: () => Promise<void>): Promise<Disposable> {
    const [own, other] = [this.#of(host).address, this.#turnsAt(address)];
    using stack = new DisposableStack();
    const count = (turns: AddressTurns | undefined, change: 1 | -1) => {
      if (turns !== undefined) turns.open += change;
    };
    count(own, -1);
    stack.defer(() => count(own, 1));
    while (!other.mayStart(crawl, this.#nowMs())) await wait();
    other.start(crawl);
    stack.defer(() => count(other, -1));
    return stack.move();
  }

  start(host: string, { name = "", delayMs }: Politeness): void {
    const state = this.#of(host);
    state.running += 1;
    state.address?.start(name);
    this.#delay(state, delayMs);
  }

  succeeded(host: string, delayMs: number): void {
    this.postponed(host, delayMs);
    this.#of(host).failures = 0;
  }

  /** Ends a turn that says nothing about whether the host works. */
  postponed(host: string, delayMs: number): void {
    this.#delay(this.#endTurn(host), delayMs);
  }

  /** The host has asked for a pause in a response that had no turn, such as one to a script of a page. */
  pause(host: string, pauseMs: number): void {
    const state = this.#of(host);
    state.nextMs = Math.max(state.nextMs, this.#nowMs() + pauseMs);
    state.pausedUntilMs = state.nextMs;
  }

  /**
   * For a request within the turn of a page, such as one that a control causes.
   *
   * @returns the time until it may be sent. 0: it counts as sent
   */
  claim(host: string, delayMs: number): number {
    const state = this.#of(host);
    const leftMs = Math.max(0, Math.max(state.usedMs + delayMs, state.pausedUntilMs ?? 0) - this.#nowMs());
    if (leftMs === 0) this.#delay(state, delayMs);
    return leftMs;
  }

  /** Returns an unused turn: no request was sent, so no delay applies. */
  unused(host: string): void {
    const state = this.#endTurn(host);
    state.nextMs = Math.max(this.#nowMs(), state.pausedUntilMs ?? 0);
    state.usedMs = Number.NEGATIVE_INFINITY;
  }

  /** @returns whether the host is given up */
  failed(host: string, retryAfterMs = 0, delayMs = 0): boolean {
    this.postponed(host, delayMs);
    const state = this.#of(host);
    state.failures += 1;
    state.unknown = undefined;
    if (retryAfterMs > 0) this.pause(host, retryAfterMs);
    const pause = backoffMs(BACKOFF, state.failures);
    state.nextMs = Math.max(state.nextMs, this.#nowMs() + Math.max(retryAfterMs, pause));
    return state.failures >= MAX_FAILURES;
  }

  #turnsAt(address: string): AddressTurns {
    const turns = this.#addresses.get(address) ?? new AddressTurns();
    this.#addresses.set(address, turns);
    return turns;
  }

  #endTurn(host: string): HostState {
    const state = this.#of(host);
    state.running -= 1;
    if (state.address !== undefined) state.address.open -= 1;
    return state;
  }

  #delay(state: HostState, delayMs: number): void {
    state.usedMs = this.#nowMs();
    state.nextMs = Math.max(state.nextMs, state.usedMs + Math.min(delayMs, MAX_SHARED_DELAY_MS));
  }

  #of(host: string): HostState {
    const before = this.#hosts.get(host);
    if (before !== undefined) return before;
    const state: HostState = { running: 0, nextMs: 0, usedMs: Number.NEGATIVE_INFINITY, failures: 0 };
    this.#hosts.set(host, state);
    return state;
  }
}
