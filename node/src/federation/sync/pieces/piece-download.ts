/**
 * Fetches the pieces of one file from several holders concurrently. Network, disk and clock are injected, so that the
 * same code runs in simulations.
 */
import { addAbortListener } from "node:events";
import { anySignal } from "../../../platform/lifecycle/any-signal.ts";
import { Semaphore } from "../../../platform/limits/semaphore.ts";
import { backoffMs } from "../../../platform/scheduling/backoff.ts";
import { SyncError } from "../errors.ts";
import type { PiecePlan, PieceSet, Run } from "./piece-plan.ts";

/** A node that has the file, or a part of it. */
export interface PieceSource<P> {
  readonly peer: string;
  /** Maximum concurrent requests. */
  readonly requests: number;
  /**
   * Queries which pieces it currently has; `undefined` if it is not fetching the file. Absent if it has the complete
   * file.
   */
  readonly partial?: (signal: AbortSignal) => Promise<PieceSet | undefined>;
  /** Yields the complete pieces of a run in order. */
  readonly fetch: (run: Run, signal: AbortSignal) => AsyncIterable<P>;
}

export interface PieceDownloadParts<P> {
  readonly plan: PiecePlan;
  /** All currently usable peers, in random order. Polled, because holders come and go. */
  readonly sources: () => Promise<readonly PieceSource<P>[]>;
  /** This node's share of the pieces to fetch from holders of the complete file, while the other nodes fetch theirs. */
  readonly shareAmong: (others: readonly string[]) => PieceSet;
  /** Verifies and writes a piece. @returns false if it is corrupt */
  readonly keep: (piece: number, content: P, peer: string) => Promise<boolean>;
  /** Delay before a retry; `undefined` if the error is permanent. */
  readonly retryMs: (error: unknown, failures: number) => number | undefined;
  /** Called when a peer is dropped. With `isFinal`, it is not used for this file again. */
  readonly left: (peer: string, error: unknown) => { readonly isFinal: boolean };
  readonly monotonicMs: () => number;
  readonly sleep: (ms: number, signal: AbortSignal) => Promise<void>;
}

/** Intervals for polling the holders. They start short, because the peers' lists arrive one by one. */
const POLL = { firstMs: 250, maxMs: 5_000 } as const;
/** How often peers with a partial file are asked which pieces they have. */
const PARTIAL_MS = 1_000;
/** At most this many of them are used at once, which lets every piece reach every node in a few hops. */
const MAX_PARTIAL_SOURCES = 12;
/**
 * Limit of concurrent requests across all sources. More would only queue at the peers and reserve pieces that others
 * could send.
 */
const MAX_REQUESTS = 16;
/** The transfer fails after this many consecutive polls without a new piece or a request in flight. */
const MAX_IDLE_POLLS = 6;
/**
 * Number of polls after which a peer that was unreachable or had no pieces is retried, while others are still sending.
 */
const RETRY_AFTER_POLLS = 3;

/** Requests are sized to take about this long, so that a busy peer holds up few pieces. */
const RUN_MS = 500;
/** If a request delivers no piece for this long, its pieces are also requested from other peers. */
const LATE_MS = 10_000;
const NOTHING: PieceSet = new Uint8Array(0);

interface InFlightRequest {
  readonly peer: string;
  readonly run: Run;
  /** When the request started, delivered its last piece, or was marked late. */
  progressMs: number;
  /** Aborts the request, for example when other peers delivered its pieces. */
  readonly ended: AbortController;
}

export class PieceDownload<P> {
  readonly #parts: PieceDownloadParts<P>;
  readonly #working = new Map<string, Promise<void>>();
  /** Dropped peers, with the number of polls until they are retried. */
  readonly #dropped = new Map<string, number>();
  /** Maximum number of pieces in the next request, by source. */
  readonly #runLengths = new Map<string, number>();
  readonly #partial = new Set<string>();
  readonly #inFlight = new Set<InFlightRequest>();
  readonly #slots = new Semaphore(MAX_REQUESTS);
  /** Wakes the idle request loops of each source. */
  readonly #wakeups = new Map<string, PromiseWithResolvers<void>>();
  #ended = Promise.withResolvers<void>();
  #arrived = 0;
  #arrivedBefore = -1;
  #idlePolls = 0;
  #lastError: Error = new SyncError("NOT_THERE", { status: 404 });

