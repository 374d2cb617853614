/**
 * Buffers that are used again. V8 goes through the whole heap for every 25 MB of new ones, which takes longer than hashing and
 * writing their bytes. An idle thread keeps none.
 */
import { trimWhenIdle } from "./idle-memory.ts";

export class MemoryPool<Memory> {
  readonly #allocate: () => Memory;
  readonly #spare: Memory[] = [];

  constructor(allocate: () => Memory) {
    this.#allocate = allocate;
    trimWhenIdle(() => void this.#spare.splice(0));
  }

  /** It holds the bytes of its last use. */
  take(): Memory {
    return this.#spare.pop() ?? this.#allocate();
  }

  /** Never after a failure, because a blocked thread or a request may still read or write the memory. */
  giveBack(memory: Memory): void {
    this.#spare.push(memory);
  }

  async use<T>(work: (memory: Memory) => Promise<T>): Promise<T> {
    const memory = this.take();
    const result = await work(memory);
    this.giveBack(memory);
    return result;
  }
}
