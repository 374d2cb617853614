/**
 * Limits concurrent transfers in each group that a transfer belongs to, such as its peer and its policy. A free slot
 * goes to the transfer whose groups have the fewest running, so that a policy with many files does not starve the
 * others. Ties are first come, first served.
 */
import { unlessAborted } from "../../../platform/lifecycle/unless-aborted.ts";

export interface SlotGroup {
  readonly name: string;
  readonly limit: number;
}

interface Waiting {
  readonly groups: readonly SlotGroup[];
  readonly signal: AbortSignal;
  readonly begin: () => void;
}

export class TransferSlots {
  readonly #running = new Map<string, number>();
  #waiting: Waiting[] = [];

  /** Waits for a slot in all groups; dispose to release it. @throws the signal's reason */
  async take(groups: readonly SlotGroup[], signal: AbortSignal): Promise<Disposable> {
    signal.throwIfAborted();
    if (this.#isFree(groups)) this.#count(groups, 1);
    else await this.#waitForSlot(groups, signal);
    return {
      [Symbol.dispose]: () => {
        this.#count(groups, -1);
        this.#admit();
      },
    };
  }

  #isFree(groups: readonly SlotGroup[]): boolean {
    return groups.every(({ name, limit }) => (this.#running.get(name) ?? 0) < limit);
  }

  async #waitForSlot(groups: readonly SlotGroup[], signal: AbortSignal): Promise<void> {
    const { promise, resolve } = Promise.withResolvers<void>();
    const waiting: Waiting = { groups, signal, begin: resolve };
    this.#waiting.push(waiting);
    try {
      await unlessAborted(promise, signal);
    } catch (error) {
      this.#waiting = this.#waiting.filter((one) => one !== waiting);
      throw error;
    }
  }

  #admit(): void {
    for (;;) {
      // A waiter that has just aborted is still in the list, and would never release the slot.
      const eligible = this.#waiting.filter(({ groups, signal }) => !signal.aborted && this.#isFree(groups));
      const fewest = Math.min(...eligible.map(({ groups }) => this.#runningIn(groups)));
      const next = eligible.find(({ groups }) => this.#runningIn(groups) === fewest);
      if (next === undefined) return;
      this.#waiting = this.#waiting.filter((one) => one !== next);
      this.#count(next.groups, 1);
      next.begin();
    }
  }

  #runningIn(groups: readonly SlotGroup[]): number {
    return groups.reduce((sum, { name }) => sum + (this.#running.get(name) ?? 0), 0);
  }

  #count(groups: readonly SlotGroup[], change: 1 | -1): void {
    for (const { name } of groups) {
      const left = (this.#running.get(name) ?? 0) + change;
      if (left === 0) this.#running.delete(name);
      else this.#running.set(name, left);
    }
  }
}