  constructor(parts: PieceDownloadParts<P>) {
    this.#parts = parts;
  }

  /**
   * Resolves when all pieces are downloaded.
   *
   * @throws the error of the last dropped holder; the signal's reason
   */
  async run(lifetime: AbortSignal): Promise<void> {
    const over = new AbortController();
    const signal = anySignal([lifetime, over.signal]);
    using _listening = addAbortListener(signal, () => {
      this.#abortRequests(() => true);
      this.#wakeAll();
    });
    try {
      for (let polls = 1; !this.#parts.plan.isWhole; polls += 1) {
        lifetime.throwIfAborted();
        await this.#pollSources(signal);
        await Promise.race([this.#ended.promise, this.#parts.sleep(backoffMs(POLL, polls), signal)]);
        this.#ended = Promise.withResolvers();
      }
    } finally {
      over.abort();
      await Promise.all(this.#working.values());
    }
  }

  /** Starts using new sources. @throws if no source is left */
  async #pollSources(signal: AbortSignal): Promise<void> {
    const isIdle = this.#arrivedBefore === this.#arrived && this.#inFlight.size === 0;
    this.#idlePolls = isIdle ? this.#idlePolls + 1 : 0;
    this.#arrivedBefore = this.#arrived;
    for (const [peer, polls] of this.#dropped) {
      if (polls === 0) this.#dropped.delete(peer);
      else this.#dropped.set(peer, polls - 1);
    }
    const sources = await this.#parts.sources();
    const others = sources.filter(({ peer, partial }) => partial !== undefined && !this.#dropped.has(peer));
    this.#parts.plan.divide(others.length === 0 ? undefined : this.#parts.shareAmong(others.map(({ peer }) => peer)));
    for (const source of sources) this.#startSource(source, signal);
    this.#findLate();
    if (this.#working.size === 0 || this.#idlePolls > MAX_IDLE_POLLS) throw this.#lastError;
  }

  /** Without this, a very slow peer would delay the end of the file. */
  #findLate(): void {
    const nowMs = this.#parts.monotonicMs();
    for (const request of this.#inFlight) {
      if (nowMs - request.progressMs < LATE_MS) continue;
      request.progressMs = nowMs;
      this.#parts.plan.late(request.run);
      this.#wakeAll();
    }
  }

  #startSource(source: PieceSource<P>, signal: AbortSignal): void {
    const { peer, partial } = source;
    if (this.#working.has(peer) || this.#dropped.has(peer)) return;
    if (partial !== undefined && this.#partial.size >= MAX_PARTIAL_SOURCES) return;
    if (partial !== undefined) this.#partial.add(peer);
    this.#wakeups.set(peer, Promise.withResolvers());
    this.#parts.plan.hold(peer, partial && NOTHING);
    const gone = new AbortController();
    const working = anySignal([signal, gone.signal]);
    const requests = Array.from({ length: source.requests }, () => this.#requestLoop(source, working));
    const all = partial === undefined ? requests : [...requests, this.#follow(peer, partial, working)];
    const work = Promise.all(all)
      .catch((error: unknown) => this.#drop(peer, error, signal))
      .then(async () => {
        gone.abort();
        this.#abortRequests((request) => request.peer === peer);
        this.#wake(peer);
        await Promise.allSettled(all);
        this.#parts.plan.leave(peer);
        this.#working.delete(peer);
        this.#partial.delete(peer);
        this.#wakeAll();
        this.#ended.resolve();
      });
    this.#working.set(peer, work);
  }

  #drop(peer: string, error: unknown, signal: AbortSignal): void {
    if (signal.aborted) return;
    if (error instanceof Error) this.#lastError = error;
    this.#dropped.set(peer, this.#parts.left(peer, error).isFinal ? Number.POSITIVE_INFINITY : RETRY_AFTER_POLLS);
  }

  /**
   * Sends sequential requests to one source.
   *
   * @throws the error for which the peer is dropped
   */
  async #requestLoop(source: PieceSource<P>, signal: AbortSignal): Promise<void> {
    const { plan, sleep } = this.#parts;
    let failures = 0;
    while (!plan.isWhole && !signal.aborted) {
      const before = this.#arrived;
      const wakeup = this.#wakeups.get(source.peer)?.promise;
      const waitMs = await this.#attempt(source, failures + 1, signal);
      if (waitMs === undefined) {
        await wakeup;
        continue;
      }
      failures = waitMs === 0 ? 0 : this.#arrived > before ? 1 : failures + 1;
      if (waitMs > 0) await sleep(waitMs, signal).catch(() => undefined);
    }
  }

  /**
   * Sends one request.
   *
   * @returns the delay before the next one; `undefined` to wait until there is something to request
   * @throws the error for which the peer is dropped
   */
  async #attempt(source: PieceSource<P>, failures: number, signal: AbortSignal): Promise<number | undefined> {
    using _slot = await this.#slots.acquire("", signal);
    // The slot may be granted just as the transfer is aborted, and nothing would then abort this request.
    if (signal.aborted) return 0;
    const maxPieces = this.#runLengths.get(source.peer) ?? 1;
    const run = this.#parts.plan.next(source.peer, maxPieces);
    if (run === undefined) return undefined;
    const begunMs = this.#parts.monotonicMs();
    const request = { peer: source.peer, run, progressMs: begunMs, ended: new AbortController() };
    this.#inFlight.add(request);
    try {
      await this.#receive(source, request);
      const tookMs = this.#parts.monotonicMs() - begunMs;
      this.#runLengths.set(source.peer, tookMs < RUN_MS ? run.count * 2 : Math.max(1, run.count >> 1));
      return 0;
    } catch (error) {
      if (signal.aborted || request.ended.signal.aborted) return 0;
      const waitMs = this.#parts.retryMs(error, failures);
      if (waitMs === undefined) throw error;
      return waitMs;
    } finally {
      this.#release(request);
    }
  }

  async #receive(source: PieceSource<P>, request: InFlightRequest): Promise<void> {
    const { plan, keep } = this.#parts;
    const { run, ended } = request;
    let piece = run.first;
    for await (const content of source.fetch(run, ended.signal)) {
      request.progressMs = this.#parts.monotonicMs();
      if (!plan.has(piece)) {
        if (!(await keep(piece, content, source.peer)))
          throw new SyncError("WRONG_BYTES", { reason: `piece ${piece}` });
        this.#arrived += 1;
        if (plan.arrived(piece)) this.#abortDuplicates(piece, request);
      }
      piece += 1;
    }
    if (plan.isWhole) this.#wakeAll();
  }

  /** Finishes a request. Its undelivered pieces can be requested from other peers. */
  #release(request: InFlightRequest): void {
    this.#inFlight.delete(request);
    this.#parts.plan.ended(request.peer, request.run);
    if (!this.#isHere(request.run)) this.#wakeAll();
  }

  /** Aborts duplicate requests for a piece that arrived, unless they also cover a missing piece. */
  #abortDuplicates(piece: number, arrived: InFlightRequest): void {
    this.#abortRequests((request) => {
      const { first, count } = request.run;
      return request !== arrived && first <= piece && piece < first + count && this.#isHere(request.run);
    });
  }

