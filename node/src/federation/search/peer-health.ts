/**
 * Tracks how each peer has handled recent queries: failures, overload, latency, and how often its hits were shown. Peer
 * selection and the peer client decide by this.
 */
import { LOAD_HEADER } from "../../protocol/search-messages.ts";
import { Breaker } from "../peers/breaker.ts";
import type { PeerResponse } from "../peers/peer-calls.ts";

/** HTTP statuses that signal overload. */
export const OVERLOAD_STATUSES: ReadonlySet<number> = new Set([429, 503]);
/** A peer counts as busy from this load on, percent. */
const BUSY_LOAD = 80;
const INITIAL_CONCURRENCY = 16;
const MAX_CONCURRENCY = 64;

const MAX_BACKOFF_MS = 60_000;
/** How long a peer that stalled on a follow-up request gets no more of them. */
const STALL_TTL_MS = 600_000;
/**
 * How long a missed query counts. A peer that is no longer queried cannot show that it has recovered, and may only have
 * missed a query with a very short deadline.
 */
const MISS_TTL_MS = 300_000;

/** Number of response times kept per peer. */
const LATENCY_SAMPLES = 40;
/** Minimum number of response times for an estimate of the 95th percentile. */
const MIN_SAMPLES_FOR_P95 = 20;
/** Weight of one response in the moving average of usefulness. */
const USEFULNESS_WEIGHT = 0.1;

interface PeerState {
  /** Counts bad and late responses. Connection failures are counted by the breaker of the connection instead. */
  readonly breaker: Breaker;
  backoffUntilMs: number;
  stalledUntilMs: number;
  /** Consecutive queries without a response. */
  misses: number;
  missesUntilMs: number;
  /** The time that it had for the last missed query; infinite if time was not the cause. */
  missedWithinMs: number;
  /** Oldest first. */
  latenciesMs: readonly number[];
  usefulness: number;
  inFlight: number;
  concurrencyLimit: number;
  isBusy: boolean;
}

function initialState(): PeerState {
  return {
    breaker: new Breaker(),
    backoffUntilMs: 0,
    stalledUntilMs: 0,
    misses: 0,
    missesUntilMs: 0,
    missedWithinMs: Number.POSITIVE_INFINITY,
    latenciesMs: [],
    // Above 0, so that a new peer is tried.
    usefulness: 0.5,
    inFlight: 0,
    concurrencyLimit: INITIAL_CONCURRENCY,
    isBusy: false,
  };
}

const NEVER_QUERIED: Readonly<PeerState> = initialState();

export class PeerHealth {
  readonly #peers = new Map<string, PeerState>();
  readonly #monotonicMs: () => number;

  constructor(monotonicMs: () => number) {
    this.#monotonicMs = monotonicMs;
  }

  /** Forgets all other peers, except those with requests in flight. */
  keepOnly(nodeIds: ReadonlySet<string>): void {
    for (const [nodeId, { inFlight }] of this.#peers) {
      if (!nodeIds.has(nodeId) && inFlight === 0) this.#peers.delete(nodeId);
    }
  }

  // Failures

