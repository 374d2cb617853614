/**
 * Keeps results in memory for a while, and evicts the least recently used. Callers that want the same result at the same
 * time share one request. It applies no local rule: its users do, each time.
 */

interface Limits {
  readonly totalBytes: number;
  readonly maxAgeMs: number;
}

interface Entry<V> {
  readonly value: V;
  readonly sizeBytes: number;
  readonly untilMs: number;
}

/** The memory that an entry takes besides its key and value. */
const ENTRY_BYTES = 512;

export class LookupCache<V extends object> {
  readonly #limits: Limits;
  readonly #sizeOf: (value: V) => number;
  readonly #monotonicMs: () => number;
  /** The least recently used first. */
  readonly #entries = new Map<string, Entry<V>>();
  readonly #running = new Map<string, Promise<V>>();
  #bytes = 0;

  constructor(limits: Limits, sizeOf: (value: V) => number, monotonicMs: () => number) {
    this.#limits = limits;
    this.#sizeOf = sizeOf;
    this.#monotonicMs = monotonicMs;
  }

  get(key: string): V | undefined {
    const entry = this.#entries.get(key);
    this.#delete(key);
    if (entry === undefined || entry.untilMs <= this.#monotonicMs()) return undefined;
    this.#add(key, entry);
    return entry.value;
  }

  /** Joins the running request for the key, or starts one. Failures are not kept. */
  load(key: string, request: () => Promise<V>): Promise<V> {
    const running =
      this.#running.get(key) ??
      request()
        .then((value) => this.set(key, value))
        .finally(() => this.#running.delete(key));
    this.#running.set(key, running);
    return running;
  }

  set(key: string, value: V): V {
    const sizeBytes = this.#sizeOf(value) + 2 * key.length + ENTRY_BYTES;
    this.#delete(key);
    this.#add(key, { value, sizeBytes, untilMs: this.#monotonicMs() + this.#limits.maxAgeMs });
    for (const oldest of this.#entries.keys()) {
      if (this.#bytes <= this.#limits.totalBytes) break;
      this.#delete(oldest);
    }
    return value;
  }

  #add(key: string, entry: Entry<V>): void {
    this.#entries.set(key, entry);
    this.#bytes += entry.sizeBytes;
  }

  #delete(key: string): void {
    this.#bytes -= this.#entries.get(key)?.sizeBytes ?? 0;
    this.#entries.delete(key);
  }
}
