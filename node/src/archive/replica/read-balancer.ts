/**
 * Spreads the reads of peers over the primary and its read replicas. The primary has already admitted each request, and
 * answers it itself if the chosen replica is behind, fails or is slow.
 */
import { addAbortListener } from "node:events";
import { setTimeout as pause } from "node:timers/promises";
import { messageOf } from "../../contract/coded-error.ts";
import type { Component } from "../../platform/lifecycle/component.ts";
import type { MemberState } from "./member-state.ts";
import type { FallbackReason, PeerReadMetrics } from "./metrics.ts";
import { type ReadKind, ReplicaLink, type ReplicaLinkParts } from "./replica-link.ts";

export interface ReadBalancerParts extends ReplicaLinkParts {
  /** The addresses at which the replica with this name may listen. */
  readonly urlsOf: (member: string) => readonly string[];
  readonly state: () => MemberState | undefined;
  readonly metrics: PeerReadMetrics;
}

export interface BalancedRead<T> {
  readonly kind: ReadKind;
  readonly input: object;
  /** After this long without a response of the replica, the primary runs the read too. */
  readonly hedgeMs: number;
  readonly runLocally: (signal: AbortSignal, elapsedMs: number) => Promise<T>;
}

interface Fallback {
  readonly reason: FallbackReason;
  readonly problem?: string;
}

/** A replica that has not asked for the journal for this long was removed, or is far behind. */
const ABSENT_MS = 60_000;
/** Callers choose their time limits, so a shorter wait says nothing about a replica. */
const MIN_SLOW_MS = 300;
/** The longest wait for a replica, as a multiple of `hedgeMs`. */
const MAX_HEDGE_DELAYS = 3;
const SLOW: Fallback = { reason: "slow", problem: "it responded later than the primary" };

export class ReadBalancer implements Component {
  readonly name = "connections to read replicas";
  readonly #parts: ReadBalancerParts;
  /** By address. */
  readonly #replicas = new Map<string, { readonly link: ReplicaLink; readonly seenMs: number }>();
  #runningLocally = 0;
  #turn = 0;

  constructor(parts: ReadBalancerParts) {
    this.#parts = parts;
  }

  async start(): Promise<void> {}

  async stop(): Promise<void> {
    await Promise.all([...this.#replicas.values()].map(({ link }) => link.close()));
  }

  /** Call it when a replica asks for the journal. */
  seen(member: string): void {
    for (const url of this.#parts.urlsOf(member)) {
      const link = this.#replicas.get(url)?.link ?? new ReplicaLink(url, this.#parts);
      this.#replicas.set(url, { link, seenMs: this.#parts.monotonicMs() });
    }
  }

  /**
   * @returns the local result, or the body that a replica serialized
   * @throws whatever the local read throws
   */
  async run<T>(read: BalancedRead<T>, signal: AbortSignal): Promise<T | Buffer> {
    const link = this.#choose(read.kind);
    const state = link && this.#parts.state();
    if (link !== undefined && state !== undefined) return this.#delegate(read, link, state, signal);
    const result = await this.#runLocally(read, signal, 0);
    this.#parts.metrics.answered(read.kind.name);
    return result;
  }

  /** The member with the fewest running reads. Replicas win ties, in turn, because the primary has other work. */
  #choose(kind: ReadKind): ReplicaLink | undefined {
    const sinceMs = this.#parts.monotonicMs() - ABSENT_MS;
    const available = [...this.#replicas.values()].flatMap(({ link, seenMs }) =>
      seenMs > sinceMs && link.isAvailableFor(kind) ? link : [],
    );
    const fewest = Math.min(this.#runningLocally, ...available.map(({ running }) => running));
    const candidates = available.filter(({ running }) => running === fewest);
    return candidates.length === 0 ? undefined : candidates[this.#turn++ % candidates.length];
  }

  async #delegate<T>(read: BalancedRead<T>, link: ReplicaLink, state: MemberState, signal: AbortSignal) {
    const { metrics, monotonicMs } = this.#parts;
    const startedMs = monotonicMs();
    const ended = new AbortController();
    using _listening = addAbortListener(signal, () => ended.abort(signal.reason));
    const hedge = Promise.withResolvers<Fallback>();
    const isOverdue = (): boolean => monotonicMs() - startedMs >= MAX_HEDGE_DELAYS * read.hedgeMs;
    using _timer = setInterval(() => {
      // Running reads twice would lower the throughput when it is needed most.
      const areBothBusy = this.#runningLocally > 0 && link.answeredMs > monotonicMs() - read.hedgeMs;
      if (!areBothBusy || isOverdue()) hedge.resolve(SLOW);
    }, read.hedgeMs);
    const remote = this.#ask(read, link, state, ended.signal);
    const first = await Promise.race([remote, hedge.promise]);
    if (Buffer.isBuffer(first)) return first;
    signal.throwIfAborted();
    try {
      const waitedMs = monotonicMs() - startedMs;
      const local = this.#runLocally(read, ended.signal, waitedMs);
      // The replica can still win: the query may just be costly, or the local read may fail.
      const localEnd = local.then(
        () => undefined,
        () => pause(Math.max(0, MAX_HEDGE_DELAYS * read.hedgeMs - waitedMs), undefined, { signal: ended.signal }),
      );
      const second = await Promise.race([remote, localEnd]);
      if (Buffer.isBuffer(second)) return second;
      const result = await local;
      // A request that is invalid, or slow here too, must not take a replica out of use.
      const localMs = monotonicMs() - startedMs - waitedMs;
      const isAtFault = first !== SLOW || waitedMs >= Math.max(MIN_SLOW_MS, localMs);
      if (first.problem !== undefined && isAtFault) link.suspend(read.kind, first.problem);
      metrics.fellBack(first.reason);
      metrics.answered(read.kind.name);
      return result;
    } finally {
      ended.abort();
    }
  }

  async #ask(
    { kind, input }: BalancedRead<unknown>,
    link: ReplicaLink,
    state: MemberState,
    signal: AbortSignal,
  ): Promise<Buffer | Fallback> {
    try {
      const body = await link.read(kind, input, state, signal);
      // Something may have been restricted while the replica worked.
      return body !== undefined && this.#parts.state()?.content === state.content ? body : { reason: "behind" };
    } catch (error) {
      return { reason: "failed", problem: messageOf(error) };
    }
  }

  async #runLocally<T>(read: BalancedRead<T>, signal: AbortSignal, elapsedMs: number): Promise<T> {
    this.#runningLocally += 1;
    try {
      return await read.runLocally(signal, elapsedMs);
    } finally {
      this.#runningLocally -= 1;
    }
  }
}
