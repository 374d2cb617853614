/**
 * A bounded queue that shares the node fairly among untrusted callers. The next free slot goes to the network with the
 * fewest, and a full queue refuses the network with the most waiting requests. A reading room behind one address can
 * thus use all of an idle archive, but no network can lock others out.
 */
import { addAbortListener } from "node:events";
import { addressGroup } from "../../protocol/address-group.ts";

export interface ShareLimits {
  /** Maximum concurrent requests. */
  readonly total: number;
  /** Less than the total, so that others get a slot while one network has only slow requests. */
  readonly perGroup: number;
  /** Maximum queued requests of all networks. */
  readonly waiting: number;
  /** A request that has waited this long is refused. */
  readonly waitMs?: number;
  /** A lower limit for the running requests that use a processor. */
  readonly computing?: {
    readonly total: number;
    /** Calls back once the node has spare capacity: the request then waits for something else, such as a peer. */
    readonly onSpareCapacity: (callback: () => void) => Disposable;
  };
}

/** Starts a queued request, or refuses it with `undefined`. */
type Waiter = (end: (() => void) | undefined) => void;

interface Group {
  readonly name: string;
  running: number;
  /** In arrival order. */
  readonly waiting: Set<Waiter>;
}

export class FairShare {
  readonly #limits: ShareLimits;
  /** Ordered by the start of each group's latest request, oldest first. */
  readonly #groups = new Map<string, Group>();
  readonly #computing = new Set<object>();
  #running = 0;
  #waiting = 0;

  constructor(limits: ShareLimits) {
    this.#limits = limits;
  }

  /**
   * Waits for a slot.
   *
   * @returns an idempotent function to call when the response starts; `undefined` if the request is refused
   * @throws the signal's reason
   */
  async take(address: string, signal: AbortSignal): Promise<(() => void) | undefined> {
    signal.throwIfAborted();
    const name = addressGroup(address);
    const group = this.#groups.get(name) ?? { name, running: 0, waiting: new Set() };
    if (this.#hasRoomFor(group)) return this.#start(group);
    const { waiting, waitMs } = this.#limits;
    if (this.#waiting >= waiting && !this.#displaceFor(group)) return undefined;
    const { promise, resolve } = Promise.withResolvers<(() => void) | undefined>();
    group.waiting.add(resolve);
    this.#waiting += 1;
    this.#groups.set(name, group);
    const leave = (): void => this.#refuse(group, resolve);
    using _listening = addAbortListener(signal, leave);
    const timer = waitMs === undefined ? undefined : setTimeout(leave, waitMs);
    const end = await promise;
    clearTimeout(timer);
    if (end === undefined) signal.throwIfAborted();
    return end;
  }

  /** Refuses the newest request of the longest queue, unless that of `group` would then be longer. */
  #displaceFor(group: Group): boolean {
    let longest = group;
    for (const other of this.#groups.values()) if (other.waiting.size > longest.waiting.size) longest = other;
    const newest = longest.waiting.size > group.waiting.size + 1 ? [...longest.waiting].at(-1) : undefined;
    if (newest !== undefined) this.#refuse(longest, newest);
    return newest !== undefined;
  }

  #refuse(group: Group, waiter: Waiter): void {
    if (!group.waiting.delete(waiter)) return;
    this.#waiting -= 1;
    this.#removeIfIdle(group);
    waiter(undefined);
  }

  #hasRoomFor(group: Group): boolean {
    const { total, perGroup, computing } = this.#limits;
    return this.#running < total && group.running < perGroup && this.#computing.size < (computing?.total ?? total);
  }

  #start(group: Group): () => void {
    this.#running += 1;
    group.running += 1;
    this.#groups.delete(group.name);
    this.#groups.set(group.name, group);
    const slot = { isOver: false };
    this.#computing.add(slot);
    const stopComputing = (): void => {
      this.#computing.delete(slot);
      this.#startNext();
    };
    const watching = this.#limits.computing?.onSpareCapacity(stopComputing);
    return () => {
      if (slot.isOver) return;
      slot.isOver = true;
      watching?.[Symbol.dispose]();
      this.#running -= 1;
      group.running -= 1;
      stopComputing();
      this.#removeIfIdle(group);
    };
  }

  #removeIfIdle(group: Group): void {
    if (group.running === 0 && group.waiting.size === 0) this.#groups.delete(group.name);
  }

  #startNext(): void {
    let next: Group | undefined;
    for (const group of this.#groups.values()) {
      if (group.waiting.size === 0 || !this.#hasRoomFor(group)) continue;
      if (next === undefined || group.running < next.running) next = group;
    }
    const [begin] = next?.waiting ?? [];
    if (next === undefined || begin === undefined) return;
    next.waiting.delete(begin);
    this.#waiting -= 1;
    begin(this.#start(next));
  }
}