  #abortRequests(which: (request: InFlightRequest) => boolean): void {
    for (const request of this.#inFlight) if (which(request)) request.ended.abort();
  }

  #isHere({ first, count }: Run): boolean {
    for (let piece = first; piece < first + count; piece += 1) if (!this.#parts.plan.has(piece)) return false;
    return true;
  }

  /** Polls a peer with a partial file for the pieces it has. */
  async #follow(peer: string, partial: NonNullable<PieceSource<P>["partial"]>, signal: AbortSignal): Promise<void> {
    const { plan, sleep } = this.#parts;
    while (!plan.isWhole && !signal.aborted) {
      const pieces = await partial(signal);
      if (pieces === undefined) throw new SyncError("NOT_THERE", { status: 404 });
      plan.hold(peer, pieces);
      this.#wake(peer);
      await sleep(PARTIAL_MS, signal).catch(() => undefined);
    }
  }

  #wake(peer: string): void {
    const wakeup = this.#wakeups.get(peer);
    this.#wakeups.set(peer, Promise.withResolvers());
    wakeup?.resolve();
  }

  #wakeAll(): void {
    for (const peer of [...this.#wakeups.keys()]) this.#wake(peer);
    if (this.#parts.plan.isWhole) this.#ended.resolve();
  }
}
