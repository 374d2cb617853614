/**
 * Shares the node fairly among untrusted callers. A fixed number of their requests run concurrently, and the next free
 * slot goes to the network with the fewest. A reading room behind one address can thus use all of an idle archive, but
 * no caller can lock others out.
 */
import { addressGroup } from "../../protocol/address-group.ts";

export interface ShareLimits {
  /** Maximum concurrent requests. */
  readonly total: number;
  /** Less than the total, so that others get a slot while one network has only slow requests. */
  readonly perGroup: number;
  /** Maximum queued requests per network. */
  readonly waiting: number;
}

interface Group {
  running: number;
  /** Callbacks that start the queued requests, in arrival order. */
  readonly waiting: Set<(end: () => void) => void>;
}

export class FairShare {
  readonly #limits: ShareLimits;
  /** Ordered by the start of each group's latest request, oldest first. */
  readonly #groups = new Map<string, Group>();
  #running = 0;

  constructor(limits: ShareLimits) {
    this.#limits = limits;
  }

  /**
   * Waits for a slot.
   *
   * @returns an idempotent function to call when the response starts; `undefined` if this network's queue is full
   * @throws the signal's reason
   */
  async take(address: string, signal: AbortSignal): Promise<(() => void) | undefined> {
    signal.throwIfAborted();
    const name = addressGroup(address);
    const group = this.#groups.get(name) ?? { running: 0, waiting: new Set() };
    if (this.#hasRoomFor(group)) return this.#start(name, group);
    if (group.waiting.size >= this.#limits.waiting) return undefined;
    const { promise, resolve, reject } = Promise.withResolvers<() => void>();
    const leave = (): void => {
      group.waiting.delete(resolve);
      this.#removeIfIdle(name, group);
      reject(signal.reason);
    };
    group.waiting.add(resolve);
    this.#groups.set(name, group);
    signal.addEventListener("abort", leave, { once: true });
    try {
      return await promise;
    } finally {
      signal.removeEventListener("abort", leave);
    }
  }

  #hasRoomFor(group: Group): boolean {
    return this.#running < this.#limits.total && group.running < this.#limits.perGroup;
  }

  #start(name: string, group: Group): () => void {
    this.#running += 1;
    group.running += 1;
    this.#groups.delete(name);
    this.#groups.set(name, group);
    let isOver = false;
    return () => {
      if (isOver) return;
      isOver = true;
      this.#running -= 1;
      group.running -= 1;
      this.#startNext();
      this.#removeIfIdle(name, group);
    };
  }

  #removeIfIdle(name: string, group: Group): void {
    if (group.running === 0 && group.waiting.size === 0) this.#groups.delete(name);
  }

  #startNext(): void {
    let next: [string, Group] | undefined;
    for (const [name, group] of this.#groups) {
      if (group.waiting.size === 0 || !this.#hasRoomFor(group)) continue;
      if (next === undefined || group.running < next[1].running) next = [name, group];
    }
    if (next === undefined) return;
    const [name, group] = next;
    const [begin] = group.waiting;
    if (begin === undefined) return;
    group.waiting.delete(begin);
    begin(this.#start(name, group));
  }
}