  /** Number of peers that are not queried because they failed. */
  get openBreakers(): number {
    return [...this.#peers.keys()].filter((nodeId) => this.isBreakerOpen(nodeId)).length;
  }

  /** Whether a peer failed too often, and has not responded since. */
  isBreakerOpen(nodeId: string): boolean {
    return this.#read(nodeId).breaker.state(this.#monotonicMs()) !== "closed";
  }

  /** Whether a failed peer's pause is over, so that one trial query may be sent. */
  isTrialDue(nodeId: string): boolean {
    return this.isBreakerOpen(nodeId) && !this.#read(nodeId).breaker.refusesCalls(this.#monotonicMs());
  }

  /** Number of recent consecutive queries to which a peer did not respond. */
  missesOf(nodeId: string): number {
    const { misses, missesUntilMs } = this.#read(nodeId);
    return missesUntilMs > this.#monotonicMs() ? misses : 0;
  }

  /** Whether a peer had much less time than this for the last query that it missed. */
  hadLessTime(nodeId: string, budgetMs: number): boolean {
    return this.#read(nodeId).missedWithinMs <= budgetMs / 2;
  }

  /** Whether a peer was slow on a follow-up request. This is not a failure: its first responses may be prompt. */
  hasStalled(nodeId: string): boolean {
    return this.#read(nodeId).stalledUntilMs > this.#monotonicMs();
  }

  trialStarted(nodeId: string): void {
    this.#write(nodeId).breaker.enter(this.#monotonicMs());
  }

  succeeded(nodeId: string): void {
    const peer = this.#write(nodeId);
    peer.misses = 0;
    peer.breaker.succeeded();
  }

  failed(nodeId: string, status: string): void {
    this.#countMiss(nodeId);
    this.#write(nodeId).breaker.failed(this.#monotonicMs(), status);
  }

  /** Records a missing response that may not be the peer's fault: the connection failed, or the deadline was short. */
  missed(nodeId: string, withinMs?: number): void {
    this.#countMiss(nodeId, withinMs);
    this.#write(nodeId).breaker.left();
  }

  stalled(nodeId: string): void {
    this.#write(nodeId).stalledUntilMs = this.#monotonicMs() + STALL_TTL_MS;
  }

  // Load

  /** Whether a peer asked for a pause, or its concurrency limit is reached. */
  isThrottled(nodeId: string): boolean {
    const { backoffUntilMs, inFlight, concurrencyLimit } = this.#read(nodeId);
    return backoffUntilMs > this.#monotonicMs() || inFlight >= Math.floor(concurrencyLimit);
  }

  /** Whether the peer's last response reported high load. */
  isBusy(nodeId: string): boolean {
    return this.#read(nodeId).isBusy;
  }

  /** Skips an overloaded peer for as long as it asks, up to a minute. This is not a failure. */
  backOff(nodeId: string, forMs: number): void {
    const peer = this.#write(nodeId);
    peer.breaker.left();
    peer.backoffUntilMs = this.#monotonicMs() + Math.min(MAX_BACKOFF_MS, forMs);
  }

  requestStarted(nodeId: string): void {
    this.#write(nodeId).inFlight += 1;
  }

  /**
   * Adapts the concurrency limit by additive increase and multiplicative decrease, as in TCP.
   *
   * @param response - `undefined` if there was none
   */
  requestEnded(nodeId: string, response: PeerResponse | undefined): void {
    const peer = this.#write(nodeId);
    peer.inFlight -= 1;
    if (response === undefined) return;
    const limit = peer.concurrencyLimit;
    peer.isBusy = OVERLOAD_STATUSES.has(response.status) || Number(response.headers[LOAD_HEADER] ?? 0) >= BUSY_LOAD;
    peer.concurrencyLimit = peer.isBusy ? Math.max(1, limit / 2) : Math.min(MAX_CONCURRENCY, limit + 1 / limit);
  }

  // Latency and usefulness

  /** @param wasUseful - whether a hit of the peer was among those that the user saw */
  responded(nodeId: string, tookMs: number, wasUseful: boolean): void {
    const peer = this.#write(nodeId);
    peer.latenciesMs = [...peer.latenciesMs, tookMs].slice(-LATENCY_SAMPLES);
    peer.usefulness += USEFULNESS_WEIGHT * (Number(wasUseful) - peer.usefulness);
  }

  /** `undefined` before the first response. */
  medianLatencyMs(nodeId: string): number | undefined {
    return quantile(this.#read(nodeId).latenciesMs, 0.5);
  }

  /** `undefined` with too few samples. */
  p95LatencyMs(nodeId: string): number | undefined {
    const { latenciesMs } = this.#read(nodeId);
    return latenciesMs.length < MIN_SAMPLES_FOR_P95 ? undefined : quantile(latenciesMs, 0.95);
  }

  /** Fraction of recent responses that were useful, 0 to 1. */
  usefulnessOf(nodeId: string): number {
    return this.#read(nodeId).usefulness;
  }

  #countMiss(nodeId: string, withinMs = Number.POSITIVE_INFINITY): void {
    const peer = this.#write(nodeId);
    peer.missedWithinMs = withinMs;
    peer.misses = this.missesOf(nodeId) + 1;
    peer.missesUntilMs = this.#monotonicMs() + MISS_TTL_MS;
  }

  #read(nodeId: string): Readonly<PeerState> {
    return this.#peers.get(nodeId) ?? NEVER_QUERIED;
  }

  #write(nodeId: string): PeerState {
    const peer = this.#peers.get(nodeId) ?? initialState();
    this.#peers.set(nodeId, peer);
    return peer;
  }
}

function quantile(values: readonly number[], fraction: number): number | undefined {
  return values.toSorted((a, b) => a - b)[Math.floor(values.length * fraction)];
}
