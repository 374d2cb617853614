/** A cache with a size limit, which evicts the least recently used values. */

/** The memory that an entry takes besides the content of its value. Keys are short. */
const ENTRY_BYTES = 300;

export class RecentValues<V> {
  readonly #limitBytes: number;
  /** The least recently used first. */
  readonly #entries = new Map<string, { readonly value: V; readonly sizeBytes: number }>();
  #bytes = 0;

  constructor(limitBytes: number) {
    this.#limitBytes = limitBytes;
  }

  get(key: string): V | undefined {
    const entry = this.#entries.get(key);
    if (entry === undefined) return undefined;
    this.#entries.delete(key);
    this.#entries.set(key, entry);
    return entry.value;
  }

  /** Whether `set` would add an entry at the cost of another. */
  wouldEvict(key: string, contentBytes: number): boolean {
    return this.#bytes + contentBytes + ENTRY_BYTES > this.#limitBytes && !this.#entries.has(key);
  }

  set(key: string, value: V, contentBytes = 0): void {
    const sizeBytes = contentBytes + ENTRY_BYTES;
    this.#delete(key);
    this.#entries.set(key, { value, sizeBytes });
    this.#bytes += sizeBytes;
    for (const oldest of this.#entries.keys()) {
      if (this.#bytes <= this.#limitBytes) break;
      this.#delete(oldest);
    }
  }

  #delete(key: string): void {
    this.#bytes -= this.#entries.get(key)?.sizeBytes ?? 0;
    this.#entries.delete(key);
  }
}
