/** Coordination in the memory of one process: enough for a node with one replica. */
import type { Coordination } from "./coordination.ts";
import { CoordinationError } from "./errors.ts";

export interface MemoryLimits {
  /** Values that were used; about 100 bytes each. */
  readonly values: number;
  /** Characters of all texts that are kept. */
  readonly chars: number;
}

/** A search response with twenty hits has about 20,000 characters. */
const LIMITS: MemoryLimits = { values: 100_000, chars: 10_000_000 };

interface Kept {
  readonly text: string;
  readonly untilMs: number;
}

export class InMemoryStore implements Coordination {
  readonly #monotonicMs: () => number;
  readonly #limits: MemoryLimits;
  /** Expiry times, in order of use. */
  readonly #used = new Map<string, number>();
  /** In insertion order. */
  readonly #kept = new Map<string, Kept>();
  #chars = 0;

  constructor(monotonicMs: () => number, limits: Partial<MemoryLimits> = {}) {
    this.#monotonicMs = monotonicMs;
    this.#limits = { ...LIMITS, ...limits };
  }

  async useOnce(value: string, forMs: number): Promise<boolean> {
    const nowMs = this.#monotonicMs();
    for (const [old, untilMs] of this.#used) {
      if (untilMs > nowMs) break;
      this.#used.delete(old);
    }
    if (this.#used.has(value)) return false;
    const { values } = this.#limits;
    if (this.#used.size >= values) throw new CoordinationError("FULL", { values });
    this.#used.set(value, nowMs + forMs);
    return true;
  }

  keep(name: string, text: string, forMs: number): void {
    this.#drop(name);
    this.#kept.set(name, { text, untilMs: this.#monotonicMs() + forMs });
    this.#chars += text.length;
    for (const [oldest, { untilMs }] of this.#kept) {
      if (this.#chars <= this.#limits.chars && untilMs > this.#monotonicMs()) return;
      this.#drop(oldest);
    }
  }

  async recall(name: string): Promise<string | undefined> {
    const kept = this.#kept.get(name);
    if (kept !== undefined && kept.untilMs <= this.#monotonicMs()) this.#drop(name);
    return this.#kept.get(name)?.text;
  }

  #drop(name: string): void {
    this.#chars -= this.#kept.get(name)?.text.length ?? 0;
    this.#kept.delete(name);
  }
}
